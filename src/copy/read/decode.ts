/** Brings objects into the form that Quorate stores or accepts. An object that does not fit becomes a gap. */
import { deepCopyBytes } from '../../api/codec/heap-size.js'
import { conversionOf, storedVersionOf } from '../../api/conversion/conversion.js'
import { apiVersionOf, type JsonValue, keyOf, type UnknownObject } from '../../api/object.js'
import { kindCodec } from '../../api/scheme.js'
import { messageOf } from '../../base/errors.js'
import type { MemoryBudget } from '../../base/input-budget.js'
import { isRecord } from '../../base/record.js'
import type { WarningReason } from '../../base/warning.js'
import type { Effect } from '../copy.js'
import { asOmission, canDecideOutcome, effectOfObject } from '../omissions.js'
import { builtinOf } from './kinds.js'
import { type Ledger, unread } from './ledger.js'
import { convertToStable } from './older-versions.js'

/** Yields the objects in order, each with the memory to convert it. It empties the list, so that the input is never in memory twice. */
export function* takeEach(objects: UnknownObject[], memory: MemoryBudget): Generator<UnknownObject> {
  objects.reverse()
  for (let object = objects.pop(); object; object = objects.pop()) {
    memory.reserve(deepCopyBytes(object))
    yield object
  }
}

/** Returns an exported object decoded and defaulted, in its storage version. Other kinds than the built-in ones stay as they are. */
export function asStored(object: UnknownObject, ledger: Ledger): UnknownObject | undefined {
  const { decoded } = decode(object, ledger, 'stored') ?? {}
  const info = builtinOf(object)
  if (!decoded || !info) return decoded
  const codec = kindCodec(info)
  codec?.applyDefaults(decoded)
  codec?.toStored?.(decoded)
  if (info.kind === 'ControllerRevision') decoded.data = revisionData(decoded, ledger)
  const stored = storedVersionOf(info)
  return { ...(conversionOf(info, stored)?.toStored(decoded) ?? decoded), apiVersion: apiVersionOf(stored), kind: info.kind }
}

/** Returns an object without the fields that a cluster sets. It gets no defaults, because they would overwrite an existing object. */
export function asManifest(object: UnknownObject, ledger: Ledger, isPatch = false): UnknownObject | undefined {
  const { unknown } = decode(object, ledger, isPatch ? 'patch' : 'manifest') ?? {}
  if (!unknown) return undefined
  // The status of a Node declares its capacity.
  const omitted = new Set([...unknown, ...serverFields, ...(object.kind === 'Node' ? [] : ['status'])])
  return without(omitted, object, '') as UnknownObject
}

/** Returns a manifest that keeps the `$patch` directives of a strategic merge patch. The API server checks them when it is applied. */
export function asPatch(object: UnknownObject, ledger: Ledger): UnknownObject | undefined {
  return asManifest(object, ledger, true)
}

/** Returns a result of `asManifest` without its nulls, which can stand in place of any field. */
export function decodedManifest(manifest: UnknownObject): UnknownObject {
  const info = builtinOf(manifest)
  return (info && kindCodec(info)?.decode(manifest as JsonValue)) ?? manifest
}

type Form = 'stored' | 'manifest' | 'patch'

const patchDirective = /(?:^|\.)\$patch$/
const serverFields = 'uid resourceVersion generation selfLink creationTimestamp deletionTimestamp deletionGracePeriodSeconds'
  .split(' ')
  .map((field) => `metadata.${field}`)

function without(omitted: ReadonlySet<string>, value: unknown, path: string): unknown {
  if (Array.isArray(value)) return value.map((item, at) => without(omitted, item, `${path}[${at}]`))
  if (!isRecord(value)) return value
  const members = Object.entries(value).flatMap(([key, member]) => {
    const inner = path ? `${path}.${key}` : key
    return omitted.has(inner) ? [] : [[key, without(omitted, member, inner)]]
  })
  return Object.fromEntries(members)
}

/** Returns the decoded object and the paths of its unknown fields. It sets the version and the namespace of `object` in place. */
function decode(object: UnknownObject, ledger: Ledger, form: Form): { decoded: UnknownObject; unknown: string[] } | undefined {
  convertToStable(object)
  const info = builtinOf(object)
  const codec = info && kindCodec(info)
  const unknown: string[] = []
  if (!info || !codec) return { decoded: object, unknown }
  const { kind } = info
  if (info.namespaced) object.metadata.namespace ||= 'default'
  else if ('namespace' in object.metadata) delete object.metadata.namespace
  try {
    const decoded = codec.decode(object as JsonValue, (path) => {
      if (!(form === 'patch' && patchDirective.test(path))) unknown.push(path)
    })
    for (const path of unknown) {
      const field = `${path.replace(/\[\d+]/g, '[]')} of ${kind}`
      ledger.gaps.add('Field', 'Quorate does not know these fields', field, 'Check their spelling.', effectOfField(object, path, form))
    }
    return { decoded, unknown }
  } catch (error) {
    const detail = `${keyOf(object)} (${messageOf(error)})`
    const gap = { kind, detail, effect: effectOfObject(object) }
    ledger.record('object', `${kind} ${keyOf(object)}`, unread(`These ${info.resource} cannot be loaded`, 'Correct or remove them.', gap))
    return undefined
  }
}

/** An API server also drops the fields of a stored object that another version has written. */
const droppedField: WarningReason = { sameAs: 'Kubernetes' }

/** kubectl rejects a manifest with an unknown field, and the field that its author meant can decide an outcome. */
function effectOfField(object: UnknownObject, path: string, form: Form): Effect {
  if (form === 'stored') {
    // A later version or an edit has added such a field. Only the API of devices has removed any since v1.31, apart from alpha fields.
    const canDecide = path.startsWith('spec.') && canDecideOutcome(object) && !object.apiVersion?.startsWith('resource.k8s.io/')
    return canDecide ? asOmission(object) : droppedField
  }
  const isIgnored = path.startsWith('status.') && object.kind !== 'Node'
  return isIgnored ? { changesNoResult: 'a cluster ignores the status of a manifest' } : effectOfObject(object)
}

/**
 * Returns the data of a revision with its template decoded as its owner's is, because any difference would start a rollout. The revisions
 * of operators can hold anything, and lose their data.
 */
function revisionData({ metadata, data }: UnknownObject, ledger: Ledger): object {
  if (!isRecord(data) || !isRecord(data.spec) || !isRecord(data.spec.template)) return {}
  const { $patch, ...template } = data.spec.template
  const decoded = $patch ? asStored({ apiVersion: 'v1', kind: 'PodTemplate', metadata, template }, ledger)?.template : undefined
  return isRecord(decoded) ? { spec: { template: { $patch, ...decoded } } } : {}
}
