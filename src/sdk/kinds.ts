/** The type of every kind that the API server serves. */
export type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  MutatingWebhookConfiguration,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  ValidatingWebhookConfiguration,
} from '../api/types/admissionregistration-v1.js'
export type { CustomResourceDefinition } from '../api/types/apiextensions-v1.js'
export type { APIService } from '../api/types/apiregistration-v1.js'
export type { ControllerRevision, DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../api/types/apps-v1.js'
export type { SelfSubjectReview, TokenRequest, TokenReview } from '../api/types/authentication-v1.js'
export type {
  LocalSubjectAccessReview,
  SelfSubjectAccessReview,
  SelfSubjectRulesReview,
  SubjectAccessReview,
} from '../api/types/authorization-v1.js'
export type { HorizontalPodAutoscaler as HorizontalPodAutoscalerV1, Scale } from '../api/types/autoscaling-v1.js'
export type { HorizontalPodAutoscaler } from '../api/types/autoscaling-v2.js'
export type { CronJob, Job } from '../api/types/batch-v1.js'
export type { CertificateSigningRequest, ClusterTrustBundle, PodCertificateRequest } from '../api/types/certificates-v1.js'
export type { Lease } from '../api/types/coordination-v1.js'
export type {
  Binding,
  ComponentStatus,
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
export type { EndpointSlice } from '../api/types/discovery-v1.js'
export type { Event as EventsV1Event } from '../api/types/events-v1.js'
export type { FlowSchema, PriorityLevelConfiguration } from '../api/types/flowcontrol-v1.js'
export type { ObjectMeta, Status } from '../api/types/meta-v1.js'
export type { IPAddress, Ingress, IngressClass, NetworkPolicy, ServiceCIDR } from '../api/types/networking-v1.js'
export type { RuntimeClass } from '../api/types/node-v1.js'
export type { Eviction, PodDisruptionBudget } from '../api/types/policy-v1.js'
export type { ClusterRole, ClusterRoleBinding, Role, RoleBinding } from '../api/types/rbac-v1.js'
export type { DeviceClass, DeviceTaintRule, ResourceClaim, ResourceClaimTemplate, ResourceSlice } from '../api/types/resource-v1.js'
export type { PriorityClass } from '../api/types/scheduling-v1.js'
export type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  StorageClass,
  VolumeAttachment,
  VolumeAttributesClass,
} from '../api/types/storage-v1.js'
export type { StorageVersionMigration } from '../api/types/storagemigration-v1.js'
