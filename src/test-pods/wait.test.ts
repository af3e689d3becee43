import { expect, it, onTestFinished, vi } from 'vitest'
import { VirtualClock } from '../base/virtual-clock.js'
import { withTimeLimit } from './wait.js'

it('multiplies a time limit by the timeout scale', async () => {
  vi.stubEnv('QUORATE_TIMEOUT_SCALE', '10')
  onTestFinished(() => void vi.unstubAllEnvs())
  const clock = new VirtualClock()
  const failed = vi.fn()
  withTimeLimit({ clock }, 1_000, () => new Promise(() => undefined)).catch(failed)
  await clock.advance(9_000)
  expect(failed).not.toHaveBeenCalled()
  await clock.advance(1_000)
  expect(failed).toHaveBeenCalledWith(new Error('timed out after 10 s'))
})
