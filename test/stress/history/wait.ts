import { setTimeout as sleep } from 'node:timers/promises'

/** Generous, because it only ends a run that is stuck: a loaded machine must not fail a run. */
const limitMs = 120_000

/** Polls until the condition holds. A condition that throws does not hold yet. */
export async function waitUntil(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = performance.now() + limitMs
  let cause: unknown
  do {
    try {
      if (await condition()) return
    } catch (error) {
      cause = error
    }
    await sleep(50)
  } while (performance.now() < deadline)
  throw new Error(`waited ${limitMs / 1000} s in vain until ${what}`, { cause })
}
