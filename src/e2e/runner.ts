/** Runs checks and records their results. */
import type { Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import { lacksPermission } from '../test-pods/permission.js'
import { withTimeLimit } from '../test-pods/wait.js'
import { type CheckContext, type CheckResult, type E2eCheck, Skipped } from './check.js'

export type Step = Pick<CheckResult, 'id' | 'area'>

export interface Recorder {
  readonly clock: Clock
  /** Receives each result as soon as it is known. */
  onResult(result: CheckResult): void
}

/** Every wait in a check has a shorter limit with a better message. This one bounds their sum. */
const checkMs = 150_000

/** Runs each check as soon as the checks that it needs have passed. Returns the results in the order of `checks`. */
export function runChecks(checks: readonly E2eCheck[], context: CheckContext, recorder: Recorder): Promise<readonly CheckResult[]> {
  const results = new Map<string, Promise<CheckResult>>()
  const run = async (check: E2eCheck): Promise<CheckResult> => {
    const needed = await Promise.all((check.needs ?? []).flatMap((id) => results.get(id) ?? []))
    const obstacle = needed.find(({ status }) => status !== 'passed')
    if (obstacle) return skip(check, obstacle, recorder)
    return record(check, recorder, () => withTimeLimit(context, checkMs, (signal) => check.run({ ...context, signal })), context.signal)
  }
  for (const check of checks) results.set(check.id, run(check))
  return Promise.all(results.values())
}

/** Runs one step and returns its result. Throws only if the signal interrupts the step. */
export async function record(step: Step, recorder: Recorder, work: () => Promise<string>, signal?: AbortSignal): Promise<CheckResult> {
  const startedMs = recorder.clock.monotonic()
  const outcome = await work().then(
    (message) => ({ status: 'passed' as const, message }),
    (error: unknown) => {
      if (signal?.aborted && error === signal.reason) throw error
      return outcomeOf(error)
    },
  )
  return report({ id: step.id, area: step.area, ...outcome, durationMs: Math.round(recorder.clock.monotonic() - startedMs) }, recorder)
}

/** Records that a step cannot run, because `obstacle` did not pass. */
export function skip({ id, area }: Step, obstacle: CheckResult, recorder: Recorder): CheckResult {
  const message = obstacle.status === 'failed' ? `needs ${obstacle.area}/${obstacle.id}, which failed` : obstacle.message
  return report({ id, area, status: 'skipped', message, durationMs: 0 }, recorder)
}

function outcomeOf(error: unknown): Pick<CheckResult, 'status' | 'message'> {
  if (lacksPermission(error)) return { status: 'skipped', message: `needs a permission: ${error.message}` }
  return { status: error instanceof Skipped ? 'skipped' : 'failed', message: messageOf(error) }
}

function report(result: CheckResult, recorder: Recorder): CheckResult {
  recorder.onResult(result)
  return result
}
