/** The network that clusters with kind's names share. As in kind, it outlives them, because scripts rely on its subnet. */
import { createHash } from 'node:crypto'
import { QuorateError } from '../../../../../base/errors.js'
import type { Engine } from '../../../../engine/engine.js'
import { type EngineNetwork, findNetwork, listNetworks } from '../../../../engine/networks.js'
import { labels } from './inventory.js'

/** Every command asks for the same subnet, so an engine with IPv6 rejects the second of two concurrent requests for the network. */
export function sharedIpv6Subnet(name: string): string {
  const hash = createHash('sha256').update(name).digest('hex')
  return `fd89:ffff:${hash.slice(0, 4)}:${hash.slice(4, 8)}::/64`
}

/**
 * Returns undefined if the engine has no such network. Before Docker 25, concurrent commands can create several of one name, and no
 * container can then join any of them. This function removes those that Quorate created, and that nothing uses.
 */
export async function findSharedNetwork(engine: Engine, name: string): Promise<EngineNetwork | undefined> {
  try {
    return await findNetwork(engine, name)
  } catch (error) {
    if (!(error instanceof QuorateError) || !error.message.includes('is ambiguous')) throw error
  }
  const withName = async (): Promise<EngineNetwork[]> => (await listNetworks(engine)).filter((network) => network.name === name)
  const [, ...duplicates] = (await withName()).sort(bestFirst)
  // This fails if another command has just removed the network, or if a container uses it.
  for (const { id } of duplicates.filter(isOurs)) await engine.run(['network', 'rm', id])
  const left = await withName()
  if (left.length <= 1) return left[0]
  throw new QuorateError('NotSupported', `cannot use the network "${name}": ${engine.kind} has ${left.length} networks of that name`, {
    remedy: `Remove all but one with \`${engine.kind} network rm ID\`. Their IDs are ${left.map(({ id }) => id.slice(0, 12)).join(', ')}.`,
  })
}

const isOurs = (network: EngineNetwork): boolean => labels.shared in network.labels

/** Concurrent commands must agree. The first creator may not have seen the second network, so the older one stays. */
function bestFirst(a: EngineNetwork, b: EngineNetwork): number {
  return (
    Number(b.hasContainers) - Number(a.hasContainers) ||
    Number(isOurs(a)) - Number(isOurs(b)) ||
    a.createdAtMs - b.createdAtMs ||
    a.id.localeCompare(b.id)
  )
}
