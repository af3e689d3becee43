/** Handles POST, PUT and DELETE for objects, and for subresources of the same kind. */
import { cloneJson } from '../../api/clone-json.js'
import type { UnknownObject } from '../../api/object.js'
import { returnsDeleted } from '../../api/returned-objects.js'
import { badRequest, conflict, StatusError } from '../../api/status.js'
import type { Steps } from '../../base/steps.js'
import { type Cell, nameOfKey } from '../cacher/cell.js'
import type { FieldWriter } from '../registry/field-tracking.js'
import { bindNamespace, dropDuplicateOwners, dropSentVersion, dropSystemMetadata } from '../registry/metadata.js'
import type { DeletionOptions } from '../registry/deletion.js'
import type { Stored, WriteRequest } from '../registry/write-context.js'
import { authorizeCreate } from './authorize-create.js'
import { type FieldValidation, fieldValidationOf, parseBody } from './body.js'
import type { RestDeps, RestRequest } from './context.js'
import { deletionOptions, unsafeOptionError } from './deletion-options.js'
import { toServed } from './to-served.js'
import { renderList, writeResponder } from './forms.js'
import { negotiate } from './negotiation.js'
import { invalidQuery } from './queries.js'
import { pageOf } from './read.js'
import { respondValue } from './respond.js'
import { deleteUnreadable } from './unsafe-delete.js'
import { bindName, decodeBodyAs, decodeSent, fieldWriter, toTracked, writeRequest } from './write-request.js'

/** The number of concurrent deletions in a deletecollection request. */
const parallelDeletions = 32

export async function createObject(rest: RestRequest, deps: RestDeps): Promise<void> {
  const { served, info, request, warnings, pacer } = rest
  const answer = writeResponder(rest, deps)
  const validation = fieldValidationOf(request.query, info.verb)
  const write = writeRequest(rest)
  const writer = fieldWriter(rest, deps)
  const object = await pacer.run(decodeBody(rest, pacer.measure(await request.body()), validation, warnings))
  bindNamespace(object.metadata, served.info.namespaced, info.namespace)
  dropSystemMetadata(object.metadata)
  dropDuplicateOwners(object.metadata, warnings)
  const tracked = toTracked(rest, object, undefined, writer)
  const stored = await deps.objects.create(write, tracked instanceof Promise ? await tracked : tracked)
  answer(201, stored)
}

function* decodeBody(
  { served, request }: RestRequest,
  bytes: Uint8Array,
  validation: FieldValidation,
  warnings: string[],
): Steps<UnknownObject> {
  const twice: string[] = []
  const value = parseBody(bytes, request.credentials.header('content-type'), { twice, kind: served.info.kind })
  yield
  const object = decodeSent(served, value, validation, (message) => warnings.push(message), twice)
  yield
  return object
}

export async function updateObject(rest: RestRequest, deps: RestDeps): Promise<void> {
  const { info, request, pacer } = rest
  const answer = writeResponder(rest, deps)
  const validation = fieldValidationOf(request.query, info.verb)
  const write = writeRequest(rest)
  const writer = fieldWriter(rest, deps)
  const bytes = pacer.measure(await request.body())
  const read = async (warnings: string[]): Promise<UnknownObject> => {
    const object = await pacer.run(decodeBody(rest, bytes, validation, warnings))
    bindName(rest, object)
    // Drop duplicates before field tracking, so that they do not count as a change.
    dropDuplicateOwners(object.metadata, warnings)
    return object
  }
  const result = await updateOrCreate(rest, deps, { write, writer, object: await read(rest.warnings), readAgain: () => read([]) })
  answer(result.created ? 201 : 200, result)
}

interface Replacement {
  readonly write: WriteRequest
  readonly writer: FieldWriter
  readonly object: UnknownObject
  /** Decodes the body again. Each retry needs its own object, because an attempt modifies it. */
  readAgain(): Promise<UnknownObject>
}

/** Updates an object, or creates it if its kind allows create on update, as Lease and Endpoints do. */
async function updateOrCreate(rest: RestRequest, deps: RestDeps, { write, writer, object, readAgain }: Replacement): Promise<Stored> {
  const { served } = rest
  const { strategy } = served.stored
  const mayCreate = strategy.allowCreateOnUpdate === true && write.subresource === ''
  const isConditional = (object.metadata.resourceVersion || '0') !== '0'
  let tries = 0
  try {
    return await deps.objects.update(isConditional ? { ...write, isConditional } : write, async (old) => {
      const next = tries++ === 0 ? object : await readAgain()
      return toTracked(rest, next, toServed(served, old), writer)
    })
  } catch (error) {
    const isMissing = error instanceof StatusError && error.reason === 'NotFound'
    // NotFound can also refer to another object, such as the role of a binding.
    if (!mayCreate || !isMissing || (await deps.objects.read(write, true))) throw error
    // Create on update ignores a valid resourceVersion, but a UID precondition still fails.
    const { uid, name = '' } = object.metadata
    if (uid) throw conflict(served.info, name, `Precondition failed: UID in precondition: ${uid}, UID in object meta: `)
    dropSentVersion(object.metadata, write.dryRun)
    await authorizeCreate(rest, deps)
    return deps.objects.create(write, await toTracked(rest, object, undefined, writer))
  }
}

function warnOfDeletion({ served, warnings }: RestRequest, { propagationPolicy }: DeletionOptions): void {
  const { deletionWarning } = served.stored.strategy
  if (deletionWarning && !propagationPolicy) warnings.push(deletionWarning)
}

export async function deleteObject(rest: RestRequest, deps: RestDeps): Promise<void> {
  const { served, info } = rest
  const answer = writeResponder(rest, deps)
  const { options, dryRun, cascades, isUnsafe } = await deletionOptions(rest.request)
  warnOfDeletion(rest, options)
  if (isUnsafe) {
    await deleteUnreadable(rest, deps, dryRun)
    return respondDeleted(rest, { details: { name: info.name, kind: served.info.kind }, code: 200 })
  }
  const write = { ...writeRequest(rest), dryRun, options: { ...options } }
  const { object, bytes, gone } = await deps.objects.delete(write, options)
  if (!gone || returnsDeleted(served.info)) return answer(!gone && cascades ? 202 : 200, { object, bytes })
  const { resource, group } = served.info
  const { uid, resourceVersion } = object.metadata
  respondDeleted(rest, { metadata: { resourceVersion }, details: { name: info.name, ...(group ? { group } : {}), kind: resource, uid } })
}

function respondDeleted(rest: RestRequest, fields: { readonly metadata?: object; readonly details: object; readonly code?: number }): void {
  // Use the encoding that the object would have had.
  const { encoding } = negotiate(rest.request.credentials.header('accept'), { custom: rest.served.info.typeId === 'custom' })
  respondValue(rest, 200, { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', ...fields }, encoding)
}

export async function deleteCollection(rest: RestRequest, deps: RestDeps): Promise<void> {
  const { served, request, responder, warnings } = rest
  const accepted = negotiate(request.credentials.header('accept'), { custom: served.info.typeId === 'custom', list: true })
  const { options, dryRun, isUnsafe } = await deletionOptions(request)
  if (isUnsafe)
    throw invalidQuery('DeleteOptions', unsafeOptionError('is not allowed with DELETECOLLECTION, try again after removing the option'))
  const page = await pageOf(rest)
  warnOfDeletion(rest, options)
  const found = page.cells
  const write = { ...writeRequest(rest), dryRun, ofCollection: true } as const
  const deleted: Cell[] = []
  for (let at = 0; at < found.length; at += parallelDeletions) {
    const batch = found.slice(at, at + parallelDeletions)
    const results = await Promise.all(batch.map((cell) => deleteOne(write, deps, cell, options)))
    deleted.push(...batch.filter((_, i) => results[i]))
  }
  // The response lists the objects as they were before the deletion.
  await renderList({ served, page: { ...page, cells: deleted }, accepted, request, responder, nowMs: deps.clock.now(), warnings }, deps)
}

/** Returns false if the object was already deleted. */
async function deleteOne(write: WriteRequest, deps: RestDeps, { key }: Cell, options: DeletionOptions): Promise<boolean> {
  const { name, namespace } = nameOfKey(key)
  try {
    await deps.objects.delete({ ...write, name, namespace }, options)
    return true
  } catch (error) {
    if (error instanceof StatusError && error.reason === 'NotFound') return false
    throw error
  }
}

/** Handles a POST to a subresource that changes its parent, such as pods/binding. Returns false if there is no such action. */
export async function actOnObject(rest: RestRequest, deps: RestDeps): Promise<boolean> {
  const { served, info } = rest
  const action = served.stored.strategy.actions?.[info.subresource]
  const kind = served.info.subresources.get(info.subresource)?.kind
  if (!action || !kind) return false
  const body = await decodeBodyAs(rest, kind)
  const write = writeRequest(rest)
  const { clock, random } = deps
  const warn = (message: string) => void write.warnings.push(message)
  const context = { clock, random, user: rest.user, dryRun: write.dryRun, subresource: info.subresource, warn }
  const validateAdmission = await deps.objects.admitAction(write, body, kind)
  if (body.metadata.name !== info.name) throw badRequest(`name in URL does not match name in ${kind.kind} object`)
  await validateAdmission()
  const updated = await deps.objects.update(write, (old) => {
    const object = { ...old, metadata: { ...old.metadata }, spec: { ...(old.spec as object) }, status: cloneJson(old.status) }
    action(object, body, context)
    return object
  })
  const { resourceVersion } = updated.object.metadata
  respondValue(rest, 201, { kind: 'Status', apiVersion: 'v1', metadata: { resourceVersion }, status: 'Success', code: 201 })
  return true
}
