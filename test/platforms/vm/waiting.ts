/** Sets the time limits of the test, which are much longer under emulation. */
import { setTimeout as sleep } from 'node:timers/promises'
import { hasKvm } from './qemu.js'

/** The guests' value of QUORATE_TIMEOUT_SCALE. */
export const timeoutScale = hasKvm ? 1 : 10
export const commandTimeoutMs = 300_000 * timeoutScale
const intervalMs = 500 * timeoutScale

/** Repeats the check until it does not throw. */
export async function eventually<T>(check: () => Promise<T>, timeoutMs = 120_000 * timeoutScale): Promise<T> {
  const deadline = performance.now() + timeoutMs
  for (;;) {
    try {
      return await check()
    } catch (error) {
      if (performance.now() > deadline) throw error
      await sleep(intervalMs)
    }
  }
}
