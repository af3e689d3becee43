/** The add-ons of an upstream lab. A Kubernetes release has none of them, so they are Quorate's components. */
import { defaultBackend } from '../../../../adm/config/network.js'
import { writeYaml } from '../../../../api/codec/yaml/write-yaml.js'
import type { KubeObject } from '../../../../api/object.js'
import { volumesDirectory } from '../../../../api/provisioned-volumes.js'
import { controlPlaneLabel } from '../../../../api/well-known.js'
import { withBrackets } from '../../../../base/host-port.js'
import { hostPathManifests } from '../../../../controllers/host-path-provisioner/manifests.js'
import { compatibleProvisioners } from '../../../../controllers/host-path-provisioner/objects.js'
import { demoImage } from '../../../../manifests/images.js'
import { metricsServerManifests } from '../../../../metrics-server/manifests.js'
import { networkManifests } from '../../../../network/manifests.js'
import { serviceAccountKubeconfig } from '../../../../pki/kubeconfig.js'
import { loadBalancerCidr } from '../../../config/layout/components.js'
import { apiServiceIp } from '../../../config/layout/subnets.js'
import type { ImageFile } from '../../../images/tar.js'
import { labSubnets, virtualIpOf } from '../addresses.js'
import type { LabState } from '../lab-state.js'
import { addOnImage } from './images.js'

export const addOnDirectory = '/opt/kubernetes/addons'

export function upstreamAddOns(state: LabState): KubeObject[] {
  return Object.values(addOnsByName(state)).flat()
}

/** Returns the manifests that the user applies in a lab that was created with --no-init. */
export function addOnFiles(state: LabState): ImageFile[] {
  return Object.entries(addOnsByName(state)).map(([name, objects]) => ({
    path: `${addOnDirectory.slice(1)}/${name}.yaml`,
    content: objects.map((object) => writeYaml(object)).join('---\n'),
  }))
}

function addOnsByName(state: LabState): Record<string, readonly KubeObject[]> {
  const server = apiServerOf(state)
  const network = networkManifests({ image: addOnImage, server, backend: defaultBackend, hostPid: true })
  return {
    ...(state.settings?.noPodNetwork ? {} : { 'pod-network': network }),
    'metrics-server': metricsServerManifests(addOnImage),
    storage: hostPathManifests({ image: addOnImage, helperImage: demoImage, path: volumesDirectory, aliases: compatibleProvisioners }),
    controllers: labControllers(server, loadBalancerCidr('hosts', state.portBlock)),
  }
}

/** A user who runs `kubeadm init` chooses the endpoint, so the add-ons then use the address of the Service "kubernetes". */
function apiServerOf(state: LabState): string {
  return state.init ? `https://${virtualIpOf(state)}:6443` : `https://${withBrackets(apiServiceIp(labSubnets(state.settings)))}`
}

/** Runs the two controllers that a lab needs and upstream lacks: one assigns LoadBalancer addresses, and one spreads the DNS replicas. */
function labControllers(server: string, loadBalancers: string): (KubeObject & Readonly<Record<string, unknown>>)[] {
  const [name, namespace, rbac] = ['quorate-controllers', 'kube-system', 'rbac.authorization.k8s.io']
  const labels = { 'k8s-app': name }
  const metadata = { name, namespace, labels }
  const grant = (kind: 'Role' | 'ClusterRole', rules: readonly object[]) => {
    const head = { apiVersion: `${rbac}/v1`, metadata: kind === 'Role' ? metadata : { name } }
    const subjects = [{ kind: 'ServiceAccount', name, namespace }]
    return [
      { ...head, kind, rules },
      { ...head, kind: `${kind}Binding`, roleRef: { apiGroup: rbac, kind, name }, subjects },
    ]
  }
  const container = {
    name: 'controllers',
    image: addOnImage,
    command: [
      'kube-controller-manager',
      '--kubeconfig=/etc/quorate/kubeconfig.conf',
      '--controllers=load-balancer-address-controller,coredns-spread-controller',
      `--load-balancer-cidr=${loadBalancers}`,
      '--leader-elect=false',
      '--secure-port=0',
    ],
    volumeMounts: [{ name: 'config', mountPath: '/etc/quorate' }],
  }
  const pod = {
    serviceAccountName: name,
    priorityClassName: 'system-cluster-critical',
    tolerations: [{ key: controlPlaneLabel, effect: 'NoSchedule' }],
    containers: [container],
    volumes: [{ name: 'config', configMap: { name } }],
  }
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    ...grant('ClusterRole', [
      { apiGroups: [''], resources: ['services', 'pods', 'nodes'], verbs: ['list', 'watch'] },
      { apiGroups: [''], resources: ['services/status'], verbs: ['update'] },
      { apiGroups: ['', 'events.k8s.io'], resources: ['events'], verbs: ['create', 'patch', 'update'] },
    ]),
    ...grant('Role', [{ apiGroups: [''], resources: ['pods'], verbs: ['delete'] }]),
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'kubeconfig.conf': writeYaml(serviceAccountKubeconfig(server)) } },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { strategy: { type: 'Recreate' }, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
    },
  ]
}
