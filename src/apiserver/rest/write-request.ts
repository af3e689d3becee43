/** Helpers that all writes share for reading options, identifying the field manager and checking the object against the path. */
import type { GroupVersionKind, UnknownObject } from '../../api/object.js'
import { apiVersionOf } from '../../api/object.js'
import { kindCodec } from '../../api/scheme.js'
import { badRequest, type FieldError } from '../../api/status.js'
import { utf8Length } from '../../api/validation/names.js'
import { type FieldWriter, trackFields } from '../registry/field-tracking.js'
import { bindNamespace } from '../registry/metadata.js'
import type { WriteRequest } from '../registry/write-context.js'
import type { ServedResource } from '../registry/resource.js'
import { decodeObject, fieldValidationOf, parseBody } from './body.js'
import type { RestDeps, RestRequest } from './context.js'
import { invalidQuery, optionsKind } from './queries.js'

export function writeRequest(rest: RestRequest, name = rest.info.name): WriteRequest {
  const { served, info, user, warnings, request, annotate, pacer } = rest
  return {
    served,
    pacer,
    namespace: served.info.namespaced ? info.namespace : '',
    name,
    subresource: info.subresource,
    isPatch: info.verb === 'patch' || undefined,
    user,
    // A delete gets dryRun from its DeleteOptions, which can be in the body.
    dryRun: info.verb !== 'delete' && info.verb !== 'deletecollection' && dryRunOf(request.query, info.verb),
    options: givenOptions(request.query),
    warnings,
    annotate,
    waits: rest.waits,
    isAbandoned: rest.isAbandoned,
  }
}

/** Returns the write options from the query, as admission sees them. */
function givenOptions(query: URLSearchParams): Record<string, unknown> {
  const options: Record<string, unknown> = {}
  if (query.size === 0) return options
  if (query.has('dryRun')) options.dryRun = query.getAll('dryRun')
  for (const name of ['fieldManager', 'fieldValidation']) if (query.get(name)) options[name] = query.get(name)
  return options
}

function dryRunOf(query: URLSearchParams, verb: string): boolean {
  const values = query.getAll('dryRun')
  if (values.some((value) => value !== 'All'))
    throw invalidQuery(optionsKind(verb), {
      path: 'dryRun',
      reason: 'FieldValueNotSupported',
      value: values,
      detail: 'supported values: "All"',
    })
  return values.length > 0
}

const managerLengthMax = 128

/** Identifies the field manager from ?fieldManager= or, by default, from the start of the User-Agent. */
export function fieldWriter({ info, request }: RestRequest, deps: RestDeps): FieldWriter {
  const given = request.query.get('fieldManager')
  if (given) assertManager(given, info.verb)
  const manager = given || programOf(request.credentials.header('user-agent')) || 'unknown'
  return { manager, subresource: info.subresource, nowMs: deps.clock.now() }
}

function programOf(agent = ''): string {
  const slash = agent.indexOf('/')
  return agent.slice(0, slash < 0 ? managerLengthMax : Math.min(slash, managerLengthMax))
}

function assertManager(given: string, verb: string): void {
  const invalidManager = (error: Omit<FieldError, 'path'>) => invalidQuery(optionsKind(verb), { path: 'fieldManager', ...error })
  if (given.length > managerLengthMax)
    throw invalidManager({ reason: 'FieldValueTooLong', detail: `may not be more than ${managerLengthMax} bytes` })
  const unprintable = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u.exec(given)
  if (unprintable) {
    const code = unprintable[0].codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')
    const detail = `invalid character U+${code} (at position ${utf8Length(given.slice(0, unprintable.index))})`
    throw invalidManager({ reason: 'FieldValueInvalid', value: given, detail })
  }
}

export function toStored(served: ServedResource, object: UnknownObject): UnknownObject {
  return served.conversion ? served.conversion.toStored(object) : object
}

/** Updates the managedFields of `object`, and returns it in the stored form. A small write waits only for a conversion webhook. */
export function toTracked(
  rest: RestRequest,
  object: UnknownObject,
  old: UnknownObject | undefined,
  writer: FieldWriter,
): UnknownObject | Promise<UnknownObject> {
  const { served } = rest
  served.stored.strategy.defaultTimes?.(object, writer.nowMs)
  const tracked = trackFields(rest, object, old, writer)
  return tracked instanceof Promise ? tracked.then((result) => toStored(served, result)) : toStored(served, tracked)
}

/** Rejects ?force= on a patch that is not an apply. */
export function assertNotForced(query: URLSearchParams): void {
  if (query.has('force'))
    throw invalidQuery('PatchOptions', { path: 'force', reason: 'FieldValueForbidden', detail: 'may not be specified for non-apply patch' })
}

/** Sets the object's namespace, and checks that its name matches the URL. */
export function bindName({ served, info }: RestRequest, { metadata }: UnknownObject): void {
  bindNamespace(metadata, served.info.namespaced, info.namespace)
  if (!metadata.name) throw badRequest(`the name of the object (${info.name} based on URL) was undeterminable: name must be provided`)
  if (metadata.name !== info.name)
    throw badRequest(`the name of the object (${metadata.name}) does not match the name on the URL (${info.name})`)
}

/** Decodes an object but keeps an empty managedFields list, which requests a reset. As upstream, a custom resource loses that list. */
export function decodeSent(...sent: Parameters<typeof decodeObject>): UnknownObject {
  const [{ info }, value] = sent
  const object = decodeObject(...sent)
  if (!kindCodec(info)) return object
  const { metadata } = (value ?? {}) as { metadata?: { managedFields?: unknown } | null }
  if (Array.isArray(metadata?.managedFields) && metadata.managedFields.length === 0) object.metadata.managedFields = []
  return object
}

/**
 * Decodes a POST body with its own kind, such as a Binding, an Eviction or a review. `formerVersions` lists older apiVersions to accept.
 */
export async function decodeBodyAs(
  { served, info, request, warnings }: RestRequest,
  kind: GroupVersionKind,
  formerVersions: readonly string[] = [],
): Promise<UnknownObject> {
  const validation = fieldValidationOf(request.query, info.verb)
  const twice: string[] = []
  const given = parseBody(await request.body(), request.credentials.header('content-type'), { twice, kind: kind.kind })
  const isFormer = typeof given === 'object' && given !== null && 'apiVersion' in given && formerVersions.includes(String(given.apiVersion))
  const value = isFormer ? { ...given, apiVersion: apiVersionOf(kind) } : given
  const object = decodeObject(
    { info: kind, codec: kindCodec(kind) ?? served.codec },
    value,
    validation,
    (message) => warnings.push(message),
    twice,
  )
  object.metadata ??= {}
  bindNamespace(object.metadata, served.info.namespaced, info.namespace)
  return object
}
