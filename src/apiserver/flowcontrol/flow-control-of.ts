import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import type { Metrics } from '../../base/metrics.js'
import type { Random } from '../../base/random.js'
import type { ServerAccess } from '../access.js'
import { flowControlObjects } from '../bootstrap/objects.js'
import type { PostStartHook } from '../bootstrap/post-start-hook.js'
import { configConsumer } from './config-consumer.js'
import { dumpPages } from './dump.js'
import type { FlowControl } from './flow-control.js'
import { InFlight } from './in-flight.js'
import { PriorityAndFairness } from './priority-and-fairness.js'

interface Deps {
  readonly access: ServerAccess
  readonly clock: Clock
  /** Times the periodic adjustment of the limits. */
  readonly routineClock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
}

interface Limits {
  readonly maxRequestsInFlight: number
  readonly maxMutatingRequestsInFlight: number
  readonly requestTimeoutMs: number
  readonly priorityAndFairness?: boolean
}

interface Chosen {
  readonly control: FlowControl
  readonly hooks: readonly PostStartHook[]
  /** Debugging pages by path. */
  readonly pages: ReadonlyMap<string, () => string>
}

/** Chooses between API Priority and Fairness and the plain max-in-flight limits. */
export function flowControlOf(deps: Deps, limits: Limits): Chosen {
  const { maxRequestsInFlight: readOnly, maxMutatingRequestsInFlight: mutating, requestTimeoutMs } = limits
  // Without a limit, there are no seats to distribute.
  if (limits.priorityAndFairness === false || readOnly + mutating === 0)
    return { control: new InFlight({ readOnly, mutating }), hooks: [], pages: new Map() }
  const control = new PriorityAndFairness({
    clock: deps.clock,
    metrics: deps.metrics,
    seats: readOnly + mutating,
    waitMsMax: requestTimeoutMs / 4,
    mandatory: flowControlObjects,
  })
  return {
    control,
    hooks: [configConsumer({ ...deps, clock: deps.routineClock, flowControl: control })],
    pages: dumpPages(control, deps.clock),
  }
}
