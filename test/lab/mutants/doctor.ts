/** Runs the doctor's command line on an installation, and follows its advice. */
import { join } from 'node:path'
import type { Cause, Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import { command } from '../../support/cluster.js'
import { type Run, run } from '../../support/programs.js'
import type { Installation } from './installation.js'
import type { Lab } from './lab.js'
import { lastingSymptom } from './symptoms.js'

export interface Repair {
  readonly outcome: 'recovered' | 'no command' | 'not recovered'
  readonly runs: readonly (Run & { readonly command: string })[]
  readonly symptom?: string | undefined
}

/** Matches the commands that only read, or that open an editor. */
const reading =
  /^(kubectl( --\S+)* (get|edit|describe|logs|events|top|explain|auth can-i|rollout (history|status))|helm( --\S+)* (get|history|status|list)|quorate doctor)\b(?!.*[|&] *kubectl)/s

/** The part of a lab that the doctor examines. Without a namespace, that is all of it. */
export interface Scope {
  readonly lab: Lab
  readonly namespace?: string
}

export const firstFailure = ({ causes }: Diagnosis): Cause | undefined => causes.find(({ isRisk }) => !isRisk)

export async function diagnosisOf({ lab, namespace }: Scope, when: 'now' | 'later'): Promise<Diagnosis> {
  const preload = when === 'later' ? ['--require', join(import.meta.dirname, 'later-clock.cjs')] : []
  const args = [...preload, command, 'doctor', ...(namespace ? ['-n', namespace] : []), '-o', 'json', '--read-secrets']
  const { stdout, stderr } = await run(process.execPath, args, { env: lab.env, timeoutMs: 180_000 })
  if (!stdout.startsWith('{')) throw new Error(`the doctor printed no diagnosis for ${namespace ?? 'the lab'}: ${stderr}`)
  return JSON.parse(stdout)
}

export async function repair(installation: Installation, cause: Cause | undefined): Promise<Repair> {
  const { env, directory } = installation.lab
  const { rollback = [], commands = [], retry = [] } = cause ?? {}
  if (rollback.length === 0 && commands.every((each) => reading.test(each))) return { outcome: 'no command', runs: [] }
  const runs = []
  for (const each of rollback.length > 0 ? rollback : [...commands, ...retry])
    runs.push({ command: each, ...(await run('bash', ['-c', each], { env: { ...env, KUBE_EDITOR: 'true' }, cwd: directory })) })
  const symptom = await lastingSymptom(installation, { steadyMs: 3_000, patienceMs: 30_000 })
  return { outcome: symptom ? 'not recovered' : 'recovered', runs, symptom }
}
