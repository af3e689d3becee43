/** Finds the workloads that a webhook's outage can affect. A forecast knows only how admission acts while nothing is down. */
import { labelSelectorOf } from '../../api/selectors/label.js'
import type { RuleWithOperations } from '../../api/types/admissionregistration-v1.js'
import { selectsPods } from '../../dependencies/graph.js'
import { podPolicies } from '../../copy/policies/policies.js'
import { coversPodRequest } from '../admission/rules.js'
import { servedWebhooks } from '../explain/shared-services.js'
import { isServing, type Workload } from '../inventory.js'
import type { Start } from '../play/simulation.js'
import { backendsOf } from '../services/backends.js'

export interface ActiveWebhook {
  /** The workloads behind its Service. */
  readonly servers: readonly Workload[]
  /** Those of them whose ready pods all serve it. */
  readonly wholeServers: readonly Workload[]
  /** Returns whether it can be called for the workload's pods, or for an object that they need. */
  readonly concerns: (workload: Workload) => boolean
}

/** The resources that a drain, the controllers and the kubelets write while they move pods. */
const writtenResources: Readonly<Record<string, readonly string[]>> = {
  '': ['pods', 'nodes', 'persistentvolumeclaims', 'persistentvolumes', 'replicationcontrollers', 'resourcequotas'],
  apps: ['replicasets', 'statefulsets', 'daemonsets'],
  batch: ['jobs'],
  policy: ['poddisruptionbudgets'],
  'discovery.k8s.io': ['endpointslices'],
  'resource.k8s.io': ['resourceclaims'],
  'storage.k8s.io': ['volumeattachments'],
}
/** A namespaceSelector does not limit a webhook on these. */
const clusterResources = ['nodes', 'persistentvolumes', 'volumeattachments']

/** Returns the webhooks that run in the cluster and that moving a pod can call. */
export function activeWebhooksOf(start: Start): ActiveWebhook[] {
  const { objects, namespaces } = start.inventory
  const backends = new Map(backendsOf(start).map((each) => [each.key, each]))
  return servedWebhooks(objects).flatMap(({ service, rules = [], namespaceSelector = {} }) => {
    const called = rules.flatMap(calledResourcesOf)
    const { service: object, pods = [], workloads = [] } = backends.get(service) ?? {}
    if (called.length === 0 || !object || !selectsPods(object)) return []
    const selector = labelSelectorOf(namespaceSelector)
    const isGlobal = called.some((resource) => clusterResources.includes(resource))
    const endpoints = new Set(pods)
    return {
      servers: workloads,
      wholeServers: workloads.filter((each) => each.ready > 0 && each.pods.every((pod) => endpoints.has(pod) || !isServing(pod))),
      concerns: ({ namespace }) => isGlobal || selector.matches(namespaces.get(namespace)?.metadata.labels),
    }
  })
}

/** Returns whether an admission policy can reject an eviction. The dry run has tested only the creation of a pod. */
export function hasEvictionPolicy({ inventory }: Start): boolean {
  const rules = podPolicies(inventory.objects).flatMap(({ spec }) => spec?.matchConstraints?.resourceRules ?? [])
  return rules.some((rule) => coversPodRequest(rule, 'eviction'))
}

function calledResourcesOf({ apiGroups = [], resources = [] }: RuleWithOperations): string[] {
  const written = Object.entries(writtenResources).flatMap(([group, names]) =>
    apiGroups.includes(group) || apiGroups.includes('*') ? names : [],
  )
  const named = resources.map((resource) => resource.split('/')[0])
  return written.filter((name) => named.includes(name) || named.includes('*'))
}
