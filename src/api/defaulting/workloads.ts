/** Sets the defaults of apps/v1 and batch/v1 objects and ReplicationControllers in place. */
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../types/apps-v1.js'
import type { CronJob, Job, JobSpec } from '../types/batch-v1.js'
import type { PersistentVolumeClaim, PodTemplateSpec, ReplicationController } from '../types/core-v1.js'
import { roundAmounts, roundRequirements } from './amounts.js'
import { defaultPodSpec } from './pod.js'

export function defaultTemplate(template: PodTemplateSpec | undefined): void {
  if (template?.spec) defaultPodSpec(template.spec)
}

export function defaultDeployment({ spec }: Deployment): void {
  if (!spec) return
  defaultTemplate(spec.template)
  spec.replicas ??= 1
  spec.revisionHistoryLimit ??= 10
  spec.progressDeadlineSeconds ??= 600
  spec.strategy ??= {}
  spec.strategy.type ??= 'RollingUpdate'
  if (spec.strategy.type === 'RollingUpdate') {
    spec.strategy.rollingUpdate ??= {}
    spec.strategy.rollingUpdate.maxSurge ??= '25%'
    spec.strategy.rollingUpdate.maxUnavailable ??= '25%'
  }
}

export function defaultReplicaSet({ spec }: ReplicaSet): void {
  if (!spec) return
  defaultTemplate(spec.template)
  spec.replicas ??= 1
}

export function defaultReplicationController(controller: ReplicationController): void {
  const { spec, metadata } = controller
  if (!spec) return
  defaultTemplate(spec.template)
  spec.replicas ??= 1
  const labels = spec.template?.metadata?.labels
  if (!labels || Object.keys(labels).length === 0) return
  if (!spec.selector || Object.keys(spec.selector).length === 0) spec.selector = { ...labels }
  if (!metadata.labels || Object.keys(metadata.labels).length === 0) metadata.labels = { ...labels }
}

export function defaultStatefulSet({ spec }: StatefulSet): void {
  if (!spec) return
  defaultTemplate(spec.template)
  spec.replicas ??= 1
  spec.podManagementPolicy ??= 'OrderedReady'
  spec.revisionHistoryLimit ??= 10
  spec.updateStrategy ??= {}
  // rollingUpdate is added only if the type is also defaulted.
  if (!spec.updateStrategy.type) {
    spec.updateStrategy.type = 'RollingUpdate'
    spec.updateStrategy.rollingUpdate ??= {}
  }
  const { type, rollingUpdate } = spec.updateStrategy
  if (type === 'RollingUpdate' && rollingUpdate) {
    rollingUpdate.partition ??= 0
    rollingUpdate.maxUnavailable ??= 1
  }
  spec.persistentVolumeClaimRetentionPolicy ??= {}
  spec.persistentVolumeClaimRetentionPolicy.whenDeleted ??= 'Retain'
  spec.persistentVolumeClaimRetentionPolicy.whenScaled ??= 'Retain'
  for (const claim of spec.volumeClaimTemplates ?? []) defaultClaimTemplate(claim)
}

/** A PVC template is serialized as a full object, with kind and status. */
function defaultClaimTemplate(claim: PersistentVolumeClaim): void {
  Object.assign(claim, { apiVersion: 'v1', kind: 'PersistentVolumeClaim' })
  if (claim.spec) claim.spec.volumeMode ??= 'Filesystem'
  roundRequirements(claim.spec?.resources)
  claim.status ??= {}
  claim.status.phase ??= 'Pending'
  roundAmounts(claim.status.capacity)
  roundAmounts(claim.status.allocatedResources)
}

const templateGeneration = 'deprecated.daemonset.template.generation'

export function defaultDaemonSet({ metadata, spec }: DaemonSet): void {
  // apps/v1 has no field for the template generation, so the API server keeps it in an annotation.
  metadata.annotations = { [templateGeneration]: '0', ...metadata.annotations }
  if (!spec) return
  defaultTemplate(spec.template)
  spec.revisionHistoryLimit ??= 10
  spec.updateStrategy ??= {}
  spec.updateStrategy.type ??= 'RollingUpdate'
  if (spec.updateStrategy.type === 'RollingUpdate') {
    spec.updateStrategy.rollingUpdate ??= {}
    spec.updateStrategy.rollingUpdate.maxUnavailable ??= 1
  }
  const { rollingUpdate } = spec.updateStrategy
  if (!rollingUpdate) return
  // If rollingUpdate exists, both of its fields are set.
  rollingUpdate.maxUnavailable ??= 0
  rollingUpdate.maxSurge ??= 0
}

export function defaultJob({ metadata, spec }: Job): void {
  if (!spec) return
  defaultJobSpec(spec)
  // A Job without labels shares its template's labels object. The registry detects this case by object identity.
  const labels = spec.template?.metadata?.labels
  if (labels && (!metadata.labels || Object.keys(metadata.labels).length === 0)) metadata.labels = labels
}

function defaultJobSpec(spec: JobSpec): void {
  defaultTemplate(spec.template)
  if (spec.completions === undefined && spec.parallelism === undefined) {
    spec.completions = 1
    spec.parallelism = 1
  }
  spec.parallelism ??= 1
  spec.backoffLimit ??= spec.backoffLimitPerIndex === undefined ? 6 : 2 ** 31 - 1
  spec.completionMode ??= 'NonIndexed'
  spec.suspend ??= false
  spec.podReplacementPolicy ??= spec.podFailurePolicy ? 'Failed' : 'TerminatingOrFailed'
  spec.manualSelector ??= false
  defaultFailurePatterns(spec)
}

/** An omitted status decodes to '', because the field is not a pointer. */
function defaultFailurePatterns(spec: JobSpec): void {
  for (const rule of spec.podFailurePolicy?.rules ?? []) for (const pattern of rule.onPodConditions ?? []) pattern.status ||= 'True'
}

export function defaultCronJob({ spec }: CronJob): void {
  if (!spec) return
  spec.concurrencyPolicy ??= 'Allow'
  spec.suspend ??= false
  spec.successfulJobsHistoryLimit ??= 3
  spec.failedJobsHistoryLimit ??= 1
  const template = spec.jobTemplate?.spec
  if (!template) return
  if (template.template) defaultTemplate(template.template)
  defaultFailurePatterns(template)
}
