/** Implements server-side apply for a served resource (KEP-555). */
import { abbreviate, lengthMax, limitedCauses } from '../../api/error-limits.js'
import { apiVersionOf, type JsonObject, type UnknownObject, versionKind } from '../../api/object.js'
import { StatusError, unexplained } from '../../api/status.js'
import {
  apply,
  type Application,
  type Applied,
  ApplyConflict,
  type Conflict,
  conflictPaths,
  ConversionError,
} from '../../api/structured-merge/apply.js'
import { compareObjects } from '../../api/structured-merge/compare.js'
import { isMap, type Members } from '../../api/structured-merge/elements.js'
import { TypedError } from '../../api/structured-merge/field-set.js'
import { conflictsBeyond, fieldsOfLastApplied, kubectlManager, renewLastApplied } from '../../api/structured-merge/last-applied.js'
import { distinct, entryOf, managerId, type Writer } from '../../api/structured-merge/managed-fields.js'
import { schemaViolations } from '../../api/structured-merge/schema-violations.js'
import type { ManagedFieldsEntry } from '../../api/types/meta-v1.js'
import { scaleTracking, scaleVersion, type Tracking, trackingOf } from './field-ownership.js'
import { timestamp } from '../../base/clock.js'
import { type FieldWriter, schemaEntries, setEntries, unknownVersionOf } from './field-tracking.js'
import { acrossVersions, type PacedWrite } from './manager-versions.js'
import type { ServedResource } from './resource.js'
import { allAtOnce, step, type Steps } from '../../base/steps.js'

/** The manager that owns the existing fields of an untracked object after its first apply. */
const beforeFirstApply = 'before-first-apply'

export interface ApplyRequest extends PacedWrite {
  readonly configuration: JsonObject
  readonly writer: FieldWriter
  readonly force: boolean
}

/**
 * Merges the configuration into `old`, which is undefined for a create. Both are in the served version, and the result is not yet decoded
 * or defaulted. Throws a StatusError for field conflicts, or if the configuration does not fit the schema.
 */
export function applyConfiguration(request: ApplyRequest, old: UnknownObject | undefined): UnknownObject | Promise<UnknownObject> {
  return acrossVersions(request, (tracking) => applyToServed(tracking, request, old))
}

function* applyToServed(tracking: Tracking, request: ApplyRequest, old: UnknownObject | undefined): Steps<UnknownObject> {
  const { served } = request
  if (old && served.info.typeId === 'custom') yield* step(assertTyped(served, old))
  const stored = old?.metadata.managedFields ?? []
  const unknownVersion = unknownVersionOf(served, stored)
  if (unknownVersion !== undefined) throw unexplained(500, `request to convert CR to an invalid group/version: ${unknownVersion}`)
  const entries = yield* step(schemaEntries(served, stored))
  return yield* applyTo(tracking, apiVersionOf(served.info), entries, request, old)
}

/** An object written in another version can have the wrong types for this one, which makes a merge impossible. */
function assertTyped(served: ServedResource, live: UnknownObject): void {
  const misfits = schemaViolations(trackingOf(served).type, live as unknown as Members, true)
  if (misfits.length > 0) throw unexplained(500, `failed to create typed live object: ${misfits.join('\n')}`)
}

/** Applies a configuration to a Scale. The entries of `old` must already use the Scale's field paths. */
export function applyScale(request: Omit<ApplyRequest, 'served'>, old: UnknownObject): UnknownObject {
  return allAtOnce(applyTo(scaleTracking(), scaleVersion, old.metadata.managedFields ?? [], request, old))
}

function* applyTo(
  tracking: Tracking,
  apiVersion: string,
  stored: readonly ManagedFieldsEntry[],
  { configuration, writer, force }: Omit<ApplyRequest, 'served'>,
  old: UnknownObject | undefined,
): Steps<UnknownObject> {
  const { manager, subresource, nowMs } = writer
  const asWriter: Writer = { manager, apiVersion, subresource, time: timestamp(nowMs) }
  const live = withoutEntries(old ?? tracking.blank)
  const entries = stored.length > 0 || !old ? distinct(stored) : firstEntries(tracking, live, asWriter)
  const { versions, ownership } = tracking
  const application = { live, configuration, entries, writer: asWriter, force, ownership: ownership(subresource), versions }
  const { object, entries: next } = yield* applied(application)
  const result = { ...object, metadata: { ...(object as UnknownObject).metadata } } as UnknownObject
  setEntries(result, next, old)
  if (manager === kubectlManager) renewLastApplied(result, configuration)
  return result
}

export function withoutEntries(object: UnknownObject): UnknownObject {
  const { managedFields: _, ...metadata } = object.metadata
  return { ...object, metadata }
}

/** Assigns the fields of an untracked object to `before-first-apply`, so that the applier does not own them all. */
function firstEntries({ type, blank, ownership }: Tracking, live: UnknownObject, writer: Writer): readonly ManagedFieldsEntry[] {
  const { unowned, owned } = ownership(writer.subresource)
  const fields = owned(compareObjects(type, blank, live, unowned).changed)
  return fields ? [entryOf({ ...writer, manager: beforeFirstApply }, 'Update', fields)] : []
}

/** Runs the merge. For kubectl, it ignores conflicts on fields from an earlier client-side apply. */
function* applied(application: Application): Steps<Applied> {
  try {
    return yield* apply(application)
  } catch (error) {
    if (error instanceof TypedError)
      throw unexplained(500, `failed to create typed patch object (${describeConfiguration(application.configuration)}): ${error.message}`)
    if (error instanceof ConversionError) throw unexplained(500, error.message)
    if (!(error instanceof ApplyConflict)) throw error
    const left = application.writer.manager === kubectlManager ? conflictsOfOthers(application, error.conflicts) : error.conflicts
    if (left.length > 0) throw conflictStatus(left)
    return yield* apply({ ...application, force: true })
  }
}

/** Formats a configuration's identity as "namespace/name; group/version, Kind=kind". */
export function describeConfiguration(configuration: Readonly<Record<string, unknown>>): string {
  const { apiVersion = '', kind = '', metadata } = configuration
  const { namespace, name } = (isMap(metadata) ? metadata : {}) as { namespace?: unknown; name?: unknown }
  const text = (value: unknown) => (typeof value === 'string' ? value : '')
  return `${text(namespace)}/${text(name)}; ${versionKind(text(apiVersion), text(kind))}`
}

function conflictsOfOthers({ live, writer, versions }: Application, conflicts: readonly Conflict[]): readonly Conflict[] {
  const type = versions.typeOf(writer.apiVersion)
  const allowed = type && fieldsOfLastApplied(type, live as unknown as UnknownObject, writer.apiVersion)
  return allowed ? conflictsBeyond(conflicts, allowed) : conflicts
}

/** Returns a 409 error with one cause per field. */
function conflictStatus(conflicts: readonly Conflict[]): StatusError {
  const fields = conflicts.flatMap((conflict) => {
    const message = `conflict with ${managerText(conflict.entry)}`
    return conflictPaths(conflict).map((field) => ({ message, field }))
  })
  const causes = limitedCauses(fields, ({ message, field }) => ({
    reason: 'FieldManagerConflict',
    message,
    field: abbreviate(field, lengthMax.name),
  }))
  return new StatusError({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message: abbreviate(conflictMessage(conflicts, fields), lengthMax.message),
    reason: 'Conflict',
    details: { causes },
    code: 409,
  })
}

function conflictMessage(conflicts: readonly Conflict[], causes: readonly { message: string; field: string }[]): string {
  const [only] = causes
  if (only && causes.length === 1) return `Apply failed with 1 conflict: ${only.message}: ${only.field}`
  const sorted = conflicts.map((conflict) => ({ conflict, id: managerId(conflict.entry) })).sort((a, b) => (a.id < b.id ? -1 : 1))
  const blocks = sorted.map(({ conflict }) =>
    [`conflicts with ${managerText(conflict.entry)}:`, ...conflictPaths(conflict).map((path) => `- ${path}`)].join('\n'),
  )
  return `Apply failed with ${causes.length} conflicts: ${blocks.join('\n')}`
}

function managerText({ manager, operation, apiVersion, subresource }: ManagedFieldsEntry): string {
  const where = subresource ? ` with subresource ${JSON.stringify(subresource)}` : ''
  return `${JSON.stringify(manager ?? '')}${where}${operation === 'Update' ? ` using ${apiVersion}` : ''}`
}
