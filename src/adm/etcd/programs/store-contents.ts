/** Reads every key of a store, and counts its Kubernetes objects. It decodes no value, so it needs no encryption key. */
import type { Entry, Store } from '../../../storage/store.js'

export interface StoreContents {
  readonly keys: number
  /** The number of values that an API server has encrypted at rest. */
  readonly encryptedKeys: number
  /** The number of objects of each main resource. It is undefined if the store holds no Kubernetes cluster. */
  readonly objects: Readonly<Record<string, number>> | undefined
}

/** Maps each resource to its path under the API server's --etcd-prefix. */
const resourcePaths: Readonly<Record<string, string>> = {
  namespaces: 'namespaces',
  nodes: 'minions',
  pods: 'pods',
  deployments: 'deployments',
  statefulsets: 'statefulsets',
  daemonsets: 'daemonsets',
  services: 'services/specs',
  configmaps: 'configmaps',
  secrets: 'secrets',
  persistentvolumes: 'persistentvolumes',
  persistentvolumeclaims: 'persistentvolumeclaims',
  customresourcedefinitions: 'apiextensions.k8s.io/customresourcedefinitions',
}
/** Every cluster has this object, and it cannot be deleted. */
const systemNamespace = '/namespaces/kube-system'
const encryptedMark = Buffer.from('k8s:enc:')
const pageEntries = 1_000

export async function readContents(store: Pick<Store, 'range'>): Promise<StoreContents> {
  // All reads use one revision, because keys with a lease expire meanwhile.
  const { count: keys, revision: at } = await store.range('', { limit: 1 })
  const prefixes: string[] = []
  let encryptedKeys = 0
  let after = ''
  for (let read = 0; read < keys; read += pageEntries) {
    for (const entry of (await store.range('', { at, after, limit: pageEntries })).entries) {
      if (isEncrypted(entry)) encryptedKeys++
      if (entry.key.endsWith(systemNamespace)) prefixes.push(entry.key.slice(0, -systemNamespace.length))
      after = entry.key
    }
  }
  // An object of another resource can have a key with the same end, but that key is longer.
  const [prefix] = prefixes.toSorted((a, b) => a.length - b.length)
  if (prefix === undefined) return { keys, encryptedKeys, objects: undefined }
  const objects: Record<string, number> = {}
  for (const [resource, path] of Object.entries(resourcePaths))
    objects[resource] = (await store.range(`${prefix}/${path}/`, { at, limit: 1 })).count
  return { keys, encryptedKeys, objects }
}

function isEncrypted({ value }: Entry): boolean {
  return encryptedMark.equals(value.subarray(0, encryptedMark.length))
}
