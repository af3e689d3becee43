import { expect, it, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { openMemoryStore } from '../memory/memory.js'
import { startCompactor } from './compactor.js'

const value = new TextEncoder().encode('x')

it('compacts revisions after one interval, once for all servers', async () => {
  const clock = new VirtualClock()
  const store = openMemoryStore({ clock })
  const compactions: number[] = []
  const compact = store.compact.bind(store)
  store.compact = (revision) => {
    compactions.push(revision)
    return compact(revision)
  }
  const servers = [1, 2, 3].map(() => startCompactor({ store, clock, logger: silentLogger, intervalMs: 1_000 }))
  await clock.advance(100)
  const old = await store.commit({ key: '/a', expect: 'any', value })
  await clock.advance(1_400)
  await store.commit({ key: '/a', expect: 'any', value })
  expect(await store.get('/a', { at: old.revision })).toBeDefined()
  await clock.advance(3_000)
  await expect(store.get('/a', { at: old.revision })).rejects.toMatchObject({ name: 'CompactedError' })
  // The three servers compact at most once in each of the four intervals.
  expect(compactions.length).toBeLessThanOrEqual(4)
  expect(new Set(compactions).size).toBe(compactions.length)
  for (const server of servers) server.stop()
  await store.close()
})

it('compacts in every interval if it is the only server', async () => {
  const clock = new VirtualClock()
  const store = openMemoryStore({ clock })
  const compact = vi.spyOn(store, 'compact')
  const compactor = startCompactor({ store, clock, logger: silentLogger, intervalMs: 1_000 })
  await clock.advance(4_500)
  expect(compact).toHaveBeenCalledTimes(4)
  compactor.stop()
  await store.close()
})
