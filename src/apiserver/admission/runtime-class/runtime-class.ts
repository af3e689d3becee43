import type { Pod } from '../../../api/types/core-v1.js'
import type { RuntimeClass } from '../../../api/types/node-v1.js'
import { amountOf, compareAmounts } from '../../../api/resource-usage/amount.js'
import { resources } from '../../../client/resources.js'
import { liveObject } from '../../live-objects.js'
import type { AdmissionPlugin, AdmissionRequest } from '../admission.js'
import { type AdmissionDeps, on, admissionForbidden } from '../plugin.js'
import { mergeTolerations } from './tolerations.js'

/** Applies the overhead, node selector and tolerations of a pod's RuntimeClass (KEP-585, KEP-688). */
export function runtimeClassPlugin({ access }: AdmissionDeps): AdmissionPlugin {
  const find = liveObject<RuntimeClass>(access, resources.runtimeClasses)
  return {
    name: 'RuntimeClass',
    handles: on(['CREATE'], 'pods'),
    mutate(request) {
      const pod = request.object as unknown as Pod
      const name = pod.spec?.runtimeClassName
      if (!name) return undefined
      const found = find('', name)
      return found instanceof Promise ? found.then((settled) => apply(request, pod, settled)) : apply(request, pod, found)
    },
    async validate(request) {
      const { spec } = request.object as unknown as Pod
      const { overhead = {}, runtimeClassName } = spec ?? {}
      if (Object.keys(overhead).length === 0) return
      const found = runtimeClassName ? await find('', runtimeClassName) : undefined
      if (!found?.overhead?.podFixed)
        throw admissionForbidden(request, 'pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead')
    },
  }
}

function apply(request: AdmissionRequest, pod: Pod, runtimeClass: RuntimeClass | undefined): void {
  const spec = pod.spec
  if (!spec) return
  if (!runtimeClass) throw admissionForbidden(request, `pod rejected: RuntimeClass "${spec.runtimeClassName}" not found`)
  const overhead = runtimeClass.overhead?.podFixed
  if (overhead) {
    if (Object.keys(spec.overhead ?? {}).length > 0 && !sameAmounts(spec.overhead ?? {}, overhead))
      throw admissionForbidden(request, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead")
    spec.overhead = { ...overhead }
  }
  const { nodeSelector = {}, tolerations = [] } = runtimeClass.scheduling ?? {}
  for (const [key, value] of Object.entries(nodeSelector))
    if (spec.nodeSelector?.[key] !== undefined && spec.nodeSelector[key] !== value)
      throw admissionForbidden(
        request,
        `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${value}; pod.spec.nodeSelector[${key}] = ${spec.nodeSelector[key]}`,
      )
  if (Object.keys(nodeSelector).length > 0) spec.nodeSelector = { ...spec.nodeSelector, ...nodeSelector }
  if (tolerations.length > 0) spec.tolerations = mergeTolerations([...(spec.tolerations ?? []), ...tolerations])
}

function sameAmounts(a: Readonly<Record<string, string>>, b: Readonly<Record<string, string>>): boolean {
  return [...new Set([...Object.keys(a), ...Object.keys(b)])].every(
    (name) => a[name] !== undefined && b[name] !== undefined && compareAmounts(amountOf(a[name]), amountOf(b[name])) === 0,
  )
}
