/**
 * Merges the hand edits of a static pod, a workload or a configuration into its new version, setting by setting. A setting is a flag, a
 * volume, a mount, an environment variable or any other field. The merge does not know whether the result can start.
 */
import { isDeepStrictEqual } from 'node:util'
import { isRecord } from '../../base/record.js'
import type { StaticPod } from '../../manifests/static-pod.js'

export interface Versions<T> {
  /** The version in use. */
  readonly current: T
  /** The version that the configuration and --patches ask for. */
  readonly wanted: T
  /** The versions that Quorate may have generated before. A setting that matches one of them is no edit. */
  readonly generated: readonly T[]
  /** The result of earlier patches, if new patches replace them. */
  readonly patched?: T | undefined
  /** Returns true for a value that Quorate itself has written, although no generated version has it. */
  isOwn?(setting: string, value: unknown): boolean
}

export interface Merged<T> {
  /** It has the wanted value of each conflicting setting. */
  readonly merged: T
  /** The edited settings that stay, such as "--audit-log-path" or "volumes[audit]". */
  readonly kept: readonly string[]
  /** The settings that an edit and the configuration have both changed, to different values. */
  readonly conflicts: readonly string[]
}

type Parts = ReadonlyMap<string, unknown>

/** The field that identifies an item of each list. Other lists are single settings. */
export const listKeys: Readonly<Record<string, string>> = { containers: 'name', env: 'name', volumeMounts: 'mountPath', volumes: 'name' }

export function mergePod({ current, wanted, patched, ...rest }: Versions<StaticPod>): Merged<StaticPod> {
  const versions = {
    ...rest,
    current: withOneCommand(current),
    wanted: withOneCommand(wanted),
    patched: patched && withOneCommand(patched),
  }
  const { merged, kept, conflicts } = mergeSettings(versions, wanted.metadata.name)
  return { merged: kept.length > 0 ? merged : wanted, kept, conflicts }
}

/** `component` names the main container, whose settings get short names. */
export function mergeSettings<T>({ current, wanted, generated, patched, isOwn }: Versions<T>, component?: string): Merged<T> {
  const kept: string[] = []
  const conflicts: string[] = []

  function merge(path: readonly string[], own: unknown, next: unknown, bases: readonly unknown[], earlierPatch: unknown): unknown {
    const setting = settingName(path, component)
    const isGenerated = (value: unknown): boolean => bases.some((base) => isDeepStrictEqual(base, value))
    const isPatched = (value: unknown): boolean => patched !== undefined && isDeepStrictEqual(earlierPatch, value)
    if (isDeepStrictEqual(own, next) || isGenerated(own) || isOwn?.(setting, own)) return next
    const [ownParts, nextParts] = [partsOf(path, own), partsOf(path, next)]
    // The flags of a wrapper, such as a shell, are not the component's.
    if (ownParts && nextParts && isDeepStrictEqual(ownParts.get(''), nextParts.get(''))) {
      const baseParts = bases.map((base) => partsOf(path, base))
      const patchParts = partsOf(path, earlierPatch)
      const merged = [...new Set([...nextParts.keys(), ...ownParts.keys()])].map((key) => {
        const baseValues = baseParts.map((parts) => parts?.get(key))
        return [key, merge([...path, key], ownParts.get(key), nextParts.get(key), baseValues, patchParts?.get(key))] as const
      })
      return joined(path, merged)
    }
    if (isGenerated(next) || isPatched(next)) {
      kept.push(setting)
      return own
    }
    if (!isPatched(own)) conflicts.push(setting)
    return next
  }

  return { merged: merge([], current, wanted, generated, patched) as T, kept, conflicts }
}

/** Splits a value into the parts that merge separately. Returns undefined for a single setting. */
function partsOf(path: readonly string[], value: unknown): Parts | undefined {
  const [field = '', parent = ''] = path.toReversed()
  if (parent === 'command' || (Object.hasOwn(listKeys, parent) && parent !== 'containers')) return undefined
  if (isRecord(value)) return new Map(Object.entries(value))
  // An absent list or map of annotations is empty, so that one side can add items while the other removes its own.
  const items = value ?? []
  if (field === 'annotations' && value === undefined) return new Map()
  if (!Array.isArray(items)) return undefined
  if (field === 'command') return flagsOf(items.map(String))
  if (!Object.hasOwn(listKeys, field) || !items.every(isRecord)) return undefined
  const parts = new Map(items.map((item) => [String(item[listKeys[field] as string]), item]))
  return parts.size === items.length ? parts : undefined
}

function joined(path: readonly string[], parts: readonly (readonly [string, unknown])[]): unknown {
  const field = path.at(-1) ?? ''
  const present = parts.filter(([, value]) => value !== undefined)
  const isList = field === 'command' || Object.hasOwn(listKeys, field)
  if (!isList) return Object.fromEntries(present)
  return present.length > 0 ? present.flatMap(([, value]) => value) : undefined
}

/** Groups the words of a command line by flag, and writes "--name value" as "--name=value". The executable has the key ''. */
function flagsOf(words: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const flags = new Map<string, string[]>()
  let name = ''
  for (const word of words) {
    const isFlag = word.startsWith('-')
    if (isFlag) name = word.split('=')[0] as string
    const group = flags.get(name) ?? []
    const isValue = !isFlag && name.startsWith('--') && group.at(-1) === name
    flags.set(name, isValue ? group.with(-1, `${name}=${word}`) : [...group, word])
  }
  return flags
}

/** Returns the words of a command line, with one word for each flag and its value. */
export function commandWords(words: readonly string[]): string[] {
  return [...flagsOf(words).values()].flat()
}

/** Moves `args` to the end of `command`, so that a flag is the same setting in either. */
export function withOneCommand<T extends object>(pod: T): T {
  const { spec } = pod as { spec: { containers: readonly Record<string, unknown>[] } }
  const containers = spec.containers.map((container) => {
    const { args, ...rest } = container
    return Array.isArray(args) && Array.isArray(rest.command) ? { ...rest, command: [...rest.command, ...args] } : container
  })
  return { ...pod, spec: { ...spec, containers } }
}

/** Returns a short name: a flag, or a path that starts at the component's container or at the pod's spec. */
function settingName(path: readonly string[], component: string | undefined): string {
  const inPod = path[0] === 'template' ? path.slice(1) : path
  const inSpec = inPod[0] === 'spec' ? inPod.slice(1) : inPod
  const fields = inSpec[0] === 'containers' && inSpec[1] === component ? inSpec.slice(2) : inSpec
  if (fields[0] === 'command' && fields[1]) return fields[1]
  return fields.map((field, at) => (Object.hasOwn(listKeys, fields[at - 1] ?? '') ? `[${field}]` : at > 0 ? `.${field}` : field)).join('')
}
