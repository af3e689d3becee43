/** Runs `quorate rehearse` on an export, and measures the process (Linux). */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import type { Rehearsal } from '../../src/availability/rehearsal.js'
import { clock, command, peakRssMiB, secondsSince } from '../processes.js'

export interface RehearsalRun {
  readonly rehearsal: Rehearsal
  readonly seconds: number
  readonly peakMiB: number
}

export async function runRehearsal(file: string, ...flags: readonly string[]): Promise<RehearsalRun> {
  const startedAtMs = clock.monotonic()
  const child = spawn(process.execPath, [command, 'rehearse', '--from', file, ...flags, '-o', 'json'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const samples: number[] = []
  const sampling = setInterval(() => samples.push(peakRssMiB(child.pid as number)), 20)
  child.once('exit', () => clearInterval(sampling))
  const [output] = await Promise.all([text(child.stdout), once(child, 'exit')])
  const seconds = secondsSince(startedAtMs)
  if (child.exitCode !== 1 || !output)
    throw new Error(
      `quorate rehearse must report outages and exit with 1, but printed ${output.length} characters and exited with ${child.exitCode ?? child.signalCode}`,
    )
  // A process that is exiting has no figure.
  return { rehearsal: JSON.parse(output) as Rehearsal, seconds, peakMiB: samples.findLast(Number.isFinite) ?? Number.NaN }
}
