// Runs one stage of the release check with the existing build.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { selectingOptions, suites, timeoutMinutes } from '../suites/table.mjs'
import { closeScratch, openScratch } from './scratch.mjs'

const root = join(import.meta.dirname, '../..')

/** Inherited values of these variables would narrow a stage, or point it at another build. MAKEFLAGS repeats make's arguments. */
const cleared = new Set([...suites.flatMap(selectingOptions), 'MAKEFLAGS', 'QUORATE_RECORD', 'QUORATE_TEST_LAB'])

/**
 * Returns the number of skipped tests, and the reason if the stage failed.
 * @param {import('./stages.mjs').Stage} stage
 * @param {string} logFile
 * @param {AbortSignal} interrupted
 * @returns {Promise<{ skipped: number, failure?: string }>}
 */
export async function runStage(stage, logFile, interrupted) {
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !cleared.has(name)))
  const log = openSync(logFile, 'w', 0o600)
  const child = spawn(process.execPath, ['scripts/suite.mjs', 'run-built', stage.suite], {
    cwd: root,
    env: { ...inherited, ...stage.options, ...openScratch(), NO_COLOR: '1' },
    stdio: ['ignore', log, log],
    timeout: timeoutMinutes(stage) * 60_000,
  })
  closeSync(log)
  const stop = () => child.kill()
  interrupted.addEventListener('abort', stop)
  const [code, signal] = await once(child, 'exit')
  interrupted.removeEventListener('abort', stop)
  await closeScratch({ keepsFiles: code !== 0 && !interrupted.aborted })
  interrupted.throwIfAborted()

  const totals = [...readFileSync(logFile, 'utf8').matchAll(/^\d+ passed, \d+ failed, (\d+) skipped\r?$/gm)].at(-1)
  const skipped = Number(totals?.[1] ?? 0)
  if (child.killed) return { skipped, failure: `it did not finish in ${timeoutMinutes(stage)} minutes` }
  if (code !== 0) return { skipped, failure: `it exited with ${signal ?? code}` }
  return skipped > 0 && !stage.maySkip ? { skipped, failure: `it skipped ${skipped} of its tests` } : { skipped }
}
