import { setTimeout as sleep } from 'node:timers/promises'

const timeoutMs = 120_000
const firstPauseMs = 1_000
const pauseMsMax = 5_000

/**
 * Repeats an expensive assertion until it passes. `vi.waitFor` would run slow attempts back to back, and so take the CPU from the lab that
 * it waits for. Here, a growing pause follows each attempt.
 */
export async function eventually<T>(assertion: () => Promise<T>): Promise<T> {
  const deadline = performance.now() + timeoutMs
  for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(2 * pauseMs, pauseMsMax)) {
    try {
      return await assertion()
    } catch (error) {
      if (performance.now() > deadline) throw error
    }
    await sleep(pauseMs)
  }
}
