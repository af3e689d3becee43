import { describe, expect, it } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { ImageCollector, type StoredImage } from './image-gc.js'

function setUp(more: { maxAgeMs?: number; availableBytes?: number; highPercent?: number } = {}) {
  const clock = new VirtualClock()
  const images: StoredImage[] = ['old', 'middle', 'new', 'used'].map((id) => ({ id, sizeBytes: 10, pinned: false, isLoaded: id === 'new' }))
  images.push({ id: 'pause', sizeBytes: 10, pinned: true })
  const used = new Set(['old', 'middle', 'new', 'used'])
  const disk = { capacityBytes: 100, availableBytes: more.availableBytes ?? 10 }
  const warnings: string[] = []
  const collector = new ImageCollector({
    clock,
    logger: silentLogger,
    highPercent: more.highPercent ?? 85,
    lowPercent: 80,
    minAgeMs: 120_000,
    maxAgeMs: more.maxAgeMs ?? 0,
    onWarning: (_reason, message) => warnings.push(message),
    store: {
      images: () => Promise.resolve([...images]),
      inUse: () => Promise.resolve(new Set(used)),
      fileSystem: () => Promise.resolve(disk),
      remove: (id) => {
        images.splice(
          images.findIndex((image) => image.id === id),
          1,
        )
        disk.availableBytes += 10
        return Promise.resolve()
      },
    },
  })
  return { clock, collector, used, disk, warnings, ids: () => images.map(({ id }) => id) }
}

describe('image garbage collection', () => {
  it('removes the least recently used images from the high threshold down to the low threshold', async () => {
    const { clock, collector, used, disk, ids } = setUp()
    disk.availableBytes = 90
    await collector.collect()
    await clock.advance(200_000)
    used.delete('old')
    await collector.collect()
    await clock.advance(1_000)
    used.delete('middle')
    await collector.collect()
    used.delete('new')
    disk.availableBytes = 10
    await collector.collect()
    expect(ids()).toEqual(['middle', 'new', 'used', 'pause'])
  })

  it('keeps recent, used and pinned images, and reports that it could not free enough', async () => {
    const { clock, collector, used, warnings, ids } = setUp({ availableBytes: 0 })
    used.clear()
    used.add('used')
    await collector.collect()
    expect(ids()).toHaveLength(5)
    await clock.advance(120_000)
    await collector.collect()
    expect(ids()).toEqual(['new', 'used', 'pause'])
    used.add('new')
    expect(warnings).toEqual([
      'Failed to garbage collect required amount of images. Attempted to free 20 bytes, but only found 0 bytes eligible to free.',
    ])
  })

  it('ignores a full disk at a threshold of 100, and keeps loaded images under disk pressure', async () => {
    const { clock, collector, used, warnings, ids } = setUp({ highPercent: 100, availableBytes: 0 })
    used.clear()
    await collector.collect()
    await clock.advance(200_000)
    await collector.collect()
    expect(ids()).toHaveLength(5)
    expect(warnings).toEqual([])
    await collector.removeUnused()
    expect(ids()).toEqual(['new', 'pause'])
  })

  it('removes images that were unused for the maximum age, regardless of free space (KEP-4210)', async () => {
    const { clock, collector, used, ids } = setUp({ maxAgeMs: 1_000_000, availableBytes: 90 })
    await collector.collect()
    used.delete('old')
    await clock.advance(900_000)
    await collector.collect()
    expect(ids()).toContain('old')
    await clock.advance(200_000)
    await collector.collect()
    expect(ids()).toEqual(['middle', 'new', 'used', 'pause'])
  })
})
