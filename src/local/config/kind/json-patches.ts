/** Applies kubeadmConfigPatchesJSON6902 to the documents that kind would have, and returns the changes as fields of merge patches. */
import { isDeepStrictEqual } from 'node:util'
import { parseYamlFile } from '../../../api/codec/yaml/yaml-file.js'
import type { JsonObject, JsonValue } from '../../../api/object.js'
import { jsonPatch } from '../../../api/patch/json-patch.js'
import { isObject } from '../../../api/patch/json.js'
import { mergePatch } from '../../../api/patch/merge-patch.js'
import { messageOf } from '../../../base/errors.js'
import { InputTooLargeError } from '../../../base/input-budget.js'
import { isRecord } from '../../../base/record.js'
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import type { KindConfig, Patched } from './config-file.js'
import { asInKind } from './impacts.js'
import { generatedDocument, versionMismatch } from './kubeadm-documents.js'
import { documentOf, entriesOf, isFlagsPath, pairsOf, type PatchField } from './patches.js'
import type { Review } from './review.js'

/** `earlier` has the fields of all patches that come before these. `prefix` is as in `patchFields`. */
export function jsonPatchFields(
  { kubeadmConfigPatchesJSON6902: patches = [] }: Patched,
  prefix: string,
  earlier: readonly PatchField[],
  config: KindConfig,
  review: Review,
): PatchField[] {
  const fields: PatchField[] = []
  for (const [index, patch] of patches.entries()) {
    const place = `${prefix}kubeadmConfigPatchesJSON6902[${index}]`
    fields.push(...changedFields(patch, place, [...earlier, ...fields], config, review))
  }
  return fields
}

function changedFields(entry: unknown, place: string, earlier: readonly PatchField[], config: KindConfig, review: Review): PatchField[] {
  const { group, version, kind, patch } = isRecord(entry) ? entry : {}
  if (typeof patch !== 'string') return review.reject(place, 'must have a patch')
  if (typeof kind !== 'string') return review.ignore(place, 'it matches no document. Add a kind, such as ClusterConfiguration', asInKind)
  const generated = generatedDocument(kind, config)
  if (!generated) return review.ignore(place, `kind writes no ${kind}`, asInKind)
  const mismatch = versionMismatch(kind, group ? `${group}/${version ?? ''}` : version, review.kubeadmVersion)
  if (mismatch) return review.ignore(place, mismatch, asInKind)
  const merged = earlier.filter((each) => each.kind === kind).reduce(withField, generated)
  const before = review.kubeadmVersion === 'v1beta4' ? withFlagLists(merged) : merged
  let after: JsonValue
  try {
    after = jsonPatch(before, parseYamlFile(patch, place, review.patchBudget))
  } catch (error) {
    if (error instanceof InputTooLargeError) throw error
    return review.ignore(place, `it does not apply to the ${kind}: ${messageOf(error)}`, changesResult)
  }
  if (!isObject(after)) return review.ignore(place, `it does not leave a ${kind}`, changesResult)
  const [oldValues, newValues] = [new Map(entriesOf(before)), new Map(entriesOf(after))]
  return [...new Set([...oldValues.keys(), ...newValues.keys()])].flatMap((path) => {
    const [old, value] = [oldValues.get(path), newValues.get(path)]
    if (isDeepStrictEqual(old, value)) return []
    const field = `${place}.${path}`
    if (path === 'apiServer.certSANs') reviewRemovedSans(old, value, field, review)
    return { kind, path, field, value: isFlagsPath(path) ? changedFlags(old, value) : difference(old, value) }
  })
}

/** Merges a field into a document whose flags are maps. */
function withField(document: JsonObject, { path, value }: PatchField): JsonObject {
  const flags = isFlagsPath(path) ? pairsOf(value) : undefined
  let next: unknown = flags ? Object.fromEntries(flags.map(([name, text]) => [name, text ?? null])) : value
  if (path === 'apiServer.certSANs') next = [...new Set([...listOf(new Map(entriesOf(document)).get(path)), ...listOf(value)])]
  return mergePatch(document, documentOf([{ path, value: next }]) as JsonValue) as JsonObject
}

function withFlagLists(document: JsonObject): JsonObject {
  return entriesOf(document).reduce((result, [path, flags]) => {
    if (!isFlagsPath(path) || !isRecord(flags)) return result
    const list = Object.entries(flags).map(([name, value]) => ({ name, value: value as JsonValue }))
    return mergePatch(result, documentOf([{ path, value: list }]) as JsonValue) as JsonObject
  }, document)
}

/** Returns the flags whose values differ, and a flag without a value for each one that was removed. */
function changedFlags(old: unknown, value: unknown): unknown {
  const [before = [], after] = [pairsOf(old ?? []), pairsOf(value ?? [])]
  if (!after) return value
  const valuesOf = (pairs: typeof after, name: string): unknown[] => pairs.flatMap(([each, text]) => (each === name ? [text] : []))
  return [...new Set([...before, ...after].map(([name]) => name))].flatMap((name) => {
    const values = valuesOf(after, name)
    if (isDeepStrictEqual(values, valuesOf(before, name))) return []
    return values.length > 0 ? values.map((text) => ({ name, value: text })) : [{ name, value: null }]
  })
}

/** Returns the merge patch that turns one value into the other. */
function difference(old: unknown, value: unknown): unknown {
  if (!isRecord(old) || !isRecord(value)) return value ?? null
  const changed = Object.keys({ ...old, ...value }).filter((key) => !isDeepStrictEqual(old[key], value[key]))
  return Object.fromEntries(changed.map((key) => [key, difference(old[key], value[key])]))
}

function reviewRemovedSans(old: unknown, value: unknown, field: string, review: Review): void {
  const removed = listOf(old).filter((san) => !listOf(value).includes(san))
  if (removed.length > 0)
    review.ignore(`${field} (removing ${removed.join(', ')})`, 'a patch can only add names to the certificate', changesResult)
}

function listOf(value: unknown): unknown[] {
  return Array.isArray(value) ? value : []
}
