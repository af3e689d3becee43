/**
 * Replays scenarios recorded from upstream's controllers: those in cases/, and a larger collection if $QUORATE_REFERENCE is set. A case
 * passes if the named fields of every settled state match the recording.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { silentLogger } from '../../../src/base/logger.js'
import { isOnPath, run } from '../../support/programs.js'
import { ownCases } from './case.js'
import { type ConvergeCluster, startConvergeCluster } from './cluster.js'
import { Replayer } from './replay.js'

const reference = process.env.QUORATE_REFERENCE
const cases = reference === undefined ? undefined : join(reference, 'exam/converge')
const canReplay = cases !== undefined && existsSync(cases) && isOnPath('python3')
const timeoutMs = 600_000

describe('recorded controller behavior', () => {
  let cluster: ConvergeCluster
  beforeAll(async () => {
    cluster = await startConvergeCluster(silentLogger)
  })
  afterAll(() => cluster.stop())

  // The cases run concurrently, because they mostly wait.
  it('matches in every case in this repository', { timeout: timeoutMs }, async () => {
    const replayer = new Replayer(cluster)
    await replayer.start()
    const found = await Promise.all(ownCases().map((one) => replayer.run(one)))
    replayer.close()
    expect(found.flat()).toEqual([])
  })

  it.skipIf(!canReplay)(
    'matches in every reference case (skipped without $QUORATE_REFERENCE or python3)',
    { timeout: timeoutMs },
    async () => {
      const script = join(reference as string, 'exam/converge.py')
      const { stdout, stderr } = await run('python3', [script, 'replay', cluster.url, cluster.token, cases as string, '-v', '-j', '12'], {
        timeoutMs,
      })
      expect(stdout, stderr).toMatch(/^\d{2,} passed, 0 failed$/m)
    },
  )
})
