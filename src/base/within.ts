import type { Clock } from './clock.js'

/** Rejects if the work takes longer than `ms`. The work itself continues. */
export async function within<T>(clock: Clock, ms: number, work: Promise<T>, message = `no response within ${ms} ms`): Promise<T> {
  let cancel: () => void = () => undefined
  const limit = new Promise<never>((_, reject) => {
    cancel = clock.timer(ms, () => reject(new Error(message)))
  })
  try {
    return await Promise.race([work, limit])
  } finally {
    cancel()
  }
}
