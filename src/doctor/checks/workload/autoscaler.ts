import type { HorizontalPodAutoscaler } from '../../../api/types/autoscaling-v2.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Advice, Check, Finding } from '../../check.js'
import { jsonPatch } from '../../kubectl.js'
import { type Subject, subjectOf, subjectText } from '../../subject.js'
import { quotedEnd } from '../../warnings.js'
import { grouped } from '../../workloads.js'
import { ageMs, msSince, startMs } from '../../age.js'

interface Problem extends Advice {
  readonly autoscaler: HorizontalPodAutoscaler
  readonly message: string
  readonly why: string
  readonly because: readonly Subject[]
}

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
    const problems = autoscalers.flatMap((each) => rivalry(cluster.nowMs, each, autoscalers) ?? problemOf(cluster.nowMs, each) ?? [])
    return grouped(problems, ({ why }) => why).map(findingOf)
  },
}

function rivalry(nowMs: number, autoscaler: HorizontalPodAutoscaler, all: readonly HorizontalPodAutoscaler[]): Problem | undefined {
  const targetOf = ({ metadata, spec }: HorizontalPodAutoscaler) =>
    `${spec?.scaleTargetRef.kind} ${metadata.namespace}/${spec?.scaleTargetRef.name}`
  const target = targetOf(autoscaler)
  const rivals = all.filter((each) => targetOf(each) === target && ageMs(nowMs, each) > startMs)
  if (rivals.length < 2) return undefined
  return {
    autoscaler,
    message: 'the controller disables autoscalers that select the same pods',
    why: `${rivals.map(({ metadata }) => metadata.name).join(' and ')} have the same target, ${target}`,
    remedy: 'Move all metrics into one HorizontalPodAutoscaler, and delete the others.',
    because: [],
  }
}

/** Returns the field of a reference to a built-in workload that is wrong. */
function wrongReference({
  spec,
}: HorizontalPodAutoscaler): { readonly field: string; readonly is: string; readonly value: string } | undefined {
  if (!spec) return undefined
  const { apiVersion = '', kind } = spec.scaleTargetRef
  const meant = ['Deployment', 'StatefulSet', 'ReplicaSet'].find((each) => each.toLowerCase() === kind.toLowerCase())
  // A group with a dot belongs to a custom resource, which may have the same kind.
  if (!meant || apiVersion.includes('.')) return undefined
  if (meant !== kind) return { field: 'kind', is: kind, value: meant }
  return apiVersion.startsWith('apps/') ? undefined : { field: 'apiVersion', is: apiVersion, value: 'apps/v1' }
}

function problemOf(nowMs: number, autoscaler: HorizontalPodAutoscaler): Problem | undefined {
  const { metadata, spec, status } = autoscaler
  const namespace = metadata.namespace ?? ''
  const failing = (status?.conditions ?? []).filter((each) => each.status === 'False' && msSince(nowMs, each.lastTransitionTime) > startMs)
  const target: Subject = { kind: spec?.scaleTargetRef.kind ?? '', namespace, name: spec?.scaleTargetRef.name ?? '' }
  const unscalable = failing.find(({ type, reason }) => type === 'AbleToScale' && reason === 'FailedGetScale')
  if (unscalable) {
    const { message = '' } = unscalable
    const wrong = wrongReference(autoscaler)
    if (wrong) {
      const { field, is, value } = wrong
      const commands = [
        jsonPatch(subjectOf('HorizontalPodAutoscaler', autoscaler), { op: 'add', path: `/spec/scaleTargetRef/${field}`, value }),
      ]
      const why = `its scaleTargetRef to ${subjectText(target)} has the ${field} "${is}"`
      return { autoscaler, message, why, remedy: `Set ${field} to ${value}.`, commands, because: [] }
    }
    const why = `its target ${subjectText(target)} ${/not found|could not find/.test(message) ? 'does not exist' : `cannot be read${quotedEnd(message)}`}`
    return {
      autoscaler,
      message,
      why,
      remedy: 'Correct scaleTargetRef.',
      commands: [sh`kubectl edit horizontalpodautoscaler.autoscaling ${metadata.name} -n ${namespace}`],
      because: [target],
    }
  }
  // Scaling is disabled on purpose at zero replicas.
  const inactive = failing.find(({ type, reason }) => type === 'ScalingActive' && reason !== 'ScalingDisabled')
  return inactive && { autoscaler, message: inactive.message ?? '', ...whyInactive(inactive.message ?? '', target) }
}

/** The API group of each type of metric, and the advice for installing its server. */
const metricsApis = {
  resource: ['metrics.k8s.io', 'install metrics-server'],
  custom: ['custom.metrics.k8s.io', 'install an adapter such as prometheus-adapter'],
  external: ['external.metrics.k8s.io', 'install an adapter such as KEDA'],
} as const

/** The condition's reason gives only the type of metric. The cause is in the message. */
function whyInactive(message: string, target: Subject): Omit<Problem, 'autoscaler' | 'message'> {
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
  const [, resource, container] = /missing (?:pod-level )?request for (\S+?)(?: in container (\S+))?(?: of| in) Pod/.exec(message) ?? []
  if (resource)
    return {
      why: `${container ? `container ${container}` : 'a pod'} of ${subjectText(target)} has no ${resource} request, so its utilization cannot be calculated`,
      remedy: sh`Set resources.requests.${resource} on every container in the pod template, including sidecars.`,
      because: [],
    }
  return {
    why: `no metrics are available for ${subjectText(target)}${quotedEnd(message)}`,
    remedy: 'Check that its pods are ready and that the metric exists.',
    because: [target],
  }
}

function findingOf(problems: readonly [Problem, ...Problem[]]): Finding {
  const [{ autoscaler, message, why, remedy, commands, because }] = problems
  const subject = subjectOf('HorizontalPodAutoscaler', autoscaler)
  const text =
    problems.length === 1 ? subjectText(subject) : `${problems.length} HorizontalPodAutoscalers (${subject.namespace}/${subject.name} ...)`
  return {
    cause: `${text} cannot scale: ${why}`,
    about: problems.map((problem) => subjectOf('HorizontalPodAutoscaler', problem.autoscaler)),
    because,
    evidence: [message],
    remedy,
    commands,
  }
}
