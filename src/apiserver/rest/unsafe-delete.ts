/**
 * Deletes an object that cannot be decrypted or decoded, for the delete option ignoreStoreReadErrorWithClusterBreakingPotential
 * (KEP-3926). Admission, finalizers and the release of allocations are skipped, because they all need the object.
 */
import { conflict, forbidden, notFound } from '../../api/status.js'
import { UnreadableValueError } from '../../storage/encryption/transformer.js'
import type { Store } from '../../storage/store.js'
import { decodeStored } from '../cacher/cell.js'
import { objectKey } from '../registry/resource.js'
import type { RestDeps, RestRequest } from './context.js'

const verb = 'unsafe-delete-ignore-read-errors'

export async function deleteUnreadable(rest: RestRequest, deps: RestDeps, dryRun: boolean): Promise<void> {
  const { served, info, annotate } = rest
  annotate?.('apiserver.k8s.io/unsafe-delete-ignore-read-error', '')
  await authorize(rest, deps)
  const key = served.stored.prefix + objectKey(served.info, served.info.namespaced ? info.namespace : '', info.name)
  const found = await inspect(deps.store, key)
  if (!found) throw notFound(served.info, info.name)
  if (found.isReadable)
    throw conflict(served.info, info.name, 'unsafe deletion is not allowed because the object is decodable from storage')
  if (dryRun) return
  const { ok } = await deps.store.commit({ key, expect: found.revision })
  if (!ok) throw conflict(served.info, info.name, 'the object has been modified; try again')
}

async function authorize({ served, info, user }: RestRequest, { authorizer }: RestDeps): Promise<void> {
  const { group, version, resource, subresource, namespace, name } = info
  const { outcome, reason, error } = await authorizer.authorize({
    user,
    verb,
    resource: { group, version, resource, subresource, namespace, name },
  })
  if (outcome !== 'allow') throw forbidden(served.info, name, `not permitted to do "${verb}", reason: ${error ?? reason}`)
}

/** Returns undefined if the key does not exist. An unavailable store is an error, and never counts as an unreadable object. */
async function inspect(store: Store, key: string): Promise<{ revision: number; isReadable: boolean } | undefined> {
  try {
    const entry = await store.get(key)
    return entry && { revision: entry.revision, isReadable: canDecode(entry.value) }
  } catch (error) {
    if (error instanceof UnreadableValueError) return { revision: error.revision, isReadable: false }
    throw error
  }
}

function canDecode(value: Uint8Array): boolean {
  try {
    decodeStored(value, 0)
    return true
  } catch {
    return false
  }
}
