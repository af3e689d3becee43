/** Tries the mutants of a seed amid a healthy background, several at a time, until enough of them have failed. */
import { messageOf } from '../../../src/base/errors.js'
import { retry } from '../../../src/base/poll.js'
import { seededRandom } from '../../../src/base/random.js'
import { mutationsOf } from '../../../src/drills/random/mutations.js'
import { type Application, movedTo, namespaceOf } from './application.js'
import { installBulk, installNoise } from './background/background.js'
import { oneOf } from './background/draw.js'
import { addNeighbors } from './background/neighbors.js'
import { changeAll, controlOf } from './controls.js'
import { canDeliver, Installation } from './installation.js'
import { clock, type Lab } from './lab.js'
import { idOf, type Report } from './report.js'
import { Schedule } from './schedule.js'
import type { Settings } from './settings.js'
import { lastingMs, lastingSymptom } from './symptoms.js'
import { installHealthy, type Mutant, type Outcome, type TrialOptions, tryMutant } from './trial.js'

const mutantsPerControl = 20
/** An overloaded lab can lose its API for some seconds. A second attempt keeps the mutant in the sample. */
const twice = { clock, timeoutMs: 0, intervalMs: 10_000, callsMin: 2 }

export async function measure(lab: Lab, applications: readonly Application[], report: Report): Promise<void> {
  const { seed, count, parallel, repairs } = report.settings
  const schedule = new Schedule(mutantsOf(applications, report.settings), count)
  const bulk = await installBulk(lab, seed)
  const noise = await installNoise(lab, seed)
  let installed = 0
  const newInstallation = (application: Application) => new Installation(lab, application, namespaceOf(++installed))

  // These installations stay healthy. Dry runs against them find the mutations that the API server rejects.
  const references = new Map(applications.map((application) => [application, newInstallation(application)]))
  await Promise.all([...references.values()].map((each) => each.createNamespace().then(() => installHealthy(each))))

  async function inNewNamespace<T>(
    application: Application,
    number: number,
    use: (installation: Installation, amidChanges: TrialOptions['amidChanges']) => Promise<T>,
  ): Promise<T> {
    const installation = newInstallation(application)
    await installation.createNamespace()
    try {
      return await use(installation, await addNeighbors(installation, bulk, seededRandom(seed + number)))
    } finally {
      await retry({ clock, timeoutMs: 60_000, intervalMs: 2_000 }, () => installation.remove())
    }
  }

  async function outcomeOf(mutant: Mutant): Promise<Outcome> {
    const reference = references.get(mutant.application)
    if (!reference || !(await reference.wouldChange(movedTo(reference.namespace, mutant.mutation), mutant.delivery))) return 'rejected'
    return inNewNamespace(mutant.application, mutant.number, async (installation, amidChanges) => {
      if (mutant.delivery !== 'install') await installHealthy(installation)
      return tryMutant(installation, mutant, { repairs, reference, amidChanges })
    })
  }

  async function tryMutants(): Promise<void> {
    for (let mutant = schedule.take(); mutant !== 'done' && !report.isFinished; mutant = schedule.take()) {
      if (mutant === 'wait') {
        await clock.sleep(1_000)
        continue
      }
      try {
        const outcome = await retry(twice, () => outcomeOf(mutant))
        report.add(mutant, outcome)
        schedule.settle(mutant, typeof outcome === 'string' ? outcome : 'kept')
      } catch (error) {
        report.error(`${idOf(mutant)} ${mutant.delivery}`, messageOf(error))
        schedule.settle(mutant, 'error')
      }
    }
  }

  async function runControls(round: number): Promise<void> {
    const random = seededRandom(seed - round)
    await changeAll(noise, random)
    await inNewNamespace(oneOf(random, applications), -round, async (installation, amidChanges) => {
      await installHealthy(installation)
      await amidChanges(async () => undefined)
      await lastingSymptom(installation, { steadyMs: lastingMs })
      report.control('application', installation.application.name, await controlOf(installation, [installation]))
    })
    for (const tenant of noise) report.control('noisy namespace', tenant.namespace, await controlOf(tenant, [tenant]))
  }

  const trials = Promise.all(Array.from({ length: parallel }, tryMutants))
  let rounds = 0
  do {
    if (report.kept.length >= rounds * mutantsPerControl)
      await runControls(++rounds).catch((error: unknown) => report.error('A control', messageOf(error)))
  } while (!(await Promise.race([trials, clock.sleep(1_000)])))
  for (const tenant of bulk) await tenant.verify()
}

/** The applications and the deliveries take turns. A mutant's number does not depend on the other applications. */
function mutantsOf(applications: readonly Application[], { seed, deliveries, only }: Settings): Mutant[] {
  const all = applications.flatMap((application) => {
    const possible = deliveries.filter((delivery) => canDeliver(delivery, application.name))
    return mutationsOf(application.objects, seed).flatMap((mutation, at) =>
      possible.map((delivery): Mutant => ({ number: at + 1, application, mutation, delivery })),
    )
  })
  const unknown = only.find((id) => !all.some((mutant) => idOf(mutant) === id))
  if (unknown) throw new Error(`seed ${seed} has no mutant ${unknown}`)
  return all.filter((mutant) => only.length === 0 || only.includes(idOf(mutant))).sort((a, b) => a.number - b.number)
}
