import type { ClusterView } from '../cluster-view.js'

/** Returns a function that calls `read` once for each run, and gives every check the same result. */
export function perRun<T>(read: (cluster: ClusterView) => Promise<T>): (cluster: ClusterView) => Promise<T> {
  const results = new WeakMap<ClusterView, Promise<T>>()
  return (cluster) => {
    const result = results.get(cluster) ?? read(cluster)
    results.set(cluster, result)
    return result
  }
}
