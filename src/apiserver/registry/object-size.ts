/**
 * The size limits of an object. Defaults, admission and repeated patches can make an object far larger than a request body.
 *
 * Kubernetes has no limit of its own, but etcd rejects a request above 1.5 MiB by default. Other stores, and the etcd that
 * Quorate starts with room for JSON, get that limit here, measured in the encoding that Kubernetes would store.
 */
import { stringifyJson } from '../../api/codec/exact-json.js'
import { withGoEscapes } from '../../api/codec/go-escapes.js'
import { jsonToProtobuf } from '../../api/codec/protobuf.js'
import { parseApiVersion, type UnknownObject } from '../../api/object.js'
import { kindSchema } from '../../api/schema/schema.js'
import { StatusError, tooLarge, unexplained } from '../../api/status.js'
import { utf8Length } from '../../api/validation/names.js'
import { QuorateError } from '../../base/errors.js'
import { encodeForStore } from '../cacher/cell.js'
import type { ObjectStoreDeps, WriteRequest } from './write-context.js'

/** The default of etcd's --max-request-bytes. */
const etcdBytesMax = 1.5 * 2 ** 20
/** Kubernetes' etcd client does not send a larger request, and fails with another message. */
const sentBytesMax = 2 * 2 ** 20
/** Shorter JSON fits in every encoding, even if Go writes each character as an escape of six bytes. */
const smallBytes = etcdBytesMax / 6
/** Bounds the memory for one object, whose JSON can be several times as large as its protobuf. */
const jsonBytesMax = 8 * 2 ** 20
/** A stored object that is over a limit may grow by this much in one update, enough for a label and its managedFields entry. */
const growthBytesMax = 4 * 1024
/** Kubernetes stores these built-in groups as JSON, like custom resources. */
const jsonGroups = new Set(['apiextensions.k8s.io', 'apiregistration.k8s.io'])
const etcdMessage = 'etcdserver: request is too large'

/** Kubernetes passes on the error from etcd, with the code 500 and no reason. */
class TooLargeForEtcd extends StatusError {
  constructor(message: string) {
    super(unexplained(500, message).status)
  }
}

/** Returns the object as the store keeps it, or throws if it is too large. `old` is the object that it replaces. */
export function encodeWithinLimit(
  { storeLimitsSize }: Pick<ObjectStoreDeps, 'storeLimitsSize'>,
  { dryRun }: Pick<WriteRequest, 'dryRun'>,
  object: UnknownObject,
  old?: UnknownObject,
): Uint8Array {
  const value = encodeForStore(object)
  if (value.length <= smallBytes) return value
  // A dry run never reaches etcd.
  if (!dryRun) {
    const limit = storeLimitsSize ? sentBytesMax : etcdBytesMax
    const size = sizeInKubernetes(object, value)
    if (exceeds(limit, size, () => (old ? sizeInKubernetes(old, encodeForStore(old)) : 0))) throw tooLargeForEtcd(size)
  }
  if (exceeds(jsonBytesMax, value.length, () => (old ? encodeForStore(old).length : 0)))
    throw tooLarge(`the object would be ${value.length} bytes with its defaults and managedFields, and the limit is ${jsonBytesMax}`)
  return value
}

/** Works as `encodeWithinLimit` does. Only for an object above the default limit does it query whether the user has raised etcd's. */
export async function encodeForEtcd(
  deps: Pick<ObjectStoreDeps, 'storeLimitsSize' | 'isRaisedForJson'>,
  request: Pick<WriteRequest, 'dryRun'>,
  object: UnknownObject,
  old?: UnknownObject,
): Promise<Uint8Array> {
  try {
    return encodeWithinLimit({}, request, object, old)
  } catch (error) {
    if (await deps.isRaisedForJson?.()) throw error
    return encodeWithinLimit(deps, request, object, old)
  }
}

/** Runs `write`. As upstream, if the object is too large and the request is not an apply, it tries again without managedFields. */
export async function droppingManagersIfTooLarge<T>(request: WriteRequest, object: UnknownObject, write: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await write()
    } catch (thrown) {
      const error = thrown instanceof QuorateError && thrown.code === 'RequestTooLarge' ? new TooLargeForEtcd(etcdMessage) : thrown
      if (!(error instanceof TooLargeForEtcd) || request.isApply || !object.metadata.managedFields) throw error
      delete object.metadata.managedFields
    }
  }
}

function exceeds(limit: number, size: number, measureOld: () => number): boolean {
  if (size <= limit) return false
  const oldSize = measureOld()
  return oldSize <= limit || size > oldSize + growthBytesMax
}

function tooLargeForEtcd(size: number): TooLargeForEtcd {
  if (size <= sentBytesMax) return new TooLargeForEtcd(etcdMessage)
  return new TooLargeForEtcd(
    `rpc error: code = ResourceExhausted desc = trying to send message larger than max (${size} vs. ${sentBytesMax})`,
  )
}

function sizeInKubernetes(object: UnknownObject, json: Uint8Array): number {
  const { apiVersion = '', kind = '' } = object
  const { group, version } = parseApiVersion(apiVersion)
  const schema = jsonGroups.has(group) ? undefined : kindSchema({ group, version, kind })
  if (schema) return jsonToProtobuf(schema, { apiVersion, kind }, json).length
  const size = utf8Length(withGoEscapes(new TextDecoder().decode(json)))
  return group === 'apiextensions.k8s.io' ? size - repeatedSchemaBytes(object) : size
}

/** Kubernetes stores a CRD as v1beta1, which holds a schema only once if all versions have the same. */
function repeatedSchemaBytes({ spec }: UnknownObject): number {
  const { versions } = spec as { readonly versions: readonly { readonly schema?: unknown }[] }
  const [first = '', ...others] = versions.map(({ schema = {} }) => stringifyJson(schema))
  return others.every((schema) => schema === first) ? others.length * utf8Length(withGoEscapes(first)) : 0
}
