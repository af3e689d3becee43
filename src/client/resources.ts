import type { KubeObject, TypedResource } from '../api/object.js'
import type {
  MutatingWebhookConfiguration,
  ValidatingAdmissionPolicy,
  ValidatingWebhookConfiguration,
} from '../api/types/admissionregistration-v1.js'
import type { CustomResourceDefinition } from '../api/types/apiextensions-v1.js'
import type { APIService } from '../api/types/apiregistration-v1.js'
import type { ControllerRevision, DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../api/types/apps-v1.js'
import type { HorizontalPodAutoscaler } from '../api/types/autoscaling-v2.js'
import type { CronJob, Job } from '../api/types/batch-v1.js'
import type { CertificateSigningRequest, ClusterTrustBundle, PodCertificateRequest } from '../api/types/certificates-v1.js'
import type { Lease } from '../api/types/coordination-v1.js'
import type {
  ConfigMap,
  Endpoints,
  Event,
  LimitRange,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodTemplate,
  ReplicationController,
  ResourceQuota,
  Secret,
  Service,
  ServiceAccount,
} from '../api/types/core-v1.js'
import type { EndpointSlice } from '../api/types/discovery-v1.js'
import type { IPAddress, Ingress, IngressClass, NetworkPolicy, ServiceCIDR } from '../api/types/networking-v1.js'
import type { RuntimeClass } from '../api/types/node-v1.js'
import type { PodDisruptionBudget } from '../api/types/policy-v1.js'
import type { ClusterRole, ClusterRoleBinding, Role, RoleBinding } from '../api/types/rbac-v1.js'
import type { DeviceClass, DeviceTaintRule, ResourceClaim, ResourceClaimTemplate, ResourceSlice } from '../api/types/resource-v1.js'
import type { PriorityClass } from '../api/types/scheduling-v1.js'
import type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  StorageClass,
  VolumeAttachment,
  VolumeAttributesClass,
} from '../api/types/storage-v1.js'
import type { StorageVersionMigration } from '../api/types/storagemigration-v1.js'

const of =
  (group: string, version: string) =>
  <T extends KubeObject>(resource: string): TypedResource<T> => ({ group, version, resource })
const core = of('', 'v1')
const apps = of('apps', 'v1')
const batch = of('batch', 'v1')
const rbac = of('rbac.authorization.k8s.io', 'v1')
const storage = of('storage.k8s.io', 'v1')
const networking = of('networking.k8s.io', 'v1')
const admission = of('admissionregistration.k8s.io', 'v1')
const dra = of('resource.k8s.io', 'v1')

/**
 * Identifies the common built-in resources, each with the type of its objects. Pass an entry to `Client.resource`.
 *
 * @example
 * const { items } = await cluster.client.resource(resources.pods).list({ namespace: 'default' })
 */
export const resources = {
  pods: core<Pod>('pods'),
  nodes: core<Node>('nodes'),
  namespaces: core<Namespace>('namespaces'),
  services: core<Service>('services'),
  endpoints: core<Endpoints>('endpoints'),
  configMaps: core<ConfigMap>('configmaps'),
  secrets: core<Secret>('secrets'),
  serviceAccounts: core<ServiceAccount>('serviceaccounts'),
  events: core<Event>('events'),
  replicationControllers: core<ReplicationController>('replicationcontrollers'),
  resourceQuotas: core<ResourceQuota>('resourcequotas'),
  limitRanges: core<LimitRange>('limitranges'),
  persistentVolumes: core<PersistentVolume>('persistentvolumes'),
  persistentVolumeClaims: core<PersistentVolumeClaim>('persistentvolumeclaims'),
  podTemplates: core<PodTemplate>('podtemplates'),
  deployments: apps<Deployment>('deployments'),
  replicaSets: apps<ReplicaSet>('replicasets'),
  statefulSets: apps<StatefulSet>('statefulsets'),
  daemonSets: apps<DaemonSet>('daemonsets'),
  controllerRevisions: apps<ControllerRevision>('controllerrevisions'),
  jobs: batch<Job>('jobs'),
  cronJobs: batch<CronJob>('cronjobs'),
  leases: of('coordination.k8s.io', 'v1')<Lease>('leases'),
  endpointSlices: of('discovery.k8s.io', 'v1')<EndpointSlice>('endpointslices'),
  podDisruptionBudgets: of('policy', 'v1')<PodDisruptionBudget>('poddisruptionbudgets'),
  certificateSigningRequests: of('certificates.k8s.io', 'v1')<CertificateSigningRequest>('certificatesigningrequests'),
  clusterTrustBundles: of('certificates.k8s.io', 'v1')<ClusterTrustBundle>('clustertrustbundles'),
  podCertificateRequests: of('certificates.k8s.io', 'v1')<PodCertificateRequest>('podcertificaterequests'),
  storageVersionMigrations: of('storagemigration.k8s.io', 'v1')<StorageVersionMigration>('storageversionmigrations'),
  priorityClasses: of('scheduling.k8s.io', 'v1')<PriorityClass>('priorityclasses'),
  storageClasses: storage<StorageClass>('storageclasses'),
  csiNodes: storage<CSINode>('csinodes'),
  csiDrivers: storage<CSIDriver>('csidrivers'),
  csiStorageCapacities: storage<CSIStorageCapacity>('csistoragecapacities'),
  volumeAttachments: storage<VolumeAttachment>('volumeattachments'),
  volumeAttributesClasses: storage<VolumeAttributesClass>('volumeattributesclasses'),
  roles: rbac<Role>('roles'),
  roleBindings: rbac<RoleBinding>('rolebindings'),
  clusterRoles: rbac<ClusterRole>('clusterroles'),
  clusterRoleBindings: rbac<ClusterRoleBinding>('clusterrolebindings'),
  ipAddresses: networking<IPAddress>('ipaddresses'),
  serviceCidrs: networking<ServiceCIDR>('servicecidrs'),
  networkPolicies: networking<NetworkPolicy>('networkpolicies'),
  ingresses: networking<Ingress>('ingresses'),
  ingressClasses: networking<IngressClass>('ingressclasses'),
  horizontalPodAutoscalers: of('autoscaling', 'v2')<HorizontalPodAutoscaler>('horizontalpodautoscalers'),
  runtimeClasses: of('node.k8s.io', 'v1')<RuntimeClass>('runtimeclasses'),
  validatingAdmissionPolicies: admission<ValidatingAdmissionPolicy>('validatingadmissionpolicies'),
  validatingWebhookConfigurations: admission<ValidatingWebhookConfiguration>('validatingwebhookconfigurations'),
  mutatingWebhookConfigurations: admission<MutatingWebhookConfiguration>('mutatingwebhookconfigurations'),
  apiServices: of('apiregistration.k8s.io', 'v1')<APIService>('apiservices'),
  customResourceDefinitions: of('apiextensions.k8s.io', 'v1')<CustomResourceDefinition>('customresourcedefinitions'),
  deviceClasses: dra<DeviceClass>('deviceclasses'),
  deviceTaintRules: dra<DeviceTaintRule>('devicetaintrules'),
  resourceClaims: dra<ResourceClaim>('resourceclaims'),
  resourceClaimTemplates: dra<ResourceClaimTemplate>('resourceclaimtemplates'),
  resourceSlices: dra<ResourceSlice>('resourceslices'),
} as const
