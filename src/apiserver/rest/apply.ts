/** Handles server-side apply (application/apply-patch+yaml) for an object, or for a subresource of the same kind. */
import { apiVersionOf, type JsonObject, type JsonValue, type UnknownObject, versionKind } from '../../api/object.js'
import { isUnsetOrEmpty, noteEmptied } from '../../api/codec/emptied.js'
import { withNarrowInts } from '../../api/codec/narrow-ints.js'
import { sameJson } from '../../api/same-json.js'
import { kindCodec } from '../../api/scheme.js'
import { badRequest, conflict, hasReason, unexplained } from '../../api/status.js'
import type { Stored, WriteRequest } from '../registry/write-context.js'
import { applyConfiguration, type ApplyRequest, describeConfiguration, withoutEntries } from '../registry/server-side-apply.js'
import { copyObject } from '../registry/copy-object.js'
import { setEntries } from '../registry/field-tracking.js'
import { authorizeCreate } from './authorize-create.js'
import { decodeObject, fieldValidationOf, UndecodableError } from './body.js'
import { checkDuplicateFields, parseConfiguration } from './configuration.js'
import type { RestDeps, RestRequest } from './context.js'
import { writeResponder } from './forms.js'
import { invalidQuery, isFlagSet } from './queries.js'
import { toServed } from './to-served.js'
import { bindName, fieldWriter, toStored, writeRequest } from './write-request.js'
import { dropSentVersion } from '../registry/metadata.js'

export const applyType = 'application/apply-patch+yaml'

/** Limits the retries if the object is concurrently created or deleted. */
const triesMax = 5

export async function applyObject(rest: RestRequest, deps: RestDeps): Promise<void> {
  const { served } = rest
  const answer = writeResponder(rest, deps)
  const request = await applyRequest(rest, deps)
  if (rest.pacer.isDue()) await rest.pacer.pause()
  assertKind(request.configuration, { apiVersion: apiVersionOf(served.info), kind: served.info.kind })
  const stored = await applyOrCreate(rest, deps, { ...request, served })
  answer(stored.created ? 201 : 200, stored)
}

/** `checkDuplicates` warns about or rejects duplicate fields, according to fieldValidation. */
export interface Application extends ApplyRequest {
  checkDuplicates(): void
}

/** Parses and validates the options and body of an apply, before the target object is read. */
export async function applyRequest(rest: RestRequest, deps: RestDeps): Promise<Omit<Application, 'served'>> {
  const { info, request, warnings } = rest
  const { query } = request
  const validation = fieldValidationOf(query, info.verb)
  if (!query.get('fieldManager'))
    throw invalidQuery('PatchOptions', { path: 'fieldManager', reason: 'FieldValueRequired', detail: 'is required for apply patch' })
  const writer = fieldWriter(rest, deps)
  writeRequest(rest)
  const { configuration, twice } = parseConfiguration(rest.pacer.measure(await request.body()))
  const entries = (configuration.metadata as JsonObject | null | undefined)?.managedFields
  if (entries !== undefined && entries !== null) throw badRequest('metadata.managedFields must be nil')
  return {
    configuration,
    writer,
    pacer: rest.pacer,
    force: isFlagSet(query.get('force')),
    checkDuplicates: () => checkDuplicateFields(twice, validation, (message) => warnings.push(message)),
  }
}

export function assertKind({ apiVersion, kind }: JsonObject, wanted: { apiVersion: string; kind: string }): void {
  if (apiVersion === wanted.apiVersion && kind === wanted.kind) return
  const text = (value: unknown) => (typeof value === 'string' ? value : '')
  throw badRequest(`invalid object type: ${versionKind(text(apiVersion), text(kind))}`)
}

async function applyOrCreate(rest: RestRequest, deps: RestDeps, application: Application): Promise<Stored> {
  const write: WriteRequest = { ...writeRequest(rest), isApply: true }
  const mayCreate = rest.info.subresource === ''
  for (let tries = 1; ; tries++) {
    try {
      return await deps.objects.update(write, (old) => appliedTo(rest, application, old))
    } catch (error) {
      if (!hasReason(error, 'NotFound') || !mayCreate || tries > triesMax) throw error
    }
    try {
      return await createApplied(rest, deps, application, write)
    } catch (error) {
      if (!hasReason(error, 'AlreadyExists') || tries > triesMax) throw error
    }
  }
}

/** Returns the object that replaces `old`. Both are in the storage version. */
async function appliedTo(rest: RestRequest, application: Application, old: UnknownObject): Promise<UnknownObject> {
  const { served } = rest
  const before = toServed(served, old)
  const applied = await merged(rest, application, before)
  // A conversion can lose information, as autoscaling/v1 does, so an apply that changes nothing must not pass through it.
  if (served.conversion && served.info.typeId !== 'custom' && sameJson(withoutEntries(applied), withoutEntries(before))) {
    const same = copyObject(old)
    setEntries(same, applied.metadata.managedFields)
    return same
  }
  const object = decoded(rest, application, applied)
  bindName(rest, object)
  return toStored(served, object)
}

async function createApplied(rest: RestRequest, deps: RestDeps, application: Application, write: WriteRequest): Promise<Stored> {
  const { served, info } = rest
  await authorizeCreate(rest, deps)
  const object = decoded(rest, application, await merged(rest, application, undefined))
  if (object.metadata.uid) {
    const why = `uid mismatch: the provided object specified uid ${object.metadata.uid}, and no existing object was found`
    throw conflict(served.info, info.name, why)
  }
  bindName(rest, object)
  dropSentVersion(object.metadata, write.dryRun)
  return deps.objects.create(write, toStored(served, object))
}

async function merged(rest: RestRequest, application: Application, old: UnknownObject | undefined): Promise<UnknownObject> {
  let applied: UnknownObject
  try {
    const result = applyConfiguration(application, old)
    applied = result instanceof Promise ? await result : result
    application.checkDuplicates()
  } catch (error) {
    if (error instanceof RangeError) throw badRequest('the configuration is nested too deeply')
    throw error
  }
  if (rest.pacer.isDue()) await rest.pacer.pause()
  return applied
}

function decoded(rest: RestRequest, { configuration }: Application, applied: UnknownObject): UnknownObject {
  const { info, codec } = rest.served
  const { decodeApplied } = codec
  // `decodeApplied` works in place, so copy the merge result, which shares values with the stored object.
  const decode = decodeApplied ? (value: JsonValue) => decodeApplied(copyObject(value)) : codec.decode
  const decodable = { info, codec: { decode, applyDefaults: codec.applyDefaults } }
  const narrow = withNarrowInts(kindCodec(info)?.schema, applied as unknown as JsonValue, configuration)
  const object = asObject(configuration, () => decodeObject(decodable, narrow, 'Ignore', () => undefined))
  // Record explicitly empty metadata fields. Skip creationTimestamp, which is restored before the comparison.
  for (const [name, value] of decodeApplied ? Object.entries(applied.metadata) : [])
    if (name !== 'creationTimestamp' && isUnsetOrEmpty(value)) noteEmptied(object.metadata, name)
  return object
}

/** Converts a decoding error after a successful merge, such as an invalid quantity, to upstream's 500 without a reason. */
function asObject<T>(configuration: JsonObject, run: () => T): T {
  try {
    return run()
  } catch (error) {
    if (!(error instanceof UndecodableError)) throw error
    const { apiVersion, kind } = configuration
    const what = `failed to convert new object (${describeConfiguration(configuration)}) to proper version`
    throw unexplained(
      500,
      `${what}: unable to convert unstructured object to ${versionKind(String(apiVersion), String(kind))}: ${error.why}`,
    )
  }
}
