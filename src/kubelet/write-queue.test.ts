import { expect, test, vi } from 'vitest'
import { silentLogger } from '../base/logger.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { WriteQueue } from './write-queue.js'

test('retryNow runs a failed write immediately, and cancels its later retry', async () => {
  const clock = new VirtualClock()
  const queue = new WriteQueue({ clock, logger: silentLogger })
  const write = vi.fn(async () => undefined).mockRejectedValueOnce(new Error('refused'))
  queue.put('node', 'Failed', write)
  await queue.idle()
  queue.retryNow()
  expect(write).toHaveBeenCalledTimes(2)
  await clock.advance(60_000)
  expect(write).toHaveBeenCalledTimes(2)
})
