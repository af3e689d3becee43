/** Deployments (apps/v1). */
import type { Deployment, DeploymentStrategy } from '../../types/apps-v1.js'
import {
  immutableField,
  notDecremented,
  notMoreThan,
  selectedTemplateFaults,
  statusNumbers,
  workloadWarnings,
} from '../core/workload-template.js'
import { ratchetOf } from '../core/pod-template.js'
import { templateWarnings } from '../core/pod-warnings.js'
import { sameJson } from '../../same-json.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { atMost100Percent, intOrPercentFaults, intOrPercentValue } from '../numbers.js'

function deploymentFaults(faults: FieldErrors, { spec }: Deployment, old?: Deployment): void {
  const { replicas, minReadySeconds = 0, revisionHistoryLimit, progressDeadlineSeconds, strategy } = spec ?? {}
  faults.nonNegative('spec.replicas', replicas)
  selectedTemplateFaults(faults, 'spec', spec ?? {}, { owner: 'ReplicaSet', ...ratchetOf(old?.spec?.template?.spec) })
  strategyFaults(faults, 'spec.strategy', strategy ?? {})
  faults.nonNegative('spec.minReadySeconds', minReadySeconds)
  faults.nonNegative('spec.revisionHistoryLimit', revisionHistoryLimit)
  if (progressDeadlineSeconds === undefined) return
  faults.nonNegative('spec.progressDeadlineSeconds', progressDeadlineSeconds)
  if (progressDeadlineSeconds <= minReadySeconds)
    faults.invalid('spec.progressDeadlineSeconds', progressDeadlineSeconds, 'must be greater than minReadySeconds')
}

function strategyFaults(faults: FieldErrors, path: string, { type, rollingUpdate }: DeploymentStrategy): void {
  if (type === 'Recreate') {
    if (rollingUpdate) faults.forbidden(`${path}.rollingUpdate`, "may not be specified when strategy `type` is 'Recreate'")
  } else if (type !== 'RollingUpdate') faults.notSupported(path, type ?? '', ['Recreate', 'RollingUpdate'])
  else if (!rollingUpdate) faults.required(`${path}.rollingUpdate`, 'this should be defaulted and never be nil')
  else {
    const { maxUnavailable, maxSurge } = rollingUpdate
    const at = `${path}.rollingUpdate`
    intOrPercentFaults(faults, `${at}.maxUnavailable`, maxUnavailable)
    intOrPercentFaults(faults, `${at}.maxSurge`, maxSurge)
    if (intOrPercentValue(maxUnavailable) === 0 && intOrPercentValue(maxSurge) === 0)
      faults.invalid(`${at}.maxUnavailable`, maxUnavailable, 'may not be 0 when `maxSurge` is 0')
    atMost100Percent(faults, `${at}.maxUnavailable`, maxUnavailable)
  }
}

export const deploymentRules: KindRules<Deployment> = {
  create: (faults, deployment) => deploymentFaults(faults, deployment),
  update(faults, deployment, old) {
    deploymentFaults(faults, deployment, old)
    immutableField(faults, 'spec.selector', deployment.spec?.selector, old.spec?.selector)
  },
  status(faults, { status = {} }, old) {
    statusNumbers(
      faults,
      status,
      'observedGeneration',
      'replicas',
      'updatedReplicas',
      'readyReplicas',
      'availableReplicas',
      'unavailableReplicas',
    )
    statusNumbers(faults, status, 'terminatingReplicas', 'collisionCount')
    notMoreThan(faults, status, 'replicas', 'updatedReplicas', 'readyReplicas', 'availableReplicas')
    notMoreThan(faults, status, 'readyReplicas', 'availableReplicas')
    notDecremented(faults, 'status.collisionCount', status.collisionCount, old.status?.collisionCount)
  },
  // Annotations count as a change, as they do for the generation.
  warnings: (deployment, old) =>
    !old || sameJson(deployment.metadata.annotations ?? {}, old.metadata.annotations ?? {})
      ? workloadWarnings(deployment, old)
      : templateWarnings('spec.template', deployment.spec?.template),
}
