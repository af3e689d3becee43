import { describe, expect, it } from 'vitest'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { SharedInformer } from './shared-informer.js'

const maps = (count: number, version: string): ConfigMap[] =>
  Array.from({ length: count }, (_, at) => ({
    metadata: { namespace: 'default', name: `m${at}`, uid: `u${at}`, resourceVersion: version },
  }))

describe('replacing many objects', () => {
  it('yields between batches, but not for a small list', () => {
    const informer = new SharedInformer<ConfigMap>(silentLogger)
    const steps = [...informer.replace(maps(2_000, '1'), '1')].length
    expect(steps).toBeGreaterThan(4)
    expect(informer.synced).toBe(true)
    expect([...new SharedInformer<ConfigMap>(silentLogger).replace(maps(100, '1'), '1')]).toHaveLength(0)
  })

  it('notifies each handler once, whenever it was added', () => {
    const informer = new SharedInformer<ConfigMap>(silentLogger)
    const counts: { added: number; updated: number }[] = []
    const listen = () => {
      const count = { added: 0, updated: 0 }
      counts.push(count)
      informer.addHandler({ onAdd: () => count.added++, onUpdate: () => count.updated++ })
    }
    listen()
    for (const _ of informer.replace(maps(2_000, '1'), '1')) listen()
    expect(counts.length).toBeGreaterThan(4)
    for (const count of counts) expect(count).toEqual({ added: 2_000, updated: 0 })
    const before = counts.length
    for (const _ of informer.replace(maps(2_000, '2'), '2')) listen()
    expect(counts.slice(0, before).every(({ updated }) => updated === 2_000)).toBe(true)
    for (const count of counts.slice(before)) expect(count).toEqual({ added: 2_000, updated: 0 })
  })

  it('fills the whole cache before the first notification', () => {
    const informer = new SharedInformer<ConfigMap>(silentLogger)
    const seen = new Set<number>()
    informer.addHandler({ onAdd: () => void seen.add(informer.lister.list().length) })
    for (const _ of informer.replace(maps(2_000, '1'), '1')) expect(informer.synced).toBe(false)
    expect([...seen]).toEqual([2_000])
  })
})
