import { groupBy } from '../../../api/lists.js'
import type { KubeObject } from '../../../api/object.js'
import type { HorizontalPodAutoscaler } from '../../../api/types/autoscaling-v2.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { ageMs, msSince, startMs } from '../../objects/age.js'
import type { Check } from '../../findings/check.js'
import { jsonPatch, kubectlOn } from '../../objects/kubectl.js'
import { type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import { remedyFor } from '../application/logged-kind.js'
import { type Conclusion, objectFindings, type Proven, quoted } from '../../findings/conclusion.js'

/** Finds HorizontalPodAutoscalers that cannot compute a replica count. */
export const autoscaler: Check = {
  id: 'autoscaler',
  area: 'application',
  title: 'HorizontalPodAutoscalers that cannot scale (missing metrics, requests or target)',
  explanation: {
    reads: 'HorizontalPodAutoscalers.',
    manually: 'Read the AbleToScale and ScalingActive conditions, and check that pod metrics are available.',
    commands: ['kubectl describe hpa NAME -n NAMESPACE', 'kubectl top pods -n NAMESPACE'],
  },
  async run(cluster) {
    const autoscalers = await cluster.list(resources.horizontalPodAutoscalers)
    const settled = autoscalers.filter((each) => ageMs(cluster.nowMs, each) > startMs)
    const byTarget = groupBy(settled, (each) => subjectText(targetOf(each)))
    const problems = autoscalers.flatMap((each) => {
      const problem = problemOf(cluster.nowMs, each, byTarget.get(subjectText(targetOf(each))) ?? [])
      return problem ? [{ ...problem, subject: subjectOf('HorizontalPodAutoscaler', each) }] : []
    })
    return objectFindings(problems, () => 'cannot scale')
  },
}

function targetOf({ metadata, spec }: HorizontalPodAutoscaler): Subject {
  return { kind: spec?.scaleTargetRef.kind ?? '', namespace: metadata.namespace ?? '', name: spec?.scaleTargetRef.name ?? '' }
}

function problemOf(nowMs: number, scaler: HorizontalPodAutoscaler, rivals: readonly KubeObject[]): Proven | undefined {
  if (rivals.length > 1)
    return {
      why: `${rivals.map(({ metadata }) => metadata.name).join(' and ')} have the same target, ${subjectText(targetOf(scaler))}`,
      evidence: ['the controller disables autoscalers that select the same pods'],
      remedy: 'Move all metrics into one HorizontalPodAutoscaler, and delete the others.',
    }
  for (const { type, status, reason, message = '', lastTransitionTime } of scaler.status?.conditions ?? []) {
    if (status !== 'False' || msSince(nowMs, lastTransitionTime) <= startMs) continue
    if (type === 'AbleToScale' && reason === 'FailedGetScale') return { ...whyNoTarget(message, scaler), evidence: [message] }
    // Skip ScalingDisabled, which is deliberate at zero replicas.
    if (type === 'ScalingActive' && reason !== 'ScalingDisabled') return { ...whyInactive(message, targetOf(scaler)), evidence: [message] }
  }
  return undefined
}

function whyNoTarget(message: string, scaler: HorizontalPodAutoscaler): Conclusion {
  const subject = subjectOf('HorizontalPodAutoscaler', scaler)
  const target = targetOf(scaler)
  const wrongField = (field: string, actual: string, value: string): Conclusion => ({
    why: `its scaleTargetRef to ${subjectText(target)} has the ${field} "${actual}"`,
    remedy: `Set ${field} to ${value}.`,
    commands: [jsonPatch(subject, { op: 'add', path: `/spec/scaleTargetRef/${field}`, value })],
  })
  const apiVersion = scaler.spec?.scaleTargetRef.apiVersion ?? ''
  const meant = ['Deployment', 'StatefulSet', 'ReplicaSet'].find((each) => each.toLowerCase() === target.kind.toLowerCase())
  // Skip a group with a dot. It belongs to a custom resource, which may have the same kind.
  if (meant && !apiVersion.includes('.')) {
    if (meant !== target.kind) return wrongField('kind', target.kind, meant)
    if (!apiVersion.startsWith('apps/')) return wrongField('apiVersion', apiVersion, 'apps/v1')
  }
  const advice = { remedy: 'Correct scaleTargetRef.', commands: [kubectlOn('edit', subject)], because: [target] }
  if (/not found|could not find/.test(message)) return { why: `its target ${subjectText(target)} does not exist`, ...advice }
  return { why: `its target ${subjectText(target)} cannot be read`, message: quoted(message), ...advice }
}

/** The API group of each type of metric, and the advice for installing its server. */
const metricsApis = {
  resource: ['metrics.k8s.io', 'install metrics-server'],
  custom: ['custom.metrics.k8s.io', 'install an adapter such as prometheus-adapter'],
  external: ['external.metrics.k8s.io', 'install an adapter such as KEDA'],
} as const

/** Reads the cause from the condition's message, because its reason gives only the type of metric. */
function whyInactive(message: string, target: Subject): Conclusion {
  const [, api] = /unable to fetch metrics from (resource|custom|external) metrics API/.exec(message) ?? []
  if (api === 'resource' || api === 'custom' || api === 'external') {
    const [group, install] = metricsApis[api]
    const because = ['v1beta1', 'v1beta2', 'v1'].map((version) => ({ kind: 'APIService', namespace: '', name: `${version}.${group}` }))
    return {
      why: `the metrics API ${group} is not responding`,
      remedy: `If the API is not registered, ${install}. List the registered APIs.`,
      commands: ['kubectl get apiservices'],
      because,
    }
  }
  const [, resource, container] = /missing (?:pod-level )?request for ([\w-]+)(?: [io]n container (\S+))?/.exec(message) ?? []
  if (resource)
    return {
      why: `${container ? `container ${container}` : 'a pod'} of ${subjectText(target)} has no ${resource} request, so its utilization cannot be calculated`,
      remedy: sh`Set resources.requests.${resource} on every container in the pod template, including sidecars.`,
    }
  return {
    why: `no metrics are available for ${subjectText(target)}`,
    message: quoted(message),
    remedy: ['Check that its pods are ready and that the metric exists.', remedyFor(message)].filter(Boolean).join(' '),
    because: [target],
  }
}
