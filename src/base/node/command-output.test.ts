import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { bundled } from './testdata/bundled.js'

/** Returns a command that reports on descriptor 3. */
const command = (work: string) =>
  bundled(`
    import { writeSync } from 'node:fs'
    import { setImmediate } from 'node:timers/promises'
    import { endOnHangUp, endWithReader, guardOutput, setLostOutputCode } from './command-output.js'
    const note = (line) => writeSync(3, line + '\\n')
    const print = async () => { process.stdout.write('out\\n'); process.stderr.write('err\\n'); await setImmediate() }
    guardOutput((error) => note(error.code))
    ;(async () => { ${work}; note('finished') })()`)

function redirected(work: string, line: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'output-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const args = ['-c', `run() { "$0" -e "$script"; }; script=$1; ${line}`, process.execPath, command(work)]
  const { status, output } = spawnSync('bash', args, { cwd, stdio: ['ignore', 'ignore', 'ignore', 'pipe'], encoding: 'utf8' })
  return [status, output[3]]
}

/** Starts the work after the readers of both outputs have left. */
async function withoutReaders(work: string) {
  const waiting = command(`for await (const _ of process.stdin); ${work}`)
  const child = spawn(process.execPath, ['-e', waiting], { stdio: ['pipe', 'pipe', 'pipe', 'pipe'] })
  await Promise.all([once(child.stdout.destroy(), 'close'), once(child.stderr.destroy(), 'close')])
  child.stdin.end()
  const [notes, [code]] = await Promise.all([text(child.stdio[3] as never), once(child, 'exit')])
  return [code, notes]
}

describe.skipIf(process.platform !== 'linux')('a command (needs Linux)', () => {
  it.each([0, 1])('finishes with its own code %d after its readers have left', async (code) => {
    expect(await withoutReaders(`await print(); await print(); process.exitCode = ${code}`)).toEqual([code, 'finished\n'])
  })

  it.each([
    ['run >/dev/full', '', 74, 'finished\nOutputLost\n'],
    ['run &>/dev/full', '', 74, 'finished\nOutputLost\n'],
    ['run 1</dev/null', '', 74, 'finished\nOutputLost\n'],
    ['run >/dev/full', 'process.exitCode = 1', 1, 'finished\nOutputLost\n'],
    ['run >/dev/full', 'setLostOutputCode(2)', 2, 'finished\nOutputLost\n'],
    ['run >/dev/full', 'process.exit(0)', 74, 'OutputLost\n'],
    ['run 2>/dev/full', '', 0, 'finished\n'],
    ['run >&- 2>&-', '', 0, 'finished\n'],
    ['run >file', '', 0, 'finished\n'],
    ['ulimit -f 1; run >file', "console.log('x'.repeat(2000))", 74, 'finished\nOutputLost\n'],
  ])('with `%s` and %j exits with %d', (line, end, code, notes) => {
    expect(redirected(`await print(); await print(); ${end}`, line)).toEqual([code, notes])
  })

  it('ends with its reader if it only streams', async () => {
    expect(await withoutReaders('endWithReader(process.stdout); await print()')).toEqual([0, ''])
    expect(await withoutReaders('endWithReader(process.stderr, 141); await print()')).toEqual([141, ''])
    expect(redirected('endWithReader(process.stdout); await print()', 'run >/dev/full')).toEqual([74, 'OutputLost\n'])
  })

  it.each([
    ['', 0, 'finished\n'],
    ['endOnHangUp()', 129, ''],
    ['endWithReader(process.stdout)', 129, ''],
  ])('that gets SIGHUP after %j exits with %d', (setup, code, notes) => {
    expect(redirected(`${setup}; process.kill(process.pid, 'SIGHUP'); await print()`, 'run; exit')).toEqual([code, notes])
  })
})
