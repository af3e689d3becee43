/**
 * Applies the cluster's FlowSchemas and PriorityLevelConfigurations, redistributes seats every ten seconds, and maintains each FlowSchema's
 * Dangling condition.
 */
import { findCondition } from '../../api/conditions.js'
import type { FlowSchema, FlowSchemaCondition, PriorityLevelConfiguration } from '../../api/types/flowcontrol-v1.js'
import { type Clock, timestamp } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { retried, warning } from '../../base/warning.js'
import type { Logger } from '../../base/logger.js'
import type { Random } from '../../base/random.js'
import type { ServerAccess } from '../access.js'
import type { PostStartHook } from '../bootstrap/post-start-hook.js'
import type { PriorityAndFairness } from './priority-and-fairness.js'

export interface ConfigConsumerDeps {
  readonly access: ServerAccess
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly flowControl: PriorityAndFairness
}

const resource = (name: string) => ({ group: 'flowcontrol.apiserver.k8s.io', version: 'v1', resource: name })
const adjustEveryMs = 10_000
/** Batches changes that arrive together. */
const settleMs = 20
/** A random delay lets one API server write the status before the others try. */
const statusAfterMs = { least: 1_000, spread: 4_000 }
const fieldManager = 'api-priority-and-fairness-config-consumer-v1'

export function configConsumer({ access, clock, random, logger, flowControl }: ConfigConsumerDeps): PostStartHook {
  const schemas = access.lister<FlowSchema>(resource('flowschemas'))
  const levels = access.lister<PriorityLevelConfiguration>(resource('prioritylevelconfigurations'))
  const configure = () => flowControl.configure(schemas.list(), levels.list())
  const writeStatuses = async (retry: () => void) => {
    for (const schema of schemas.list()) {
      const condition = danglingCondition(schema, levels, clock.now())
      if (!condition) continue
      const body = { apiVersion: 'flowcontrol.apiserver.k8s.io/v1', kind: 'FlowSchema', status: { conditions: [condition] } }
      await access.client
        .resource<FlowSchema>(resource('flowschemas'))
        .patch('', schema.metadata.name ?? '', { type: 'apply', body, force: true }, { subresource: 'status', fieldManager })
        .catch((error: unknown) => {
          logger.warn(warning('Failed to update the FlowSchema status', retried), {
            name: schema.metadata.name ?? '',
            error: messageOf(error),
          })
          retry()
        })
    }
  }
  return {
    name: 'priority-and-fairness-config-consumer',
    async start(signal) {
      await Promise.all([schemas.synced(), levels.synced()])
      configure()
      const later = (work: () => unknown, afterMs: () => number) => {
        let isDue = false
        return () => {
          if (isDue || signal.aborted) return
          isDue = true
          // Cancel the timer on shutdown, or it would keep the process alive.
          clock.sleep(afterMs(), signal).then(
            () => {
              isDue = false
              void work()
            },
            () => undefined,
          )
        }
      }
      const reconfigure = later(configure, () => settleMs)
      const restate: () => void = later(
        () => writeStatuses(restate),
        () => statusAfterMs.least + random.next() * statusAfterMs.spread,
      )
      for (const lister of [schemas, levels])
        lister.onChange(() => {
          reconfigure()
          restate()
        })
      restate()
      void adjustRegularly(flowControl, clock, signal).catch(() => undefined)
    },
  }
}

async function adjustRegularly(flowControl: PriorityAndFairness, clock: Clock, signal: AbortSignal): Promise<void> {
  for (;;) {
    await clock.sleep(clock.roughly(adjustEveryMs), signal)
    flowControl.adjust()
  }
}

/** Returns the new Dangling condition, or undefined if it is up to date. */
export function danglingCondition(
  { spec, status }: FlowSchema,
  levels: { get(key: string): unknown },
  nowMs: number,
): FlowSchemaCondition | undefined {
  const name = spec?.priorityLevelConfiguration.name ?? ''
  const exists = levels.get(name) !== undefined
  const known = findCondition({ status }, 'Dangling')
  const wanted = exists
    ? {
        status: 'False',
        reason: 'Found',
        message: `This FlowSchema references the PriorityLevelConfiguration object named "${name}" and it exists`,
      }
    : {
        status: 'True',
        reason: 'NotFound',
        message: `This FlowSchema references the PriorityLevelConfiguration object named "${name}" but there is no such object`,
      }
  if (known?.status === wanted.status && known.reason === wanted.reason && known.message === wanted.message) return undefined
  const lastTransitionTime = known?.status === wanted.status ? known.lastTransitionTime : undefined
  return { type: 'Dangling', ...wanted, lastTransitionTime: lastTransitionTime ?? timestamp(nowMs) }
}
