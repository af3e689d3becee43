import type { DeviceTaintRule } from '../../../api/types/resource-v1.js'
import { timestamp } from '../../../base/clock.js'
import type { Strategy } from '../strategy.js'

export const deviceTaintRuleStrategy: Strategy<DeviceTaintRule> = {
  resource: { group: 'resource.k8s.io', resource: 'devicetaintrules' },
  allowUnconditionalUpdate: false,
  defaultTimes,
  prepareForCreate: (rule, { clock }) => defaultTimes(rule, clock.now()),
  prepareForUpdate({ spec }, old, { clock }) {
    if (!spec?.taint) return
    // Tolerations count from timeAdded, so a taint that starts to evict must not keep the time of its dry run.
    const hasNewEffect = spec.taint.effect !== old.spec.taint.effect && spec.taint.timeAdded === old.spec.taint.timeAdded
    if (hasNewEffect || !spec.taint.timeAdded) spec.taint.timeAdded = timestamp(clock.now())
  },
}

function defaultTimes({ spec }: DeviceTaintRule, nowMs: number): void {
  if (spec?.taint) spec.taint.timeAdded ??= timestamp(nowMs)
}
