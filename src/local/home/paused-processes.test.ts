import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { type ClusterPaths, clusterPaths } from './paths.js'
import { thisPlatform } from './platform.js'
import { ProcessTable } from './process-table.js'

/** Prints the PIDs of a child and of an orphan, then waits. It ends them on SIGTERM. */
const script = `orphan=$(sleep 600 >/dev/null & echo $!); sleep 600 & child=$!
trap 'kill $child $orphan; echo graceful; exit' TERM; echo "$child $orphan ready"; wait`
const soon = { timeout: 10_000, interval: 10 }

describe.skipIf(process.platform === 'win32')('a paused process', () => {
  const platform = thisPlatform()
  let home: string
  let paths: ClusterPaths
  let table: ProcessTable
  let pids: number[]
  const log = (): string => readFileSync(paths.log('node'), 'utf8')
  const stateOf = (pid: number): string => {
    if (platform.startOf(pid) === undefined) return 'exited'
    const state =
      process.platform === 'linux'
        ? readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]
        : execFileSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' })
    return state?.trim().startsWith('T') ? 'stopped' : 'running'
  }
  const allBecome = (state: string): Promise<void> => vi.waitFor(() => expect(pids.map(stateOf)).toEqual([state, state, state]), soon)

  beforeEach(async () => {
    home = mkdtempSync(join(tmpdir(), 'quorate-paused-'))
    paths = clusterPaths(home, 'dev')
    table = new ProcessTable(paths, platform, realClock())
    const { pid } = table.start({ name: 'node', command: 'sh', args: ['-c', script] })
    await vi.waitFor(() => expect(log()).toContain('ready'), soon)
    pids = [pid, ...log().split(' ').slice(0, 2).map(Number)]
    table.pause('node')
    await allBecome('stopped')
  })
  afterEach(async () => {
    await table.stop('node', 10_000)
    rmSync(home, { recursive: true })
  })

  it('continues with all its descendants when it is resumed', async () => {
    expect(table.isPaused('node')).toBe(true)
    table.resume('node')
    expect(table.isPaused('node')).toBe(false)
    await allBecome('running')
  })

  it('shuts down gracefully when it is stopped', async () => {
    await table.stop('node', 10_000)
    expect(log()).toContain('graceful')
    await allBecome('exited')
  })

  it('leaves no process and no record when it is killed', async () => {
    await table.kill('node')
    await allBecome('exited')
    expect(readdirSync(paths.run)).toEqual(['node.log'])
  })

  it('is no longer paused after it has died, and its descendants can still be killed', async () => {
    platform.kill(pids[0] as number)
    await vi.waitFor(() => expect(table.isPaused('node')).toBe(false), soon)
    await table.kill('node')
    await allBecome('exited')
  })
})
