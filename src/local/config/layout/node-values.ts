/** Validates the labels and taints that users give to nodes, so that a node is never created that the API server would reject. */
import type { Taint } from '../../../api/types/core-v1.js'
import { isLabelValue, isQualifiedName } from '../../../api/validation/names.js'

/** Returns why a label is not valid, or undefined if it is. */
export function labelError(key: string, value: string): string | undefined {
  if (!isQualifiedName(key)) return `${JSON.stringify(key)} is not a valid label key`
  return isLabelValue(value) ? undefined : `${JSON.stringify(value)} is not a valid label value`
}

/** Parses KEY=VALUE:EFFECT or KEY:EFFECT. Returns undefined for anything else. */
export function parseTaint(text: string): Taint | undefined {
  const [, key = '', value = '', effect] = /^([^=:]*)(?:=([^:]*))?:(NoSchedule|PreferNoSchedule|NoExecute)$/.exec(text) ?? []
  if (!effect || labelError(key, value)) return undefined
  return { key, ...(value ? { value } : {}), effect: effect as Taint['effect'] }
}
