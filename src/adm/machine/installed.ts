/** Reads this node's settings from the files that `init` or `join` wrote. */
import { QuorateError } from '../../base/errors.js'
import { defaultCriSocket } from '../config/defaults.js'
import { parseStoredConfig } from '../config/stored.js'
import type { ApiEndpoint } from '../config/types.js'
import { flagIn, withoutComments } from '../etcd/own-member.js'
import { manifestPath } from '../manifests/manifests.js'
import { componentUnitPath } from '../service/component-units.js'
import { kubeletConfigPath, kubeletFlagsPath, kubeletSpec } from '../service/kubelet-service.js'
import { serviceFlags } from '../service/machine-service.js'
import type { NodeFiles } from './node-files.js'

export interface InstalledNode {
  readonly name: string
  readonly criSocket: string
  /** The endpoint of the node's API server. A worker has none. */
  readonly endpoint?: ApiEndpoint
}

/** kubeadm's annotation of the API server's static pod: ADDRESS:PORT. */
const endpointPattern = /kube-apiserver\.advertise-address\.endpoint["']?\s*:\s*["']?\[?([0-9a-fA-F.:]+?)\]?:(\d+)(?![\w.:\]])/

/** Throws QuorateError NotANode when the machine has not joined a cluster. */
export function installedNode(files: NodeFiles, hostname: string): InstalledNode {
  if (files.read(kubeletConfigPath) === undefined)
    throw new QuorateError('NotANode', `this host is not a cluster node: ${kubeletConfigPath} does not exist`, {
      remedy: 'Run this command on a host that was set up with "quorate init" or "quorate join".',
    })
  const override = serviceFlags(kubeletSpec, files.read(kubeletFlagsPath)).find((flag) => flag.startsWith('--hostname-override='))
  const endpoint = installedEndpoint(files)
  return {
    name: override?.split('=')[1] ?? hostname.toLowerCase(),
    criSocket: installedCriSocket(files),
    ...(endpoint ? { endpoint } : {}),
  }
}

/** Returns the endpoint of this host's API server, or undefined if it has no manifest. */
export function installedEndpoint(files: NodeFiles): ApiEndpoint | undefined {
  const [, advertiseAddress, port] = endpointPattern.exec(withoutComments(files.read(manifestPath('kube-apiserver')) ?? '')) ?? []
  return advertiseAddress ? { advertiseAddress, bindPort: Number(port) } : undefined
}

/** Returns the values of flags of this host's API server, which is a static pod or a systemd service. */
export function apiServerFlags(files: NodeFiles, ...names: readonly string[]): (string | undefined)[] {
  const text = files.read(manifestPath('kube-apiserver')) ?? files.read(componentUnitPath('kube-apiserver')) ?? ''
  return names.map((name) => flagIn(text, name))
}

/** Returns the endpoint of the container runtime that the kubelet uses. */
export function installedCriSocket(files: NodeFiles): string {
  return kubeletCriSocket(files) ?? defaultCriSocket
}

/** Returns the endpoint in the kubelet's configuration, or undefined if it has none. */
export function kubeletCriSocket(files: NodeFiles): string | undefined {
  const configuration = parseStoredConfig(files.read(kubeletConfigPath) ?? '{}', kubeletConfigPath, 'KubeletConfiguration')
  const { containerRuntimeEndpoint } = configuration as { containerRuntimeEndpoint?: unknown }
  return typeof containerRuntimeEndpoint === 'string' ? containerRuntimeEndpoint : undefined
}
