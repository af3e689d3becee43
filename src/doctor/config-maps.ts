/** Reads the ConfigMaps of a namespace that has a problem, once for all readers. They are too large to list in all namespaces. */
import { StatusError } from '../api/status.js'
import type { ConfigMap } from '../api/types/core-v1.js'
import type { ClusterView } from './cluster-view.js'
import { readObject } from './read-object.js'

type Listed = Promise<readonly ConfigMap[] | undefined>

const lists = new WeakMap<ClusterView, Map<string, Listed>>()

/** Returns undefined if the user may not list them, or if a bundle of an earlier release has only single ConfigMaps. */
export function configMapsIn(cluster: ClusterView, namespace: string): Listed {
  const known = lists.get(cluster) ?? new Map<string, Listed>()
  const listed = known.get(namespace) ?? list(cluster, namespace)
  lists.set(cluster, known.set(namespace, listed))
  return listed
}

async function list(cluster: ClusterView, namespace: string): Listed {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/configmaps`
  try {
    return (await readObject<{ readonly items?: readonly ConfigMap[] }>(cluster, path))?.items ?? []
  } catch (error) {
    if (error instanceof StatusError) return undefined
    throw error
  }
}
