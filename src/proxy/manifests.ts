/** The RBAC objects, ConfigMap and DaemonSet of kube-proxy. They match kubeadm's, apart from one environment variable. */
import { createHash } from 'node:crypto'
import { writeYaml } from '../api/codec/yaml/write-yaml.js'
import { osLabel } from '../api/well-known.js'
import { serviceAccountKubeconfig } from '../pki/kubeconfig.js'
import type { DaemonSet } from '../api/types/apps-v1.js'
import type { ConfigMap, ServiceAccount } from '../api/types/core-v1.js'
import type { ClusterRoleBinding, Role, RoleBinding } from '../api/types/rbac-v1.js'

export interface KubeProxyManifestOptions {
  readonly image: string
  /** An API server URL that works without Services, such as "https://api.example.internal:6443". */
  readonly server: string
  /** The comma-separated pod CIDRs, or '' if they are unknown. */
  readonly clusterCidr: string
  /** KubeProxyConfiguration fields that override kubeadm's defaults. */
  readonly config?: Readonly<Record<string, unknown>>
  /** Lets kube-proxy start although `config` has invalid feature gates. */
  readonly toleratesGates?: boolean
}

/** The environment variable with which kube-proxy's pod exits for an invalid feature gate. */
export const checkGatesVariable = 'QUORATE_CHECK_FEATURE_GATES'

const name = 'kube-proxy'
const namespace = 'kube-system'
const rbac = 'rbac.authorization.k8s.io'
const labels = { 'k8s-app': name }
const configDir = '/var/lib/kube-proxy'
/** Joining nodes can read the configuration with their bootstrap token. */
const bootstrappers = 'system:bootstrappers:kubeadm:default-node-token'

export type KubeProxyManifests = readonly [ServiceAccount, ClusterRoleBinding, Role, RoleBinding, ConfigMap, DaemonSet]

export function kubeProxyManifests(options: KubeProxyManifestOptions): KubeProxyManifests {
  const head = { name, namespace }
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: head },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: 'kubeadm:node-proxier' },
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'system:node-proxier' },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'Role',
      metadata: head,
      rules: [{ apiGroups: [''], resources: ['configmaps'], resourceNames: [name], verbs: ['get'] }],
    },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'RoleBinding',
      metadata: head,
      roleRef: { apiGroup: rbac, kind: 'Role', name },
      subjects: [{ apiGroup: rbac, kind: 'Group', name: bootstrappers }],
    },
    configMap(options),
    daemonSet(options),
  ]
}

function configMap({ server, clusterCidr, config }: KubeProxyManifestOptions): ConfigMap {
  const defaults = kubeProxyConfiguration(clusterCidr)
  // A file that sets one field of clientConnection still needs the path of the kubeconfig.
  const clientConnection = { ...(defaults.clientConnection as object), ...(config?.clientConnection as object | undefined) }
  const data = {
    'config.conf': yaml({ ...defaults, ...config, clientConnection }),
    'kubeconfig.conf': yaml(serviceAccountKubeconfig(server)),
  }
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      name,
      namespace,
      labels: { app: name },
      // kubeadm uses this hash to detect a configuration that a user has edited. It covers the values in key order.
      annotations: { 'kubeadm.kubernetes.io/component-config.hash': `sha256:${sha256(Object.values(data).join(''))}` },
    },
    data,
  }
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}

/** Returns the configuration as kubeadm writes it. Fields that use kube-proxy's defaults are empty, zero or null. */
export function kubeProxyConfiguration(clusterCIDR: string): Readonly<Record<string, unknown>> {
  return {
    apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
    bindAddress: '0.0.0.0',
    bindAddressHardFail: false,
    clientConnection: { acceptContentTypes: '', burst: 0, contentType: '', kubeconfig: `${configDir}/kubeconfig.conf`, qps: 0 },
    clusterCIDR,
    configSyncPeriod: '0s',
    conntrack: {
      maxPerCore: null,
      min: null,
      tcpBeLiberal: false,
      tcpCloseWaitTimeout: null,
      tcpEstablishedTimeout: null,
      udpStreamTimeout: '0s',
      udpTimeout: '0s',
    },
    detectLocal: { bridgeInterface: '', interfaceNamePrefix: '' },
    detectLocalMode: '',
    enableProfiling: false,
    healthzBindAddress: '',
    hostnameOverride: '',
    iptables: { localhostNodePorts: null, masqueradeAll: false, masqueradeBit: null, minSyncPeriod: '0s', syncPeriod: '0s' },
    ipvs: {
      excludeCIDRs: null,
      minSyncPeriod: '0s',
      scheduler: '',
      strictARP: false,
      syncPeriod: '0s',
      tcpFinTimeout: '0s',
      tcpTimeout: '0s',
      udpTimeout: '0s',
    },
    kind: 'KubeProxyConfiguration',
    logging: { flushFrequency: 0, options: { json: { infoBufferSize: '0' }, text: { infoBufferSize: '0' } }, verbosity: 0 },
    metricsBindAddress: '',
    mode: 'iptables',
    nftables: { masqueradeAll: false, masqueradeBit: null, minSyncPeriod: '0s', syncPeriod: '0s' },
    nodePortAddresses: null,
    oomScoreAdj: null,
    portRange: '',
    showHiddenMetricsForVersion: '',
    winkernel: { enableDSR: false, forwardHealthCheckVip: false, networkName: '', rootHnsEndpointName: '', sourceVip: '' },
  }
}

function daemonSet({ image, toleratesGates }: KubeProxyManifestOptions): DaemonSet {
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name, namespace, labels },
    spec: {
      selector: { matchLabels: labels },
      updateStrategy: { type: 'RollingUpdate' },
      template: {
        metadata: { labels },
        spec: {
          hostNetwork: true,
          nodeSelector: { [osLabel]: 'linux' },
          priorityClassName: 'system-node-critical',
          serviceAccountName: name,
          // Pods on every node need Services, whatever the node is for.
          tolerations: [{ operator: 'Exists' }],
          containers: [
            {
              name,
              image,
              imagePullPolicy: 'IfNotPresent',
              resources: {},
              command: ['/usr/local/bin/kube-proxy', `--config=${configDir}/config.conf`, '--hostname-override=$(NODE_NAME)'],
              env: [
                { name: 'NODE_NAME', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
                ...(toleratesGates ? [] : [{ name: checkGatesVariable, value: 'true' }]),
              ],
              securityContext: { privileged: true },
              volumeMounts: [
                { name, mountPath: configDir },
                { name: 'xtables-lock', mountPath: '/run/xtables.lock' },
                { name: 'lib-modules', mountPath: '/lib/modules', readOnly: true },
              ],
            },
          ],
          volumes: [
            { name, configMap: { name } },
            { name: 'xtables-lock', hostPath: { path: '/run/xtables.lock', type: 'FileOrCreate' } },
            { name: 'lib-modules', hostPath: { path: '/lib/modules' } },
          ],
        },
      },
    },
  }
}

/** Formats YAML as kubeadm does, with unindented lists and no trailing newline. */
function yaml(value: unknown): string {
  return writeYaml(value).trimEnd()
}
