import type { GroupVersionResource, KubeObject } from '../api/object.js'
import type { Client } from '../client/client.js'
import type { ServerAccess, ServerLister } from './access.js'
import type { Cacher } from './cacher/cacher.js'
import { objectOf } from './cacher/cell.js'
import type { Resources } from './resources.js'

/** Creates the ServerAccess. A lister resolves its resource on first use, so it can be created before the resource is registered. */
export function serverAccess(resources: Resources, client: () => Client, routingHost?: string): ServerAccess & { synced(): Promise<void> } {
  const looked: (() => Promise<void>)[] = []
  let isRunning = false
  return {
    routingHost,
    /** Resolves when all existing listers have synced. Later listers start syncing when they are created. */
    async synced() {
      isRunning = true
      await Promise.all(looked.map((ready) => ready()))
    },
    get client() {
      return client()
    },
    lister: <T extends KubeObject>(of: GroupVersionResource): ServerLister<T> => {
      let found: Cacher | undefined
      const cacher = () => {
        found ??= resources.find(of)?.stored.cacher
        if (!found) throw new Error(`assertion failed: ${of.group}/${of.resource} is not served`)
        return found
      }
      if (isRunning) void cacher().ready()
      else looked.push(() => cacher().ready())
      return {
        get(key) {
          const cell = cacher().get(key)
          return cell && objectOf<T>(cell)
        },
        labels: (key) => cacher().get(key)?.labels,
        list: (namespace) => cacher().objects<T>(namespace ?? ''),
        by: (index) => {
          throw new Error(`assertion failed: no index ${index} in the server's listers`)
        },
        synced: () => cacher().ready(),
        onChange(fn) {
          const end = cacher().onChange((key, object, old) => fn(key, object as T | undefined, old as T | undefined))
          void cacher().ready()
          return end
        },
      }
    },
  }
}
