/** Decides of which kinds the text has every object. Only those lists can show that an object does not exist. */
import { type Entry, isClusterScoped } from './inventory.js'
import type { Command } from './text/command.js'
import type { Part } from './text/parts.js'

/** Returns the commands of the tables that were neither filtered nor cut. */
function wholeTables(parts: readonly Part[]): readonly Command[] {
  return parts.flatMap((part) => (part.is === 'table' && part.isWhole && part.command?.isFiltered === false ? part.command : []))
}

function isListed(tables: readonly Command[], kind: string, namespace: string): boolean {
  return tables.some((each) => each.kind === kind && (namespace === '' || each.isAllNamespaces || each.namespace === namespace))
}

/** Returns the entries without the objects that only events name, although a whole table lacks them. Events outlast their objects. */
export function withoutDeleted(parts: readonly Part[], entries: readonly Entry[]): readonly Entry[] {
  const tables = wholeTables(parts)
  const isNamedByEvent = ({ events }: Entry): boolean => events.every(({ name }) => name !== undefined)
  return entries.filter((entry) => entry.isPrinted || !isNamedByEvent(entry) || !isListed(tables, entry.kind, entry.namespace))
}

/** A rejection by the scheduler counts the cluster's nodes, so it shows whether the text describes them all. */
function describesAllNodes(entries: readonly Entry[]): boolean {
  const nodes = entries.filter(({ kind }) => kind === 'Node')
  const counts = entries.flatMap(({ events }) => events.flatMap(({ message }) => /^0\/(\d+) nodes are available/.exec(message)?.[1] ?? []))
  return counts.length > 0 && counts.every((count) => Number(count) === nodes.length) && nodes.every(({ isWhole }) => isWhole)
}

/**
 * Returns the kinds for which the text has a whole table in each namespace that has a described pod, and a whole description of every
 * object in those tables. The checks need only the name of a Secret.
 */
export function wholeKinds(parts: readonly Part[], entries: readonly Entry[]): ReadonlySet<string> {
  const tables = wholeTables(parts)
  const namespaces = new Set(entries.filter(({ kind, isWhole }) => kind === 'Pod' && isWhole).map(({ namespace }) => namespace))
  const inScope = entries.filter(({ namespace }) => namespace === '' || namespaces.has(namespace))
  const incomplete = new Set(inScope.filter(({ kind, isWhole }) => !isWhole && kind !== 'Secret').map(({ kind }) => kind))
  const isWhole = (kind: string): boolean => {
    const scopes = isClusterScoped(kind) ? [''] : [...namespaces]
    return !incomplete.has(kind) && scopes.length > 0 && scopes.every((scope) => isListed(tables, kind, scope))
  }
  const listed = tables.flatMap(({ kind }) => (kind && isWhole(kind) ? kind : []))
  return new Set(describesAllNodes(entries) ? [...listed, 'Node'] : listed)
}
