/** Compares the settings of one node with those of its peers. It does not know what a setting means. */
import type { Node } from '../../../api/types/core-v1.js'
import { isRecord } from '../../../base/record.js'
import { grouped } from '../../objects/workloads.js'

/** The values of one source, by their dotted path. */
export type Settings = ReadonlyMap<string, string>

export interface NodeSettings {
  readonly node: Node
  readonly settings: Settings
}

/** A value is undefined if the setting is absent. */
export interface Difference {
  readonly key: string
  readonly value: string | undefined
  /** The value that most peers have. */
  readonly usual: string | undefined
  readonly peers: readonly Node[]
}

/** Returns the leaves of a document. A list of plain values is one setting. */
export function flattened(value: unknown, path = ''): readonly (readonly [string, string])[] {
  const isNested = Array.isArray(value) ? value.some(isRecord) : isRecord(value)
  if (isNested) return Object.entries(value as object).flatMap(([key, item]) => flattened(item, path ? `${path}.${key}` : key))
  const text = String(value ?? '')
  return text === '' ? [] : [[path, text]]
}

/** These identify or place a node, so they differ even from a single peer. */
const identity =
  /^(?:providerID|podCIDR|registerWithTaints\b.*|--(?:provider-id|pod-cidr|node-ip|node-labels|register-with-taints|hostname-override))$/

/**
 * Returns the settings on which most peers agree, and whose value on the suspect no peer has. A value that works on a peer is not the
 * cause, and a setting without a majority is specific to each node.
 */
export function differencesOf(suspect: NodeSettings, peers: readonly NodeSettings[]): readonly Difference[] {
  const keys = new Set([suspect, ...peers].flatMap(({ settings }) => [...settings.keys()]))
  return [...keys].flatMap((key) => {
    const value = suspect.settings.get(key)
    // Skip the version that a kubelet reports when its runtime does not respond, which is an effect of the failure.
    if (value?.endsWith('://Unknown')) return []
    const own = neutral(suspect, key)
    if (identity.test(key) || peers.some((peer) => peer.settings.get(key) === value || neutral(peer, key) === own)) return []
    const majority = grouped(peers, (peer) => neutral(peer, key)).find(({ length }) => length > peers.length / 2)
    return majority ? [{ key, value, usual: majority[0].settings.get(key), peers: majority.map(({ node }) => node) }] : []
  })
}

/** Replaces the node's own name and addresses, as in the path of its certificate. */
function neutral({ node, settings }: NodeSettings, key: string): string {
  const names = [node.metadata.name, ...(node.status?.addresses ?? []).map(({ address }) => address)]
  return names.reduce<string>((text, name) => (name ? text.replaceAll(name, '\0') : text), settings.get(key) ?? '')
}

const sensitiveKey = /auth(?!entication|orization)|header|token|secret|passw|credential|env|key$|user(?:name)?$/i
/** Matches a word, a path, an image, an address or an amount. A generated secret mixes letters and digits, and so is none of these. */
const plainPart = /^(?:[A-Za-z]{0,32}|v?\d{1,10}[A-Za-z]{0,2}|(?:\d{1,3}[hms])+|k[38]s)$/

/** Returns whether a report can show the value. Any setting can hold a credential, so only harmless keys and forms pass. */
export function isPrintable(key: string, value: string): boolean {
  const hasUrlPath = /(?<!unix):\/\/[^/,]*\/[^,]/.test(value)
  return !sensitiveKey.test(key) && !hasUrlPath && value.split(/[\s,./:=<%_-]/).every((part) => plainPart.test(part))
}
