/** Builds a Job's pods, and reads their indexes, failure counts and finish times. */
import { findCondition } from '../../api/conditions.js'
import { helmHookAnnotation, helmTestRole, jobHelmHookAnnotation } from '../../api/helm-hooks.js'
import type { Job } from '../../api/types/batch-v1.js'
import type { Container, Pod, PodTemplateSpec } from '../../api/types/core-v1.js'
import { controllerReference } from '../../api/owner.js'
import { podFromTemplate } from '../common/pod-template.js'
import { matchFailurePolicy } from './policies.js'

export const jobKind = { group: 'batch', version: 'v1', kind: 'Job' } as const
/** Keeps a finished pod until the Job's status has counted it (KEP-2307). */
export const trackingFinalizer = 'batch.kubernetes.io/job-tracking'
const indexAnnotation = 'batch.kubernetes.io/job-completion-index'
const failureCountAnnotation = 'batch.kubernetes.io/job-index-failure-count'
const ignoredCountAnnotation = 'batch.kubernetes.io/job-index-ignored-failure-count'
const indexVariable = 'JOB_COMPLETION_INDEX'
/** The API server truncates generateName to this length before it appends the random suffix. */
const generateNameMax = 58

export const isIndexed = (job: Job): boolean => job.spec?.completionMode === 'Indexed'
export const hasLimitPerIndex = (job: Job): boolean => isIndexed(job) && job.spec?.backoffLimitPerIndex !== undefined
export const isSuspended = (job: Job): boolean => job.spec?.suspend === true
export const isTracked = (pod: Pod): boolean => pod.metadata.finalizers?.includes(trackingFinalizer) ?? false

/** With podReplacementPolicy Failed, a terminating pod is neither counted as failed nor replaced until it has finished. */
export const replacesOnlyFailed = (job: Job): boolean => job.spec?.podReplacementPolicy === 'Failed'

/** Builds a pod. For an Indexed Job, `index` is its completion index, and `replaced` is the previous failed pod of that index. */
export function makeJobPod(job: Job, index?: number, replaced?: Pod): Pod {
  const template: PodTemplateSpec = job.spec?.template ?? {}
  const pod = podFromTemplate(template, job, controllerReference(job, jobKind))
  const hook = job.metadata.annotations?.[helmHookAnnotation]
  if (hook && helmTestRole(job) !== 'never') pod.metadata.annotations = { ...pod.metadata.annotations, [jobHelmHookAnnotation]: hook }
  const finalizers = [...(pod.metadata.finalizers ?? []).filter((each) => each !== trackingFinalizer), trackingFinalizer]
  if (index === undefined) return { ...pod, metadata: { ...pod.metadata, finalizers } }
  const suffix = `-${index}-`
  const spec = pod.spec ?? { containers: [] }
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      generateName: `${(job.metadata.name ?? '').slice(0, generateNameMax - suffix.length)}${suffix}`,
      labels: { ...pod.metadata.labels, [indexAnnotation]: String(index) },
      annotations: {
        ...pod.metadata.annotations,
        [indexAnnotation]: String(index),
        ...(hasLimitPerIndex(job) ? failureAnnotations(job, replaced) : {}),
      },
      finalizers,
    },
    spec: {
      ...spec,
      hostname: `${job.metadata.name}-${index}`,
      containers: spec.containers.map(withIndexVariable),
      ...(spec.initContainers ? { initContainers: spec.initContainers.map(withIndexVariable) } : {}),
    },
  }
}

function withIndexVariable(container: Container): Container {
  if (container.env?.some((each) => each.name === indexVariable)) return container
  const valueFrom = { fieldRef: { fieldPath: `metadata.labels['${indexAnnotation}']` } }
  return { ...container, env: [...(container.env ?? []), { name: indexVariable, valueFrom }] }
}

function failureAnnotations(job: Job, replaced: Pod | undefined): Record<string, string> {
  if (!replaced) return { [failureCountAnnotation]: '0' }
  const counts = matchFailurePolicy(job.spec?.podFailurePolicy, replaced).counts
  const ignored = ignoredFailuresOf(replaced) + (counts ? 0 : 1)
  return {
    [failureCountAnnotation]: String(failuresOf(replaced) + (counts ? 1 : 0)),
    ...(ignored > 0 ? { [ignoredCountAnnotation]: String(ignored) } : {}),
  }
}

/** The completion index of a pod, if it has one that is below the Job's completions. */
export function indexOf(job: Job, pod: Pod): number | undefined {
  const index = numberIn(pod, indexAnnotation)
  return index !== undefined && index < (job.spec?.completions ?? 0) ? index : undefined
}

/** Returns the number of earlier failures of the pod's index, excluding ignored ones. */
export const failuresOf = (pod: Pod): number => numberIn(pod, failureCountAnnotation) ?? 0
const ignoredFailuresOf = (pod: Pod): number => numberIn(pod, ignoredCountAnnotation) ?? 0
export const allFailuresOf = (pod: Pod): number => failuresOf(pod) + ignoredFailuresOf(pod)

function numberIn(pod: Pod, annotation: string): number | undefined {
  const text = pod.metadata.annotations?.[annotation]
  return text !== undefined && /^\d{1,10}$/.test(text) ? Number(text) : undefined
}

/**
 * Returns whether the pod counts as failed. A terminating pod does, because it may never report a terminal phase. The exceptions are
 * podReplacementPolicy Failed and a Job that is being deleted.
 */
export function isFailed(job: Job, pod: Pod): boolean {
  if (pod.status?.phase === 'Failed') return true
  if (replacesOnlyFailed(job) || job.metadata.deletionTimestamp) return false
  return Boolean(pod.metadata.deletionTimestamp) && pod.status?.phase !== 'Succeeded'
}

export const hasSucceeded = (pod: Pod): boolean => pod.status?.phase === 'Succeeded'

/** Returns whether the pod is being deleted and has not reached a terminal phase. */
export function isTerminating(pod: Pod): boolean {
  return Boolean(pod.metadata.deletionTimestamp) && pod.status?.phase !== 'Succeeded' && pod.status?.phase !== 'Failed'
}

/**
 * Estimates when the pod finished, in Unix milliseconds. It tries the container states, the Ready condition, the deletion and the creation,
 * in that order.
 */
export function finishedAtMs(pod: Pod): number {
  const ends = (pod.status?.containerStatuses ?? []).map((each) => each.state?.terminated?.finishedAt)
  if (ends.length > 0 && ends.every((each) => each)) return Math.max(...ends.map((each) => Date.parse(each ?? '')))
  const ready = findCondition(pod, 'Ready')
  if (ready?.status === 'False' && ready.lastTransitionTime) return Date.parse(ready.lastTransitionTime)
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, creationTimestamp } = pod.metadata
  if (deletionTimestamp) return Date.parse(deletionTimestamp) - deletionGracePeriodSeconds * 1000
  return Date.parse(creationTimestamp ?? '')
}
