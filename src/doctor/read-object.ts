import { statusErrorOf } from '../client/rest-client.js'
import type { ClusterView } from './cluster-view.js'

/** Reads one path of the API, which may lie outside the namespace of the view. Returns undefined if it does not exist. */
export async function readObject<T>(cluster: ClusterView, path: string, accept?: string): Promise<T | undefined> {
  const { status, body } = await cluster.text(path, accept)
  if (status === 404) return undefined
  if (status !== 200) throw statusErrorOf(status, body)
  return JSON.parse(body) as T
}
