/** Names the things on which the results depend, and that no copy can test. They follow from the objects, so no scenario has to run. */
import { groupBy } from '../../api/lists.js'
import { keyOf } from '../../api/object.js'
import { controllerOf } from '../../api/owner.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { Omission, ScenarioResult } from '../../availability/rehearsal.js'
import type { ServiceCall } from '../../copy/copy.js'
import { nodesAllowedFor } from '../fit.js'
import { subjectOf } from '../gate/risks.js'
import { type Inventory, isDaemonPod, nodeNameOf, type Workload, workloadId } from '../inventory.js'
import { duration, someOf } from '../phrases.js'
import type { Scenario } from '../scenarios.js'
import type { Backends } from '../services/backends.js'
import { callerIds } from '../services/callers.js'
import { graceSecondsOf, shutdownSeconds } from '../shutdown.js'
import { DrainedNodes } from './drained-nodes.js'
import { NodeNeeds } from './node-needs.js'
import { Revisions } from './revisions.js'
import { evictionWebhooks, unlocatedWebhooks } from './webhooks.js'

export interface UnknownsRequest {
  /** The objects as the source had them. */
  readonly source: Inventory
  /** The objects from which the scenarios start. */
  readonly inventory: Inventory
  /** The workloads that the user asks about. */
  readonly workloads: readonly Workload[]
  readonly backends: readonly Backends[]
  readonly calls: readonly ServiceCall[]
  readonly scenarios: readonly Scenario[]
  readonly results: readonly ScenarioResult[]
}

export function unknownsOf(request: UnknownsRequest): Omission[] {
  const { inventory, workloads, scenarios } = request
  const drains = new Map(scenarios.filter(({ type }) => type === 'drain').map((each) => [each.name, new DrainedNodes(each, inventory)]))
  const all = [...drains.values()]
  const evicted = workloads.filter(({ pods }) => pods.some((pod) => all.some((drain) => drain.evictionOf(pod))))
  const affected = new Set(scenarios.flatMap(({ nodes }) => nodes))
  const displaced = workloads.filter(({ pods }) =>
    pods.some((pod) => affected.has(nodeNameOf(pod)) && !isDaemonPod(pod) && controllerOf(pod)),
  )
  const ofDrains = [...drains].flatMap(([name, drain]) => [...nodeOmissions(request, name, drain), ...shutdownOmissions(evicted, drain)])
  return [
    ...evictionWebhooks(inventory, evicted),
    ...unlocatedWebhooks(inventory, displaced),
    ...localTrafficOmissions(request, displaced),
    ...revisionOmissions(request, all),
    ...new Map(ofDrains.map((each) => [each.subject, each])).values(),
  ]
}

/** The topic keeps a baseline's entry from accepting any other omission of the workload. */
function omissionOf({ id, namespace }: Workload, topic: string, message: string): Omission {
  return { subject: `${subjectOf(id)} (${topic})`, namespace, message }
}

/** Such a Service drops a client's traffic on a node without one of its pods. Either of them can move. */
function localTrafficOmissions({ inventory, backends, calls }: UnknownsRequest, displaced: readonly Workload[]): Omission[] {
  const local = backends.filter(({ service: { spec } }) => spec?.internalTrafficPolicy === 'Local' && spec.type === 'ClusterIP')
  if (local.length === 0) return []
  const callerOf = callerIds(inventory)
  return local.flatMap(({ key, pods, workloads }) => {
    const served = new Set(pods.map(nodeNameOf))
    const unserved = [...inventory.nodes.values()].filter((node) => !served.has(keyOf(node)))
    const callers = new Set(calls.filter(({ service }) => service === key).map(callerOf))
    const canStray = ({ id, pods: [pod] }: Workload): boolean =>
      callers.has(id) && pod !== undefined && nodesAllowedFor(pod, unserved).length > 0
    const remedy = 'Serve it with a DaemonSet on all nodes that its clients can use, or remove that policy.'
    return displaced
      .filter((each) => workloads.includes(each) || canStray(each))
      .map((each) => {
        const cause = `Service ${key} has internalTrafficPolicy: Local, so it serves only the clients on the nodes of its pods`
        return omissionOf(each, 'local traffic', `${cause}, and ${each.id} can move to another. ${remedy}`)
      })
  })
}

function revisionOmissions({ source, inventory, workloads, scenarios }: UnknownsRequest, drains: readonly DrainedNodes[]): Omission[] {
  const revisions = new Revisions(source, inventory)
  const lost = new Set(scenarios.flatMap(({ type, nodes }) => (type === 'lose' ? nodes : [])))
  const isReplaced = (pod: Pod, { kind }: Workload): boolean => {
    if (drains.some((drain) => drain.replaced.has(nodeNameOf(pod)) || drain.evictionOf(pod))) return true
    // Neither controller replaces a pod of a lost node.
    return lost.has(nodeNameOf(pod)) && !isDaemonPod(pod) && kind !== 'StatefulSet'
  }
  return workloads.flatMap((workload) => {
    const replaced = workload.pods.filter((pod) => isReplaced(pod, workload))
    const message = revisions.untried(workload, replaced)
    return message ? omissionOf(workload, 'new revision', message) : []
  })
}

function nodeOmissions({ inventory, workloads, results }: UnknownsRequest, scenario: string, { replaced }: DrainedNodes): Omission[] {
  const needs = new NodeNeeds(inventory, replaced)
  // Nothing that is unknown can make that outcome worse.
  const down = results.find(({ name }) => name === scenario)?.workloads.filter(({ outcome }) => outcome === 'down')
  const downIds = new Set(down?.map(workloadId))
  return workloads
    .filter(({ id }) => !downIds.has(id))
    .flatMap((workload) => needs.of(workload).map(({ topic, message }) => omissionOf(workload, topic, message)))
}

function shutdownOmissions(workloads: readonly Workload[], drain: DrainedNodes): Omission[] {
  const limitOf = (pod: Pod): string | undefined => {
    const { title, whenBlocked, timeoutSeconds = 0 } = drain.evictionOf(pod)?.provider ?? {}
    const mayOutlast = whenBlocked === 'fails' && graceSecondsOf(pod) > timeoutSeconds && shutdownSeconds(pod) < timeoutSeconds
    return mayOutlast ? `${title} fails a drain after ${duration(timeoutSeconds)}` : undefined
  }
  return [...groupBy(workloads, ({ pods }) => pods.map(limitOf).find(Boolean))].flatMap(([limit, slow]) => {
    const names = someOf(slow.map(({ id }) => id))
    const message = `${limit}, and the grace period of ${names} is longer. Check how long a real shutdown takes, because a copy times only sleeps.`
    return limit ? slow.map((workload) => omissionOf(workload, 'shutdown', message)) : []
  })
}
