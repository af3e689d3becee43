/** By default, `vi.waitFor` and `vi.waitUntil` give up after one second, which is too soon on a busy machine. Vitest has no setting for it. */
import { vi } from 'vitest'

const timeout = 30_000

for (const name of ['waitFor', 'waitUntil'] as const) {
  const wait = vi[name]
  // In watch mode, Vitest runs this file before each test file.
  if (wait.name !== 'waitPatiently')
    vi[name] = function waitPatiently(callback, options) {
      return wait(callback, typeof options === 'number' ? options : { timeout, ...options })
    }
}
