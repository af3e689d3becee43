/** Converts the objects of a request to the version that a webhook or policy matched, and converts its changes back. */
import { cloneJson } from '../../../api/clone-json.js'
import { apiVersionOf, type JsonValue, type UnknownObject } from '../../../api/object.js'
import { kindCodec } from '../../../api/scheme.js'
import { messageOf } from '../../../base/errors.js'
import type { ServedResource } from '../../registry/resource.js'
import type { AdmissionRequest } from '../admission.js'
import type { RequestView } from './request-views.js'

/** The objects of a request in one version. They share values with the request, so they must not be modified. */
export interface ViewedObjects {
  readonly object: UnknownObject | undefined
  readonly oldObject: UnknownObject | undefined
}

/** The conversion webhook could not convert a mutated object back to the version of the request. */
export class ConvertBackError extends Error {
  override readonly name = 'ConvertBackError'
}

/** An instance serves one run of one plugin, because other plugins can change the object between runs. */
export class VersionedObjects {
  readonly #request: AdmissionRequest
  readonly #byVersion = new Map<string, Promise<ViewedObjects>>()

  constructor(request: AdmissionRequest) {
    this.#request = request
  }

  /** Returns the objects in the view's version. Rejects if the conversion webhook fails. */
  in(view: RequestView): Promise<ViewedObjects> {
    const apiVersion = apiVersionOf(view.kind)
    let objects = this.#byVersion.get(apiVersion)
    if (!objects) this.#byVersion.set(apiVersion, (objects = this.#convert(view)))
    return objects
  }

  /** Replaces the request's object with `value`, which is in the view's version and gets that version's defaults. */
  async replace(view: RequestView, value: JsonValue): Promise<void> {
    const { oldObject } = await this.in(view)
    const { object, stored } = await decodeMutated(view, cloneJson(value))
    replaceMembers(this.#request.object as UnknownObject, stored)
    this.#byVersion.clear()
    // The next mutator of this version also sees the fields that the version of the request lacks.
    this.#byVersion.set(apiVersionOf(view.kind), Promise.resolve({ object: withKind(view, object), oldObject }))
  }

  async #convert(view: RequestView): Promise<ViewedObjects> {
    const { object, oldObject } = this.#request
    const from = view.versions?.requested
    // A custom resource is read in the version of the request first, which prunes it.
    const old = oldObject && from?.info.typeId === 'custom' ? fromStored(from, oldObject) : oldObject
    return { oldObject: old && (await shownIn(view, old)), object: object && (await shownIn(view, object)) }
  }
}

async function shownIn(view: RequestView, object: UnknownObject): Promise<UnknownObject> {
  if (!view.versions) return withKind(view, object)
  const { matched } = view.versions
  const { webhook } = matched.stored
  if (webhook) return webhook.convert(object, apiVersionOf(matched.info))
  return withKind(view, matched.info.typeId === 'custom' ? object : fromStored(matched, object))
}

function fromStored({ conversion }: ServedResource, object: UnknownObject): UnknownObject {
  return conversion ? conversion.fromStored(cloneJson(object)) : object
}

function withKind({ kind }: RequestView, object: UnknownObject): UnknownObject {
  return { ...object, apiVersion: apiVersionOf(kind), kind: kind.kind }
}

/** Returns a mutated object in the view's version, and in the form that the request holds. */
async function decodeMutated(view: RequestView, value: JsonValue): Promise<{ object: UnknownObject; stored: UnknownObject }> {
  const { kind, versions } = view
  const codec = versions?.matched.codec ?? kindCodec(kind)
  if (!codec) throw new Error(`${view.resource.resource} is not served`)
  if (!versions || (versions.matched.stored.defined?.size ?? 1) === 1) {
    const object = codec.decode(value)
    codec.applyDefaults(object)
    return { object, stored: versions?.matched.conversion?.toStored(cloneJson(object)) ?? object }
  }
  // Pruning waits until the object is stored, because a field that this version lacks can belong to another one.
  const object = withKind(view, { ...(value as object), metadata: codec.decode(cloneJson(value)).metadata })
  codec.applyDefaults(object)
  const { info, webhook } = versions.requested.stored
  const apiVersion = apiVersionOf(info)
  try {
    return { object, stored: webhook ? await webhook.convert(object, apiVersion) : { ...object, apiVersion } }
  } catch (error) {
    throw new ConvertBackError(messageOf(error))
  }
}

/** Replaces the members in place, because the caller of admission holds both the object and its metadata. */
function replaceMembers(object: UnknownObject, by: UnknownObject): void {
  const { metadata } = object
  put(object, by)
  // The options of a CONNECT request have no metadata.
  if (!metadata) return
  put(metadata, by.metadata)
  object.metadata = metadata
}

function put(members: object, by: object): void {
  for (const name of Object.keys(members)) if (!Object.hasOwn(by, name)) delete (members as Record<string, unknown>)[name]
  Object.assign(members, by)
}
