/**
 * Allocates a block of 100 consecutive ports to each cluster. The blocks are below the ephemeral and NodePort ranges, so that the ports are
 * still free when the cluster restarts.
 */
import { createServer } from 'node:net'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { poll } from '../../base/poll.js'

export const blockSize = 100
export const firstBlock = 20_000
const blockCount = 99
/** The offsets within a block. The load balancer is at 0, and up to nine control plane nodes have eight ports each. */
const fleetAt = 1
const realNodeAt = 2
const claimAt = 3
const etcdAt = 4
const spareApiAt = 19
const controlPlanesAt = 20
const portsPerControlPlane = 8

/** The right to start listening on the ports of a block. */
export interface BlockClaim {
  readonly block: number
  release(): Promise<void>
}

/**
 * Claims a block by listening on one of its ports, or returns undefined if that port is in use. Unlike a lock file, this excludes every
 * home and user on the machine, and it ends with the process.
 */
export function claimBlock(block: number): Promise<BlockClaim | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref()
    const release = (): Promise<void> => new Promise((released) => server.close(() => released()))
    server.on('error', () => resolve(undefined))
    server.listen(block + claimAt, '127.0.0.1', () => resolve({ block, release }))
  })
}

/** Claims a free block for the cluster in a directory. Clusters of the same name in different homes start their search at different blocks. */
export function claimFreeBlock(clusterDir: string, taken: readonly number[]): Promise<BlockClaim> {
  return allocateBlock({ seed: seedOf(clusterDir), taken, claim: claimBlock, isFree: isPortFree })
}

export interface BlockSearch {
  /** Selects the block at which the search starts. A cluster always has the same seed. */
  readonly seed: number
  /** The blocks of existing clusters, including stopped ones. */
  readonly taken: readonly number[]
  claim(block: number): Promise<BlockClaim | undefined>
  isFree(port: number): Promise<boolean>
}

/** Claims the first block that belongs to no other cluster and has no port in use. */
export async function allocateBlock({ seed, taken, claim, isFree }: BlockSearch): Promise<BlockClaim> {
  const used = new Set(taken)
  for (let step = 0; step < blockCount; step++) {
    const block = firstBlock + ((seed + step) % blockCount) * blockSize
    const claimed = used.has(block) ? undefined : await claim(block)
    if (!claimed) continue
    // A probe holds its port for a moment. Stopping at the first busy one keeps it off the ports of a running cluster's stopped nodes.
    let at = 0
    while (at < blockSize && (at === claimAt || (await isFree(block + at)))) at++
    if (at === blockSize) return claimed
    await claimed.release()
  }
  throw new QuorateError(
    'PortsExhausted',
    `cannot find ${blockSize} consecutive free ports between ${firstBlock} and ${firstBlock + blockCount * blockSize}`,
    {
      remedy: 'Run `quorate list` to find clusters that you do not need, and delete them with `quorate delete NAME`.',
    },
  )
}

export function blockOf(port: number): number {
  return port - (port % blockSize)
}

export function isInBlock(port: number, block: number): boolean {
  return port >= block && port < block + blockSize
}

export function controlPlanePorts(block: number, index: number): ControlPlanePorts {
  const first = block + controlPlanesAt + index * portsPerControlPlane
  return {
    apiServer: first,
    kubelet: first + 1,
    kubeletHealthz: first + 2,
    controllerManager: first + 3,
    scheduler: first + 4,
    etcdClient: first + 5,
    etcdPeer: first + 6,
    etcdMetrics: first + 7,
  }
}

export function loadBalancerPort(block: number): number {
  return block
}

/** Returns the API's port after a lab has outgrown the node that publishes the first one. */
export function spareApiPort(block: number): number {
  return block + spareApiAt
}

export function fleetPort(block: number): number {
  return block + fleetAt
}

export function realNodePort(block: number): number {
  return block + realNodeAt
}

export interface EtcdMemberPorts {
  readonly clientPort: number
  readonly peerPort: number
  readonly metricsPort: number
}

export function etcdMemberPorts(block: number, index: number): EtcdMemberPorts {
  const first = block + etcdAt + index * 3
  return { clientPort: first, peerPort: first + 1, metricsPort: first + 2 }
}

/** Returns whether a server can listen on this loopback port now. */
export function isPortFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}

/** Hashes a name to a `seed`. */
export function seedOf(name: string): number {
  let seed = 0
  for (const char of name) seed = (seed * 31 + (char.codePointAt(0) ?? 0)) % 1_000_003
  return seed
}

export interface ControlPlanePorts {
  readonly apiServer: number
  readonly kubelet: number
  readonly kubeletHealthz: number
  readonly controllerManager: number
  readonly scheduler: number
  readonly etcdClient: number
  readonly etcdPeer: number
  readonly etcdMetrics: number
}

const freeWithinMs = 1_500

const freePollMs = 25

/**
 * Repeats an attempt on a port until its result is truthy or the time is up. A killed process holds its ports until its last thread exits.
 */
export function becomesFree<T>(attempt: () => Promise<T>, clock: Clock): Promise<T> {
  return poll({ clock, timeoutMs: freeWithinMs, intervalMs: freePollMs }, attempt, Boolean)
}

export function portInUse(port: number, use: string, remedy: string): QuorateError {
  return new QuorateError('PortBusy', `port ${port} is needed for ${use}, but is already in use`, { remedy })
}
