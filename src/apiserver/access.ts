import type { GroupVersionResource, KubeObject } from '../api/object.js'
import type { Labels } from '../api/selectors/label.js'
import type { Lister } from '../client/informer.js'
import type { Client } from '../client/client.js'

/**
 * Gives parts of the API server (authorizers, admission plugins, allocators, bootstrap) access to the cluster without using the network.
 * Reads come from the watch caches, and writes go to the registry as system:apiserver.
 */
export interface ServerAccess {
  /** Returns a view of the resource's watch cache, which is incomplete until `synced()` resolves. Never modify its shared objects. */
  lister<T extends KubeObject>(resource: GroupVersionResource): ServerLister<T>
  /** Loopback client as user system:apiserver (group system:masters). */
  readonly client: Client
  /** The hostname from which calls to a cluster IP would be routed. If it is undefined, any endpoint of the Service can get them. */
  readonly routingHost?: string | undefined
}

export interface ServerLister<T extends KubeObject> extends Lister<T> {
  synced(): Promise<void>
  /** Returns an object's labels without parsing it. */
  labels(key: string): Labels | undefined
  /** Calls `fn` after each change. `object` is undefined for a deletion. Returns a function that unsubscribes. */
  onChange(fn: (key: string, object: T | undefined, old: T | undefined) => void): () => void
}
