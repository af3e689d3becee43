import { DropLog } from '../../client/event-recorder/drop-log.js'
import { TokenBucket } from '../../client/token-bucket.js'
import type { Pod } from '../../api/types/core-v1.js'
import { configMirrorAnnotation } from '../../api/well-known.js'
import type { Notice } from '../runtime.js'
import type { PodWorkersOptions } from './options.js'
import type { PodRecord } from './pod-record.js'

/** The reasons of pod events, from pkg/kubelet/events. */
export type PodEventReason =
  | 'Pulled'
  | 'Created'
  | 'Started'
  | 'Failed'
  | 'Killing'
  | 'BackOff'
  | 'Unhealthy'
  | 'ProbeWarning'
  | 'FailedMount'
  | 'FailedPrepareDynamicResources'
  | 'FailedCreatePodSandBox'
  | 'FailedKillPod'
  | 'NetworkNotReady'
  | 'DeadlineExceeded'
  // Any admission failure reason is also an event reason.
  | (string & {})

const warnings = new Set([
  'Failed',
  'BackOff',
  'Unhealthy',
  'ProbeWarning',
  'FailedMount',
  'FailedPrepareDynamicResources',
  'FailedCreatePodSandBox',
  'FailedKillPod',
  'NetworkNotReady',
])

type PodEventsOptions = Pick<PodWorkersOptions, 'recorder' | 'clock' | 'logger' | 'eventAllowance'>

/**
 * Records pod events. A node can turn off all but the warnings.
 * Events beyond the allowance, if there is one, are dropped and counted in the log. Warnings have a separate allowance.
 */
export class PodEvents {
  readonly #options: PodEventsOptions
  readonly #normal: TokenBucket | undefined
  readonly #warnings: TokenBucket | undefined
  readonly #drops: DropLog

  constructor(options: PodEventsOptions) {
    const { clock, eventAllowance } = options
    this.#options = options
    this.#normal = eventAllowance && new TokenBucket(eventAllowance, clock.now())
    this.#warnings = eventAllowance && new TokenBucket(eventAllowance, clock.now())
    this.#drops = new DropLog(options)
  }

  stop(): void {
    this.#drops.flush()
  }

  recordEvent(record: PodRecord, reason: PodEventReason, message: string, warning = warnings.has(reason)): void {
    if (warning || record.host.recordsEvents) this.notice(record, { reason, message, warning })
  }

  /** Records an event whose field path identifies one container. */
  recordContainerEvent(
    container: string,
    record: PodRecord,
    reason: PodEventReason,
    message: string,
    warning = warnings.has(reason),
  ): void {
    if (warning || record.host.recordsEvents) this.notice(record, { reason, message, warning, container })
  }

  /** Records a runtime's notice, also on a node that records no routine events. */
  notice(record: PodRecord, { reason, message, warning, container }: Notice): void {
    const { clock, recorder } = this.#options
    const allowance = warning ? this.#warnings : this.#normal
    if (allowance && !allowance.allow(clock.now())) return this.#drops.add('simulated pods exceeded their rate limit')
    const fieldPath = container === undefined ? undefined : fieldPathOf(record.pod, container)
    recorder.event(about(record), warning ? 'Warning' : 'Normal', reason, message, fieldPath)
  }
}

function fieldPathOf({ spec }: Pod, container: string): string | undefined {
  const lists = ['containers', 'initContainers', 'ephemeralContainers'] as const
  const list = lists.find((each) => spec?.[each]?.some(({ name }) => name === container))
  return list && `spec.${list}{${container}}`
}

/** A static pod's events use its own UID, which `kubectl describe` reads from the mirror pod's annotation. */
function about({ pod, uid, isStatic }: PodRecord): Pod {
  if (!isStatic) return { apiVersion: 'v1', kind: 'Pod', metadata: pod.metadata }
  const { [configMirrorAnnotation]: _, ...annotations } = pod.metadata.annotations ?? {}
  return { apiVersion: 'v1', kind: 'Pod', metadata: { ...pod.metadata, annotations, uid } }
}

/** Formats a pod as "NAME_NAMESPACE(UID)" for messages. */
export function podText({ metadata }: Pod): string {
  return `${metadata.name}_${metadata.namespace}(${metadata.uid})`
}
