import { chmodSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { isWindows } from '../../base/testdata/windows.js'
import { etcdHost } from './main.js'

afterEach(() => void vi.unstubAllEnvs())

/** Starts a script in the place of etcd. Without one, etcd is missing. */
function start(script?: string) {
  const program = join(scratchDirectory(script ? { etcd: `#!/bin/sh\n${script}\n` } : {}), 'etcd')
  if (script) chmodSync(program, 0o755)
  vi.stubEnv('QUORATE_ETCD', program)
  const lines: string[] = []
  const deps = { clock: realClock(), resolvePath: (path: string) => path, output: (line: string) => void lines.push(line) }
  return { ...etcdHost.start([], deps), lines }
}

describe.skipIf(isWindows)('quorate etcd-host', () => {
  it.each([
    { script: 'echo full disk >&2; exit 3', message: 'etcd failed with exit code 3: full disk' },
    { script: 'kill -KILL $$', message: 'etcd failed with signal SIGKILL' },
    { script: 'kill -USR2 $$', message: 'etcd failed with signal SIGUSR2' },
  ])('fails with "$message"', async ({ script, message }) => {
    await expect(start(script).done).rejects.toMatchObject({ code: 'EtcdEnded', message })
  })

  it('passes on whole lines, and a last line without a line break', async () => {
    const { done, lines } = start('printf "fir"; printf "st\\nlast"; exit 1')
    await expect(done).rejects.toThrow('exit code 1')
    expect(lines).toEqual(['first', 'last'])
  })

  it('names a missing etcd', async () => {
    await expect(start().done).rejects.toThrow(/etcd.*(No such file|not found|ENOENT)/)
  })

  it('does not fail if it is stopped', async () => {
    const { ready, stop, done } = start('exec sleep 60')
    await ready
    await stop()
    await expect(done).resolves.toBeUndefined()
  })
})
