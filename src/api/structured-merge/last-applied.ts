/**
 * Supports migration from client-side apply. Fields in the last-applied annotation do not conflict with kubectl's server-side apply, which
 * also keeps an existing annotation up to date.
 */
import { parseJson, stringifyJson } from '../codec/exact-json.js'
import { withGoEscapes } from '../codec/go-escapes.js'
import type { JsonObject, UnknownObject } from '../object.js'
import { sortedMembers } from '../sorted-members.js'
import { compareObjects } from './compare.js'
import type { Conflict } from './apply.js'
import { difference, type FieldTree } from './field-tree.js'
import { fieldsOfConfiguration } from './field-set.js'
import { without } from './managed-fields.js'
import type { MergeType } from './merge-type.js'

export const lastAppliedAnnotation = 'kubectl.kubernetes.io/last-applied-configuration'
/** kubectl's default field manager. */
export const kubectlManager = 'kubectl'
/** The limit on the total size of an object's annotations. */
const annotationBytesMax = 256 * 1024

/** Returns the fields that are unchanged since the last client-side apply, or undefined if the annotation is missing or unusable. */
export function fieldsOfLastApplied(type: MergeType, live: UnknownObject, apiVersion: string): FieldTree | undefined {
  const text = live.metadata.annotations?.[lastAppliedAnnotation]
  if (!text) return undefined
  try {
    const configuration = parseJson(text) as JsonObject
    if (configuration.apiVersion !== apiVersion) return undefined
    const fields = fieldsOfConfiguration(type, configuration)
    const { changed, removed } = compareObjects(type, configuration, live)
    return without(without(fields, changed), removed)
  } catch {
    return undefined
  }
}

/** Returns the conflicts without the `allowed` fields. */
export function conflictsBeyond(conflicts: readonly Conflict[], allowed: FieldTree): Conflict[] {
  return conflicts.flatMap(({ entry, fields }) => {
    const left = difference(fields, allowed)
    return left ? [{ entry, fields: left }] : []
  })
}

/** Brings the annotation up to date where there is one, in place. */
export function renewLastApplied(object: UnknownObject, configuration: JsonObject): void {
  const { annotations } = object.metadata
  if (!annotations?.[lastAppliedAnnotation]) return
  const text = `${withGoEscapes(stringifyJson(sortedMembers(withoutAnnotation(configuration))))}\n`
  const renewed: Record<string, string> = { ...annotations, [lastAppliedAnnotation]: text }
  let size = 0
  for (const key of Object.keys(renewed)) size += key.length + (renewed[key]?.length ?? 0)
  if (size > annotationBytesMax) delete renewed[lastAppliedAnnotation]
  object.metadata.annotations = renewed
}

function withoutAnnotation(configuration: JsonObject): JsonObject {
  const metadata = configuration.metadata as JsonObject | undefined
  if (metadata?.annotations === undefined) return configuration
  const { annotations, ...rest } = metadata
  if (annotations === null) return { ...configuration, metadata: rest }
  const others = Object.entries(annotations).flatMap(([key, value]) => (key === lastAppliedAnnotation ? [] : [[key, value ?? '']]))
  return { ...configuration, metadata: { ...rest, annotations: Object.fromEntries(others) as JsonObject } }
}
