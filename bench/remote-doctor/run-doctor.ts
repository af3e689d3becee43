/** Runs `quorate doctor` with its default flags, and measures the process (Linux). */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import type { Diagnosis } from '../../src/doctor/verdict/diagnose.js'
import { adminKubeconfig } from '../../test/support/kubernetes/control-plane.js'
import { clock, command, peakRssMiB, secondsSince } from '../processes.js'

export interface DoctorRun {
  readonly diagnosis: Diagnosis
  readonly seconds: number
  readonly peakMiB: number
}

export async function runDoctor(server: string): Promise<DoctorRun> {
  const home = mkdtempSync(join(tmpdir(), 'quorate-bench-'))
  const env = { ...process.env, QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig') }
  writeFileSync(env.KUBECONFIG, adminKubeconfig(server), { mode: 0o600 })
  const startedAtMs = clock.monotonic()
  const child = spawn(process.execPath, [command, 'doctor', '-o', 'json'], { env, stdio: ['ignore', 'pipe', 'inherit'] })
  let peakMiB = Number.NaN
  const sampling = setInterval(() => {
    // A process that is exiting has no figure.
    peakMiB = peakRssMiB(child.pid as number) || peakMiB
  }, 10)
  child.once('exit', () => clearInterval(sampling))
  try {
    const diagnosis = (await json(child.stdout)) as Diagnosis
    return { diagnosis, seconds: secondsSince(startedAtMs), peakMiB }
  } finally {
    rmSync(home, { recursive: true, force: true })
  }
}
