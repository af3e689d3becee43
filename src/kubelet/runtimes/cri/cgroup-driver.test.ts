import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { type Method, serveGrpc } from '../../../base/node/grpc/server.js'
import { grpcCode, RpcHandlerError } from '../../../base/node/grpc/status.js'
import { realClock } from '../../../base/real-clock.js'
import { CriClient } from './api/client.js'
import { statusResponse } from './api/messages.js'
import { chooseDriver, type ReportedDriver, reportedDriver } from './cgroup-driver.js'

/** Queries a runtime that has this verbose configuration, and the RuntimeConfig call only if `runtimeConfig` is set. */
async function query(config: string, runtimeConfig?: () => Promise<Uint8Array>): Promise<ReportedDriver | undefined> {
  const directory = mkdtempSync(join(tmpdir(), 'cri-'))
  const path = join(directory, 'socket')
  const methods = new Map<string, Method>()
  methods.set('/runtime.v1.RuntimeService/Status', { unary: async () => statusResponse.encode({ info: { config } }) })
  if (runtimeConfig) methods.set('/runtime.v1.RuntimeService/RuntimeConfig', { unary: runtimeConfig })
  const server = await serveGrpc(methods, { path })
  const client = new CriClient({ clock: realClock(), runtimeSocket: path })
  try {
    return await reportedDriver(client)
  } finally {
    client.close()
    await server.close()
    rmSync(directory, { recursive: true })
  }
}

const runc = (options: object | null): object => ({ runtimeType: 'io.containerd.runc.v2', options })
/** The relevant fields of the configuration that containerd 1.6.20 and 1.7.24 report. */
const containerd = (runtime: object, systemdCgroup = false): string =>
  JSON.stringify({
    containerd: { defaultRuntimeName: 'main', runtimes: { runc: runc({ SystemdCgroup: true }), main: runtime } },
    systemdCgroup,
  })

describe.skipIf(process.platform === 'win32')('the cgroup driver of a runtime', () => {
  it.each([
    ['0a00', 'systemd'],
    ['0a020801', 'cgroupfs'],
  ])('comes from RuntimeConfig first: %s is %s', async (hex, driver) => {
    expect(await query(containerd(runc(null)), async () => Buffer.from(hex, 'hex'))).toEqual({ driver, source: 'RuntimeConfig' })
  })

  it.each([
    [containerd(runc({ SystemdCgroup: false })), 'cgroupfs'],
    [containerd(runc(null)), 'cgroupfs'],
    [containerd(runc({ SystemdCgroup: true })), 'systemd'],
    [containerd(runc({ systemdCgroup: true })), 'systemd'],
    [containerd({ runtimeType: 'io.containerd.runtime.v1.linux' }, true), 'systemd'],
  ])("otherwise comes from containerd's default runtime (%#)", async (config, driver) => {
    expect(await query(config)).toEqual({ driver, source: 'Status' })
  })

  it.each([containerd({ runtimeType: 'io.containerd.kata.v2' }), '', 'null', '{}'])('is unknown if neither has it (%#)', async (config) => {
    expect(await query(config, async () => new Uint8Array())).toBeUndefined()
  })

  it('is not guessed when RuntimeConfig fails', async () => {
    await expect(query('{}', () => Promise.reject(new RpcHandlerError(grpcCode.unavailable, 'restarting')))).rejects.toThrow('restarting')
  })
})

it('uses the configured driver only if the runtime reports none, and warns only if they differ', () => {
  const logger = { ...silentLogger, info: vi.fn(), warn: vi.fn() }
  expect(chooseDriver(undefined, 'systemd', logger)).toBe('systemd')
  expect(chooseDriver({ driver: 'systemd', source: 'Status' }, 'systemd', logger)).toBe('systemd')
  expect(chooseDriver({ driver: 'cgroupfs', source: 'Status' }, 'systemd', logger)).toBe('cgroupfs')
  expect(logger.info).toHaveBeenCalledTimes(2)
  expect(logger.warn.mock.calls).toEqual([[expect.any(String), { cgroupDriver: 'cgroupfs', source: 'Status', configured: 'systemd' }]])
})
