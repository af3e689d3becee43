/** Tries the mutants of a seed in order, several at a time, until enough of them have failed. */
import { messageOf } from '../../../src/base/errors.js'
import { seededRandom } from '../../../src/base/random.js'
import { mutationsOf } from '../../../src/drills/random/mutations.js'
import { pick } from '../../../src/drills/random/wrong-values.js'
import { type Application, movedTo, namespaceOf } from './application.js'
import { diagnosisOf } from './doctor.js'
import { Installation } from './installation.js'
import { clock, type Lab } from './lab.js'
import { idOf, Report } from './report.js'
import type { Settings } from './settings.js'
import { installHealthy, type Mutant, type Outcome, tryMutant } from './trial.js'

/** Returns whether the doctor met its target. */
export async function measure(lab: Lab, applications: readonly Application[], settings: Settings, signal: AbortSignal): Promise<boolean> {
  const report = new Report(settings)
  let installed = 0
  const newInstallation = (application: Application) => new Installation(lab, application, namespaceOf(++installed))

  // These installations stay healthy. Dry runs against them find the mutations that the API server rejects.
  const references = new Map(applications.map((application) => [application, newInstallation(application)]))
  await Promise.all([...references.values()].map(installHealthy))
  for (const [{ name }, reference] of references)
    for (const when of ['now', 'later'] as const) report.healthy(name, when, await diagnosisOf(reference, when))

  async function outcomeOf(mutant: Mutant): Promise<Outcome> {
    const reference = references.get(mutant.application)
    if (!(await reference?.wouldChange(movedTo(reference.namespace, mutant.mutation)))) return 'rejected'
    const installation = newInstallation(mutant.application)
    try {
      if (mutant.delivery !== 'install') await installHealthy(installation)
      return await tryMutant(installation, mutant)
    } finally {
      await installation.remove()
    }
  }

  const queue = mutantsOf(applications, settings)
  let running = 0
  async function work(): Promise<void> {
    while (report.kept.length < settings.count && !signal.aborted) {
      // No more mutants start than could still count, so the result does not favor those that fail quickly.
      if (report.kept.length + running >= settings.count) {
        await clock.sleep(500)
        continue
      }
      const mutant = queue.shift()
      if (!mutant) return
      running++
      try {
        report.add(mutant, await outcomeOf(mutant))
      } catch (error) {
        if (!signal.aborted) report.error(mutant, messageOf(error))
      }
      running--
    }
  }
  await Promise.all(Array.from({ length: settings.parallel }, work))
  return report.finish()
}

/** The applications take turns. A mutant's number and delivery do not depend on the other applications. */
function mutantsOf(applications: readonly Application[], { seed, deliveries, only }: Settings): Mutant[] {
  const all = applications.flatMap((application) => {
    const random = seededRandom(~seed)
    return mutationsOf(application.objects, seed).map(
      (mutation, at): Mutant => ({ number: at + 1, application, mutation, delivery: pick(random, deliveries) ?? 'patch' }),
    )
  })
  const unknown = only.find((id) => !all.some((mutant) => idOf(mutant) === id))
  if (unknown) throw new Error(`seed ${seed} has no mutant ${unknown}`)
  return all.filter((mutant) => only.length === 0 || only.includes(idOf(mutant))).sort((a, b) => a.number - b.number)
}
