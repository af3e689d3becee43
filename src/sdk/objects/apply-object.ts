/** Writes one object for `Cluster.apply`. It uses server-side apply, and also accepts the objects that only client-side apply accepts. */
import type { UnknownObject } from '../../api/object.js'
import { ignoreNotFound, StatusError } from '../../api/status.js'
import type { ResourceClient } from '../../client/client.js'

type Objects = ResourceClient<UnknownObject>

const options = { fieldManager: 'quorate-test', fieldValidation: 'Strict' } as const

/** Throws a StatusError that names the object if the API server rejects it. */
export async function applyObject(objects: Objects, object: UnknownObject, isExported: boolean): Promise<UnknownObject> {
  const { kind, metadata } = object
  try {
    const preconditions = isExported ? { uid: undefined, resourceVersion: undefined } : {}
    return await write(objects, { ...object, metadata: { ...metadata, ...preconditions, managedFields: undefined } })
  } catch (error) {
    if (!(error instanceof StatusError)) throw error
    throw new StatusError({ ...error.status, message: `cannot apply ${kind} ${metadata.name ?? metadata.generateName}: ${error.message}` })
  }
}

/** Returns whether the UID and resourceVersion describe an object of another cluster. Those of this cluster stay preconditions. */
export async function isExport(objects: Objects, { metadata }: UnknownObject): Promise<boolean> {
  const { namespace = '', name, uid, resourceVersion } = metadata
  if (!uid && !resourceVersion) return false
  if (!name) return true
  const current = await ignoreNotFound(objects.get(namespace, name))
  return !current || (Boolean(uid) && uid !== current.metadata.uid)
}

async function write(objects: Objects, body: UnknownObject): Promise<UnknownObject> {
  const { namespace = '', name } = body.metadata
  if (!name) return objects.create(body, options)
  try {
    return await objects.patch(namespace, name, { type: 'apply', body, force: true }, options)
  } catch (error) {
    // Charts often repeat an environment variable or a port, which only server-side apply rejects.
    if (!(error instanceof StatusError && error.message.includes('duplicate entries for key'))) throw error
  }
  return (await ignoreNotFound(objects.patch(namespace, name, { type: 'merge', body }, options))) ?? objects.create(body, options)
}
