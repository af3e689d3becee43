import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { realClock } from '../base/real-clock.js'
import { spawn } from '../base/node/child-process.js'
import { type ChildControl, runChild } from './run-child.js'

const echo: ChildControl = {
  start: (stdio) =>
    spawn(process.execPath, ['-e', 'console.error(String(fs.fstatSync(0).isFile())); process.stdin.pipe(process.stdout)'], { stdio }),
  kill: (child) => child.kill(),
}

it('gives a program a file as its input, and other input through a pipe', async () => {
  const file = fileURLToPath(new URL('run-child.ts', import.meta.url))
  expect(await runChild(echo, realClock(), { stdin: { file } })).toEqual({ code: 0, stdout: readFileSync(file, 'utf8'), stderr: 'true\n' })
  expect(await runChild(echo, realClock(), { stdin: 'text' })).toEqual({ code: 0, stdout: 'text', stderr: 'false\n' })
})
