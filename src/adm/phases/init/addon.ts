import { createHash } from 'node:crypto'
import type { JsonValue, KubeObject, UnknownObject } from '../../../api/object.js'
import { mergePatch } from '../../../api/patch/merge-patch.js'
import { dnsManifests } from '../../../dns/manifests.js'
import { invalidConfiguredGates } from '../../../component-base/features/feature-gates.js'
import { kubeProxyManifests } from '../../../proxy/manifests.js'
import { networkManifests, networkName } from '../../../network/manifests.js'
import { nativeImage, nativeTag } from '../../../manifests/images.js'
import type { Backend } from '../../../network/routes/plan.js'
import { usesBuiltInNetwork } from '../../config/addons.js'
import { defaultBackend } from '../../config/network.js'
import { loadBalancerUrl } from '../../endpoint/configuration.js'
import { clusterUrl } from '../../kubeconfigs/kubeconfigs.js'
import { type AppliedWorkload, withRecord } from '../../objects/applied.js'
import { ensureObjects } from '../../objects/ensure.js'
import { installedBackend, withStoredBackend } from '../../objects/network-backend.js'
import type { PatchTarget } from '../../patches/patches.js'
import { joinCommand } from '../../tokens/join-command.js'
import type { Phase } from '../phase.js'
import { certificatesOf, type InitContext } from './context.js'
import { hasCompactNodes } from '../../config/feature-gates.js'
import { writeHostedAddon } from '../../compact/addons.js'
import { hostedAddonObjects } from '../../compact/objects.js'
import type { HostedAddon } from '../../../components/kubelet/addon-tokens.js'

export const addonPhase: Phase<InitContext> = {
  name: 'addon',
  description: 'Install the CoreDNS, kube-proxy and pod network addons',
  phases: [
    {
      // kubeadm leaves this to the administrator. It comes first, because the node is not Ready without it.
      name: 'network',
      description: 'Install the built-in pod network',
      when: ({ cluster, network }) => cluster.networking.podSubnet !== undefined && network?.disabled !== true,
      async run(context) {
        await installNetwork(context, context.network?.backend ?? (await installedBackend(await context.client())) ?? defaultBackend)
      },
    },
    {
      name: 'coredns',
      description: 'Install CoreDNS',
      when: ({ cluster }) => cluster.dns.disabled !== true,
      async run(context) {
        const { client, print, cluster } = context
        // A compact cluster gets its second replica with its second control plane node.
        await ensureObjects(await client(), dnsObjects(context, hasCompactNodes(cluster) ? 1 : undefined))
        print('[addons] Applied essential addon: CoreDNS')
      },
    },
    {
      name: 'kube-proxy',
      description: 'Install kube-proxy',
      when: ({ cluster }) => cluster.proxy.disabled !== true,
      async run(context) {
        await installNodeAddon(context, 'kube-proxy', kubeProxyObjects(context))
        context.print('[addons] Applied essential addon: kube-proxy')
      },
    },
  ],
}

/** The annotations of a pod template that change with its ConfigMap. The pods read it only at their start, so a change must replace them. */
export const restartAnnotations = { server: 'quorate.dev/api-server', configuration: 'quorate.dev/configuration-digest' } as const

/** Returns the objects of the built-in pod network. */
export function networkObjects(context: InitContext, backend: Backend): readonly KubeObject[] {
  const server = serverOfNodes(context)
  return networkManifests({ image: nativeImage('network'), server, backend, hostPid: true }).map((object) =>
    object.kind === 'DaemonSet' ? recorded(context, withPodAnnotations(object, { [restartAnnotations.server]: server })) : object,
  )
}

async function installNetwork(context: InitContext, backend: Backend): Promise<void> {
  const objects = networkObjects(context, backend)
  await installNodeAddon(context, networkName, hasCompactNodes(context.cluster) ? withStoredBackend(objects, backend) : objects)
  context.print('[addons] Applied addon: pod network')
  context.print(`[addons] The pod network uses the ${backend} backend`)
}

/** Installs an addon that runs on every node. Compact nodes have static pods in place of its DaemonSet. */
async function installNodeAddon(context: InitContext, name: HostedAddon, objects: readonly KubeObject[]): Promise<void> {
  const { cluster, files, clock, init, dryRun, print } = context
  const client = await context.client()
  if (!hasCompactNodes(cluster)) return ensureObjects(client, objects)
  const shared = objects.filter(({ kind }) => kind !== 'DaemonSet')
  await ensureObjects(client, [...shared, ...hostedAddonObjects(name)])
  if (dryRun) return print(`[dryrun] Would write the credentials and the static Pod manifest of ${name}`)
  await writeHostedAddon(name, { client, files, clock, nodeName: init.nodeRegistration.name, timeout: init.timeouts.kubernetesAPICall })
}

/** Returns the objects of kube-proxy, with the administrator's patches. */
export function kubeProxyObjects(context: InitContext): readonly KubeObject[] {
  const server = serverOfNodes(context)
  const objects = kubeProxyManifests({
    image: nativeImage('kube-proxy'),
    server,
    clusterCidr: context.cluster.networking.podSubnet ?? '',
    config: context.kubeProxy ?? {},
    // The user has ignored the preflight check that reports such gates.
    toleratesGates: invalidConfiguredGates(context.kubeProxy?.featureGates, 'kube-proxy').length > 0,
  })
  const digest = createHash('sha256')
    .update(objects[4].data?.['config.conf'] ?? '')
    .digest('hex')
    .slice(0, 16)
  const annotations = { [restartAnnotations.server]: server, [restartAnnotations.configuration]: digest }
  return objects.map((object) => {
    if (object.kind === 'ConfigMap') return withRecord(object, { given: context.kubeProxy ?? {} })
    return object.kind === 'DaemonSet' ? recorded(context, withPodAnnotations(object, annotations), 'kubeproxydaemonset') : object
  })
}

function withPodAnnotations(object: KubeObject, annotations: Readonly<Record<string, string>>): KubeObject {
  return mergePatch(object as unknown as JsonValue, { spec: { template: { metadata: { annotations } } } }) as unknown as KubeObject
}

/** Returns the workload after its patches, with the record that lets an upgrade recognize edits. */
function recorded<T extends KubeObject>({ patches }: InitContext, workload: T, target?: PatchTarget): T {
  const patched = target && patches?.targets.has(target) ? patches.apply(target, workload) : undefined
  const record: AppliedWorkload = { generated: workload, patched }
  return withRecord(patched ?? workload, record)
}

/** Returns the objects of cluster DNS, with the administrator's patches. `replicas` overrides the default of dnsManifests. */
export function dnsObjects(context: InitContext, replicas?: number): readonly UnknownObject[] {
  const { serviceSubnet, dnsDomain } = context.cluster.networking
  const objects = dnsManifests({ serviceSubnet, dnsDomain, tag: nativeTag, ...(replicas === undefined ? {} : { replicas }) })
  return objects.map((object) => (object.kind === 'Deployment' ? recorded(context, object, 'corednsdeployment') : object))
}

/** Returns the URL at which every node reaches the API without using a Service. */
export function serverOfNodes({ cluster, init, endpoint }: InitContext): string {
  return endpoint?.nodeLoadBalancer ? loadBalancerUrl : clusterUrl(cluster, init.localAPIEndpoint)
}

/** Returns the next step for a cluster without the built-in pod network. */
function podNetworkAdvice(context: InitContext): string {
  if (usesBuiltInNetwork(context)) return ''
  const { podSubnet } = context.cluster.networking
  // The addon alone is not enough for the built-in network: kube-controller-manager and kube-proxy also need the pod CIDR.
  const builtIn = `To use the built-in pod network, run "quorate reset", then run "quorate init" again with --pod-network-cidr 10.244.0.0/16
(or set networking.podSubnet in the configuration file). To use another one, install an addon from:`
  const other = `Install one${podSubnet === undefined ? '' : ` that is configured for the pod CIDR ${podSubnet}`}, for example from:`
  return `
This cluster still needs a pod network. Until it has one, nodes stay NotReady and CoreDNS does not start.
${podSubnet === undefined && !context.network?.disabled ? builtIn : other}

  https://kubernetes.io/docs/concepts/cluster-administration/addons/
`
}

export const showJoinCommandPhase: Phase<InitContext> = {
  name: 'show-join-command',
  description: 'Show the join commands for control plane and worker nodes',
  would: () => 'print the commands for joining other nodes',
  run(context) {
    const { print, cluster, init, withheld } = context
    const shown = (value: string | undefined, isWithheld = false) => (value && isWithheld ? '<value withheld>' : value)
    const joinToken = shown(context.joinToken, withheld?.token)
    const certificateKey = shown(context.certificateKey, withheld?.certificateKey)
    const endpoint = new URL(clusterUrl(cluster, init.localAPIEndpoint)).host
    const caPem = certificatesOf(context).pemOf('ca')
    const command = (key?: string) => joinCommand({ endpoint, token: joinToken ?? '<token>', caPem, certificateKey: key })
    print(`
Your Kubernetes control-plane has initialized successfully!

To start using your cluster, you need to run the following as a regular user:

  mkdir -p $HOME/.kube
  sudo cp -i /etc/kubernetes/admin.conf $HOME/.kube/config
  sudo chown $(id -u):$(id -g) $HOME/.kube/config

Alternatively, if you are the root user, you can run:

  export KUBECONFIG=/etc/kubernetes/admin.conf
${podNetworkAdvice(context)}${
  certificateKey
    ? `
You can now join any number of control-plane nodes running the following command on each as root:

  ${command(certificateKey)}

Keep the certificate key secret: it decrypts the CA keys of the cluster.
The uploaded certificates are deleted after two hours. To upload them again, run:

  quorate init phase upload-certs --upload-certs
`
    : ''
}
Then you can join any number of worker nodes by running the following on each as root:

  ${command()}
`)
  },
}
