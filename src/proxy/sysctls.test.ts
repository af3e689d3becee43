import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { silentLogger } from '../base/logger.js'
import { conntrackMax, setConntrack } from './sysctls.js'

describe('settings of connection tracking', () => {
  let dir: string
  beforeAll(() => {
    dir = mkdtempSync(join(tmpdir(), 'quorate-sysctl-'))
  })
  afterAll(() => rmSync(dir, { recursive: true, force: true }))

  it('scale with the CPU count above a minimum, unless maxPerCore is 0', () => {
    expect(conntrackMax({ maxPerCore: 32_768, min: 131_072, cores: 2 })).toBe(131_072)
    expect(conntrackMax({ maxPerCore: 32_768, min: 131_072, cores: 8 })).toBe(262_144)
    expect(conntrackMax({ maxPerCore: 32_768, min: 131_072, cores: 64 })).toBe(1_048_576)
    expect(conntrackMax({ maxPerCore: 0, min: 131_072, cores: 8 })).toBe(0)
  })

  it('are written if they differ, and failures are logged', async () => {
    const file = (name: string) => join(dir, `nf_conntrack_${name}`)
    writeFileSync(file('tcp_timeout_established'), '432000\n')
    writeFileSync(file('udp_timeout'), '30\n')
    const logged: unknown[] = []
    const logger = {
      ...silentLogger,
      warn: (_message: string, fields?: Readonly<Record<string, unknown>>) => void logged.push(fields?.['name']),
    }
    const settings = { max: 131_072, tcpEstablishedMs: 86_400_000, tcpCloseWaitMs: 0, tcpBeLiberal: false, udpMs: 0, udpStreamMs: 0 }
    await setConntrack(settings, logger, dir)
    expect(readFileSync(file('tcp_timeout_established'), 'utf8')).toBe('86400')
    expect(readFileSync(file('udp_timeout'), 'utf8')).toBe('30\n')
    // This also happens in a network namespace, where the maximum belongs to the host.
    expect(logged).toEqual(['nf_conntrack_max'])
  })

  it("keep the host's values in place of the defaults, but not of a value that the user chose", async () => {
    const root = join(dir, 'missing')
    const defaults = {
      max: 131_072,
      tcpEstablishedMs: 86_400_000,
      tcpCloseWaitMs: 3_600_000,
      tcpBeLiberal: false,
      udpMs: 0,
      udpStreamMs: 0,
    }
    await expect(setConntrack(defaults, silentLogger, root)).resolves.toBeUndefined()
    await expect(setConntrack({ ...defaults, tcpEstablishedMs: 10_000 }, silentLogger, root)).rejects.toThrow('established to 10:')
    await expect(setConntrack({ ...defaults, tcpBeLiberal: true }, silentLogger, root)).rejects.toThrow('be_liberal to 1:')
  })

  it.each([
    ['65536', '131072'],
    ['1048576', '1048576'],
  ])('only raise the table size: %s becomes %s', async (before, after) => {
    const root = mkdtempSync(join(dir, 'size-'))
    writeFileSync(join(root, 'nf_conntrack_max'), before)
    const settings = { max: 131_072, tcpEstablishedMs: 0, tcpCloseWaitMs: 0, tcpBeLiberal: false, udpMs: 0, udpStreamMs: 0 }
    await setConntrack(settings, silentLogger, root)
    expect(readFileSync(join(root, 'nf_conntrack_max'), 'utf8')).toBe(after)
  })
})
