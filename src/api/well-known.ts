/** Names that the API gives meaning to: labels, annotations, taints and namespaces shared by several components. */

export const hostnameLabel = 'kubernetes.io/hostname'
export const osLabel = 'kubernetes.io/os'
export const archLabel = 'kubernetes.io/arch'
/** Kubelets still set these beta labels for old clients. */
export const betaOsLabel = 'beta.kubernetes.io/os'
export const betaArchLabel = 'beta.kubernetes.io/arch'
export const controlPlaneLabel = 'node-role.kubernetes.io/control-plane'

/** The prefix of a node's user name. The user is in the group `system:nodes`. */
export const nodeUserPrefix = 'system:node:'

export const notReadyTaint = 'node.kubernetes.io/not-ready'
export const unreachableTaint = 'node.kubernetes.io/unreachable'
export const unschedulableTaint = 'node.kubernetes.io/unschedulable'

/** The namespace of the heartbeat Leases, each named after its node (KEP-589). */
export const nodeLeaseNamespace = 'kube-node-lease'

/** The source of a static pod or its mirror pod, such as "file" or "api". */
export const configSourceAnnotation = 'kubernetes.io/config.source'
export const configHashAnnotation = 'kubernetes.io/config.hash'
export const configSeenAnnotation = 'kubernetes.io/config.seen'
/** Marks the mirror of a static pod; its value is the hash of the manifest that runs. */
export const configMirrorAnnotation = 'kubernetes.io/config.mirror'

/**
 * Protects a ResourceClaim until its devices are released. The scheduler adds it before allocating, and the resourceclaim controller
 * removes it with the allocation (KEP-4381).
 */
export const allocationFinalizer = 'resource.kubernetes.io/delete-protection'

/** This prefix plus a DeviceClass's name is the class's implicit extended resource (KEP-5004). */
export const deviceClassResourcePrefix = 'deviceclass.resource.kubernetes.io/'
/** Is "true" on a ResourceClaim that the scheduler created for a pod's extended resources (KEP-5004). */
export const extendedClaimAnnotation = 'resource.kubernetes.io/extended-resource-claim'

/** Either annotation, set to "true", marks the default StorageClass. The second is the beta name. */
export const defaultStorageClassAnnotations = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
] as const

/** A Node with this annotation (value "fake") is simulated by the fleet, as kwok does it. */
export const kwokNodeAnnotation = 'kwok.x-k8s.io/node'

/**
 * The "HOST:PORT" of the kubelet server for this node. Simulated nodes have addresses that nothing listens on, so the API server dials this
 * instead of status.addresses. Only a loopback host is honored, so a user who can annotate a Node cannot send the API server's credentials
 * elsewhere.
 */
export const kubeletEndpointAnnotation = 'quorate.dev/kubelet-endpoint'

/** Prefix of the annotations that script a simulated pod (docs/guides/simulation.md). */
export const simulationPrefix = 'sim.quorate.dev/'

/** With the value "container", a static pod of a Quorate component runs in the container runtime instead of the kubelet's process. */
export const runAsAnnotation = 'quorate.dev/run-as'

/** Marks a control plane manifest whose flags need no adaptation, whichever release its image tag names. */
export const currentFlagsAnnotation = 'quorate.dev/current-flags'

/** In a copy of a cluster, the UIDs of an object's owners that exist only in the source. The garbage collector keeps the object. */
export const uncopiedOwnersAnnotation = 'quorate.dev/uncopied-owners'
/** In a copy of a cluster, a time since which a Namespace has had its current Pod Security enforce labels. */
export const enforcedSinceAnnotation = 'quorate.dev/enforced-since'
/** The Pod Security Standard that a Namespace enforces, and its version. */
export const enforceLabel = 'pod-security.kubernetes.io/enforce'
export const enforceVersionLabel = 'pod-security.kubernetes.io/enforce-version'
/** In a copy of a cluster, the word in the settings of a StatefulSet or a pod that shows that its replicas vote, such as "raft". */
export const votingSettingAnnotation = 'quorate.dev/voting-setting'

export const zoneLabel = 'topology.kubernetes.io/zone'

export const serviceNameLabel = 'kubernetes.io/service-name'
/** The time of the change that caused an endpoints update. The network programming latency SLI starts there. */
export const triggerTimeAnnotation = 'endpoints.kubernetes.io/last-change-trigger-time'
export const ingressClassAnnotation = 'kubernetes.io/ingress.class'
export const deletionCostAnnotation = 'controller.kubernetes.io/pod-deletion-cost'

/** On a PVC, the node that the scheduler chose for its first pod. */
export const selectedNodeAnnotation = 'volume.kubernetes.io/selected-node'
/** On a PV, the provisioner that created it. */
export const provisionedByAnnotation = 'pv.kubernetes.io/provisioned-by'
/** Marks a PVC that has been bound. If its PV is missing later, the PVC is Lost. */
export const bindCompletedAnnotation = 'pv.kubernetes.io/bind-completed'
/** Marks a binding that the PV controller or the scheduler set and may undo. */
export const boundByControllerAnnotation = 'pv.kubernetes.io/bound-by-controller'
/** On a PVC, the provisioner that must create its PV. The beta annotation is set too. */
export const storageProvisionerAnnotation = 'volume.kubernetes.io/storage-provisioner'
export const betaStorageProvisionerAnnotation = 'volume.beta.kubernetes.io/storage-provisioner'
export const betaStorageClassAnnotation = 'volume.beta.kubernetes.io/storage-class'
/** The provisioner of a StorageClass whose volumes an administrator creates. */
export const noProvisioner = 'kubernetes.io/no-provisioner'

export const serviceAccountNameAnnotation = 'kubernetes.io/service-account.name'
export const enforceMountableSecretsAnnotation = 'kubernetes.io/enforce-mountable-secrets'
export const legacyTokenLastUsedLabel = 'kubernetes.io/legacy-token-last-used'
export const legacyTokenInvalidSinceLabel = 'kubernetes.io/legacy-token-invalid-since'

export const seccompPodAnnotation = 'seccomp.security.alpha.kubernetes.io/pod'
export const seccompContainerPrefix = 'container.seccomp.security.alpha.kubernetes.io/'
export const appArmorContainerPrefix = 'container.apparmor.security.beta.kubernetes.io/'
