/** Describes which fields of a resource can be owned, per subresource and version. The result is cached for each served resource. */
import { cloneJson } from '../../api/clone-json.js'
import { DecodeError } from '../../api/codec/decode.js'
import { kindCodec } from '../../api/scheme.js'
import { apiVersionOf, type GroupVersionKind, type JsonValue, type UnknownObject } from '../../api/object.js'
import { ConversionError, type Ownership, type Versions } from '../../api/structured-merge/apply.js'
import type { Members } from '../../api/structured-merge/elements.js'
import { difference, type FieldTree } from '../../api/structured-merge/field-tree.js'
import { customMergeType, deduced, type MergeType, mergeTypeOf } from '../../api/structured-merge/merge-type.js'
import type { ServedResource } from './resource.js'
import { writesStatusAlone } from './status-writes.js'

export interface Tracking {
  readonly type: MergeType
  /** An empty object of the kind, including the non-pointer structs that Go always has. */
  readonly blank: UnknownObject
  /** Returns the ownership rules of a subresource. An empty string means the main resource. */
  ownership(subresource: string): Ownership
  readonly versions: Versions
}

const known = new WeakMap<ServedResource, Tracking>()

export function trackingOf(served: ServedResource): Tracking {
  let tracking = known.get(served)
  if (!tracking) known.set(served, (tracking = makeTracking(served)))
  return tracking
}

function makeTracking(served: ServedResource): Tracking {
  const { info, schema } = served
  const ownerships = new Map<string, Ownership>()
  const common = {
    versions: versionsOf(served),
    ownership(subresource: string) {
      let ownership = ownerships.get(subresource)
      if (!ownership) ownerships.set(subresource, (ownership = makeOwnership(info, subresource)))
      return ownership
    },
  }
  const codec = kindCodec(info)
  if (codec) return { ...common, type: mergeTypeOf(codec.schema), blank: codec.decode({ metadata: {} }) }
  return { ...common, type: schema ? customMergeType(schema.read()) : deduced, blank: { metadata: {} } }
}

/** `acrossVersions` replaces `convert` for custom resources. */
function versionsOf({ stored, info }: ServedResource): Versions {
  // Events are served in two groups, but field tracking does not convert between them.
  const find = (apiVersion: string) => {
    const version = (stored.defined ?? stored.versions).get(apiVersion)
    return version?.info.group === info.group ? version : undefined
  }
  return {
    typeOf(apiVersion) {
      const version = find(apiVersion)
      return version && trackingOf(version).type
    },
    convert(object, from, to) {
      const [source, target] = [find(from), find(to)]
      if (!source || !target) throw new Error(`assertion failed: ${info.resource} has no version ${source ? to : from}`)
      const copy = conversionInput(source, object)
      copy.metadata ??= {}
      const inStored = source.conversion?.toStored(copy) ?? copy
      const shown = target.conversion?.fromStored(inStored) ?? inStored
      return { ...shown, kind: target.info.kind, apiVersion: to }
    },
  }
}

/** Returns a copy, because conversions can modify their input. Decoding adds the structs that they need and that a merge can lack. */
function conversionInput({ info }: ServedResource, object: Members): UnknownObject {
  try {
    return kindCodec(info)?.decode(object as JsonValue) ?? (cloneJson(object) as UnknownObject)
  } catch (error) {
    throw error instanceof DecodeError ? new ConversionError(error.message) : error
  }
}

/** The metadata fields that the server manages. */
const systemMembers = new Set([
  'name',
  'namespace',
  'creationTimestamp',
  'selfLink',
  'uid',
  'clusterName',
  'generation',
  'managedFields',
  'resourceVersion',
])
/** No field manager owns these fields. */
const identity = ['apiVersion', 'kind']

/** The metadata fields that a status update resets, by resource. */
const keptByStatus: Readonly<Record<string, readonly string[]>> = {
  'apps/deployments': ['labels'],
  '/pods': ['deletionTimestamp', 'ownerReferences'],
}
/** A CSR's spec is immutable, and /status and /approval each write only part of its status. */
const written: Readonly<Record<string, { readonly top: readonly string[]; readonly kept?: string }>> = {
  'certificates.k8s.io/certificatesigningrequests/': { top: ['spec', 'status'] },
  'certificates.k8s.io/certificatesigningrequests/status': { top: ['spec'], kept: 'f:conditions' },
  'certificates.k8s.io/certificatesigningrequests/approval': { top: ['spec'], kept: 'f:certificate' },
}

/** Excludes from ownership the fields that a subresource cannot write. Upstream calls them reset fields. */
function makeOwnership(
  { group, resource, typeId, subresources }: Pick<ServedResource['info'], 'group' | 'resource' | 'typeId' | 'subresources'>,
  subresource: string,
): Ownership {
  const kind = `${group}/${resource}`
  const top = new Set(identity)
  const metadata = new Set(systemMembers)
  if ((subresource === '' && subresources.has('status')) || subresource === 'finalize') top.add('status')
  if (subresource === 'status') {
    top.add('spec')
    if (writesStatusAlone({ group, resource, typeId })) top.add('metadata')
    for (const name of keptByStatus[kind] ?? []) metadata.add(name)
  }
  const special = written[`${kind}/${subresource}`]
  for (const name of special?.top ?? []) top.add(name)
  const kept = special?.kept
  const isStatusOfCustom = subresource === 'status' && typeId === 'custom'
  const owned = (fields: FieldTree | undefined): FieldTree | undefined => {
    if (!fields) return undefined
    if (isStatusOfCustom) return fields['f:status'] && { 'f:status': fields['f:status'] }
    const left = withoutMembers(fields, top, metadata)
    return left && kept ? difference(left, { 'f:status': { [kept]: { ...left['f:status']?.[kept] } } }) : left
  }
  // Kubernetes ignores the status of a custom resource only in the version of the request.
  const ignoresStatus = typeId === 'custom' && subresource === '' && subresources.has('status')
  const inOtherVersions = ignoresStatus ? makeOwnership({ group, resource, typeId, subresources: new Map() }, '') : undefined
  return { unowned: { top, metadata }, owned, inOtherVersions }
}

function withoutMembers(fields: FieldTree, top: ReadonlySet<string>, metadata: ReadonlySet<string>): FieldTree | undefined {
  let result: FieldTree | undefined
  for (const element in fields) {
    const inner = fields[element] as FieldTree
    if (element === '.' || top.has(element.slice(2))) continue
    const left = element === 'f:metadata' ? withoutSystemMembers(inner, metadata) : inner
    if (left) (result ??= {})[element] = left
  }
  return result
}

function withoutSystemMembers(fields: FieldTree, system: ReadonlySet<string>): FieldTree | undefined {
  let result: FieldTree | undefined
  for (const element in fields)
    if (element !== '.' && !system.has(element.slice(2))) (result ??= {})[element] = fields[element] as FieldTree
  return result
}

export const scaleVersion = 'autoscaling/v1'

/** Returns the field tracking for the autoscaling/v1 Scale. */
export function scaleTracking(): Tracking {
  return kindTracking({ group: 'autoscaling', version: 'v1', kind: 'Scale' }) as Tracking
}

const ofKinds = new Map<string, Tracking>()

/** Returns the field tracking for a built-in kind that is not stored directly, or undefined for an unknown kind. */
export function kindTracking(kind: GroupVersionKind): Tracking | undefined {
  const apiVersion = apiVersionOf(kind)
  const key = `${apiVersion} ${kind.kind}`
  const known = ofKinds.get(key)
  const codec = kindCodec(kind)
  if (known || !codec) return known
  const type = mergeTypeOf(codec.schema)
  const ownership = makeOwnership({ group: kind.group, resource: '', subresources: new Map() }, '')
  const tracking: Tracking = {
    type,
    blank: codec.decode({ metadata: {} }),
    ownership: () => ownership,
    versions: { typeOf: (version) => (version === apiVersion ? type : undefined), convert: (object) => object },
  }
  ofKinds.set(key, tracking)
  return tracking
}
