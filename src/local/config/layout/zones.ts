/** Spreads nodes over zones. A node's zone is its topology.kubernetes.io/zone label. */
import type { NodeSettings, WithSettings } from './settings.js'
import { zoneLabel } from '../../../api/well-known.js'

export function zoneOf({ settings }: WithSettings<NodeSettings>): string | undefined {
  return settings?.labels?.[zoneLabel]
}

/**
 * Assigns each new node without a zone to the zone with the fewest nodes. Call it once for each role, so that every role is spread evenly.
 */
export function inZones<Node extends WithSettings<NodeSettings>>(
  added: readonly Node[],
  zones: readonly string[] = [],
  existing: readonly Node[] = [],
): Node[] {
  if (zones.length === 0) return [...added]
  const counts = zones.map((zone) => [...existing, ...added].filter((node) => zoneOf(node) === zone).length)
  return added.map((node) => {
    if (zoneOf(node) !== undefined) return node
    const index = counts.indexOf(Math.min(...counts))
    counts[index] = (counts[index] ?? 0) + 1
    return { ...node, settings: { ...node.settings, labels: { ...node.settings?.labels, [zoneLabel]: zones[index] as string } } }
  })
}
