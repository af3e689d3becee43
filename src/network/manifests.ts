/** The ServiceAccount, RBAC rules, kubeconfig and DaemonSet of the built-in pod network. */
import { writeYaml } from '../api/codec/yaml/write-yaml.js'
import { osLabel } from '../api/well-known.js'
import { cniConfDirectory } from '../manifests/host-paths.js'
import { serviceAccountKubeconfig } from '../pki/kubeconfig.js'
import type { ConfigMap, ServiceAccount } from '../api/types/core-v1.js'
import type { DaemonSet } from '../api/types/apps-v1.js'
import type { ClusterRole, ClusterRoleBinding } from '../api/types/rbac-v1.js'
import { startupProbe } from '../manifests/startup-probe.js'
import type { Backend } from './routes/plan.js'

export interface NetworkManifestOptions {
  readonly image: string
  /** An API server URL that works without Services, such as "https://api.example.internal:6443". */
  readonly server: string
  readonly backend?: Backend
  readonly mtu?: number
  /** The host's CNI configuration directory. It is mounted at the same path in the container. */
  readonly cniConfDir?: string
  /** Lets the agent reach the node's container runtime, so that it can move pods to another pod network. */
  readonly hostPid?: boolean
}

export const networkName = 'quorate-network'
const name = networkName
const namespace = 'kube-system'
const clusterRole = 'system:quorate-network'
const labels = { 'k8s-app': name }
const configDir = '/var/lib/quorate-network'
/** The backend of an agent that has no --backend flag. */
const agentBackend: Backend = 'auto'

export type NetworkManifests = readonly [ServiceAccount, ClusterRole, ClusterRoleBinding, ConfigMap, DaemonSet]

export function networkManifests(options: NetworkManifestOptions): NetworkManifests {
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name, namespace } },
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'ClusterRole',
      metadata: { name: clusterRole },
      rules: [
        { apiGroups: [''], resources: ['nodes', 'pods', 'namespaces'], verbs: ['get', 'list', 'watch'] },
        { apiGroups: ['networking.k8s.io'], resources: ['networkpolicies'], verbs: ['get', 'list', 'watch'] },
        { apiGroups: [''], resources: ['nodes/status'], verbs: ['patch'] },
        { apiGroups: ['', 'events.k8s.io'], resources: ['events'], verbs: ['create', 'patch'] },
      ],
    },
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'ClusterRoleBinding',
      metadata: { name: clusterRole },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: clusterRole },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    },
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name, namespace, labels },
      data: { 'kubeconfig.conf': writeYaml(serviceAccountKubeconfig(options.server)) },
    },
    daemonSet(options),
  ]
}

/** Returns the value of --backend that the DaemonSet's agent runs with, in either flag syntax. The last value wins, as in the agent. */
export function backendArgument({ spec }: DaemonSet): string {
  const containers = spec?.template.spec?.containers ?? []
  const { command = [], args = [] } = containers.find((container) => container.name === 'network') ?? containers[0] ?? {}
  const words = [...command, ...args].flatMap((word) => (word.startsWith('--backend=') ? word.split('=') : [word]))
  const at = words.lastIndexOf('--backend')
  return at < 0 ? agentBackend : (words[at + 1] ?? '')
}

function daemonSet({ image, backend = agentBackend, mtu = 0, cniConfDir = cniConfDirectory, hostPid }: NetworkManifestOptions): DaemonSet {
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
          // The agent creates the pod network, so it cannot depend on it.
          hostNetwork: true,
          ...(hostPid ? { hostPID: true } : {}),
          priorityClassName: 'system-node-critical',
          serviceAccountName: name,
          nodeSelector: { [osLabel]: 'linux' },
          tolerations: [{ operator: 'Exists' }],
          containers: [
            {
              name: 'network',
              image,
              imagePullPolicy: 'IfNotPresent',
              command: [
                'network',
                `--kubeconfig=${configDir}/kubeconfig.conf`,
                '--hostname-override=$(NODE_NAME)',
                `--backend=${backend}`,
                `--mtu=${mtu}`,
                `--cni-conf-dir=${cniConfDir}`,
              ],
              env: [{ name: 'NODE_NAME', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
              securityContext: { privileged: true },
              resources: { requests: { cpu: '50m', memory: '80Mi' } },
              startupProbe: startupProbe({ httpGet: { host: '127.0.0.1', path: '/livez', port: 10264, scheme: 'HTTP' } }),
              livenessProbe: {
                httpGet: { host: '127.0.0.1', path: '/livez', port: 10264, scheme: 'HTTP' },
                timeoutSeconds: 15,
                failureThreshold: 5,
              },
              readinessProbe: { httpGet: { host: '127.0.0.1', path: '/readyz', port: 10264, scheme: 'HTTP' } },
              volumeMounts: [
                { name: 'config', mountPath: configDir },
                { name: 'cni', mountPath: cniConfDir },
                { name: 'lib-modules', mountPath: '/lib/modules', readOnly: true },
              ],
            },
          ],
          volumes: [
            { name: 'config', configMap: { name } },
            { name: 'cni', hostPath: { path: cniConfDir, type: 'DirectoryOrCreate' } },
            { name: 'lib-modules', hostPath: { path: '/lib/modules' } },
          ],
        },
      },
    },
  }
}
