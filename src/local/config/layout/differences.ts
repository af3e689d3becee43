/** Compares the settings that `up` is given with those of an existing cluster, because a flag must never be ignored. */
import { isDeepStrictEqual } from 'node:util'
import { zoneLabel } from '../../../api/well-known.js'
import { QuorateError } from '../../../base/errors.js'
import { flagOfSetting } from '../up-options/convert.js'
import { type OptionName, type OptionValues, optionsInOrder, upOptions } from '../up-options/table.js'
import type { ClusterSettings, Layout, NodeSettings, WithSettings } from './settings.js'

interface StoredNode extends WithSettings<NodeSettings> {
  readonly name: string
}

export interface StoredLayout extends WithSettings<ClusterSettings> {
  readonly controlPlanes: readonly StoredNode[]
  readonly workers: readonly StoredNode[]
  readonly realNode?: StoredNode
}

/** Returns a phrase for each given setting that the cluster does not have. */
export function layoutDifferences(given: Layout = {}, stored: StoredLayout): string[] {
  const keys = Object.keys(given.settings ?? {}) as (keyof ClusterSettings)[]
  const ofCluster = keys
    .filter((key) => given.settings?.[key] !== undefined && !isSame(given.settings[key], stored.settings?.[key]))
    .map((key) => `${flagOfSetting(key)} does not match the cluster`)
  const pairs = [
    ...(given.controlPlanes ?? []).map((settings, index) => ({ settings, node: stored.controlPlanes[index] })),
    ...(given.workers ?? []).map((settings, index) => ({ settings, node: stored.workers[index] })),
    ...(given.realNode ? [{ settings: given.realNode, node: stored.realNode }] : []),
  ]
  const changed = pairs.find(
    ({ settings, node }) => node && !isSame(withoutSpreadZone(node.settings, settings), withoutSpreadZone(settings)),
  )
  return [...new Set([...ofCluster, ...(changed ? [`--config does not match node ${changed.node?.name}`] : [])])]
}

/** A node has a zone label that was not given if `--zones` put it into a zone. */
function withoutSpreadZone(settings: NodeSettings = {}, given: NodeSettings = settings): NodeSettings {
  return { ...settings, labels: { ...settings.labels, ...(given.labels?.[zoneLabel] === undefined ? { [zoneLabel]: '' } : {}) } }
}

/** Compares as JSON, in which the stored settings have no undefined fields. */
function isSame(one: unknown, other: unknown): boolean {
  return isDeepStrictEqual(JSON.parse(JSON.stringify(one ?? null)), JSON.parse(JSON.stringify(other ?? null)))
}

export function clusterDiffers(name: string, differences: readonly string[]): QuorateError {
  return new QuorateError('ClusterDiffers', `cluster "${name}" already exists with different settings: ${differences.join('; ')}`, {
    remedy:
      'To start it unchanged, omit these flags. To resize it, use `quorate node add` or `quorate node remove`.\n' +
      `For other settings, create a second cluster with \`quorate up NAME\`, or run \`quorate delete ${name}\` first.`,
  })
}

export function copyNeedsNewCluster(name: string): QuorateError {
  return new QuorateError('ClusterDiffers', `--from creates a new cluster, but cluster "${name}" already exists`, {
    remedy: 'To start that cluster, omit --from. To create the copy, give it another name: `quorate up NAME --from SOURCE`.',
  })
}

/** Returns a phrase for each option that was given with another value than the cluster has. */
export function flagDifferences(values: Readonly<Partial<Record<OptionName, readonly [given: unknown, stored: unknown]>>>): string[] {
  return Object.entries(values)
    .filter(([, [given, stored]]) => given !== undefined && given !== stored)
    .map(([name, [given, stored]]) => `${upOptions[name as OptionName].flag} is ${String(stored)}, not ${String(given)}`)
}

/** Works as `flagDifferences` does, for the options that read their value from the stored settings. */
export function storedValueDifferences(given: OptionValues, stored: ClusterSettings): string[] {
  return optionsInOrder().flatMap(([name, { storedValue }]) =>
    storedValue ? flagDifferences({ [name]: [given[name], storedValue(stored)] }) : [],
  )
}
