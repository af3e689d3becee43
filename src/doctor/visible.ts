import type { KubeObject, TypedResource } from '../api/object.js'
import { StatusError } from '../api/status.js'
import type { ClusterView } from './cluster-view.js'

/** Lists objects that only add detail to a finding. Without permission, it returns none, so that the finding is still reported. */
export async function visible<T extends KubeObject>(cluster: ClusterView, of: TypedResource<T>): Promise<readonly T[]> {
  try {
    return await cluster.list(of)
  } catch (error) {
    if (error instanceof StatusError && error.code === 403) return []
    throw error
  }
}
