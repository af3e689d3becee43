/** Maps each kind to its defaulting function. A kind without an entry has no defaults. */
import { toBase64 } from '../codec/base64.js'
import { forgetEmptied, wasEmptied } from '../codec/emptied.js'
import { sharedParts } from '../structural/version-parts.js'
import { dropRoundTripAnnotations } from '../conversion/horizontal-pod-autoscaler.js'
import type { HorizontalPodAutoscaler } from '../types/autoscaling-v2.js'
import type {
  Endpoints,
  LimitRange,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodTemplate,
  ResourceQuota,
  Secret,
  Service,
} from '../types/core-v1.js'
import type { APIService } from '../types/apiregistration-v1.js'
import type { CustomResourceDefinition } from '../types/apiextensions-v1.js'
import type { EndpointSlice } from '../types/discovery-v1.js'
import type { IngressClass, NetworkPolicy } from '../types/networking-v1.js'
import type { ClusterRoleBinding } from '../types/rbac-v1.js'
import type { CSIDriver, StorageClass, VolumeAttachment } from '../types/storage-v1.js'
import type { DeviceClaim, ResourceClaim, ResourceClaimTemplate } from '../types/resource-v1.js'
import type { PriorityClass } from '../types/scheduling-v1.js'
import type { GroupVersionKind, UnknownObject } from '../object.js'
import { roundAmounts, roundRequirements } from './amounts.js'
import { defaultDisk, defaultPodSpec } from './pod.js'
import {
  defaultCronJob,
  defaultDaemonSet,
  defaultDeployment,
  defaultJob,
  defaultReplicaSet,
  defaultReplicationController,
  defaultStatefulSet,
  defaultTemplate,
} from './workloads.js'
import {
  defaultMutatingWebhooks,
  defaultPolicyBinding,
  defaultValidatingPolicy,
  defaultValidatingWebhooks,
} from './admissionregistration.js'
import { defaultFlowSchema, defaultPriorityLevel } from './flowcontrol.js'
import type { PodCertificateRequest } from '../types/certificates-v1.js'

type Defaulter = (object: never) => void

const defaulters: Readonly<Record<string, Defaulter>> = {
  '/v1/Pod': defaultPod,
  '/v1/PodTemplate': ({ template }: PodTemplate) => defaultTemplate(template),
  '/v1/ReplicationController': defaultReplicationController,
  '/v1/Service': defaultService,
  '/v1/Secret': defaultSecret,
  '/v1/Namespace': defaultNamespace,
  '/v1/Node': defaultNode,
  '/v1/PersistentVolume': defaultPersistentVolume,
  '/v1/PersistentVolumeClaim': defaultPersistentVolumeClaim,
  '/v1/ResourceQuota': defaultResourceQuota,
  '/v1/Endpoints': defaultEndpoints,
  '/v1/LimitRange': defaultLimitRange,
  'storage.k8s.io/v1/VolumeAttachment': defaultVolumeAttachment,
  'apps/v1/Deployment': defaultDeployment,
  'apps/v1/ReplicaSet': defaultReplicaSet,
  'apps/v1/StatefulSet': defaultStatefulSet,
  'apps/v1/DaemonSet': defaultDaemonSet,
  'batch/v1/Job': defaultJob,
  'batch/v1/CronJob': defaultCronJob,
  'autoscaling/v1/HorizontalPodAutoscaler': (object: { spec?: { minReplicas?: number } }) => {
    if (object.spec) object.spec.minReplicas ??= 1
  },
  'autoscaling/v2/HorizontalPodAutoscaler': defaultAutoscaler,
  'discovery.k8s.io/v1/EndpointSlice': defaultEndpointSlice,
  'networking.k8s.io/v1/IngressClass': ({ spec }: IngressClass) => {
    if (spec?.parameters) spec.parameters.scope ??= 'Cluster'
  },
  'networking.k8s.io/v1/NetworkPolicy': defaultNetworkPolicy,
  'rbac.authorization.k8s.io/v1/RoleBinding': defaultBinding,
  'rbac.authorization.k8s.io/v1/ClusterRoleBinding': defaultBinding,
  'storage.k8s.io/v1/StorageClass': defaultStorageClass,
  'storage.k8s.io/v1/CSIDriver': defaultCsiDriver,
  'resource.k8s.io/v1/ResourceClaim': ({ spec, status }: ResourceClaim) => {
    defaultDevices(spec?.devices)
    status?.allocation?.devices?.results?.forEach(defaultTolerations)
  },
  'resource.k8s.io/v1/ResourceClaimTemplate': ({ spec }: ResourceClaimTemplate) => defaultDevices(spec?.spec?.devices),
  'certificates.k8s.io/v1/PodCertificateRequest': ({ spec }: PodCertificateRequest) => {
    if (spec) spec.maxExpirationSeconds ??= 86_400
  },
  'scheduling.k8s.io/v1/PriorityClass': (object: PriorityClass) => {
    object.preemptionPolicy ??= 'PreemptLowerPriority'
  },
  'authentication.k8s.io/v1/TokenRequest': ({ spec }: { spec?: { expirationSeconds?: number } }) => {
    if (spec) spec.expirationSeconds ??= 3600
  },
  'apiextensions.k8s.io/v1/CustomResourceDefinition': defaultCustomResourceDefinition,
  'apiregistration.k8s.io/v1/APIService': ({ spec }: APIService) => {
    if (spec?.service) spec.service.port ??= 443
  },
  'admissionregistration.k8s.io/v1/ValidatingWebhookConfiguration': defaultValidatingWebhooks,
  'admissionregistration.k8s.io/v1/MutatingWebhookConfiguration': defaultMutatingWebhooks,
  'admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy': defaultValidatingPolicy,
  'admissionregistration.k8s.io/v1/MutatingAdmissionPolicy': defaultValidatingPolicy,
  'admissionregistration.k8s.io/v1/ValidatingAdmissionPolicyBinding': defaultPolicyBinding,
  'admissionregistration.k8s.io/v1/MutatingAdmissionPolicyBinding': defaultPolicyBinding,
  'flowcontrol.apiserver.k8s.io/v1/FlowSchema': defaultFlowSchema,
  'flowcontrol.apiserver.k8s.io/v1/PriorityLevelConfiguration': defaultPriorityLevel,
}

const none = () => undefined

function defaultPod({ spec, status }: Pod): void {
  if (spec) defaultPodSpec(spec, true)
  if (spec && (spec.terminationGracePeriodSeconds ?? 0) < 0) spec.terminationGracePeriodSeconds = 1
  // The legacy field podIP wins if it differs from podIPs[0].
  if (status?.podIP && status.podIPs?.[0]?.ip !== status.podIP) status.podIPs = [{ ip: status.podIP }]
  else if (status?.podIPs?.[0]?.ip) status.podIP = status.podIPs[0].ip
  if (!status) return
  for (const each of [[status], status.initContainerStatuses, status.containerStatuses, status.ephemeralContainerStatuses])
    for (const { allocatedResources, resources } of each ?? []) {
      roundAmounts(allocatedResources)
      roundRequirements(resources)
    }
}

function defaultDevices(claim: DeviceClaim | undefined): void {
  for (const request of claim?.requests ?? [])
    for (const one of [request.exactly, ...(request.firstAvailable ?? [])]) {
      if (!one) continue
      if (!one.allocationMode) one.allocationMode = 'ExactCount'
      if (one.allocationMode === 'ExactCount' && !one.count) one.count = 1
      defaultTolerations(one)
    }
}

function defaultTolerations({ tolerations }: { tolerations?: { operator?: string }[] }): void {
  for (const toleration of tolerations ?? []) if (!toleration.operator) toleration.operator = 'Equal'
}

export function defaulterOf(of: GroupVersionKind): (object: UnknownObject) => void {
  return (defaulters[`${of.group}/${of.version}/${of.kind}`] as ((object: UnknownObject) => void) | undefined) ?? none
}

function defaultService({ spec, status }: Service): void {
  if (!spec) return
  if (spec.type === 'LoadBalancer') for (const ingress of status?.loadBalancer?.ingress ?? []) if (ingress.ip) ingress.ipMode ??= 'VIP'
  spec.sessionAffinity ??= 'None'
  if (spec.sessionAffinity === 'None') delete spec.sessionAffinityConfig
  if (spec.sessionAffinity === 'ClientIP') {
    spec.sessionAffinityConfig ??= {}
    spec.sessionAffinityConfig.clientIP ??= {}
    spec.sessionAffinityConfig.clientIP.timeoutSeconds ??= 10800
  }
  spec.type ??= 'ClusterIP'
  for (const port of spec.ports ?? []) {
    port.protocol ??= 'TCP'
    if (port.targetPort === undefined || port.targetPort === 0 || port.targetPort === '') port.targetPort = port.port
  }
  const outside = spec.type === 'NodePort' || spec.type === 'LoadBalancer'
  if (outside || (spec.type === 'ClusterIP' && (spec.externalIPs?.length ?? 0) > 0)) spec.externalTrafficPolicy ??= 'Cluster'
  if (outside || spec.type === 'ClusterIP') spec.internalTrafficPolicy ??= 'Cluster'
  if (spec.type === 'LoadBalancer') spec.allocateLoadBalancerNodePorts ??= true
}

function defaultSecret(secret: Secret): void {
  secret.type ??= 'Opaque'
  mergeStringData(secret)
}

/** stringData is write-only and ends up in data. */
function mergeStringData(secret: Secret): void {
  const { stringData } = secret
  if (!stringData) return
  const data: Record<string, string> = { ...secret.data }
  for (const [key, text] of Object.entries(stringData)) {
    const value = toBase64(new TextEncoder().encode(text))
    Object.defineProperty(data, key, { value, enumerable: true, configurable: true, writable: true })
  }
  if (Object.keys(data).length > 0) secret.data = data
  delete secret.stringData
}

function defaultNamespace(namespace: Namespace): void {
  const { name } = namespace.metadata
  if (name) namespace.metadata.labels = { ...namespace.metadata.labels, 'kubernetes.io/metadata.name': name }
  namespace.status ??= {}
  namespace.status.phase ??= 'Active'
}

function defaultNode({ spec, status }: Node): void {
  // The legacy field podCIDR wins if it differs from podCIDRs[0].
  if (spec?.podCIDR && spec.podCIDRs?.[0] !== spec.podCIDR) spec.podCIDRs = [spec.podCIDR]
  if (spec?.podCIDRs?.[0] && !spec.podCIDR) spec.podCIDR = spec.podCIDRs[0]
  roundAmounts(status?.capacity)
  roundAmounts(status?.allocatable)
  // An empty map gets its default only in the second pass, so that its writer does not own the default.
  if (status && wasEmptied(status, 'allocatable')) forgetEmptied(status, ['allocatable'])
  else if (status?.capacity && !status.allocatable) status.allocatable = { ...status.capacity }
}

function defaultPersistentVolume({ spec, status }: PersistentVolume): void {
  if (status) status.phase ??= 'Pending'
  if (!spec) return
  roundAmounts(spec.capacity)
  spec.persistentVolumeReclaimPolicy ??= 'Retain'
  spec.volumeMode ??= 'Filesystem'
  defaultDisk(spec)
}

function defaultVolumeAttachment({ spec }: VolumeAttachment): void {
  const volume = spec?.source?.inlineVolumeSpec
  if (!volume) return
  roundAmounts(volume.capacity)
  defaultDisk(volume)
}

function defaultPersistentVolumeClaim({ spec, status }: PersistentVolumeClaim): void {
  if (spec) spec.volumeMode ??= 'Filesystem'
  roundRequirements(spec?.resources)
  if (!status) return
  status.phase ??= 'Pending'
  roundAmounts(status.capacity)
  roundAmounts(status.allocatedResources)
}

function defaultResourceQuota({ spec, status }: ResourceQuota): void {
  for (const amounts of [spec?.hard, status?.hard, status?.used]) roundAmounts(amounts)
}

function defaultEndpoints({ subsets }: Endpoints): void {
  for (const subset of subsets ?? []) for (const port of subset.ports ?? []) port.protocol ??= 'TCP'
}

/** For containers, `default` falls back to `max`, and `defaultRequest` falls back to `default` and then `min`. */
function defaultLimitRange({ spec }: LimitRange): void {
  for (const limit of spec?.limits ?? []) {
    for (const name of ['max', 'min', 'default', 'defaultRequest', 'maxLimitRequestRatio'] as const) roundAmounts(limit[name])
    if (limit.type !== 'Container') continue
    forgetEmptied(limit, ['default', 'defaultRequest'])
    const byDefault = { ...limit.max, ...limit.default }
    const byRequest = { ...limit.min, ...byDefault, ...limit.defaultRequest }
    if (Object.keys(byDefault).length) limit.default = byDefault
    if (Object.keys(byRequest).length) limit.defaultRequest = byRequest
  }
}

function defaultAutoscaler(autoscaler: HorizontalPodAutoscaler): void {
  const { spec } = autoscaler
  dropRoundTripAnnotations(autoscaler)
  defaultBehavior(autoscaler)
  if (!spec) return
  spec.minReplicas ??= 1
  const cpu = { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 80 } } }
  if (!spec.metrics?.length) spec.metrics = [cpu]
}

/** Completes a partial behavior (KEP-853). If behavior is unset, the controller uses its own defaults. */
function defaultBehavior({ spec }: HorizontalPodAutoscaler): void {
  const behavior = spec?.behavior
  if (!behavior) return
  const percent = { type: 'Percent', value: 100, periodSeconds: 15 }
  const up = { stabilizationWindowSeconds: 0, selectPolicy: 'Max', policies: [{ type: 'Pods', value: 4, periodSeconds: 15 }, percent] }
  behavior.scaleUp = { ...up, ...behavior.scaleUp }
  behavior.scaleDown = { selectPolicy: 'Max', policies: [{ ...percent }], ...behavior.scaleDown }
}

function defaultEndpointSlice(slice: EndpointSlice): void {
  for (const port of slice.ports ?? []) {
    port.name ??= ''
    port.protocol ??= 'TCP'
  }
}

function defaultNetworkPolicy({ spec }: NetworkPolicy): void {
  if (!spec) return
  spec.policyTypes ??= (spec.egress?.length ?? 0) > 0 ? ['Ingress', 'Egress'] : ['Ingress']
  for (const rule of [...(spec.ingress ?? []), ...(spec.egress ?? [])]) for (const port of rule.ports ?? []) port.protocol ??= 'TCP'
}

const rbacGroup = 'rbac.authorization.k8s.io'
function defaultBinding({ roleRef, subjects }: ClusterRoleBinding): void {
  if (roleRef && !roleRef.apiGroup) roleRef.apiGroup = rbacGroup
  for (const subject of subjects ?? [])
    if (!subject.apiGroup && (subject.kind === 'User' || subject.kind === 'Group')) subject.apiGroup = rbacGroup
}

function defaultStorageClass(object: StorageClass): void {
  object.reclaimPolicy ??= 'Delete'
  object.volumeBindingMode ??= 'Immediate'
}

function defaultCsiDriver({ spec }: CSIDriver): void {
  if (!spec) return
  spec.attachRequired ??= true
  spec.podInfoOnMount ??= false
  spec.storageCapacity ??= false
  spec.fsGroupPolicy ??= 'ReadWriteOnceWithFSType'
  spec.volumeLifecycleModes ??= ['Persistent']
  spec.requiresRepublish ??= false
  spec.seLinuxMount ??= false
  spec.preventPodSchedulingIfMissing ??= false
}

/** If a part is equal in all versions, Kubernetes keeps only the first version's, and so ignores the empty fields of the others. */
function shareEqualParts(versions: CustomResourceDefinition['spec']['versions']): void {
  const shared = sharedParts(versions)
  for (const version of versions) Object.assign(version, shared)
  const [first = {}, ...others] = versions
  const lists = (['additionalPrinterColumns', 'selectableFields'] as const).filter(
    (name) => !wasEmptied(first, name) && versions.every((version) => !version[name]),
  )
  for (const version of others) forgetEmptied(version, lists)
}

function defaultCustomResourceDefinition({ spec, status }: CustomResourceDefinition): void {
  const storage = spec?.versions?.find((version) => version.storage)
  if (status && storage && !status.storedVersions?.length) status.storedVersions = [storage.name]
  shareEqualParts(spec?.versions ?? [])
  if (!spec?.names) return
  if (!spec.names.singular) spec.names.singular = (spec.names.kind ?? '').toLowerCase()
  if (!spec.names.listKind && spec.names.kind) spec.names.listKind = `${spec.names.kind}List`
  spec.conversion ??= { strategy: 'None' }
  // Kubernetes stores only the fields of `webhook`, so an empty one is lost.
  if (Object.values(spec.conversion.webhook ?? {}).every((value) => value === null)) delete spec.conversion.webhook
  const service = spec.conversion.webhook?.clientConfig?.service
  if (service) service.port ??= 443
}
