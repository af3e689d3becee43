/** Runs the doctor where nothing is broken, to count its false alarms. */
import { messageOf } from '../../../src/base/errors.js'
import { type Random, seededRandom } from '../../../src/base/random.js'
import { installBulk, installNoise, removeTenant } from './background/background.js'
import { someOf } from './background/draw.js'
import type { Tenant } from './background/tenant.js'
import { diagnosisOf, type Scope } from './doctor.js'
import { clock, type Lab } from './lab.js'
import type { Control, Report } from './report.js'
import { type Subject, symptomOf } from './symptoms.js'

/** Returns the diagnoses with both of the clocks that a mutant gets. Throws unless the subjects still work afterward. */
export async function controlOf(scope: Scope, subjects: readonly Subject[]): Promise<Control> {
  const [now, later] = await Promise.all([diagnosisOf(scope, 'now'), diagnosisOf(scope, 'later')])
  for (const subject of subjects) {
    const symptom = await symptomOf(subject)
    if (symptom) throw new Error(`${subject.namespace} did not stay healthy: ${symptom}`)
  }
  return { now, later }
}

/** Makes an innocent change in each namespace, and waits for the rollouts. */
export async function changeAll(tenants: readonly Tenant[], random: Random): Promise<void> {
  for (const tenant of tenants) await tenant.change(random)
  for (const tenant of tenants) await tenant.verify()
}

/** Examines one background after the other, in all namespaces. They share the quiet bulk. */
export async function measureBackgrounds(lab: Lab, report: Report): Promise<void> {
  const { seed: first, backgrounds, soakMs } = report.settings
  const bulk = await installBulk(lab, first)
  let noise: Tenant[] = []
  for (let seed = first; seed < first + backgrounds; seed++) {
    const [next] = await Promise.all([installNoise(lab, seed), ...noise.map(removeTenant)])
    noise = next
    const random = seededRandom(-seed)
    await changeAll([...noise, ...someOf(random, bulk, 4)], random)
    await clock.sleep(soakMs)
    try {
      report.control('whole background', `seed ${seed}`, await controlOf({ lab }, [...noise, ...bulk]))
    } catch (error) {
      report.error(`Background ${seed}`, messageOf(error))
    }
  }
}
