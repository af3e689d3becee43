import { expect, it, vi } from 'vitest'
import { silentLogger } from '../base/logger.js'
import type { NetworkHost } from './host/host.js'
import { applySettings } from './settings.js'

it('reports a module that does not load, and still enables forwarding', async () => {
  const [error, writeSetting] = [vi.fn(), vi.fn()]
  const host = { readSetting: async () => undefined, writeSetting, run: () => Promise.reject(new Error('not found')) }
  await applySettings(host as unknown as NetworkHost, { ...silentLogger, error }, ['IPv4'])
  expect(error).toHaveBeenCalledWith(
    'Failed to load a kernel module',
    expect.objectContaining({ module: 'br_netfilter', error: 'not found' }),
  )
  expect(writeSetting).toHaveBeenCalledWith('net/ipv4/ip_forward', '1')
})
