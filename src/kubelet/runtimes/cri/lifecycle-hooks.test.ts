import { expect, test } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { runHook } from './lifecycle-hooks.js'

test('an HTTP hook with an unknown port name fails', async () => {
  const target = { container: { name: 'main' }, podIp: '127.0.0.1', exec: () => Promise.reject(new Error('unexpected')) }
  await expect(runHook({ httpGet: { path: '/stop', port: 'admin' } }, target, new VirtualClock(), 1_000)).rejects.toThrow(
    'HTTP lifecycle hook (/stop) for Container "main" failed - error: port "admin" not found',
  )
})
