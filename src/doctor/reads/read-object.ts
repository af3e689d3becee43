import type { KubeObject, TypedResource } from '../../api/object.js'
import { StatusError } from '../../api/status.js'
import { statusErrorOf } from '../../client/rest-client.js'
import type { ClusterView } from './cluster-view.js'

/** Reads one path of the API, which may lie outside the namespace of the view. Returns undefined if it does not exist. */
export async function readObject<T>(cluster: ClusterView, path: string, accept?: string): Promise<T | undefined> {
  const { status, body } = await cluster.text(path, accept)
  if (status === 404) return undefined
  if (status !== 200) throw statusErrorOf(status, body)
  return JSON.parse(body) as T
}

/** Lists objects that only add detail to a finding. Without permission, it returns none, so that the finding is still reported. */
export async function visible<T extends KubeObject>(cluster: ClusterView, of: TypedResource<T>): Promise<readonly T[]> {
  try {
    return await cluster.list(of)
  } catch (error) {
    if (error instanceof StatusError && error.code === 403) return []
    throw error
  }
}
