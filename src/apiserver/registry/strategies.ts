import { holdsEmptied, wasEmptied } from '../../api/codec/emptied.js'
import type { KubeObject, UnknownObject } from '../../api/object.js'
import { sameJson } from '../../api/same-json.js'
import type { KindRules } from '../../api/validation/kind-rules.js'
import { kindRules } from '../../api/validation/kinds.js'
import type { Client } from '../../client/client.js'
import { apiServiceStrategy } from './apiregistration/api-service.js'
import { customResourceDefinitionStrategy } from './apiextensions/custom-resource-definition.js'
import { daemonSetStrategy } from './apps/daemon-set.js'
import { deploymentStrategy } from './apps/deployment.js'
import { jobStrategy } from './batch/job.js'
import { certificateSigningRequestStrategy } from './certificates/certificate-signing-request.js'
import { clusterTrustBundleStrategy } from './certificates/cluster-trust-bundle.js'
import { podCertificateRequestStrategy } from './certificates/pod-certificate-request.js'
import { withoutDisabledFields } from './core/disabled-fields.js'
import { eventStrategy } from './core/event.js'
import { withInheritanceCheck } from './core/inherited-image-volumes.js'
import { limitRangeStrategy } from './core/limit-range.js'
import { namespaceStrategy } from './core/namespace.js'
import { nodeStrategy } from './core/node.js'
import { persistentVolumeClaimStrategy } from './core/persistent-volume-claim.js'
import { persistentVolumeStrategy } from './core/persistent-volume.js'
import { podStrategy } from './core/pod.js'
import { replicationControllerStrategy } from './core/replication-controller.js'
import { secretStrategy } from './core/secret.js'
import { serviceAccountStrategy } from './core/service-account.js'
import { type ServiceDeps, serviceStrategy } from './core/service.js'
import { endpointSliceStrategy } from './discovery/endpoint-slice.js'
import { deviceTaintRuleStrategy } from './resource/device-taint-rule.js'
import { resourceClaimStrategy } from './resource/resource-claim.js'
import { resourceSliceStrategy } from './resource/resource-slice.js'
import type { Strategy } from './strategy.js'

/** Resources without a strategy file that have no metadata.generation. */
const withoutGeneration: readonly (readonly [group: string, resources: readonly string[]])[] = [
  ['', ['configmaps', 'endpoints', 'resourcequotas']],
  ['apps', ['controllerrevisions']],
  ['coordination.k8s.io', ['leases']],
  ['networking.k8s.io', ['ipaddresses', 'servicecidrs']],
  ['node.k8s.io', ['runtimeclasses']],
  ['rbac.authorization.k8s.io', ['roles', 'rolebindings', 'clusterroles', 'clusterrolebindings']],
  ['resource.k8s.io', ['resourceclaimtemplates']],
  ['storagemigration.k8s.io', ['storageversionmigrations']],
  ['storage.k8s.io', ['csinodes', 'csistoragecapacities', 'storageclasses', 'volumeattachments', 'volumeattributesclasses']],
]

/** Returns a generation rule that compares one field exactly, so that an empty list differs from an omitted one. */
const exactComparison =
  (part: string): Strategy['generation'] =>
  (object, old) =>
    !sameJson(object[part], old[part]) || wasEmptied(object, part) || holdsEmptied(object[part])

/** Resources with special generation rules. */
const specialGenerations: Readonly<Record<string, Strategy['generation']>> = {
  'networking.k8s.io/networkpolicies': exactComparison('spec'),
  'admissionregistration.k8s.io/mutatingwebhookconfigurations': exactComparison('webhooks'),
  'admissionregistration.k8s.io/validatingwebhookconfigurations': exactComparison('webhooks'),
  'scheduling.k8s.io/priorityclasses': () => false,
  'storage.k8s.io/csidrivers': 'changes',
}

/** Resources that are defaulted again after conversion. For example, an autoscaling/v1 HPA lacks the defaults of spec.behavior. */
const defaultedTwice = new Set(['autoscaling/horizontalpodautoscalers'])

/** Critical system pods depend on these objects. */
const undeletable: Readonly<Record<string, NonNullable<Strategy['undeletable']>>> = {
  'scheduling.k8s.io/priorityclasses': {
    names: new Set(['system-cluster-critical', 'system-node-critical']),
    why: 'this is a system priority class and cannot be deleted',
  },
}

const rbacResources = ['roles', 'rolebindings', 'clusterroles', 'clusterrolebindings'].map(
  (resource) => `rbac.authorization.k8s.io/${resource}`,
)

/** Kinds that a PUT may create (upstream's AllowCreateOnUpdate). */
const createdByPut = new Set(['/endpoints', 'coordination.k8s.io/leases', 'node.k8s.io/runtimeclasses', ...rbacResources])

/** Kinds of which a PUT must name the resourceVersion it replaces (upstream's AllowUnconditionalUpdate is false). */
const conditional = new Set([
  'admissionregistration.k8s.io/mutatingadmissionpolicies',
  'admissionregistration.k8s.io/mutatingadmissionpolicybindings',
  'admissionregistration.k8s.io/mutatingwebhookconfigurations',
  'admissionregistration.k8s.io/validatingadmissionpolicies',
  'admissionregistration.k8s.io/validatingadmissionpolicybindings',
  'admissionregistration.k8s.io/validatingwebhookconfigurations',
  'coordination.k8s.io/leases',
  'node.k8s.io/runtimeclasses',
  'policy/poddisruptionbudgets',
  'storage.k8s.io/csidrivers',
  'storage.k8s.io/csinodes',
  'storage.k8s.io/csistoragecapacities',
  'storage.k8s.io/volumeattachments',
  'storagemigration.k8s.io/storageversionmigrations',
])

/** Upstream's key prefixes that differ from the resource name. Tools that read the store expect them. */
const storagePrefixes: Readonly<Record<string, string>> = {
  '/endpoints': 'services/endpoints',
  'networking.k8s.io/ingresses': 'ingress',
}

export interface StrategyDeps {
  /** If this is undefined, Services get no allocated IPs or ports. */
  readonly services?: ServiceDeps
  /** Returns the API server's own client. If this is undefined, no strategy reads other objects. */
  readonly client?: () => Client
  /** --event-ttl in seconds. */
  readonly eventTtlSeconds?: number
}

/** Returns the built-in strategies by "group/resource". A resource without an entry has only the generic behavior. */
export function buildStrategies({ services, client, eventTtlSeconds = 3600 }: StrategyDeps = {}): ReadonlyMap<string, Strategy> {
  const ungenerated = new Set(withoutGeneration.flatMap(([group, resources]) => resources.map((resource) => `${group}/${resource}`)))
  const listed = new Set([...ungenerated, ...createdByPut, ...conditional, ...Object.keys(storagePrefixes), ...Object.keys(kindRules)])
  const plain = [...listed].map((key): Strategy => {
    const [group = '', resource = ''] = key.split('/')
    return {
      resource: { group, resource },
      ...(ungenerated.has(key) ? { generation: 'none' as const } : {}),
      ...(specialGenerations[key] ? { generation: specialGenerations[key] } : {}),
      ...(defaultedTwice.has(key) ? { isDefaultedTwice: true } : {}),
      ...(undeletable[key] ? { undeletable: undeletable[key] } : {}),
      ...(createdByPut.has(key) ? { allowCreateOnUpdate: true } : {}),
      ...(conditional.has(key) ? { allowUnconditionalUpdate: false } : {}),
      ...(storagePrefixes[key] ? { storagePrefix: storagePrefixes[key] } : {}),
    }
  })
  const own = [
    erase(limitRangeStrategy),
    erase(podStrategy),
    erase(serviceStrategy(services)),
    erase(namespaceStrategy),
    erase(nodeStrategy),
    erase(secretStrategy),
    erase(serviceAccountStrategy),
    erase(eventStrategy(eventTtlSeconds)),
    erase(persistentVolumeStrategy),
    erase(persistentVolumeClaimStrategy),
    erase(replicationControllerStrategy),
    erase(deploymentStrategy),
    erase(daemonSetStrategy),
    erase(jobStrategy),
    erase(certificateSigningRequestStrategy),
    erase(clusterTrustBundleStrategy),
    erase(podCertificateRequestStrategy),
    erase(endpointSliceStrategy),
    erase(deviceTaintRuleStrategy),
    erase(resourceClaimStrategy),
    erase(resourceSliceStrategy),
    erase(apiServiceStrategy),
    erase(customResourceDefinitionStrategy),
  ]
  const all = [...plain, ...own].map((strategy) => (client ? withInheritanceCheck(strategy, client) : strategy))
  return new Map(all.map((strategy) => [keyOf(strategy), withRules(withoutDisabledFields(strategy))]))
}

const keyOf = ({ resource }: Strategy) => `${resource.group}/${resource.resource}`

function withRules(strategy: Strategy): Strategy {
  const rules = kindRules[keyOf(strategy)] as KindRules<UnknownObject> | undefined
  if (!rules) return strategy
  const warnings = strategy.warnings ?? rules.warnings?.bind(rules)
  return { ...strategy, rules, ...(warnings ? { warnings } : {}) }
}

/** The strategies without a Service allocator, for tools and tests. */
export const strategies: ReadonlyMap<string, Strategy> = buildStrategies()

/** The cast is safe, because the registry passes each strategy only objects of its kind. */
function erase<T extends KubeObject>(strategy: Strategy<T>): Strategy {
  return strategy as unknown as Strategy
}
