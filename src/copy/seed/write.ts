/** Writes objects directly to a store. The API would replace their UIDs, timestamps and status, and would admit them a second time. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import { builtinResources } from '../../api/registry.js'
import type { CustomResourceDefinition } from '../../api/types/apiextensions-v1.js'
import { decodeStored, encodeForStore } from '../../apiserver/cacher/cell.js'
import { customStorePrefix, storePrefix } from '../../apiserver/registry/resource.js'
import { strategies } from '../../apiserver/registry/strategies.js'
import { kindKey } from '../../client/served-resources.js'
import type { Store } from '../../storage/store.js'
import { objectsOfKind } from '../copy.js'
import { typeOf } from './draft.js'

interface SeedEntry {
  readonly key: string
  readonly value: Uint8Array
  readonly object: UnknownObject
}

/** A rehearsal starts several clusters from the same objects. */
const encodings = new WeakMap<UnknownObject, Uint8Array>()
const concurrentWrites = 1_000

export async function writeObjects(store: Store, objects: readonly UnknownObject[]): Promise<void> {
  const entries = entriesOf(objects)
  for (let at = 0; at < entries.length; at += concurrentWrites)
    await Promise.all(entries.slice(at, at + concurrentWrites).map(({ key, value }) => store.commit({ key, expect: 'any', value })))
}

/** Returns all objects of a store. Those of `written` that have not changed are returned as they are, which saves parsing them. */
export async function readObjects(store: Store, written: readonly UnknownObject[]): Promise<UnknownObject[]> {
  const known = new Map(entriesOf(written).map((entry) => [entry.key, entry]))
  const ranges = await Promise.all([...new Set(storePrefixes(written).values())].map((prefix) => store.range(prefix)))
  return ranges
    .flatMap(({ entries }) => entries)
    .map(({ key, value, revision }) => {
      const before = known.get(key)
      return before && Buffer.compare(before.value, value) === 0 ? before.object : decodeStored(value, revision)
    })
}

function entriesOf(objects: readonly UnknownObject[]): SeedEntry[] {
  const prefixes = storePrefixes(objects)
  return objects.map((object) => {
    const prefix = prefixes.get(typeOf(object))
    if (!prefix) throw new Error(`cannot store ${typeOf(object)} ${keyOf(object)}: its kind is not built in and has no CRD`)
    const value = encodings.get(object) ?? encodeForStore(object)
    encodings.set(object, value)
    return { key: prefix + keyOf(object), value, object }
  })
}

/** Returns the key prefix of each built-in type, and of each type that a CRD among the objects defines. */
export function storePrefixes(objects: readonly UnknownObject[]): Map<string, string> {
  const prefixes = new Map<string, string>()
  for (const { spec } of objectsOfKind<CustomResourceDefinition>(objects, 'apiextensions.k8s.io/v1', 'CustomResourceDefinition')) {
    // Nothing has validated the CRD. A group without a dot could lead to the keys of a built-in kind.
    if (!spec?.names || !/^[\w-]+(\.[\w-]+)+$/.test(spec.group)) continue
    const prefix = customStorePrefix({ group: spec.group, resource: spec.names.plural })
    for (const { name } of spec.versions ?? []) prefixes.set(`${spec.group}/${name}/${spec.names.kind}`, prefix)
  }
  for (const info of builtinResources())
    prefixes.set(kindKey(info), storePrefix(info, strategies.get(`${info.group}/${info.resource}`) ?? { resource: info }))
  return prefixes
}
