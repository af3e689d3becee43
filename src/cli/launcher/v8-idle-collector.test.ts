/** Tests bin/v8-idle-collector.js against a modeled process. */
import { createRequire } from 'node:module'
import { afterEach, expect, it, vi } from 'vitest'

const { collectAllGarbage, collectWhenIdle } = createRequire(import.meta.url)('../../../bin/v8-idle-collector.js')
const mebibyte = 2 ** 20

afterEach(() => void vi.useRealTimers())

async function start() {
  vi.useFakeTimers()
  const used = { cpuMs: 1_000, rssMiB: 100, buffersMiB: 1 }
  const memoryUsage = Object.assign(() => ({ arrayBuffers: used.buffersMiB * mebibyte }), { rss: () => used.rssMiB * mebibyte })
  const collect = vi.fn(async () => void (used.cpuMs += 400))
  collectWhenIdle({ cpuUsage: () => ({ user: used.cpuMs * 1_000, system: 0 }), memoryUsage }, collect)
  const run = async (seconds: number, cpuShare = 0): Promise<void> => {
    for (let second = 0; second < seconds; second++) {
      used.cpuMs += cpuShare * 1_000
      await vi.advanceTimersByTimeAsync(1_000)
    }
  }
  await run(3)
  return { used, collect, run }
}

it('never collects a process that has not grown', async () => {
  const { used, collect, run } = await start()
  used.rssMiB += 20
  await run(30, 1)
  await run(600)
  expect(collect).not.toHaveBeenCalled()
})

it('collects once after each burst, and only when the process is idle', async () => {
  const { used, collect, run } = await start()
  used.rssMiB += 100
  for (const bursts of [1, 2]) {
    await run(120, 0.1)
    await run(50)
    expect(collect).toHaveBeenCalledTimes(bursts - 1)
    await run(1_200)
    expect(collect).toHaveBeenCalledTimes(bursts)
  }
})

it('collects again while buffers are large, within its share of a CPU', async () => {
  const { used, collect, run } = await start()
  Object.assign(used, { rssMiB: 220, buffersMiB: 120 })
  await run(60 + 390)
  expect(collect).toHaveBeenCalledTimes(1)
  await run(10)
  expect(collect).toHaveBeenCalledTimes(2)
})

it('frees unreachable objects', async () => {
  const weak = new WeakRef(Buffer.alloc(mebibyte))
  await new Promise(setImmediate)
  await collectAllGarbage()
  expect(weak.deref()).toBeUndefined()
})
