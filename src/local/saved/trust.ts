/** Finds the ways in which a saved cluster would reach outside itself. The user must allow them with --trust. Pure. */
import { isRecord } from '../../base/record.js'
import { kubeconfigData } from '../../client/kubeconfig/config.js'
import { registryRelays } from '../config/layout/registries.js'
import type { ClusterSettings, NodeSettings } from '../config/layout/settings.js'
import { contentOf, type SavedCluster, type SavedControlPlane, type SavedFile, type SavedSimulation } from './manifest.js'

/** Returns a phrase for each of them, which completes the sentence "It would…". */
export function neededTrust(cluster: SavedCluster): string[] {
  const ofNodes = cluster.nodes.flatMap(({ name, settings }) => accessOfNode(name, settings))
  return [...ofNodes, ...(cluster.kind === 'lab' ? accessOfLab(cluster.settings) : accessOfSimulation(cluster))]
}

const isLoopback = (address: string): boolean => address === '::1' || address.startsWith('127.')

function accessOfNode(node: string, { mounts = [], ports = [] }: NodeSettings = {}): string[] {
  return [
    ...mounts.map(({ source, target, readOnly }) => `mount ${source} at ${target} on ${node}${readOnly ? ', read-only' : ''}`),
    ...ports.flatMap(({ address, hostPort }) => (isLoopback(address) ? [] : `listen on port ${hostPort} of ${address} for ${node}`)),
  ]
}

function accessOfLab(settings: ClusterSettings = {}): string[] {
  const { apiAddress, kernelModules } = settings
  return [
    ...(apiAddress === undefined || isLoopback(apiAddress) ? [] : [`publish the API on ${apiAddress}`]),
    ...(kernelModules ? ['let pods load kernel modules'] : []),
    ...registryRelays(settings).map(({ target }) => `connect the nodes to ${target.host}:${target.port} through this machine`),
  ]
}

/** The components of a simulated cluster are the user's own processes, and their flags can name any file, address or program. */
function accessOfSimulation({ settings = {}, nodes }: SavedSimulation): string[] {
  const { upstream, components = {}, kubelet } = settings
  const hasFlags = Object.values(components).some(({ args = [], ...others }) => {
    // A copy turns some controllers off.
    return args.some(({ name }) => name !== 'controllers') || Object.values(others).some((values) => values.length > 0)
  })
  return [
    ...(upstream ? [`run the binaries of Kubernetes ${upstream.version} as your user`] : []),
    ...(hasFlags ? ['pass its own flags to the control plane'] : []),
    ...(kubelet || nodes.some(({ settings }) => settings?.kubeletArgs?.length) ? ['pass its own settings to the kubelets'] : []),
    ...nodes.flatMap((node) => (node.role === 'worker' ? [] : changedFiles(node))),
  ]
}

function changedFiles({ name, address, files }: SavedControlPlane): string[] {
  return files.flatMap((file) => (isCredential(file, address) ? [] : `use its own /${file.path} on ${name}`))
}

function isCredential(file: SavedFile, nodeAddress: string): boolean {
  if (/^etc\/kubernetes\/pki\/(etcd\/)?[\w-]+\.(crt|key|pub)$/.test(file.path)) return true
  return /^etc\/kubernetes\/[\w-]+\.conf$/.test(file.path) && isPlainKubeconfig(contentOf(file).toString(), nodeAddress)
}

/** Returns whether a kubeconfig has only embedded certificates, for a server on this machine. */
function isPlainKubeconfig(text: string, nodeAddress: string): boolean {
  const hasOnly = (value: unknown, ...keys: string[]): value is Record<string, unknown> =>
    isRecord(value) && Object.keys(value).every((key) => keys.includes(key))
  const isLocal = (server: unknown): boolean => ['127.0.0.1', nodeAddress, `[${nodeAddress}]`].includes(new URL(String(server)).hostname)
  try {
    const config = kubeconfigData(text, 'the kubeconfig')
    const entries = (kind: 'cluster' | 'user'): unknown[] =>
      [config[`${kind}s`]].flat().map((entry) => hasOnly(entry, 'name', kind) && entry[kind])
    return (
      hasOnly(config, 'apiVersion', 'kind', 'clusters', 'users', 'contexts', 'current-context', 'preferences') &&
      entries('cluster').every((cluster) => hasOnly(cluster, 'server', 'certificate-authority-data') && isLocal(cluster.server)) &&
      entries('user').every((user) => hasOnly(user, 'client-certificate-data', 'client-key-data'))
    )
  } catch {
    return false
  }
}
