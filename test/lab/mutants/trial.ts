/** Tries mutants. Each one that reaches the cluster gets a new installation, so that it sees no history of another. */
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import { describeMutation, type Mutation } from '../../../src/drills/random/mutation.js'
import { type Application, movedTo } from './application.js'
import { watchConsumed } from './consumers.js'
import { diagnosisOf, firstFailure, type Repair, repair } from './doctor.js'
import { type Grade, gradeOf } from './grade.js'
import type { Delivery, Installation } from './installation.js'
import { clock } from './lab.js'
import { saveSnapshot } from './snapshots/snapshot.js'
import { isOtherContent, lastingSymptom, symptomOf } from './symptoms.js'

export interface Mutant {
  /** The position in the application's list of mutations for the seed, from 1. */
  readonly number: number
  readonly application: Application
  readonly mutation: Mutation
  readonly delivery: Delivery
}

/** A mutant that failed visibly and lastingly. */
export interface Kept {
  readonly description: string
  readonly symptom: string
  /** The doctor found no failure at the first attempt. */
  readonly isLate: boolean
  readonly grade: Grade
  readonly repair: Repair | undefined
  readonly diagnosis: Diagnosis
}

export type Outcome = Kept | 'rejected' | 'harmless' | 'other content'

const steadyMs = 4_000
const loggingMs = 30_000

/** Throws if the application does not work. */
export async function installHealthy(installation: Installation): Promise<void> {
  const { code, stderr } = await installation.install()
  const problem = code === 0 ? await lastingSymptom(installation, { steadyMs: 0, patienceMs: 120_000 }) : stderr
  if (problem !== undefined)
    throw new Error(`${installation.application.name} does not work in ${installation.namespace} without a mutation: ${problem}`)
  // The API records times in seconds, and the change must not look like a part of the installation.
  await clock.sleep(2_000)
}

/** A clock that is set forward makes logs look old instead of longer, so the last attempt lets real time pass. */
async function lateDiagnosisOf(installation: Installation): Promise<Diagnosis> {
  const diagnosis = await diagnosisOf(installation, 'later')
  if (diagnosis.verdict === 'unhealthy') return diagnosis
  await clock.sleep(loggingMs)
  return diagnosisOf(installation, 'now')
}

export interface TrialOptions {
  readonly repairs: boolean
  /** An installation without a mutation. If it fails too, the mutation may not be the cause. */
  readonly reference: Installation
  /** Runs the delivery of the mutation together with innocent changes. */
  readonly amidChanges: <T>(deliver: () => Promise<T>) => Promise<T>
}

/** The installation must be healthy, or not installed yet if the delivery is "install". */
export async function tryMutant(
  installation: Installation,
  { delivery, ...mutant }: Mutant,
  { repairs, reference, amidChanges }: TrialOptions,
): Promise<Outcome> {
  const mutation = movedTo(installation.namespace, mutant.mutation)
  const prepare = delivery === 'install' ? async () => undefined : await watchConsumed(installation)
  const { code } = await amidChanges(() =>
    delivery === 'install' ? installation.install(mutation) : installation.change(mutation, delivery),
  )
  if (code === null) throw new Error('the delivery timed out or was interrupted')
  if (code !== 0) return 'rejected'
  const symptom = await lastingSymptom(installation, { steadyMs, prepare })
  if (!symptom) return 'harmless'
  if (isOtherContent(symptom)) return 'other content'
  const early = await diagnosisOf(installation, 'now')
  const isEarly = early.verdict === 'unhealthy'
  const diagnosis = isEarly ? early : await lateDiagnosisOf(installation)
  // An application that was only slow on a busy machine has recovered by now.
  if (!(await symptomOf(installation)) && !(await lastingSymptom(installation, { steadyMs }))) return 'harmless'
  if (await symptomOf(reference)) throw new Error('the application also fails without a mutation. On a busy machine, lower PARALLEL.')
  await saveSnapshot(installation, { ...mutant, mutation, delivery })
  const first = firstFailure(diagnosis)
  return {
    description: describeMutation(mutation),
    symptom,
    isLate: !isEarly && diagnosis.verdict === 'unhealthy',
    grade: gradeOf(mutation, first),
    repair: repairs ? await repair(installation, first) : undefined,
    diagnosis,
  }
}
