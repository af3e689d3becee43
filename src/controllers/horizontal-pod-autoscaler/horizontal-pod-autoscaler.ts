/**
 * Scales the target of each HorizontalPodAutoscaler according to its metrics and bounds, once every sync period. It uses only the scale
 * subresource, so it supports any kind that has one.
 */
import { isAtRest, isCopied } from '../../api/at-rest.js'
import { ignoreNotFound } from '../../api/status.js'
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerCondition,
  HorizontalPodAutoscalerStatus,
  MetricStatus,
} from '../../api/types/autoscaling-v2.js'
import type { Scale } from '../../api/types/autoscaling-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { keyOf } from '../../api/object.js'
import { quantityMilliValue } from '../../api/quantity.js'
import { parseLabelSelector, type Selector } from '../../api/selectors/label.js'
import { timestamp } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { withConditionInPlace } from '../../api/conditions.js'
import { sameJson } from '../../api/same-json.js'
import type { Controller, Outcome, View } from '../controller.js'
import { limitReplicas, historyMsMax, type ScalingHistory } from './limits.js'
import { MetricFailure, type MetricProposal, proposalOf } from './metric-replicas.js'
import type { Readiness, Tolerance } from './replicas.js'
import { ScaleTargets } from './scale-targets.js'
import { measuredDefaultUsage, scriptedUsage } from './scripted-usage.js'

export interface AutoscalerOptions extends Readiness {
  readonly syncPeriodMs: number
  readonly downscaleStabilizationMs: number
  readonly tolerance: number
}

export function horizontalPodAutoscalerController(options: AutoscalerOptions): Controller {
  const past = new Map<string, ScalingHistory>()
  const selectors: Selectors = new Map()
  const targets = new ScaleTargets()
  return {
    name: 'horizontal-pod-autoscaler-controller',
    eventSource: 'horizontal-pod-autoscaler',
    watches: [
      {
        resource: resources.horizontalPodAutoscalers,
        toKeys: (object) => [keyOf(object)],
        // Ignore the controller's own status updates.
        changed: (object, old) => object.metadata.generation !== old.metadata.generation,
        forget(key) {
          past.delete(key)
          selectors.delete(key)
        },
      },
      { resource: resources.pods, toKeys: () => [] },
    ],
    async reconcile(key, view): Promise<Outcome | void> {
      const autoscaler = view.lister<HorizontalPodAutoscaler>(resources.horizontalPodAutoscalers).get(key)
      if (!autoscaler) return undefined
      let memory = past.get(key)
      if (!memory) past.set(key, (memory = { recommendations: [], ups: [], downs: [] }))
      forget(memory, view.clock.now() - historyMsMax)
      await new AutoscalerSync(autoscaler, { view, options, targets, selectors, past: memory }).reconcileAutoscaler()
      return { requeueAfterMs: options.syncPeriodMs }
    },
  }
}

function forget(past: ScalingHistory, beforeMs: number): void {
  past.recommendations = past.recommendations.filter(({ atMs }) => atMs > beforeMs)
  past.ups = past.ups.filter(({ atMs }) => atMs > beforeMs)
  past.downs = past.downs.filter(({ atMs }) => atMs > beforeMs)
}

/** The last known pod selector of each HPA's target, by HPA key. */
type Selectors = Map<string, Selector>

function toleranceOf({ spec: { behavior } }: HorizontalPodAutoscaler, standard: number): Tolerance {
  const of = (text: string | undefined) => (text === undefined ? standard : quantityMilliValue(text) / 1_000)
  return { down: of(behavior?.scaleDown?.tolerance), up: of(behavior?.scaleUp?.tolerance) }
}

interface SyncDeps {
  readonly view: View
  readonly selectors: Selectors
  readonly options: AutoscalerOptions
  readonly targets: ScaleTargets
  readonly past: ScalingHistory
}

interface Decision {
  /** The desired replicas, or undefined if they could not be computed. */
  readonly replicas: number | undefined
  /** The reason for the change, for the rescale event. */
  readonly reason: string
  readonly metrics?: readonly MetricStatus[]
}

interface Evaluation {
  readonly highest?: MetricProposal
  readonly metrics: readonly MetricStatus[]
  /** True if a copied autoscaler read the default usage of a simulated pod, which is no reason to scale down. */
  readonly lacksLoad?: boolean
}

const loadUnknownMessage =
  'this cluster is a copy without the load of its source. To scale down, set the usage in the pod template, with the annotation ' +
  'sim.quorate.dev/cpu or sim.quorate.dev/memory'

/** One reconcile of one HorizontalPodAutoscaler. */
class AutoscalerSync {
  readonly #autoscaler: HorizontalPodAutoscaler
  readonly #deps: SyncDeps
  #conditions: HorizontalPodAutoscalerCondition[]

  constructor(autoscaler: HorizontalPodAutoscaler, deps: SyncDeps) {
    this.#autoscaler = autoscaler
    this.#deps = deps
    this.#conditions = [...(autoscaler.status?.conditions ?? [])]
  }

  async reconcileAutoscaler(): Promise<void> {
    const { view, targets } = this.#deps
    const { scaleTargetRef } = this.#autoscaler.spec
    const namespace = this.#autoscaler.metadata.namespace ?? ''
    let scale: Scale
    try {
      scale = await targets.read(view.client, namespace, scaleTargetRef)
    } catch (error) {
      // A copy lacks the targets that are custom resources.
      if (isAtRest(this.#autoscaler)) return
      this.#recordEvent('Warning', 'FailedGetScale', messageOf(error))
      this.#condition(
        'AbleToScale',
        'False',
        'FailedGetScale',
        `the HPA controller was unable to get the target's current scale: ${messageOf(error)}`,
      )
      return this.#write({})
    }
    this.#condition('AbleToScale', 'True', 'SucceededGetScale', "the HPA controller was able to get the target's current scale")
    const current = scale.spec?.replicas ?? 0
    if (this.#keepsSourceStatus(scale, current)) return
    const { replicas, reason, metrics } = await this.#decide(scale, current)
    const seen = { currentReplicas: current, currentMetrics: metrics?.length ? [...metrics] : undefined }
    if (replicas === undefined) return this.#write(seen)
    if (replicas === current) return this.#write({ ...seen, desiredReplicas: current })
    if (!(await this.#rescale(scale, replicas, reason))) return this.#write(seen)
    return this.#write({
      ...seen,
      desiredReplicas: replicas,
      lastScaleTime: timestamp(view.clock.now()),
    })
  }

  /** A copy lacks the load of its source, so a copied autoscaler waits for its first reason to act. */
  #keepsSourceStatus(scale: Scale, current: number): boolean {
    const { view, past } = this.#deps
    if (!isAtRest(this.#autoscaler) || past.recommendations.length > 0) return false
    const { metadata, spec, status } = this.#autoscaler
    const { minReplicas = 1, maxReplicas, metrics = [] } = spec
    const wasScaled = current !== (status?.desiredReplicas || current)
    if (wasScaled || current < minReplicas || current > maxReplicas) return false
    const selector = parseLabelSelector(scale.status?.selector ?? '')
    const pods = view.lister<Pod>(resources.pods).list(metadata.namespace ?? '')
    return !pods.some((pod) => selector.matches(pod.metadata.labels) && metrics.some((metric) => scriptedUsage(pod, metric).length > 0))
  }

  async #decide(scale: Scale, current: number): Promise<Decision> {
    const { minReplicas = 1, maxReplicas } = this.#autoscaler.spec
    const { past, view } = this.#deps
    if (past.recommendations.length === 0) past.recommendations.push({ atMs: view.clock.now(), replicas: current })
    // A target that a user has scaled to zero is paused. The condition records that the autoscaler did it instead (KEP-2021).
    const scaledToZero = this.#conditions.some(({ type, status }) => type === 'ScaledToZero' && status === 'True')
    if (current === 0 && !scaledToZero) {
      this.#condition('ScalingActive', 'False', 'ScalingDisabled', 'scaling is disabled since the replica count of the target is zero')
      return { replicas: 0, reason: '' }
    }
    if (current > maxReplicas) return { replicas: maxReplicas, reason: 'Current number of replicas above Spec.MaxReplicas' }
    if (current < minReplicas) return { replicas: minReplicas, reason: 'Current number of replicas below Spec.MinReplicas' }
    const { highest, metrics, lacksLoad } = await this.#computeReplicasForMetrics(scale, current)
    if (!highest) return { replicas: undefined, reason: '', metrics }
    const { options } = this.#deps
    const proposed = lacksLoad ? Math.max(highest.replicas, current) : highest.replicas
    const limited = limitReplicas({
      current,
      proposed,
      min: minReplicas,
      max: maxReplicas,
      behavior: this.#autoscaler.spec.behavior,
      downscaleStabilizationMs: options.downscaleStabilizationMs,
      past,
      nowMs: view.clock.now(),
    })
    past.recommendations.push({ atMs: view.clock.now(), replicas: proposed })
    for (const { type, status, reason = '', message = '' } of limited.conditions) this.#condition(type, status, reason, message)
    if (proposed > highest.replicas) this.#condition('AbleToScale', 'True', 'LoadUnknown', loadUnknownMessage)
    const reason = limited.replicas > current ? `${highest.name} above target` : 'All metrics below target'
    return { replicas: limited.replicas, reason, metrics }
  }

  /** Evaluates every metric and returns the highest proposal. If any metric fails, the target is not scaled down. */
  async #computeReplicasForMetrics(scale: Scale, current: number): Promise<Evaluation> {
    const { view, options, targets } = this.#deps
    const selector = scale.status?.selector ?? ''
    const pods = this.#selectedPods(selector)
    if (!pods) return { metrics: [] }
    const specs = this.#autoscaler.spec.metrics ?? []
    const metrics: MetricStatus[] = []
    const failures: MetricFailure[] = []
    let highest: MetricProposal | undefined
    for (const spec of specs) {
      try {
        const input = {
          client: view.client,
          autoscaler: this.#autoscaler,
          selector,
          current,
          statusReplicas: scale.status?.replicas ?? 0,
          pods,
          readiness: options,
          tolerance: toleranceOf(this.#autoscaler, options.tolerance),
          nowMs: view.clock.now(),
          resourceOf: async (apiVersion: string, kind: string) => (await targets.resourceOf(view.client, apiVersion, kind)).resource,
        }
        const proposal = await proposalOf(spec, input)
        metrics.push(proposal.status)
        if (!highest || proposal.replicas > highest.replicas) highest = proposal
      } catch (error) {
        if (!(error instanceof MetricFailure)) throw error
        failures.push(error)
        // Add an empty entry, so that the status lines up with spec.metrics.
        metrics.push({ type: '' })
        this.#recordEvent('Warning', error.reason, error.message)
      }
    }
    if (!highest || (failures.length > 0 && highest.replicas < current)) {
      const [first = new MetricFailure('InvalidMetricSourceType', 'the HPA specifies no metrics')] = failures
      const { reason, message, metric } = first
      this.#condition('ScalingActive', 'False', reason, `the HPA was unable to compute the replica count: ${message}`)
      const cause = metric ? `failed to get ${metric}: ${message}` : message
      const count = `${failures.length} invalid out of ${specs.length}`
      this.#recordEvent('Warning', 'FailedComputeMetricsReplicas', `invalid metrics (${count}), first error is: ${cause}`)
      return { metrics }
    }
    this.#condition(
      'ScalingActive',
      'True',
      'ValidMetricFound',
      `the HPA was able to successfully calculate a replica count from ${highest.name}`,
    )
    return { highest, metrics, lacksLoad: isCopied(this.#autoscaler) && metrics.some((metric) => measuredDefaultUsage(metric, pods)) }
  }

  /**
   * Returns the target's pods. If the selector is missing or another HPA selects the same pods, it reports the problem and returns
   * undefined.
   */
  #selectedPods(selector: string): readonly Pod[] | undefined {
    const { view, selectors } = this.#deps
    const inactive = (reason: string, message: string, event = message, eventReason = reason) => {
      this.#condition('ScalingActive', 'False', reason, message)
      this.#recordEvent('Warning', eventReason, event)
      this.#recordEvent('Warning', 'FailedComputeMetricsReplicas', event)
      return undefined
    }
    if (selector === '')
      return inactive('InvalidSelector', "the HPA target's scale is missing a selector", 'selector is required', 'SelectorRequired')
    const namespace = this.#autoscaler.metadata.namespace ?? ''
    const matches = parseLabelSelector(selector)
    selectors.set(keyOf(this.#autoscaler), matches)
    const all = view.lister<Pod>(resources.pods).list(namespace)
    const pods = all.filter((pod) => matches.matches(pod.metadata.labels))
    const overlapping = [...selectors].filter(
      ([key, other]) => key.startsWith(`${namespace}/`) && pods.some(({ metadata }) => other.matches(metadata.labels)),
    )
    if (overlapping.length <= 1) return pods
    const keys = overlapping.map(([key]) => key).join(' ')
    return inactive('AmbiguousSelector', `pods by selector ${selector} are controlled by multiple HPAs: [${keys}]`)
  }

  async #rescale(scale: Scale, replicas: number, why: string): Promise<boolean> {
    const { view, targets, past } = this.#deps
    const current = scale.spec?.replicas ?? 0
    try {
      await targets.resize(view.client, this.#autoscaler.spec.scaleTargetRef, { scale, replicas })
    } catch (error) {
      this.#recordEvent('Warning', 'FailedRescale', `New size: ${replicas}; reason: ${why}; error: ${messageOf(error)}`)
      this.#condition(
        'AbleToScale',
        'False',
        'FailedUpdateScale',
        `the HPA controller was unable to update the target scale: ${messageOf(error)}`,
      )
      return false
    }
    this.#condition('AbleToScale', 'True', 'SucceededRescale', `the HPA controller was able to update the target scale to ${replicas}`)
    if (replicas === 0) this.#condition('ScaledToZero', 'True', 'ScaledToZero', 'the HPA controller scaled the workload to zero')
    else this.#condition('ScaledToZero', 'False', 'NotScaledToZero', 'the HPA controller did not scale the workload to zero')
    this.#recordEvent('Normal', 'SuccessfulRescale', `New size: ${replicas}; reason: ${why}`)
    const changes = replicas > current ? past.ups : past.downs
    changes.push({ atMs: view.clock.now(), by: Math.abs(replicas - current) })
    return true
  }

  async #write(changes: Partial<HorizontalPodAutoscalerStatus>): Promise<void> {
    const { status: old } = this.#autoscaler
    const status: HorizontalPodAutoscalerStatus = {
      desiredReplicas: 0,
      ...old,
      ...changes,
      conditions: this.#conditions,
      observedGeneration: this.#autoscaler.metadata.generation,
    }
    if (sameJson(status, old)) return
    const of = this.#deps.view.client.resource<HorizontalPodAutoscaler>(resources.horizontalPodAutoscalers)
    await ignoreNotFound(of.updateStatus({ ...this.#autoscaler, status }))
  }

  #condition(type: string, status: string, reason: string, message: string): void {
    this.#conditions = withConditionInPlace(this.#conditions, { type, status, reason, message }, this.#deps.view.clock.now())
  }

  #recordEvent(type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#deps.view.events.event(
      { ...this.#autoscaler, apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler' },
      type,
      reason,
      message,
    )
  }
}
