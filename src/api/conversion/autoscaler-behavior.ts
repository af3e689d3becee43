/**
 * The HPA behavior annotation of autoscaling/v1. Upstream serializes its internal type, so the keys are Go field names and none is omitted.
 * Go reads the keys case-insensitively.
 */
import type { HorizontalPodAutoscalerBehavior, HPAScalingRules } from '../types/autoscaling-v2.js'

export function annotatedBehavior({ scaleUp, scaleDown }: HorizontalPodAutoscalerBehavior): object {
  return { ScaleUp: annotatedRules(scaleUp), ScaleDown: annotatedRules(scaleDown) }
}

function annotatedRules(rules: HPAScalingRules | undefined): object | null {
  if (!rules) return null
  const { stabilizationWindowSeconds = null, selectPolicy = null, policies, tolerance = null } = rules
  return {
    StabilizationWindowSeconds: stabilizationWindowSeconds,
    SelectPolicy: selectPolicy,
    Policies: policies?.map(({ type, value, periodSeconds }) => ({ Type: type, Value: value, PeriodSeconds: periodSeconds })) ?? null,
    Tolerance: tolerance,
  }
}

/** Returns undefined if the annotation has no scaling rules. */
export function behaviorOf(value: unknown): HorizontalPodAutoscalerBehavior | undefined {
  const behavior = withCamelCaseKeys(value) as HorizontalPodAutoscalerBehavior | undefined
  return behavior?.scaleUp || behavior?.scaleDown ? behavior : undefined
}

function withCamelCaseKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withCamelCaseKeys)
  if (typeof value !== 'object' || value === null) return value ?? undefined
  const members = Object.entries(value).flatMap(([name, member]) => {
    const read = withCamelCaseKeys(member)
    return read === undefined ? [] : [[name.charAt(0).toLowerCase() + name.slice(1), read]]
  })
  return Object.fromEntries(members) as unknown
}
