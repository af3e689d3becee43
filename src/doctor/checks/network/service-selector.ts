import { groupBy } from '../../../api/lists.js'
import { keyOf } from '../../../api/object.js'
import type { Pod, Service } from '../../../api/types/core-v1.js'
import { lazily } from '../../../base/lazily.js'
import { sh } from '../../../base/shell-word.js'
import { podsByService, selectsPod, selectsPods } from '../../../dependencies/graph.js'
import { ageMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { operatorOf } from '../../changes/operators.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import { gathered, unlessUnknown } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import { firstFew } from '../../objects/text.js'
import { inNamespace } from '../../objects/lookups.js'
import { containersOf, declared, mentions, numberOf } from './container-ports.js'
import { isDnsService } from './dns-services.js'
import { type Near, nearestWorkload } from './nearest-workload.js'
import { serviceUsers } from './service-users.js'
import { labelsText, selectorSubject, slicesOf } from './services.js'
import { type Template, templatesOf } from './templates.js'

/** An application's Services are often created some time before its pods. */
const youngMs = 60_000
/** Objects that are applied together all exist after this time, so an empty Service can then explain a failing client. */
const applyMs = 15_000

/**
 * Finds Services whose selector matches no pod. A leftover Service is harmless unless a client uses it, and a workload that is scaled to
 * zero is a problem only if a client fails.
 */
export const serviceSelector: Check = {
  id: 'service-selector',
  area: 'network',
  title: 'Services whose selector matches no pods',
  explanation: {
    reads: 'Services, pods and workloads.',
    manually: "Compare the Service's selector with the labels of the pods in its namespace.",
    commands: ['kubectl get services -n NAMESPACE -o wide', 'kubectl get pods -n NAMESPACE --show-labels'],
  },
  async run(cluster) {
    const templates = templatesOf(cluster)
    const templatesIn = groupBy(templates, ({ pod }) => pod.metadata.namespace)
    const templatePods = new Set(templates.map(({ pod }) => pod))
    const podsOf = podsByService([...cluster.pods, ...templatePods])
    const users = lazily(() => serviceUsers(cluster))
    const findings = cluster.services.map(async (service): Promise<readonly Finding[]> => {
      const neighbors = templatesIn.get(service.metadata.namespace) ?? []
      const selected = podsOf(service)
      // Skip a Service that selects pods but no template, because an operator can label pods after it creates them.
      if (selected.length > 0 && !selected.some((pod) => templatePods.has(pod))) return []
      const misses = missedWorkload(service, inNamespace(cluster.services, service.metadata.namespace), neighbors)
      if (!selectsPods(service)) return misses[0] && (await unlessFailed(slicesOf(cluster, service)))?.length === 0 ? misses : []
      if (selected.length > 0) return [...scaledToZero(cluster, service, neighbors), ...misses]

      const used = (await users()).get(keyOf(service)) ?? []
      const near = nearestWorkload(service, neighbors, cluster.pods)
      if (near) return [mismatch(service, near, used)]
      const user = ageMs(cluster.nowMs, service) > youngMs ? used[0] : undefined
      if ((misses[0] && !user) || ageMs(cluster.nowMs, service) < applyMs) return misses
      return [withoutPods(cluster, service, user, templates), ...misses]
    })
    const { deployments, statefulSets, daemonSets } = cluster.known
    return unlessUnknown(await gathered(findings), { deployments, statefulSets, daemonSets })
  },
}

function scaledToZero({ graph }: Snapshot, service: Service, templates: readonly Template[]): readonly Finding[] {
  // Leave cluster DNS to the dns check, which would report the same cause.
  if (graph.backendsOf(service).length > 0 || isDnsService(service)) return []
  const stopped = templates.filter(
    ({ workload, replicas, pod }) => replicas === 0 && workload.kind !== 'ReplicaSet' && selectsPod(service, pod),
  )
  return stopped.map(({ workload }) => ({ ...withoutReplicas(service, workload), isLatent: true }))
}

export function withoutReplicas(service: Service, workload: Subject): Finding {
  return {
    cause: `Service ${keyOf(service)} has no pods, because ${subjectText(workload)} has 0 replicas`,
    about: [subjectOf('Service', service), workload],
    evidence: [],
    remedy: 'Scale it up, or stop its clients.',
    commands: [kubectlOn('scale --replicas=1', workload)],
  }
}

/**
 * Returns whether the pods may not be those of the Service: they only lack a label and serve other ports, or an operator has created the
 * Service as it is.
 */
function mayBeIntended(service: Service, { template: { workload, pod }, instead }: Near): boolean {
  const isStranger = workload.name !== service.metadata.name && declared(pod).length > 0 && !serves(service, pod)
  return (isStranger && Object.keys(instead).length === 0) || operatorOf(service) !== undefined
}

function mismatch(service: Service, near: Near, used: readonly Subject[]): Finding {
  const { template, asked, instead } = near
  const { workload, selector, pod } = template
  const users = used.length > 0 ? [`used by ${firstFew(used.map(subjectText))}`] : []
  const theirs = Object.keys(instead).length > 0 ? `labels its pods ${labelsText(instead)}` : 'does not set that label on its pods'
  const { namespace, name } = service.metadata
  return {
    cause: `Service ${namespace}/${name} selects ${labelsText(asked)}, but ${subjectText(workload)} ${theirs}`,
    about: [subjectOf('Service', service)],
    evidence: [`no pod in namespace ${namespace} matches ${labelsText(service.spec?.selector ?? {})}`, ...users],
    remedy: 'Correct the selector.',
    commands: [sh`kubectl set selector service ${name} ${labelsText(selector?.matchLabels ?? pod.metadata.labels ?? {})} -n ${namespace}`],
    ...(used.length === 0 && mayBeIntended(service, near) ? { confidence: 'likely', isGuess: true } : {}),
  }
}

function withoutPods({ graph }: Snapshot, service: Service, user: Subject | undefined, templates: readonly Template[]): Finding {
  const { namespace, name } = service.metadata
  const { selector = {} } = service.spec ?? {}
  const neighbors = templates.map(({ workload }) => workload).filter((each) => each.namespace === namespace)
  // Where Services have the names of their Deployments, the name shows which one is missing.
  const isAbsent =
    neighbors.some((each) => each.kind === 'Deployment' && graph.service(namespace, each.name)) &&
    !neighbors.some((each) => name?.startsWith(each.name))
  const elsewhere = templates.find(({ pod }) => Object.entries(selector).every(([key, value]) => pod.metadata.labels?.[key] === value))
  return {
    cause: `Service ${namespace}/${name}${user ? `, which ${subjectText(user)} uses,` : ''} has no pods: no pod in its namespace matches ${labelsText(selector)}${isAbsent ? `, and there is no Deployment ${name}` : ''}`,
    about: [subjectOf('Service', service)],
    because: [selectorSubject(service)],
    evidence: elsewhere
      ? [`${subjectText(elsewhere.workload)} has matching labels, but a Service selects only pods in its own namespace`]
      : [],
    remedy: 'Deploy the workload for this Service, or correct the selector. List the labels of the pods.',
    commands: [sh`kubectl get pods -n ${namespace} --show-labels`],
    confidence: 'likely',
    ...(user ? { symptom: 'setting' } : { isLatent: true }),
  }
}

/** Returns a finding if the Service passes over a workload that has its name or its port. The lists are those of its namespace. */
function missedWorkload(service: Service, services: readonly Service[], templates: readonly Template[]): readonly Finding[] {
  const subject = subjectOf('Service', service)
  const selected = templates.filter(({ pod }) => selectsPod(service, pod))
  const isNamesake = ({ workload }: Template) => workload.name === subject.name
  if (service.spec?.type === 'ExternalName' || selected.some(isNamesake)) return []
  const isUnserved = ({ pod }: Template) => !services.some((each) => each.spec?.clusterIP !== 'None' && selectsPod(each, pod))
  const isServed = selected.some(({ pod }) => serves(service, pod))
  // After a blue-green switch, the old workload has the name, and the new one has the port but no Service of its own.
  if (isServed && !selected.some(({ workload }) => services.some(({ metadata }) => metadata.name === workload.name))) return []
  const meant = templates.find(isNamesake) ?? templates.find((each) => !isServed && serves(service, each.pod) && isUnserved(each))
  if (!meant) return []
  const matched = selected[0] ? subjectText(selected[0].workload) : 'no pod'
  const selection = selectsPods(service)
    ? `has the selector ${labelsText(service.spec?.selector ?? {})}, which matches ${matched}`
    : 'has no selector'
  const finding: Finding = {
    cause: `${subjectText(subject)} ${selection}, so it misses the pods of ${subjectText(meant.workload)} (labels ${labelsText(meant.pod.metadata.labels ?? {})})`,
    about: [subject, selectorSubject(service)],
    evidence: [`${subjectText(meant.workload)} has the ${isNamesake(meant) ? 'name' : 'target port'} of the Service`],
    remedy: 'Correct the selector.',
    commands: [kubectlOn('edit', subject)],
    // Wait for a failing client, because a spec does not prove which ports are open.
    isLatent: true,
  }
  return [finding]
}

/** Returns whether the pod declares or probes a target of the Service. Its arguments and variables may be those of a client. */
function serves({ spec }: Service, pod: Pod): boolean {
  return (spec?.ports ?? []).some((port) =>
    typeof port.targetPort === 'string'
      ? declared(pod).some(({ name }) => name === port.targetPort)
      : containersOf(pod).some((container) => mentions({ ...container, env: [], args: [], command: [] }, numberOf(port))),
  )
}
