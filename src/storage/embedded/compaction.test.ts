import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { CompactedError } from '../store.js'
import { copyStore, open, put, readStore, snapshotBytes, temporaryDirectories } from './testdata/stores.js'

const newDir = temporaryDirectories()

/** Returns a store whose history needs three steps. */
async function withDeletedKeys() {
  const [dir, clock] = [newDir(), new VirtualClock()]
  const store = await open(dir, { clock, compactionIntervalMs: 0 })
  const keys = Array.from({ length: 4_500 }, (_, i) => `/gone/${i}`)
  await Promise.all(keys.map((key) => put(store, key, 'value')))
  await Promise.all(keys.map((key) => store.commit({ key, expect: 'any' })))
  await put(store, '/kept', '1')
  return { dir, clock, store }
}

async function storedBytes(store) {
  await snapshotBytes(store)
  return store.sizeBytes()
}

it('rejects old reads immediately, and removes a long history in steps', async () => {
  const { clock, store } = await withDeletedKeys()
  await store.compact(store.durableRevision)
  await expect(store.range('/', { at: store.durableRevision - 1 })).rejects.toMatchObject({ name: 'CompactedError' })
  expect(await storedBytes(store)).toBeGreaterThan(50_000)
  let isRemoved = false
  const removed = store.compactionFinished().then(() => (isRemoved = true))
  while (!isRemoved) await clock.advance(100).then(() => put(store, '/kept', '2'))
  await removed
  expect(await storedBytes(store)).toBeLessThan(5_000)
  await store.close()
})

it('brings no deleted key back after a crash between two steps, and removes the rest later', async () => {
  const { dir, store } = await withDeletedKeys()
  await store.compact(store.durableRevision)
  await snapshotBytes(store)
  const crashed = copyStore(dir, newDir())
  await store.close()
  expect(await readStore(crashed)).toEqual({ '/kept': '1' })

  const reopened = await open(crashed)
  for (const value of ['2', '3']) await reopened.compact(await put(reopened, '/kept', value))
  expect(await storedBytes(reopened)).toBeLessThan(5_000)
  await reopened.close()
})

it('rejects the older of two compactions that wait for the same write', async () => {
  const store = await open(newDir())
  const [old, middle, latest] = [await put(store, '/a', '1'), await put(store, '/a', '2'), await put(store, '/a', '3')]
  const results = await Promise.allSettled([put(store, '/b', '1'), store.compact(latest), store.compact(old)])
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected'])
  await expect(store.get('/a', { at: middle })).rejects.toThrow(CompactedError)
  await store.close()
})
