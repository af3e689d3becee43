/** Decides which mutating policies and webhooks run in each round of mutation. */
import { cloneJson } from '../../api/clone-json.js'
import { sameJson } from '../../api/same-json.js'
import type { AdmissionRequest, Reinvocation } from './admission.js'

/** A mutating policy or webhook. */
export interface Mutator {
  /** Unique among all policies and webhooks. */
  readonly id: string
  readonly reinvocationPolicy: string | undefined
  /** Resolves to false if the mutator does not apply to the request. */
  invoke(): Promise<boolean>
}

/** Runs the mutators in order. The second round runs only those with `IfNeeded` whose output has changed since the first. */
export async function runMutators(request: AdmissionRequest, reinvocation: Reinvocation, mutators: readonly Mutator[]): Promise<void> {
  const outputs = (reinvocation.outputs ??= new Map())
  if (reinvocation.round === 1) {
    for (const { id, invoke } of mutators) if (outputs.has(id) && !sameJson(outputs.get(id), request.object)) await invoke()
    return
  }
  const input = cloneJson(request.object)
  for (const { id, reinvocationPolicy, invoke } of mutators) {
    if (!(await invoke())) continue
    if (reinvocationPolicy === 'IfNeeded') outputs.set(id, cloneJson(request.object))
    reinvocation.isNeeded ||= !sameJson(input, request.object)
  }
}
