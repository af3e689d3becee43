/** The requests to the kubelet of a compact node, whose components the container runtime does not know. They need no API server. */
import type { Pod } from '../../../api/types/core-v1.js'
import { QuorateError } from '../../../base/errors.js'
import { sendControlRequest } from '../../../base/node/control-socket.js'
import { compactControlSocket } from '../../../manifests/host-paths.js'
import type { StaticPodReport } from '../../status/hosted-components.js'
import type { Host } from './driver.js'

export function staticPodReport(host: Host, timeoutMs: number): Promise<StaticPodReport> {
  return host.withSocket(compactControlSocket, (address) =>
    Promise.all([
      sendControlRequest<Pod[]>(address, { op: 'pods' }, timeoutMs),
      sendControlRequest<Record<string, string>>(address, { op: 'faults' }, timeoutMs),
    ]),
  )
}

/** Returns false if the kubelet is down or does not run the component, which may then be in a container. */
export async function killHostedComponent(host: Host, component: string, timeoutMs: number): Promise<boolean> {
  try {
    await host.withSocket(compactControlSocket, (address) => sendControlRequest(address, { op: 'kill', component }, timeoutMs))
    return true
  } catch (error) {
    if (error instanceof QuorateError && (error.code === 'NotRunning' || error.code === 'Unreachable')) return false
    throw error
  }
}

/** Stops the node's kubelet, DNS server and components, except etcd. The kubelet restarts unless the host shuts down next. */
export async function prepareShutdown(host: Host, timeoutMs: number): Promise<void> {
  await host.withSocket(compactControlSocket, (address) => sendControlRequest(address, { op: 'prepare-shutdown' }, timeoutMs))
}

/** Rejects if a token stays due, or if the node's image has a kubelet that cannot renew tokens. */
export async function renewAddonTokens(host: Host, timeoutMs: number): Promise<void> {
  await host.withSocket(compactControlSocket, (address) => sendControlRequest(address, { op: 'renew-tokens' }, timeoutMs))
}
