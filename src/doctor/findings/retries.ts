/** Kubernetes retries a failed step with a growing delay, so a finding can outlast its fix by minutes. These commands skip the wait. */
import { controllerOf } from '../../api/owner.js'
import type { Pod } from '../../api/types/core-v1.js'
import { sh } from '../../base/shell-word.js'
import type { Check } from './check.js'
import { named } from '../objects/lookups.js'
import { kubectlOn } from '../objects/kubectl.js'
import { amended } from './partly-checked.js'
import type { Subject } from '../objects/subject.js'
import { grouped, statusesOf } from '../objects/workloads.js'

const backOffReasons: ReadonlySet<string> = new Set(['CrashLoopBackOff', 'ImagePullBackOff', 'ErrImagePull', 'CreateContainerConfigError'])
/** The controllers whose pods are safe to delete. Nothing replaces a pod without an owner, and a Job counts a deletion as a failure. */
const replacingKinds: ReadonlySet<string> = new Set(['ReplicaSet', 'StatefulSet', 'DaemonSet'])
const podsMax = 5

/** Returns the same check, with `retry` commands in the findings that concern pods that wait in a back-off. */
export function withPodRetry(check: Check): Check {
  return amended(check, ({ about, because = [] }, { pods }) => {
    const subjects = [...about, ...because].filter(({ kind }) => kind === 'Pod')
    return { retry: podRetry([...new Set(subjects.flatMap(({ name, namespace }) => named(pods, name, namespace) ?? []))]) }
  })
}

function podRetry(pods: readonly Pod[]): readonly string[] {
  return grouped(pods.filter(isReplacedInBackOff), ({ metadata }) => metadata.namespace ?? '').map((group) => {
    const names = group.slice(0, podsMax).map(({ metadata }) => metadata.name)
    return sh`kubectl delete pod ${names} -n ${group[0].metadata.namespace}`
  })
}

function isReplacedInBackOff(pod: Pod): boolean {
  const isWaiting = statusesOf(pod).some(({ state }) => state?.terminated?.exitCode || backOffReasons.has(state?.waiting?.reason ?? ''))
  return isWaiting && !pod.metadata.deletionTimestamp && !mayHaveOwnData(pod) && replacingKinds.has(controllerOf(pod)?.kind ?? '')
}

/** An emptyDir survives the restarts of a container, but not the deletion of its pod. */
function mayHaveOwnData(pod: Pod): boolean {
  const hasRun = statusesOf(pod).some(({ state, lastState }) => state?.running ?? state?.terminated ?? lastState?.terminated)
  return hasRun && (pod.spec?.volumes ?? []).some(({ emptyDir }) => emptyDir)
}

/** Returns the command that makes a controller reconcile its object now. Any change to the object has that effect. */
export function controllerRetry(subject: Subject, nowMs: number): readonly string[] {
  return [`${kubectlOn('annotate', subject)} ${sh`retried-at=${new Date(nowMs).toISOString()}`} --overwrite`]
}
