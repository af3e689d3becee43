import { StatusError } from '../api/status.js'
import type { Status } from '../api/types/meta-v1.js'
import type { ClusterView } from './cluster-view.js'

/** Reads one path of the API, which may lie outside the namespace of the view. Returns undefined if it does not exist. */
export async function readObject<T>(cluster: ClusterView, path: string): Promise<T | undefined> {
  const { status, body } = await cluster.text(path)
  if (status === 404) return undefined
  if (status !== 200) throw new StatusError(JSON.parse(body) as Status)
  return JSON.parse(body) as T
}
