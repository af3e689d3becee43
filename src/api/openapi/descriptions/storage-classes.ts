import type { Descriptions } from './description.js'

export const storageClasses = (): Descriptions => ({
  StorageClass: [
    'A class of storage from which PersistentVolumes are dynamically provisioned. To make a class the default, set its storageclass.kubernetes.io/is-default-class annotation to "true".',
    {
      provisioner: 'Name of the provisioner that creates the volumes, usually a CSI driver.',
      parameters: 'Provisioner-specific settings for the volumes of this class.',
      reclaimPolicy: 'Action to take on a provisioned volume when its PersistentVolumeClaim is deleted: Delete (default) or Retain.',
      mountOptions: 'Mount options for the volumes of this class. They are not validated, so an invalid option causes the mount to fail.',
      allowVolumeExpansion: 'Whether users can expand a volume of this class by increasing the size of its PersistentVolumeClaim.',
      volumeBindingMode:
        'When volumes are provisioned and bound. Immediate (default) acts as soon as the PersistentVolumeClaim exists. WaitForFirstConsumer waits for a pod to use it, so that the volume is placed where the pod can run.',
      allowedTopologies: 'Topology domains, such as zones, in which volumes can be provisioned. If empty, there is no restriction.',
    },
  ],
  VolumeAttributesClass: [
    'A set of volume properties, such as throughput, that can be applied to a volume while it is in use.',
    {
      driverName: 'Name of the CSI driver that applies the properties. Immutable.',
      parameters:
        'Driver-specific volume properties. Immutable: to change the properties of a volume, switch its PersistentVolumeClaim to another class.',
    },
  ],
  CSIDriver: [
    'Describes a Container Storage Interface (CSI) driver that is installed in the cluster. The object has the same name as the driver.',
    { spec: 'Requirements and capabilities of the CSI driver.' },
  ],
  CSIDriverSpec: [
    'Controls how Kubernetes interacts with a CSI driver.',
    {
      attachRequired: 'Whether volumes must be attached to a node before they are mounted. Defaults to true. Immutable.',
      podInfoOnMount:
        "Whether the kubelet passes the pod's name, namespace, UID and ServiceAccount to the driver when it mounts a volume. Defaults to false.",
      volumeLifecycleModes:
        'Volume modes that the driver supports: Persistent (default) for PersistentVolumes, and Ephemeral for inline volumes in a pod spec.',
      storageCapacity:
        'Whether the driver publishes CSIStorageCapacity objects. If true, the scheduler places pods only on nodes with access to enough storage.',
      fsGroupPolicy:
        "When a pod's fsGroup is applied to the driver's volumes: ReadWriteOnceWithFSType (default, only ReadWriteOnce volumes with an fsType), File (always) or None (never).",
      tokenRequests: "Tokens for the pod's ServiceAccount that the kubelet passes to the driver when it mounts a volume.",
      requiresRepublish:
        'Whether the kubelet calls NodePublishVolume periodically, so that the driver can refresh the contents of mounted volumes. Defaults to false.',
      seLinuxMount: 'Whether the driver can mount volumes with an SELinux label as a mount option. Defaults to false.',
      nodeAllocatableUpdatePeriodSeconds:
        "Seconds between updates of the driver's volume limit on each node. Must be at least 10. If unset, the limit is read only when the driver registers.",
      serviceAccountTokenInSecrets:
        'Whether the kubelet passes the tokens from tokenRequests in the secrets field of the CSI request instead of in the volume context.',
      preventPodSchedulingIfMissing:
        "Whether the scheduler keeps pods that use the driver's volumes off nodes where the driver is not installed.",
    },
  ],
  TokenRequest: [
    'A ServiceAccount token that a CSI driver needs.',
    {
      audience: 'Intended recipient of the token. If empty, the token is for the API server.',
      expirationSeconds: 'Requested lifetime of the token, in seconds. Must be at least 600.',
    },
  ],
  CSINode: [
    'Lists the CSI drivers on a node. The object has the same name as the node, and the kubelet maintains it.',
    {
      status: 'Observed state of the CSI drivers on the node.',
      spec: 'CSI drivers that are installed on the node.',
    },
  ],
  CSINodeSpec: [
    'The CSI drivers on a node.',
    {
      drivers: "CSI drivers that have registered with the node's kubelet.",
      driverRegistrations:
        'CSI drivers whose controller supplies their node information. Dropped, because the CSIControllerGetNodeInfo feature gate is off.',
    },
  ],
  CSINodeDriverRegistration: [
    'The registration of a CSI driver with a kubelet.',
    { name: 'Name of the CSI driver.', nodeID: 'ID by which the CSI driver identifies the node.' },
  ],
  CSINodeDriver: [
    'A CSI driver that is installed on a node.',
    {
      name: 'Name of the CSI driver.',
      nodeID: 'ID by which the CSI driver identifies the node.',
      topologyKeys: 'Keys of the node labels that the driver uses to determine where a volume is accessible.',
      allocatable: "Limit on the number of the driver's volumes that the node can use.",
    },
  ],
  VolumeNodeResources: [
    'The volume limit of a CSI driver on a node.',
    { count: "Maximum number of the driver's volumes that the node can use at the same time. If unset, there is no limit." },
  ],
  CSIStorageCapacity: [
    'Reports the storage that is available for one StorageClass in one topology domain. The CSI driver maintains it, and the scheduler uses it to place pods.',
    {
      nodeTopology: 'Label selector for the nodes that can access the storage. If unset, no node can access it.',
      storageClassName: 'Name of the StorageClass that the capacity is available to.',
      capacity: 'Amount of storage that is available for new volumes.',
      maximumVolumeSize: 'Size of the largest single volume that can be created.',
    },
  ],
  VolumeAttachment: [
    'A request to attach a volume to a node.',
    { spec: 'Volume to attach, and the node to attach it to.', status: 'Result of the attach or detach operation.' },
  ],
  VolumeAttachmentSpec: [
    'The desired state of a VolumeAttachment.',
    {
      attacher: 'Name of the CSI driver that attaches the volume.',
      source: 'Volume to attach to the node.',
      nodeName: 'Name of the node to attach the volume to.',
    },
  ],
  VolumeAttachmentSource: [
    'The volume of a VolumeAttachment. Set exactly one field.',
    {
      persistentVolumeName: 'Name of the PersistentVolume to attach.',
      inlineVolumeSpec: "PersistentVolume spec that was translated from a pod's inline in-tree volume. Used only for CSI migration.",
    },
  ],
  VolumeAttachmentStatus: [
    'The observed state of a VolumeAttachment.',
    {
      attached: 'Whether the volume is attached to the node.',
      attachmentMetadata:
        'Information that the driver returned when it attached the volume. It is passed back to the driver when the volume is mounted.',
      attachError: 'Most recent error from attaching the volume, if any.',
      detachError: 'Most recent error from detaching the volume, if any.',
    },
  ],
  VolumeError: [
    'An error from attaching or detaching a volume.',
    {
      time: 'Time when the error occurred.',
      message: 'Human-readable description of the error. It can be logged, so it must not contain sensitive data.',
      errorCode: 'Numeric gRPC status code of the error.',
    },
  ],
  CSINodeStatus: [
    'The observed state of the CSI drivers on a node.',
    { storageHealth: "Health of each driver's storage. The feature is off, so the API server drops this field." },
  ],
  StorageHealth: [
    "The health of a CSI driver's storage on a node.",
    { name: 'Name of the CSI driver.', healthConditions: 'Problems that the CSI driver reports.' },
  ],
  StorageHealthCondition: [
    "A problem of a CSI driver's storage.",
    {
      status: 'Health of the storage.',
      reason: 'Machine-readable cause of the problem.',
      message: 'Human-readable description of the problem.',
      accessMode: 'Access mode that the problem affects.',
      volumeMode: 'Volume mode that the problem affects.',
      lastTransitionTime: 'Time when the problem was first reported.',
    },
  ],
})
