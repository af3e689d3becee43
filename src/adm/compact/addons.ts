/**
 * kube-proxy and the pod network on compact nodes. They are static pods there, because a pod from the API never runs in the kubelet's
 * process. A static pod cannot use a ConfigMap or a ServiceAccount, so each node copies the settings and requests a first token when it is
 * set up. The kubelet renews the token.
 */
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { hasReason } from '../../api/status.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import { retry } from '../../base/poll.js'
import type { Client } from '../../client/client.js'
import { readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { resources } from '../../client/resources.js'
import { type HostedAddon, requestAddonToken } from '../../components/kubelet/addon-tokens.js'
import { cniConfDirectory, hostedAddonDirectory } from '../../manifests/host-paths.js'
import { nativeImage } from '../../manifests/images.js'
import { type StaticPodOptions, staticPod } from '../../manifests/static-pod.js'
import { networkName } from '../../network/manifests.js'
import { serviceAccountKubeconfig } from '../../pki/kubeconfig.js'
import { defaultBackend } from '../config/network.js'
import { parseStoredConfig } from '../config/stored.js'
import type { NodeFiles } from '../machine/node-files.js'
import { writePod } from '../manifests/manifests.js'
import { kubeletKubeconfigPath } from '../service/kubelet-service.js'
import { sharedToken } from './shared-tokens.js'

type Data = Readonly<Record<string, string>>

const namespace = 'kube-system'
const pollMs = 50

export interface AddonNode {
  readonly client: Client
  readonly files: NodeFiles
  readonly clock: Clock
  readonly nodeName: string
  /** How long to wait for the kubelet to register the Node, such as "1m0s". */
  readonly timeout: string
}

/** Writes the addon's credentials, configuration and static pod on this node. */
export async function writeHostedAddon(name: HostedAddon, node: AddonNode): Promise<void> {
  const { client, files, nodeName } = node
  const { data: settings = {} } = await client.resource<ConfigMap>(resources.configMaps).get(namespace, name)
  const token = await tokenOf(name, node)
  const directory = hostedAddonDirectory(name)
  const kubeconfig = `${directory}/kubeconfig.conf`
  const { server, ca = '' } = readKubeconfig(files.locate(kubeletKubeconfigPath), files.locate)
  files.write(`${directory}/token`, token)
  files.write(`${directory}/ca.crt`, ca)
  files.write(kubeconfig, writeYaml(serviceAccountKubeconfig(server, { directory })))
  if (name === 'kube-proxy') files.write(`${directory}/config.conf`, proxyConfigText(settings, kubeconfig))
  const own = name === 'kube-proxy' ? proxyPod(directory) : networkPod(settings, kubeconfig)
  const pod = staticPod({
    ...own,
    flags: { ...own.flags, 'hostname-override': nodeName },
    volumes: [['config', directory, 'DirectoryOrCreate'], ...own.volumes],
    // These apply only if the administrator moves the pod to a container.
    capabilities: ['NET_ADMIN'],
  })
  writePod(files, { ...pod, metadata: { ...pod.metadata, labels: { 'k8s-app': name } } })
}

async function tokenOf(name: HostedAddon, { client, clock, nodeName, timeout }: AddonNode): Promise<string> {
  try {
    return await retry(
      { clock, timeoutMs: parseDurationMs(timeout) ?? 0, intervalMs: pollMs },
      () => requestAddonToken(client, name, nodeName),
      (error) => hasReason(error, 'NotFound'),
    )
  } catch (error) {
    // A cluster that has not been migrated offers nothing else.
    const shared = hasReason(error, 'Forbidden') ? await sharedToken(client, name) : undefined
    if (shared === undefined) throw error
    return shared
  }
}

function proxyConfigText(settings: Data, kubeconfig: string): string {
  const config = parseStoredConfig(settings['config.conf'], `ConfigMap ${namespace}/kube-proxy`, 'KubeProxyConfiguration')
  return writeYaml({ ...config, clientConnection: { ...(config.clientConnection as object | undefined), kubeconfig } })
}

function proxyPod(directory: string): StaticPodOptions {
  const flags = { config: `${directory}/config.conf` }
  return { name: 'kube-proxy', image: nativeImage('kube-proxy'), flags, probes: {}, requests: {}, volumes: [] }
}

function networkPod({ backend = defaultBackend }: Data, kubeconfig: string): StaticPodOptions {
  return {
    name: networkName,
    command: 'network',
    image: nativeImage('network'),
    flags: { backend, kubeconfig },
    probes: { readinessProbe: { httpGet: { host: '127.0.0.1', path: '/readyz', port: 10_264, scheme: 'HTTP' } } },
    requests: {},
    volumes: [['cni', cniConfDirectory, 'DirectoryOrCreate']],
  }
}
