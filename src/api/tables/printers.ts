/** The cells of each kind, in column order. Kinds without an entry show their name and age. */
import { findCondition } from '../conditions.js'
import { newestDefault } from '../newest.js'
import type { KubeObject } from '../object.js'
import type { LabelSelector } from '../types/meta-v1.js'
import { defaultStorageClassAnnotations } from '../well-known.js'
import * as cluster from './cluster.js'
import * as core from './core.js'
import { ageOf, humanDuration } from './human-duration.js'
import { podCells } from './pod.js'
import * as workloads from './workloads.js'

export type Printer = (object: never) => unknown[]

/** The fields that the simple printers below read. */
interface Any extends KubeObject {
  spec?: Record<string, never>
  status?: Record<string, never>
}

const name = ({ metadata }: KubeObject) => metadata.name ?? ''
const age = ({ metadata }: KubeObject) => ageOf(metadata.creationTimestamp)
const namesOf = (subjects: readonly { kind: string; name: string; namespace?: string }[] | undefined, kind: string) =>
  (subjects ?? [])
    .filter((subject) => subject.kind === kind)
    .map((subject) => (kind === 'ServiceAccount' ? `${subject.namespace ?? ''}/${subject.name}` : subject.name))
    .join(', ')

type Binding = KubeObject & { roleRef: { kind: string; name: string }; subjects?: { kind: string; name: string; namespace?: string }[] }
const bindingCells = (binding: Binding) => [
  name(binding),
  `${binding.roleRef.kind}/${binding.roleRef.name}`,
  age(binding),
  namesOf(binding.subjects, 'User'),
  namesOf(binding.subjects, 'Group'),
  namesOf(binding.subjects, 'ServiceAccount'),
]
const webhookCells = (object: KubeObject & { webhooks?: unknown[] }) => [name(object), object.webhooks?.length ?? 0, age(object)]

interface PolicySpec {
  readonly validations?: readonly unknown[]
  readonly mutations?: readonly unknown[]
  readonly paramKind?: { readonly apiVersion?: string; readonly kind?: string }
}
const policyCells = (policy: KubeObject & { spec?: PolicySpec }) => {
  const { validations, mutations, paramKind } = policy.spec ?? {}
  const params = paramKind ? `${paramKind.apiVersion}/${paramKind.kind}` : '<unset>'
  return [name(policy), (validations ?? mutations ?? []).length, params, age(policy)]
}

/** Formats a selector like its Go type's String method, which upstream uses for policy bindings. */
function goSelectorText({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string {
  const labels = Object.keys(matchLabels).sort()
  const expressions = matchExpressions.map(
    ({ key, operator, values = [] }) => `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${values.join(' ')}],},`,
  )
  return `&LabelSelector{MatchLabels:map[string]string{${labels.map((key) => `${key}: ${matchLabels[key]},`).join('')}},MatchExpressions:[]LabelSelectorRequirement{${expressions.join('')}},}`
}

interface PolicyBindingSpec {
  readonly policyName?: string
  readonly paramRef?: { readonly name?: string; readonly namespace?: string; readonly selector?: LabelSelector }
}
const policyBindingCells = (binding: KubeObject & { spec?: PolicyBindingSpec }) => {
  const { policyName = '', paramRef } = binding.spec ?? {}
  const named = paramRef?.name ? `${paramRef.namespace || '*'}/${paramRef.name}` : undefined
  const params = named ?? (paramRef?.selector ? goSelectorText(paramRef.selector) : '<unset>')
  return [name(binding), policyName, params, age(binding)]
}

type Request = KubeObject & {
  spec?: { signerName?: string; username?: string; expirationSeconds?: number }
  status?: { certificate?: string; conditions?: { type: string }[] }
}
function requestCells(request: Request): unknown[] {
  const { spec, status } = request
  const has = (type: string) => status?.conditions?.some((each) => each.type === type)
  const decision = has('Denied') ? 'Denied' : has('Approved') ? 'Approved' : 'Pending'
  const condition = [decision, ...(has('Failed') ? ['Failed'] : []), ...(status?.certificate ? ['Issued'] : [])].join(',')
  const duration = spec?.expirationSeconds ? humanDuration(spec.expirationSeconds * 1000) : '<none>'
  return [name(request), age(request), spec?.signerName || '<none>', spec?.username ?? '', duration, condition]
}

type ApiService = KubeObject & {
  spec?: { service?: { namespace?: string; name?: string } }
  status?: { conditions?: { type: string; status: string; reason?: string }[] }
}
function apiServiceCells(object: ApiService): unknown[] {
  const { service } = object.spec ?? {}
  const available = findCondition(object, 'Available')
  const why = available?.status !== 'True' && available?.reason ? ` (${available.reason})` : ''
  const text = available ? available.status + why : 'Unknown'
  return [name(object), service ? `${service.namespace}/${service.name}` : 'Local', text, age(object)]
}

type Class = KubeObject & { provisioner?: string; reclaimPolicy?: string; volumeBindingMode?: string; allowVolumeExpansion?: boolean }
function storageClassCells(object: Class): unknown[] {
  return [
    name(object),
    object.provisioner ?? '',
    object.reclaimPolicy ?? 'Delete',
    object.volumeBindingMode ?? 'Immediate',
    object.allowVolumeExpansion ?? false,
    age(object),
  ]
}

type Driver = KubeObject & {
  spec?: {
    attachRequired?: boolean
    podInfoOnMount?: boolean
    storageCapacity?: boolean
    tokenRequests?: { audience: string }[]
    requiresRepublish?: boolean
    volumeLifecycleModes?: string[]
  }
}
function csiDriverCells(object: Driver): unknown[] {
  const { attachRequired, podInfoOnMount, storageCapacity, tokenRequests, requiresRepublish, volumeLifecycleModes } = object.spec ?? {}
  return [
    name(object),
    attachRequired ?? true,
    podInfoOnMount ?? false,
    storageCapacity ?? false,
    tokenRequests?.map(({ audience }) => audience).join(',') ?? '<unset>',
    requiresRepublish ?? false,
    volumeLifecycleModes?.join(',') || '<none>',
    age(object),
  ]
}

type Priority = KubeObject & { value?: number; globalDefault?: boolean; preemptionPolicy?: string }
type Schema = KubeObject & {
  spec?: { priorityLevelConfiguration?: { name: string }; matchingPrecedence?: number; distinguisherMethod?: { type: string } }
  status?: { conditions?: { type: string; status: string }[] }
}
type Level = KubeObject & {
  spec?: {
    type?: string
    limited?: {
      nominalConcurrencyShares?: number
      limitResponse?: { queuing?: { queues?: number; handSize?: number; queueLengthLimit?: number } }
    }
  }
}

export const printers: Readonly<Record<string, Printer>> = {
  '/pods': podCells,
  '/nodes': core.nodeCells,
  '/services': core.serviceCells,
  '/endpoints': core.endpointsCells,
  '/componentstatuses': core.componentStatusCells,
  '/namespaces': core.namespaceCells,
  '/configmaps': core.configMapCells,
  '/secrets': core.secretCells,
  '/events': core.eventCells,
  '/persistentvolumes': core.volumeCells,
  '/persistentvolumeclaims': core.claimCells,
  '/resourcequotas': core.quotaCells,
  '/podtemplates': core.podTemplateCells,
  '/replicationcontrollers': workloads.replicationControllerCells,
  'apps/deployments': workloads.deploymentCells,
  'apps/replicasets': workloads.replicaSetCells,
  'apps/statefulsets': workloads.statefulSetCells,
  'apps/daemonsets': workloads.daemonSetCells,
  'apps/controllerrevisions': (object: KubeObject & { revision?: number }) => {
    const owner = object.metadata.ownerReferences?.find(({ controller }) => controller)
    return [
      name(object),
      owner
        ? `${[owner.kind, ...owner.apiVersion.split('/').slice(0, -1)].filter(Boolean).join('.').toLowerCase()}/${owner.name}`
        : '<none>',
      object.revision ?? 0,
      age(object),
    ]
  },
  'batch/jobs': workloads.jobCells,
  'batch/cronjobs': workloads.cronJobCells,
  'autoscaling/horizontalpodautoscalers': workloads.autoscalerCells,
  'policy/poddisruptionbudgets': workloads.disruptionBudgetCells,
  'discovery.k8s.io/endpointslices': core.endpointSliceCells,
  'networking.k8s.io/ingresses': core.ingressCells,
  'networking.k8s.io/networkpolicies': core.networkPolicyCells,
  'networking.k8s.io/ingressclasses': (
    object: KubeObject & { spec?: { controller?: string; parameters?: { apiGroup?: string; kind: string; name: string } } },
  ) => {
    const { controller, parameters } = object.spec ?? {}
    const text = parameters ? `${parameters.kind}${parameters.apiGroup ? `.${parameters.apiGroup}` : ''}/${parameters.name}` : '<none>'
    const isDefault = object.metadata.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true'
    return [isDefault ? `${name(object)} (default)` : name(object), controller ?? '', text, age(object)]
  },
  'networking.k8s.io/ipaddresses': (
    object: KubeObject & { spec?: { parentRef?: { group?: string; resource: string; namespace?: string; name: string } } },
  ) => {
    const { group, resource, namespace, name: parent } = object.spec?.parentRef ?? { resource: '', name: '' }
    return [name(object), [(resource + (group ? `.${group}` : '')).toLowerCase(), namespace, parent].filter(Boolean).join('/'), age(object)]
  },
  'networking.k8s.io/servicecidrs': (object: KubeObject & { spec?: { cidrs?: string[] } }) => [
    name(object),
    object.spec?.cidrs?.join(',') ?? '',
    age(object),
  ],
  'coordination.k8s.io/leases': (object: KubeObject & { spec?: { holderIdentity?: string } }) => [
    name(object),
    object.spec?.holderIdentity ?? '',
    age(object),
  ],
  'node.k8s.io/runtimeclasses': (object: KubeObject & { handler?: string }) => [name(object), object.handler ?? '', age(object)],
  'certificates.k8s.io/certificatesigningrequests': requestCells,
  'certificates.k8s.io/clustertrustbundles': cluster.trustBundleCells,
  'certificates.k8s.io/podcertificaterequests': cluster.podCertificateRequestCells,
  'apiextensions.k8s.io/customresourcedefinitions': cluster.crdCells,
  'resource.k8s.io/devicetaintrules': cluster.deviceTaintRuleCells,
  'storagemigration.k8s.io/storageversionmigrations': cluster.migrationCells,
  'apiregistration.k8s.io/apiservices': apiServiceCells,
  'storage.k8s.io/storageclasses': storageClassCells,
  'storage.k8s.io/csidrivers': csiDriverCells,
  'resource.k8s.io/resourceclaims': (object: Any & { status?: { allocation?: object; reservedFor?: unknown[] } }) => {
    const { allocation, reservedFor } = object.status ?? {}
    const states = [
      ...(object.metadata.deletionTimestamp ? ['deleted'] : []),
      ...(allocation ? ['allocated', ...(reservedFor?.length ? ['reserved'] : [])] : object.metadata.deletionTimestamp ? [] : ['pending']),
    ]
    return [name(object), states.join(','), age(object)]
  },
  'resource.k8s.io/resourceslices': (object: KubeObject & { spec?: { nodeName?: string; driver?: string; pool?: { name?: string } } }) => {
    const { nodeName, driver, pool } = object.spec ?? {}
    return [name(object), nodeName ?? '', driver ?? '', pool?.name ?? '', age(object)]
  },
  'storage.k8s.io/volumeattributesclasses': (object: KubeObject & { driverName?: string }) => [
    name(object),
    object.driverName ?? '',
    age(object),
  ],
  'storage.k8s.io/csinodes': (object: KubeObject & { spec?: { drivers?: unknown[] } }) => [
    name(object),
    object.spec?.drivers?.length ?? 0,
    age(object),
  ],
  'storage.k8s.io/volumeattachments': (
    object: Any & {
      spec?: { attacher?: string; source?: { persistentVolumeName?: string }; nodeName?: string }
      status?: { attached?: boolean }
    },
  ) => [
    name(object),
    object.spec?.attacher ?? '',
    object.spec?.source?.persistentVolumeName ?? '',
    object.spec?.nodeName ?? '',
    object.status?.attached ?? false,
    age(object),
  ],
  'scheduling.k8s.io/priorityclasses': (object: Priority) => [
    name(object),
    object.value ?? 0,
    object.globalDefault ?? false,
    age(object),
    object.preemptionPolicy ?? '',
  ],
  'rbac.authorization.k8s.io/rolebindings': bindingCells,
  'rbac.authorization.k8s.io/clusterrolebindings': bindingCells,
  'admissionregistration.k8s.io/validatingwebhookconfigurations': webhookCells,
  'admissionregistration.k8s.io/mutatingwebhookconfigurations': webhookCells,
  'admissionregistration.k8s.io/validatingadmissionpolicies': policyCells,
  'admissionregistration.k8s.io/mutatingadmissionpolicies': policyCells,
  'admissionregistration.k8s.io/validatingadmissionpolicybindings': policyBindingCells,
  'admissionregistration.k8s.io/mutatingadmissionpolicybindings': policyBindingCells,
  'flowcontrol.apiserver.k8s.io/flowschemas': (object: Schema) => {
    const { spec } = object
    const dangling = findCondition(object, 'Dangling')?.status ?? '?'
    return [
      name(object),
      spec?.priorityLevelConfiguration?.name ?? '',
      spec?.matchingPrecedence ?? 0,
      spec?.distinguisherMethod?.type ?? '<none>',
      age(object),
      dangling,
    ]
  },
  'flowcontrol.apiserver.k8s.io/prioritylevelconfigurations': (object: Level) => {
    const { type, limited } = object.spec ?? {}
    const queuing = limited?.limitResponse?.queuing
    const known = (value: number | undefined) => value ?? '<none>'
    return [
      name(object),
      type ?? '',
      known(limited?.nominalConcurrencyShares),
      known(queuing?.queues),
      known(queuing?.handSize),
      known(queuing?.queueLengthLimit),
      age(object),
    ]
  },
}

/** Picks the object whose name a list marks with "(default)". That depends on the other objects, so a single object has no mark. */
export const listDefaults: Readonly<Record<string, (objects: readonly KubeObject[]) => KubeObject | undefined>> = {
  'storage.k8s.io/storageclasses': (classes) => newestDefault(classes, defaultStorageClassAnnotations),
}

/** Lists whose rows are not in the order of their names. */
export const rowOrders: Readonly<Record<string, (a: never, b: never) => number>> = {
  'flowcontrol.apiserver.k8s.io/flowschemas': (a: Schema, b: Schema) =>
    (a.spec?.matchingPrecedence ?? 0) - (b.spec?.matchingPrecedence ?? 0) || (name(a) < name(b) ? -1 : 1),
}
