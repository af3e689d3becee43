import { aggregateText } from '../base/errors.js'
import { doubleText } from './cel/numbers.js'
import { stringifyJson } from './codec/exact-json.js'
import { abbreviate, lengthMax, limitedCauses } from './error-limits.js'
import type { Status, StatusCause } from './types/meta-v1.js'

/** One validation error, like field.Error in Kubernetes. `path` looks like "spec.containers[0].name". */
export interface FieldError {
  readonly path: string
  /** The cause's reason on the wire. */
  readonly reason:
    | 'FieldValueRequired'
    | 'FieldValueInvalid'
    | 'FieldValueNotSupported'
    | 'FieldValueDuplicate'
    | 'FieldValueForbidden'
    | 'FieldValueNotFound'
    | 'FieldValueTooLong'
    | 'FieldValueTooShort'
    | 'FieldValueTooMany'
    | 'FieldValueTooFew'
    | 'FieldValueTypeInvalid'
    | 'InternalError'
  readonly value?: unknown
  readonly detail: string
}

/** An error that is sent as a metav1.Status. The API server rejects every request with one of these. */
export class StatusError extends Error {
  override readonly name = 'StatusError'
  readonly status: Status
  /** The warnings that accompany the error response. */
  warnings: readonly string[] = []

  constructor(status: Status) {
    super(status.message ?? status.reason ?? `status ${status.code}`)
    this.status = status
  }

  get code(): number {
    return this.status.code ?? 500
  }

  get reason(): string {
    return this.status.reason ?? ''
  }
}

/** True when `error` is a StatusError with this reason ("NotFound", "Conflict", "AlreadyExists" ...). */
export function hasReason(error: unknown, reason: string): error is StatusError {
  return error instanceof StatusError && error.reason === reason
}

/** Returns the result of a request, or undefined if its object does not exist. */
export async function ignoreNotFound<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request
  } catch (error) {
    if (hasReason(error, 'NotFound')) return undefined
    throw error
  }
}

export interface About {
  readonly group?: string
  /** As upstream, this is the resource ("pods") in most errors, but the kind ("Pod") in Invalid errors. */
  readonly kind?: string
  readonly name?: string
  readonly uid?: string
  readonly causes?: StatusCause[]
  readonly retryAfterSeconds?: number
}

function failure(code: number, reason: string, message: string, about?: About): StatusError {
  return new StatusError({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message: abbreviate(message, lengthMax.message),
    reason,
    ...(about ? { details: limitedDetails(about) } : {}),
    code,
  })
}

function limitedDetails(about: About): About {
  const { name, kind } = about
  return { ...about, ...(name && { name: abbreviate(name, lengthMax.name) }), ...(kind && { kind: abbreviate(kind, lengthMax.name) }) }
}

const qualified = (resource: { group: string; resource: string }) =>
  resource.group ? `${resource.resource}.${resource.group}` : resource.resource
type ResourceName = { readonly group: string; readonly resource: string }

export const notFound = (of: ResourceName, name: string) =>
  failure(404, 'NotFound', `${qualified(of)} "${name}" not found`, { name, group: of.group || undefined, kind: of.resource })
export const alreadyExists = (of: ResourceName, name: string) =>
  failure(409, 'AlreadyExists', `${qualified(of)} "${name}" already exists`, { name, group: of.group || undefined, kind: of.resource })
/** The client should retry, which generates a different name. */
export const generatedNameTaken = (of: ResourceName, name: string) =>
  failure(
    409,
    'AlreadyExists',
    `${qualified(of)} "${name}" already exists, the server was not able to generate a unique name for the object`,
    {
      name,
      group: of.group || undefined,
      kind: of.resource,
      retryAfterSeconds: 1,
    },
  )
export const conflict = (of: ResourceName, name: string, why: string) =>
  failure(409, 'Conflict', `Operation cannot be fulfilled on ${qualified(of)} "${name}": ${why}`, {
    name,
    group: of.group || undefined,
    kind: of.resource,
  })
export const forbidden = (of: ResourceName, name: string, why: string) =>
  failure(403, 'Forbidden', `${qualified(of)}${name ? ` "${name}"` : ''} is forbidden: ${why}`, {
    name: name || undefined,
    group: of.group || undefined,
    kind: of.resource,
  })
export const invalid = (kind: { group: string; kind: string }, name: string, errors: readonly FieldError[]) => {
  const causes = limitedCauses(errors, (fieldError) => ({
    reason: fieldError.reason,
    message: describeFieldError(fieldError, false),
    field: abbreviate(fieldError.path, lengthMax.name),
  }))
  // The message lists duplicate errors only once.
  const list = [...new Set(causes.map(({ field, message = '' }) => (field ? `${field}: ${message}` : message)))]
  const message = `${kind.kind}${kind.group ? `.${kind.group}` : ''} "${abbreviate(name, lengthMax.name)}" is invalid: ${aggregateText(list)}`
  return failure(422, 'Invalid', message, { name: name || undefined, group: kind.group || undefined, kind: kind.kind || undefined, causes })
}
export const badRequest = (message: string) => failure(400, 'BadRequest', message)
export const unauthorized = () => failure(401, 'Unauthorized', 'Unauthorized')
export const methodNotSupported = (of: ResourceName, verb: string) =>
  failure(405, 'MethodNotAllowed', `${verb} is not supported on resources of kind "${qualified(of)}"`, {
    group: of.group || undefined,
    kind: of.resource,
  })
/** The method is invalid for this type of path, such as PATCH on a collection or POST on an object. */
export const wrongMethod = () => failure(405, 'MethodNotAllowed', 'the server does not allow this method on the requested resource', {})
export const notAcceptable = (message: string) => failure(406, 'NotAcceptable', message)
export const unsupportedMediaType = (message: string) => failure(415, 'UnsupportedMediaType', message)
/** The router rejected the request before it reached a handler. */
export const unrouted = (code: 406 | 415, message: string) =>
  failure(code, code === 406 ? 'NotAcceptable' : 'UnsupportedMediaType', message, {})
/** An error for which upstream's Status has a code but no reason. */
export const unexplained = (code: number, message: string) =>
  new StatusError({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message: abbreviate(message, lengthMax.message),
    code,
  })
/** The patch cannot be applied to the object. */
export const unprocessable = () => failure(422, 'Invalid', 'the server rejected our request due to an error in our request', {})
export const expired = (message: string) => failure(410, 'Expired', message)
export const tooLarge = (message: string) => failure(413, 'RequestEntityTooLarge', `Request entity too large: ${message}`)
export const tooManyRequests = (message: string, retryAfterSeconds: number) =>
  failure(429, 'TooManyRequests', message, { retryAfterSeconds })
export const internalError = (message: string) =>
  failure(500, 'InternalError', `Internal error occurred: ${message}`, { causes: [{ message: abbreviate(message, lengthMax.detail) }] })
export const serviceUnavailable = (message: string, retryAfterSeconds?: number) =>
  failure(503, 'ServiceUnavailable', message, retryAfterSeconds === undefined ? undefined : { retryAfterSeconds })
/** Omit `retryAfterSeconds` if the request may have taken effect, so that the client does not retry it. */
export const timeout = (message: string, retryAfterSeconds?: number) =>
  failure(504, 'Timeout', `Timeout: ${message}`, retryAfterSeconds === undefined ? {} : { retryAfterSeconds })
/** No handler serves the path, although a CRD or an APIService could. */
export class UnknownPathError extends StatusError {}
/** The user is not authorized to make the request. */
export class AccessError extends StatusError {}
export const unknownPath = () => new UnknownPathError(failure(404, 'NotFound', '404 page not found').status)
/** A built-in API group has no such version, resource or subresource. */
export const unknownResource = () => failure(404, 'NotFound', 'the server could not find the requested resource', {})

const errorTitles: Record<FieldError['reason'], string> = {
  FieldValueRequired: 'Required value',
  FieldValueInvalid: 'Invalid value',
  FieldValueNotSupported: 'Unsupported value',
  FieldValueDuplicate: 'Duplicate value',
  FieldValueForbidden: 'Forbidden',
  FieldValueNotFound: 'Not found',
  FieldValueTooLong: 'Too long',
  FieldValueTooShort: 'Too short',
  FieldValueTooMany: 'Too many',
  FieldValueTooFew: 'Too few',
  FieldValueTypeInvalid: 'Invalid value',
  InternalError: 'Internal error',
}

/** Reasons whose message does not repeat the value. */
const valueless = new Set<FieldError['reason']>([
  'FieldValueRequired',
  'FieldValueForbidden',
  'FieldValueTooLong',
  'FieldValueTooShort',
  'InternalError',
])

/** Go prints any number other than an int64 as a float. */
const valueText = (value: unknown) => (typeof value === 'number' && !Number.isSafeInteger(value) ? doubleText(value) : stringifyJson(value))

/** Formats a field error as upstream does, such as "spec.x: Invalid value: 1: detail". */
export function describeFieldError(fieldError: FieldError, withPath: boolean): string {
  const value =
    valueless.has(fieldError.reason) || fieldError.value === undefined
      ? ''
      : `: ${abbreviate(valueText(fieldError.value), lengthMax.value)}`
  return `${withPath && fieldError.path ? `${fieldError.path}: ` : ''}${errorTitles[fieldError.reason]}${value}${fieldError.detail ? `: ${abbreviate(fieldError.detail, lengthMax.detail)}` : ''}`
}
