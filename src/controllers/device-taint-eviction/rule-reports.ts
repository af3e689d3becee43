/** Maintains the EvictionInProgress condition of DeviceTaintRules. For the effect None, it predicts the result of NoExecute. */
import { selectsDevice } from '../../api/selectors/device.js'
import { sameJson } from '../../api/same-json.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { Condition } from '../../api/types/meta-v1.js'
import type { DeviceTaintRule, ResourceSlice } from '../../api/types/resource-v1.js'
import { resources } from '../../client/resources.js'
import { withConditionInPlace } from '../../api/conditions.js'
import type { View } from '../controller.js'

type PodsEvictedBy = (rule: DeviceTaintRule) => readonly Pod[]
type Summary = Pick<Condition, 'status' | 'reason' | 'message'>

const type = 'EvictionInProgress'
const counted = (count: number, noun: string) => `${count} ${noun}${count === 1 ? '' : 's'}`
const inNamespaces = (pods: readonly Pod[]) =>
  `${counted(pods.length, 'pod')} in ${counted(new Set(pods.map(({ metadata }) => metadata.namespace)).size, 'namespace')}`

export class RuleReports {
  /** The number of pods that each rule has evicted since the controller started, by UID. */
  #evictions = new Map<string | undefined, number>()

  countEviction({ metadata: { uid } }: DeviceTaintRule): void {
    this.#evictions.set(uid, (this.#evictions.get(uid) ?? 0) + 1)
  }

  async write(view: View, podsEvictedBy: PodsEvictedBy): Promise<void> {
    const rules = view.lister<DeviceTaintRule>(resources.deviceTaintRules).list()
    this.#evictions = new Map(rules.map(({ metadata: { uid } }) => [uid, this.#evictions.get(uid) ?? 0]))
    for (const rule of rules) {
      const old = rule.status?.conditions ?? []
      const condition = { type, ...this.#summarize(rule, view, podsEvictedBy), lastTransitionTime: '' }
      const conditions = withConditionInPlace(old, condition, view.clock.now()).map((each) =>
        each.type === type ? { ...each, observedGeneration: rule.metadata.generation } : each,
      )
      if (sameJson(conditions, old)) continue
      await ignoreNotFound(view.client.resource(resources.deviceTaintRules).updateStatus({ ...rule, status: { conditions } }))
    }
  }

  #summarize(rule: DeviceTaintRule, view: View, podsEvictedBy: PodsEvictedBy): Summary {
    const { taint } = rule.spec
    if (taint.effect === 'None') {
      const slices = view.lister<ResourceSlice>(resources.resourceSlices).list()
      const devices = slices.flatMap((slice) => (slice.spec.devices ?? []).filter((device) => selectsDevice(rule, slice, device)))
      const pods = podsEvictedBy({ ...rule, spec: { ...rule.spec, taint: { ...taint, effect: 'NoExecute' } } })
      const message = `The rule selects ${counted(devices.length, 'device')}. With the effect NoExecute, it would evict ${inNamespaces(pods)}.`
      return { status: 'False', reason: 'NoEffect', message }
    }
    if (taint.effect !== 'NoExecute') return { status: 'False', reason: 'OtherEffect', message: 'Only the effect NoExecute evicts pods.' }
    const pending = podsEvictedBy(rule)
    const evicted = this.#evictions.get(rule.metadata.uid) ?? 0
    const past = `The rule has evicted ${counted(evicted, 'pod')} since the controller started.`
    if (pending.length === 0) return { status: 'False', reason: evicted > 0 ? 'Completed' : 'NotStarted', message: past }
    return { status: 'True', reason: 'PodsPendingEviction', message: `${past} It will evict ${inNamespaces(pending)}.` }
  }
}
