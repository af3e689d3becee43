/**
 * Freezes every object that an informer caches, so that a mutation throws. Components share these objects, and the objects share their
 * equal parts. This covers the source that runs in a test's own process, but not the bundles in dist/.
 */
import { ObjectStore } from '../../src/client/informers/store.js'

function deepFreeze(value: unknown): void {
  // JavaScript cannot freeze the bytes of a typed array.
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return
  Object.freeze(value)
  for (const member of Object.values(value)) deepFreeze(member)
}

const { set } = ObjectStore.prototype
// Vitest runs this file before each test file, but the files of a worker share the class.
if (set.name !== 'freezeAndSet')
  ObjectStore.prototype.set = function freezeAndSet(object) {
    deepFreeze(object)
    return set.call(this, object)
  }
