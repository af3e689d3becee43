import { keyOf } from '../../../api/object.js'
import type { Service } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../check.js'
import { type Subject, subjectOf, subjectText } from '../../subject.js'
import { type Near, nearestWorkload } from './nearest-workload.js'
import { serviceUsers } from './service-users.js'
import { ageMs } from '../../age.js'
import { labelsText, podsByService, selectsPod, selectsPods } from './services.js'
import { type Template, templatesOf } from './templates.js'
import type { ClusterView } from '../../cluster-view.js'
import { kubectlOn } from '../../kubectl.js'
import { isActivePod } from '../../workloads.js'

/** An application's Services are often created some time before its pods. */
const youngMs = 60_000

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
    const [services, pods] = await Promise.all([cluster.list(resources.services), cluster.list(resources.pods)])
    const templates = await templatesOf(cluster)
    const selected = podsByService([...pods, ...templates.map(({ pod }) => pod)])
    const empty = services.filter((service) => selectsPods(service) && selected(service).length === 0)
    const stopped = await scaledToZero(cluster, services)
    if (empty.length === 0) return stopped
    const users = await serviceUsers(cluster)
    const findings = empty.flatMap((service) => {
      const used = users.get(keyOf(service)) ?? []
      const near = nearestWorkload(service, templates, pods)
      if (near) return [mismatch(service, near, used)]
      return ageMs(cluster.nowMs, service) > youngMs ? [withoutPods(service, used[0], templates)] : []
    })
    return [...findings, ...stopped]
  },
}

async function scaledToZero(cluster: ClusterView, services: readonly Service[]): Promise<readonly Finding[]> {
  const lists = { Deployment: await cluster.list(resources.deployments), StatefulSet: await cluster.list(resources.statefulSets) }
  const stopped = Object.entries(lists).flatMap(([kind, list]) =>
    list.filter(({ spec }) => spec?.replicas === 0).map((object) => ({ kind, object })),
  )
  if (stopped.length === 0) return []
  const podsOf = podsByService((await cluster.list(resources.pods)).filter(isActivePod))
  const idle = services.filter((service) => selectsPods(service) && podsOf(service).length === 0)
  return stopped.flatMap(({ kind, object }) => {
    const workload = subjectOf(kind, object)
    const pod = { metadata: { ...object.spec?.template.metadata, namespace: workload.namespace } }
    return idle
      .filter((service) => selectsPod(service, pod))
      .map((service) => ({
        cause: `Service ${keyOf(service)} has no pods, because ${subjectText(workload)} has 0 replicas`,
        about: [subjectOf('Service', service), workload],
        evidence: [],
        remedy: 'Scale it up, or stop its clients.',
        commands: [kubectlOn('scale --replicas=1', workload)],
        isLatent: true,
      }))
  })
}

function mismatch(service: Service, { template, asked, instead }: Near, used: readonly Subject[]): Finding {
  const { workload, selector, pod } = template
  const theirs = Object.keys(instead).length > 0 ? `labels its pods ${labelsText(instead)}` : 'does not set that label on its pods'
  const { namespace, name } = service.metadata
  return {
    cause: `Service ${namespace}/${name} selects ${labelsText(asked)}, but ${subjectText(workload)} ${theirs}`,
    about: [subjectOf('Service', service)],
    evidence: [`no pod in namespace ${namespace} matches ${labelsText(service.spec?.selector ?? {})}`, ...usedText(used)],
    remedy: 'Correct the selector.',
    commands: [sh`kubectl set selector service ${name} ${labelsText(selector?.matchLabels ?? pod.metadata.labels ?? {})} -n ${namespace}`],
  }
}

function withoutPods(service: Service, user: Subject | undefined, templates: readonly Template[]): Finding {
  const { namespace, name } = service.metadata
  const { selector = {} } = service.spec ?? {}
  const elsewhere = templates.find(({ pod }) => Object.entries(selector).every(([key, value]) => pod.metadata.labels?.[key] === value))
  return {
    cause: `Service ${namespace}/${name}${user ? `, which ${subjectText(user)} uses,` : ''} has no pods: no pod in its namespace matches ${labelsText(selector)}`,
    about: [subjectOf('Service', service)],
    evidence: elsewhere
      ? [`${subjectText(elsewhere.workload)} has matching labels, but a Service selects only pods in its own namespace`]
      : [],
    remedy: 'Deploy the workload for this Service, or correct the selector. List the labels of the pods.',
    commands: [sh`kubectl get pods -n ${namespace} --show-labels`],
    confidence: 'likely',
    ...(user ? {} : { isLatent: true }),
  }
}

const usedText = (used: readonly Subject[]) => (used.length > 0 ? [`used by ${used.slice(0, 3).map(subjectText).join(', ')}`] : [])
