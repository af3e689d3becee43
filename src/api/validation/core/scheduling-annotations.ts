/** Validates the obsolete annotations that hold scheduling rules as JSON. They have no effect, but Kubernetes rejects invalid ones. */
import { isRecord } from '../../../base/record.js'
import { jsonSyntaxError } from '../../codec/json-syntax-error.js'
import type { Taint, Toleration } from '../../types/core-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { validateTaints, validateTolerations } from './scheduling-rules.js'

export const tolerationsAnnotation = 'scheduler.alpha.kubernetes.io/tolerations'
const taintsAnnotation = 'scheduler.alpha.kubernetes.io/taints'
const avoidPodsAnnotation = 'scheduler.alpha.kubernetes.io/preferAvoidPods'

type Annotations = Readonly<Record<string, string>> | undefined

/** An unchanged value passes, so that a stored object can still be updated. */
export function validateTolerationsAnnotation(errors: FieldErrors, path: string, annotations: Annotations, before: Annotations): void {
  const text = annotations?.[tolerationsAnnotation]
  if (!text || text === before?.[tolerationsAnnotation]) return
  validateTolerations(errors, `${path}.${tolerationsAnnotation}`, readList<Toleration>(errors, path, tolerationsAnnotation, text))
}

/** An unchanged value passes, so that a stored Node can still be updated. */
export function validateTaintsAnnotation(errors: FieldErrors, annotations: Annotations, before?: Annotations): void {
  const text = annotations?.[taintsAnnotation]
  if (!text || text === before?.[taintsAnnotation]) return
  const path = 'metadata.annotations'
  validateTaints(errors, `${path}.${taintsAnnotation}`, readList<Taint>(errors, path, taintsAnnotation, text))
}

/** An unchanged value passes, so that a stored Node can still be updated. */
export function validateAvoidPodsAnnotation(errors: FieldErrors, annotations: Annotations, before?: Annotations): void {
  const text = annotations?.[avoidPodsAnnotation]
  if (!text || text === before?.[avoidPodsAnnotation]) return
  const syntaxError = jsonSyntaxError(text)
  const avoided: unknown = syntaxError ? undefined : (JSON.parse(text) ?? {})
  const entries = isRecord(avoided) ? (fieldOf(avoided, 'preferAvoidPods') ?? []) : undefined
  if (!Array.isArray(entries)) {
    const detail = syntaxError ?? 'must be a JSON object whose preferAvoidPods is a list'
    return errors.invalid('metadata.annotations.AvoidPods', avoidPodsAnnotation, detail)
  }
  for (const [i, entry] of entries.entries()) {
    const path = `metadata.annotations.${avoidPodsAnnotation}[${i}].PodSignature`
    const owner = fieldOf(fieldOf(entry, 'podSignature'), 'podController')
    if (!isRecord(owner)) errors.required(path)
    else if (fieldOf(owner, 'controller') !== true) errors.invalid(`${path}.PodController.Controller`, false, 'must point to a controller')
  }
}

/** Go's standard JSON decoder ignores the case of field names. */
function fieldOf(value: unknown, name: string): unknown {
  return isRecord(value) ? Object.entries(value).findLast(([key]) => key.toLowerCase() === name.toLowerCase())?.[1] : undefined
}

function readList<Item>(errors: FieldErrors, path: string, key: string, text: string): Item[] | undefined {
  const syntaxError = jsonSyntaxError(text)
  const list: unknown = syntaxError ? undefined : (JSON.parse(text) ?? [])
  if (Array.isArray(list) && list.every(hasStringFields)) return list.map(withoutNulls) as Item[]
  errors.invalid(path, key, syntaxError ?? 'must be a JSON list of objects whose key, operator, value and effect are strings')
  return undefined
}

function hasStringFields(item: unknown): item is Record<string, unknown> {
  return isRecord(item) && ['key', 'operator', 'value', 'effect'].every((field) => typeof (item[field] ?? '') === 'string')
}

function withoutNulls(item: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(item).filter(([, value]) => value !== null))
}
