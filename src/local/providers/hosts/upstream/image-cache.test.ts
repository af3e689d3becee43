import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { realClock } from '../../../../base/real-clock.js'
import { restoreImages, saveImages } from './image-cache.js'

const [blob, database] = ['content/blobs/sha256/1', 'metadata/meta.db']

/** Returns the directories of two hosts. The first one is saved under the key "a1". */
async function savedHost() {
  const home = mkdtempSync(join(tmpdir(), 'quorate image-cache-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  const [first, second] = [join(home, 'first'), join(home, 'second')]
  for (const file of [join(first, blob), join(first, database), join(second, 'leftover')]) {
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, 'original')
  }
  const context = { home, clock: realClock() }
  await saveImages(context, 'a1', first)
  return { context, first, second }
}

describe.runIf(process.platform === 'linux')('the image cache', () => {
  it('shares the blobs, and gives each host its own database', async () => {
    const { context, first, second } = await savedHost()
    appendFileSync(join(first, database), ' changed')
    expect(await restoreImages(context, 'a1', second)).toBe(true)
    expect(readdirSync(second).sort()).toEqual(['content', 'metadata'])
    expect(statSync(join(second, blob)).ino).toBe(statSync(join(first, blob)).ino)
    expect(readFileSync(join(second, database), 'utf8')).toBe('original')
    expect(statSync(join(second, database)).nlink).toBe(1)
  })

  it('does not use an entry after a host has changed a shared file', async () => {
    const { context, first, second } = await savedHost()
    appendFileSync(join(first, blob), ' changed')
    expect(await restoreImages(context, 'a1', second)).toBe(false)
    expect(readdirSync(second)).toEqual([])
  })

  it('keeps the two entries that were used last', async () => {
    const { context, first, second } = await savedHost()
    await saveImages(context, 'b2', first)
    await restoreImages(context, 'a1', second)
    await saveImages(context, 'c3', first)
    expect(readdirSync(join(context.home, 'cache/lab-images')).sort()).toEqual(['a1', 'c3'])
  })
})
