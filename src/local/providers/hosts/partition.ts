/**
 * `quorate partition` and `quorate heal`. A partition moves the hosts' links to a bridge of their own. The links stay up and packets
 * are lost without an error, as when a switch's uplink fails.
 */
import { QuorateError } from '../../../base/errors.js'
import { type LocalContext, withClusterLock } from '../../context.js'
import type { Host } from '../../linux/namespaces/host.js'
import { type Lab, openLab } from './lab.js'

const bridgePrefix = 'split'

/** Returns the number of an isolated host's partition. Hosts with the same number reach each other. */
export function partitionOf({ otherBridge }: Host): number | undefined {
  return otherBridge === undefined ? undefined : Number(otherBridge.slice(bridgePrefix.length))
}

/** Isolates the hosts from all others. They still reach each other. */
export function partition(context: LocalContext, name: string, nodes: readonly string[]): Promise<void> {
  return withClusterLock(context, name, async () => {
    const lab = openLab(context, name)
    const hosts = nodes.map((node) => lab.host(node))
    if (lab.fabric.pid === undefined)
      throw new QuorateError('NotRunning', `cluster "${name}" is not running`, { remedy: `Run \`quorate up ${name}\` first.` })
    const bridge = `${bridgePrefix}${Math.max(0, ...lab.hosts().map((host) => partitionOf(host) ?? 0)) + 1}`
    // An earlier partition may have left this bridge. If it cannot be created for another reason, the next command fails.
    await lab.fabric.ip([`link add ${bridge} type bridge`]).catch(() => undefined)
    await lab.fabric.ip([`link set ${bridge} up`])
    for (const host of hosts) await host.moveTo(bridge)
  })
}

/** Reconnects all hosts, and returns the names of those that were isolated. */
export function heal(context: LocalContext, name: string): Promise<string[]> {
  return withClusterLock(context, name, () => reconnect(openLab(context, name)))
}

export async function reconnect(lab: Lab): Promise<string[]> {
  const isolated = lab.hosts().filter((host) => partitionOf(host) !== undefined)
  for (const host of isolated) await host.moveTo()
  return isolated.map((host) => host.name)
}
