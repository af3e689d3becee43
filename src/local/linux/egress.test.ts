import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { realClock } from '../../base/real-clock.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { checkEgress, recordEgressFailure, startEgress } from './egress.js'

const deps = { clock: realClock(), logger: silentLogger }
const progress = { working: vi.fn(), done: vi.fn() }

afterEach(() => void vi.unstubAllEnvs())

describe.runIf(process.platform === 'linux')('slirp4netns', () => {
  /** Starts a stand-in that runs the script, after an earlier start has failed. */
  async function started(script?: string): Promise<string> {
    const directory = scratchDirectory()
    if (script) writeFileSync(join(directory, 'slirp4netns'), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
    vi.stubEnv('PATH', directory)
    recordEgressFailure(directory, 'of an earlier start', deps)
    await startEgress({ pid: process.pid, directory }, deps)
    return directory
  }

  it.each([
    [undefined, /because slirp4netns is not installed$/],
    ['echo no device >&2; exit 1', /because slirp4netns exited: no device$/],
  ])('that runs %j fails the command, unless it has --best-effort', async (script, message) => {
    const directory = await started(script)
    expect(() => checkEgress(directory, 'dev', { progress })).toThrow(message)
    checkEgress(directory, 'dev', { progress, bestEffort: true })
    expect(progress.done).toHaveBeenLastCalledWith(expect.stringMatching(/^Warning: .*no outbound network access/))
  })

  it('that does not fail clears the earlier failure', async () => {
    const directory = await started('exit 0')
    expect(() => checkEgress(directory, 'dev', { progress })).not.toThrow()
  })
})
