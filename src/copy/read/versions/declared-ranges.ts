/** Finds the versions of Kubernetes that a workload or an operator declares to support. */
import type { UnknownObject } from '../../../api/object.js'
import { controllerOf } from '../../../api/owner.js'
import { isRecord } from '../../../base/record.js'
import { podTemplateOf } from '../../seed/templates.js'
import type { DeclaredRange, Named } from '../../version-facts.js'
import { textOf } from './text.js'

const versionsAnnotation = 'quorate.dev/kubernetes-versions'

const operatorHubMax = 'operatorhub.io/ui-metadata-max-k8s-version'
const openShiftMax = 'olm.maxOpenShiftVersion'
/** OpenShift 4.N is built on Kubernetes 1.(N+13). */
const openShiftOffset = 13

export function declaredRanges(object: UnknownObject, named: Named): DeclaredRange[] {
  const { kind, metadata } = object
  const template = podTemplateOf(object)
  // Operator Lifecycle Manager copies a ClusterServiceVersion into every namespace that its operator watches.
  const isOperator = kind === 'ClusterServiceVersion' && !metadata.labels?.['olm.copiedFrom']
  if (!isOperator && (!template || ((kind === 'ReplicaSet' || kind === 'Job') && controllerOf(object)))) return []
  // It also copies the annotations to the operator's pod template, where a copy of a live cluster can see them.
  const annotations: Record<string, unknown> = { ...template?.metadata?.annotations, ...metadata.annotations }
  const spec = isOperator && isRecord(object.spec) ? object.spec : {}
  const ranges = {
    [versionsAnnotation]: textOf(annotations[versionsAnnotation]),
    minKubeVersion: textOf(spec.minKubeVersion)?.replace(/^/, '>='),
    [operatorHubMax]: textOf(annotations[operatorHubMax])?.replace(/^/, '<='),
    [openShiftMax]: openShiftRange(annotations['olm.properties']),
  }
  return Object.entries(ranges).flatMap(([origin, range]) => (range ? { ...named, range, origin, version: textOf(spec.version) } : []))
}

/** The value can be a number, which a JSON parser would shorten from 4.20 to 4.2. */
function openShiftRange(properties: unknown): string | undefined {
  const property = textOf(properties)
    ?.split('}')
    .find((part) => part.includes(`"${openShiftMax}"`))
  const minor = /"value": ?"?4\.(\d+)/.exec(property?.replace(/\s+/g, ' ') ?? '')?.[1]
  return minor && `<=1.${Number(minor) + openShiftOffset}`
}
