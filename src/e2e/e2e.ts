/** `quorate e2e`: tests a cluster through its API, in a namespace that is removed afterward, whatever happens in between. */
import { messageOf } from '../base/errors.js'
import { untilAborted } from '../base/until-aborted.js'
import { listAll } from '../client/list-all.js'
import { resources } from '../client/resources.js'
import { createScratch, removeScratch, type Scratch, type TestAccess } from '../test-pods/scratch.js'
import { testNodesOf } from '../test-pods/test-nodes.js'
import type { CheckResult } from './check.js'
import { checks } from './checks/checks.js'
import { checkContext } from './context.js'
import { type Disruption, disrupt, disruptionStep } from './disruption.js'
import type { Outage } from './outage.js'
import { type Recorder, record, runChecks, skip } from './runner.js'

export interface E2eOptions<Diagnosis> extends TestAccess, Recorder {
  /** Enables the disruptive checks. */
  readonly disruption?: Disruption
  /** Called after a failure, while the test's objects still exist. */
  diagnose(): Promise<Diagnosis>
}

/** The result of `quorate e2e`. `-o json` prints it as it is, so its keys are a public interface. */
export interface E2eReport<Diagnosis = unknown> {
  /** "inconclusive" means that no check failed, but no pod could be tested. */
  readonly verdict: 'passed' | 'failed' | 'inconclusive'
  readonly checks: readonly CheckResult[]
  readonly outages: readonly Outage[]
  readonly durationMs: number
  readonly diagnosis?: Diagnosis
  /** The reason why a failure has no diagnosis. */
  readonly diagnosisError?: string
}

/** Throws the signal's reason if the run is interrupted, after it has removed the namespace. */
export async function runE2e<Diagnosis>(options: E2eOptions<Diagnosis>): Promise<E2eReport<Diagnosis>> {
  const { client, clock, signal } = options
  const startedMs = clock.monotonic()
  const results: CheckResult[] = []
  const outages: Outage[] = []
  let scratch: Scratch | undefined
  let explanation: Explanation<Diagnosis> | undefined
  const setUp = async (): Promise<string> => {
    const { items } = await listAll(client.resource(resources.nodes), { signal })
    scratch = await createScratch(options, testNodesOf(items), 'e2e')
    return `created namespace ${scratch.namespace}`
  }
  try {
    const setup = await record({ id: 'namespace', area: 'api' }, options, setUp, signal)
    const context = scratch && checkContext(scratch)
    results.push(setup, ...(context ? await runChecks(checks, context, options) : checks.map((check) => skip(check, setup, options))))
    const { disruption } = options
    for (const node of disruption?.cluster.controlPlanes ?? []) {
      // A cluster that is already failing might not survive the loss of another node.
      const obstacle = results.find(hasFailed) ?? setup
      const step = disruptionStep(node)
      if (!context || !disruption || obstacle.status !== 'passed') results.push(skip(step, obstacle, options))
      else results.push(await record(step, options, () => disrupt(context, disruption, node, outages), signal))
    }
    if (results.some(hasFailed)) explanation = await explain(options)
  } finally {
    const created = scratch
    if (created) results.push(await record({ id: 'cleanup', area: 'api' }, options, () => cleanUp(created)))
  }
  signal.throwIfAborted()
  if (results.some(hasFailed)) explanation ??= await explain(options)
  return { verdict: verdictOf(results), checks: results, outages, durationMs: Math.round(clock.monotonic() - startedMs), ...explanation }
}

type Explanation<Diagnosis> = Pick<E2eReport<Diagnosis>, 'diagnosis' | 'diagnosisError'>

/** An error in the diagnosis must not lose the results. */
function explain<Diagnosis>({ diagnose, signal }: E2eOptions<Diagnosis>): Promise<Explanation<Diagnosis>> {
  return untilAborted(diagnose(), signal).then(
    (diagnosis) => ({ diagnosis }),
    (error: unknown) => ({ diagnosisError: messageOf(error) }),
  )
}

async function cleanUp(scratch: Scratch): Promise<string> {
  const problem = await removeScratch(scratch)
  if (problem) throw new Error(problem)
  return `removed namespace ${scratch.namespace}`
}

const hasFailed = ({ status }: CheckResult) => status === 'failed'

function verdictOf(results: readonly CheckResult[]): E2eReport['verdict'] {
  if (results.some(hasFailed)) return 'failed'
  return results.some(({ area, status }) => area === 'scheduling' && status === 'passed') ? 'passed' : 'inconclusive'
}
