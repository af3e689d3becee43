/** Deployments (apps/v1). */
import type { Deployment, DeploymentStrategy } from '../../types/apps-v1.js'
import {
  immutableField,
  notDecremented,
  notMoreThan,
  validateSelectedTemplate,
  statusNumbers,
  workloadWarnings,
} from '../core/workload-template.js'
import { ratchetOf } from '../core/pod-template.js'
import { templateWarnings } from '../core/pod-warnings.js'
import { sameJson } from '../../same-json.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { delegationAnnotations } from '../../scheduling-annotations.js'
import { immutableAnnotations, validateDelegation } from '../scheduling/delegation.js'
import { atMost100Percent, validateIntOrPercent, intOrPercentValue } from '../numbers.js'

function validateDeployment(errors: FieldErrors, { spec }: Deployment, old?: Deployment): void {
  const { replicas, minReadySeconds = 0, revisionHistoryLimit, progressDeadlineSeconds, strategy } = spec ?? {}
  errors.nonNegative('spec.replicas', replicas)
  validateSelectedTemplate(errors, 'spec', spec ?? {}, { owner: 'ReplicaSet', ...ratchetOf(old?.spec?.template?.spec) })
  validateStrategy(errors, 'spec.strategy', strategy ?? {})
  errors.nonNegative('spec.minReadySeconds', minReadySeconds)
  errors.nonNegative('spec.revisionHistoryLimit', revisionHistoryLimit)
  if (progressDeadlineSeconds === undefined) return
  errors.nonNegative('spec.progressDeadlineSeconds', progressDeadlineSeconds)
  if (progressDeadlineSeconds <= minReadySeconds)
    errors.invalid('spec.progressDeadlineSeconds', progressDeadlineSeconds, 'must be greater than minReadySeconds')
}

function validateStrategy(errors: FieldErrors, path: string, { type, rollingUpdate }: DeploymentStrategy): void {
  if (type === 'Recreate') {
    if (rollingUpdate) errors.forbidden(`${path}.rollingUpdate`, "may not be specified when strategy `type` is 'Recreate'")
  } else if (type !== 'RollingUpdate') errors.notSupported(path, type ?? '', ['Recreate', 'RollingUpdate'])
  else if (!rollingUpdate) errors.required(`${path}.rollingUpdate`, 'this should be defaulted and never be nil')
  else {
    const { maxUnavailable, maxSurge } = rollingUpdate
    const at = `${path}.rollingUpdate`
    validateIntOrPercent(errors, `${at}.maxUnavailable`, maxUnavailable)
    validateIntOrPercent(errors, `${at}.maxSurge`, maxSurge)
    if (intOrPercentValue(maxUnavailable) === 0 && intOrPercentValue(maxSurge) === 0)
      errors.invalid(`${at}.maxUnavailable`, maxUnavailable, 'may not be 0 when `maxSurge` is 0')
    atMost100Percent(errors, `${at}.maxUnavailable`, maxUnavailable)
  }
}

export const deploymentRules: KindRules<Deployment> = {
  create(errors, deployment) {
    validateDeployment(errors, deployment)
    validateDelegation(errors, 'metadata', deployment)
  },
  update(errors, deployment, old) {
    validateDeployment(errors, deployment, old)
    immutableAnnotations(errors, delegationAnnotations, deployment, old)
    immutableField(errors, 'spec.selector', deployment.spec?.selector, old.spec?.selector)
  },
  status(errors, deployment, old) {
    immutableAnnotations(errors, delegationAnnotations, deployment, old)
    const { status = {} } = deployment
    statusNumbers(
      errors,
      status,
      'observedGeneration',
      'replicas',
      'updatedReplicas',
      'readyReplicas',
      'availableReplicas',
      'unavailableReplicas',
    )
    statusNumbers(errors, status, 'terminatingReplicas', 'collisionCount')
    notMoreThan(errors, status, 'replicas', 'updatedReplicas', 'readyReplicas', 'availableReplicas')
    notMoreThan(errors, status, 'readyReplicas', 'availableReplicas')
    notDecremented(errors, 'status.collisionCount', status.collisionCount, old.status?.collisionCount)
  },
  // Annotations count as a change, as they do for the generation.
  warnings: (deployment, old) =>
    !old || sameJson(deployment.metadata.annotations ?? {}, old.metadata.annotations ?? {})
      ? workloadWarnings(deployment, old)
      : templateWarnings('spec.template', deployment.spec?.template),
}
