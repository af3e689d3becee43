/** Applies `kill`, `stop`, `start`, `pause` or `resume` to all nodes of a zone. */
import { isAvailable } from '../../availability/tolerance.js'
import { QuorateError } from '../../base/errors.js'
import { slowMachineHint } from '../../base/timeout-scale.js'
import type { PowerVerb } from '../../local/cluster.js'
import { openCluster } from '../../local/clusters.js'
import { commandOn, type LocalContext } from '../../local/context.js'
import type { NodeStatus } from '../../local/status/probes.js'
import type { ClusterStatus } from '../../local/status/status.js'

/** Skips the nodes that are already in the requested state, which some operations would reject. */
const appliesTo: Readonly<Record<PowerVerb, (node: NodeStatus) => boolean>> = {
  kill: ({ machine }) => machine === 'on',
  stop: ({ machine }) => machine === 'on',
  start: ({ machine, paused }) => machine === 'off' || paused === true,
  pause: ({ machine, paused }) => machine === 'on' && !paused,
  resume: ({ paused }) => paused === true,
}

export interface ZoneOutcome {
  /** The names of the nodes that changed. */
  readonly nodes: readonly string[]
  /** A sentence about the nodes of the zone that were skipped, or may have been. */
  readonly warning: string | undefined
  /** True if the zone was to go down, but has nodes that this cluster cannot power, or may have some that it cannot find. */
  readonly isIncomplete?: boolean
}

export async function powerZone(context: LocalContext, name: string, verb: PowerVerb, zone: string): Promise<ZoneOutcome> {
  const cluster = openCluster(context, name)
  const status = await cluster.status()
  const { nodes, otherNodes = [], apiAnswers } = status
  if (!apiAnswers && cluster.powerKwokNodes && shouldRespond(status))
    throw new QuorateError('Unreachable', `cannot list the nodes of zone ${JSON.stringify(zone)}: the API did not respond in time`, {
      remedy: `Try again. ${slowMachineHint}`,
    })
  const zones = [...new Set(nodes.flatMap((node) => node.zone ?? []))].toSorted()
  if (!zones.includes(zone))
    throw new QuorateError('TargetUnknown', `cluster "${name}" has no node in zone ${JSON.stringify(zone)}`, {
      remedy:
        zones.length > 0
          ? `Specify one of its zones: ${zones.join(', ')}.`
          : `Create a cluster with \`quorate up NAME --zones 3\`, or add nodes with \`${commandOn(name, 'node add --zone ZONE')}\`.`,
    })
  const targets = nodes.filter((node) => node.zone === zone && appliesTo[verb](node)).map((node) => node.name)
  const done = new Set(await cluster.powerKwokNodes?.(verb, targets))
  for (const target of targets) if (!done.has(target)) await cluster[verb](target)
  const [skipped, ...more] = otherNodes.filter((node) => node.zone === zone)
  const isOutage = verb !== 'start' && verb !== 'resume'
  if (skipped) {
    const names = `${skipped.name}${more.length > 0 ? ` and ${more.length} more` : ''}`
    const remedy = isOutage ? ' To take the whole zone down, stop each skipped node where it runs.' : ''
    return { nodes: targets, warning: `Skipped ${names}, which this cluster does not run.${remedy}`, isIncomplete: isOutage }
  }
  if (!isOutage || apiAnswers || !cluster.powerKwokNodes) return { nodes: targets, warning: undefined }
  const warning =
    "The API did not respond, so any Nodes with kwok's annotation were skipped. If the zone has some, repeat the command once the API is back."
  return { nodes: targets, warning, isIncomplete: true }
}

/** Returns false if the user has taken the API down. */
function shouldRespond({ tolerance, processes }: ClusterStatus): boolean {
  return isAvailable(tolerance) && processes.some(({ name, pid, paused }) => name === 'lb' && pid !== undefined && !paused)
}
