/** Chooses the container runtime for a command whose flags and configuration name none. */
import { connect } from 'node:net'
import { QuorateError } from '../../base/errors.js'
import { knownRuntimes, runtimeAt } from '../../kubelet/runtimes/cri/known-runtimes.js'
import { defaultCriSocket } from '../config/defaults.js'
import { socketPath } from './cri-socket.js'
import { kubeletCriSocket } from './installed.js'
import type { NodeFiles } from './node-files.js'

/**
 * Returns the endpoint that this host's kubelet uses, or else that of the only runtime on the host, or else containerd's. As in kubeadm,
 * it throws QuorateError BadUsage for a host with several runtimes.
 */
export async function detectCriSocket(files: NodeFiles): Promise<string> {
  const exists = (endpoint: string) => files.kind(socketPath(endpoint)) === 'socket'
  const configured = readableCriSocket(files)
  // A runtime that is only stopped still has the node's pods, but a misspelled endpoint has none.
  if (configured && (exists(configured) || runtimeAt(configured))) return configured
  const existing = knownRuntimes.map(({ socket }) => `unix:///var${socket}`).filter(exists)
  const listening: string[] = []
  if (existing.length > 1)
    for (const endpoint of existing) if (await acceptsConnections(files.locate(socketPath(endpoint)))) listening.push(endpoint)
  if (listening.length <= 1) return listening[0] ?? existing[0] ?? defaultCriSocket
  throw new QuorateError('BadUsage', `found multiple CRI endpoints on the host: ${listening.join(', ')}`, {
    remedy: `Choose one with a flag such as --cri-socket=${listening.at(-1)}, or set criSocket in the configuration file.`,
  })
}

/** A damaged kubelet configuration must not keep `reset` from cleaning up. */
function readableCriSocket(files: NodeFiles): string | undefined {
  try {
    return kubeletCriSocket(files)
  } catch {
    return undefined
  }
}

function acceptsConnections(path: string): Promise<boolean> {
  const socket = connect(path)
  return new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false))
  }).finally(() => socket.destroy())
}
