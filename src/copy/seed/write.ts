/** Writes objects directly to a store. The API would replace their UIDs, timestamps and status, and would admit them a second time. */
import { apiVersionOf, keyOf, type UnknownObject } from '../../api/object.js'
import { builtinResources } from '../../api/registry.js'
import { encodeForStore } from '../../apiserver/cacher/cell.js'
import { storePrefix } from '../../apiserver/registry/resource.js'
import { strategies } from '../../apiserver/registry/strategies.js'
import type { Store } from '../../storage/store.js'

export async function writeObjects(store: Store, objects: readonly UnknownObject[]): Promise<void> {
  const prefixes = new Map(
    builtinResources().map((info) => [
      `${apiVersionOf(info)}/${info.kind}`,
      storePrefix(info, strategies.get(`${info.group}/${info.resource}`) ?? { resource: info }),
    ]),
  )
  await Promise.all(
    objects.map((object) => {
      const key = `${prefixes.get(`${object.apiVersion}/${object.kind}`)}${keyOf(object)}`
      return store.commit({ key, expect: 'any', value: encodeForStore(object) })
    }),
  )
}
