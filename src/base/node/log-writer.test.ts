import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, it } from 'vitest'
import { lossyWriter } from './log-writer.js'
import { bundled } from './testdata/bundled.js'

it('reports how many lines were dropped, once, when writing works again', () => {
  let isFull = true
  let log = ''
  const append = (text: string) => {
    if (isFull) throw new Error('ENOSPC')
    log += text
  }
  const write = lossyWriter(append, (dropped) => `dropped ${dropped}\n`)
  expect([write('a\nb\n'), write('c\n')]).toEqual([false, false])
  isFull = false
  expect([write('d\n'), write('e\n')]).toEqual([true, true])
  expect(log).toBe('dropped 3\nd\ne\n')
})

/** Starts a process that writes 8 MiB to standard error when its standard input ends, then prints how many lines it dropped. */
function floodingProcess() {
  const contents = `
    import { stderrWriter } from './process-log.js'
    const write = stderrWriter()
    process.stdin.resume().on('end', () => {
      let dropped = 0
      for (let line = 0; line < 8192; line++) if (!write('x'.repeat(1023) + '\\n')) dropped++
      setImmediate(() => process.stdout.write(String(dropped), () => process.exit(0)))
    })`
  return spawn(process.execPath, ['-e', bundled(contents)])
}

it.skipIf(process.platform === 'win32').each(['has closed', 'does not read'])(
  'keeps running when the reader of standard error %s',
  async (how) => {
    const child = floodingProcess()
    if (how === 'has closed') await once(child.stderr.destroy(), 'close')
    child.stdin.end()
    const [[dropped], [code]] = await Promise.all([once(child.stdout, 'data'), once(child, 'exit')])
    child.stderr.destroy()
    expect(code).toBe(0)
    expect(Number(dropped)).toBeGreaterThan(4096)
  },
)
