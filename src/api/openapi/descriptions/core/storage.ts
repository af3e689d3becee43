import type { Descriptions } from '../description.js'
import { condition } from '../shared.js'

const requirements = {
  limits: 'Maximum size of the volume, under the key storage.',
  requests: 'Minimum size of the volume, under the key storage, such as storage: 10Gi.',
}

export const storage = (): Descriptions => ({
  PersistentVolume: [
    'Storage in the cluster that outlives the pods that use it. An administrator creates a PersistentVolume (PV), or a StorageClass provisions one for a PersistentVolumeClaim.',
    {
      spec: 'Capacity, access modes and backing storage of the volume.',
      status: 'Observed state of the volume, including whether it is bound.',
    },
  ],
  PersistentVolumeStatus: [
    'The observed state of a PersistentVolume.',
    {
      phase:
        'Phase of the volume: Pending, Available (not yet bound), Bound, Released (its PersistentVolumeClaim was deleted) or Failed (it could not be reclaimed).',
      message: "Human-readable explanation of the volume's phase.",
      reason: 'Machine-readable reason why the volume failed, in CamelCase.',
      lastPhaseTransitionTime: 'Time when the phase last changed.',
    },
  ],
  PersistentVolumeClaim: [
    'A request for storage. A PersistentVolumeClaim (PVC) is bound to a matching PersistentVolume, or to one that is provisioned for it. Pods refer to the PVC by name.',
    {
      spec: 'Size, access modes and class of the requested storage.',
      status: 'Observed state of the PVC and of the volume that is bound to it.',
    },
  ],
  PersistentVolumeClaimSpec: [
    'The storage that a PersistentVolumeClaim (PVC) requests. After the PVC is bound, you can only expand it or change volumeAttributesClassName.',
    {
      accessModes:
        'Access modes that the volume must support: ReadWriteOnce (one node), ReadWriteOncePod (one pod), ReadOnlyMany or ReadWriteMany (many nodes).',
      selector: 'Label selector that limits the PersistentVolumes that the PVC can bind to.',
      resources: 'Requested size of the volume.',
      volumeName: 'Name of the PersistentVolume that the PVC is bound to. Set it yourself to request a specific volume.',
      storageClassName:
        'Name of the StorageClass to use. If unset, the default StorageClass is used. An empty string matches only volumes that have no class.',
      volumeMode: 'How pods use the volume: Filesystem (default), or Block for a raw block device.',
      dataSource: 'VolumeSnapshot or PVC in the same namespace from which to populate the new volume.',
      dataSourceRef:
        'Object from which to populate the new volume. Unlike dataSource, it can refer to any kind that a volume populator supports.',
      volumeAttributesClassName:
        'Name of the VolumeAttributesClass that sets properties of the volume, such as throughput. You can change it after the PVC is bound.',
    },
  ],
  VolumeResourceRequirements: ['The size requirements of a volume.', requirements],
  PersistentVolumeClaimStatus: [
    'The observed state of a PersistentVolumeClaim (PVC).',
    {
      healthStatus: 'Health of the volume, as its CSI driver reports it. The feature is off, so the API server drops this field.',

      phase: 'Phase of the PVC: Pending, Bound, or Lost if its PersistentVolume no longer exists.',
      accessModes: 'Access modes of the bound volume: ReadWriteOnce, ReadWriteOncePod, ReadOnlyMany or ReadWriteMany.',
      capacity: 'Actual size of the bound volume.',
      conditions: 'Conditions that report the progress of resizing or modifying the volume.',
      allocatedResources:
        'Size that is allocated to the PVC, including any expansion in progress. Storage quota counts the larger of this size and the request.',
      allocatedResourceStatuses: 'Progress of a volume expansion, by resource name.',
      currentVolumeAttributesClassName: 'Name of the VolumeAttributesClass that is currently applied to the volume.',
      modifyVolumeStatus: 'Progress of a change to another VolumeAttributesClass. Unset if no change is in progress.',
    },
  ],
  PersistentVolumeClaimCondition: [
    'A status condition of a PersistentVolumeClaim, such as Resizing.',
    { ...condition, lastProbeTime: 'Time when the condition was last checked.' },
  ],
  ModifyVolumeStatus: [
    "The progress of a change to a volume's VolumeAttributesClass.",
    {
      targetVolumeAttributesClassName: 'Name of the VolumeAttributesClass that is being applied.',
      status:
        'State of the change: Pending (for example, the class does not exist), InProgress, or Infeasible (the CSI driver rejected the change).',
    },
  ],
  PersistentVolumeClaimTemplate: [
    'A template for the PersistentVolumeClaim (PVC) of an ephemeral volume.',
    { metadata: 'Labels and annotations for the generated PVC.', spec: 'Spec for the generated PVC.' },
  ],
  PodVolumeStatus: [
    'The state of one volume of a pod.',
    {
      name: 'Name of the volume in the pod.',
      healthStatus: 'Health of the volume, as its CSI driver reports it.',
      hostPhase: 'State of the volume on the node: Pending, HostMounted or Unmounting.',
    },
  ],
  VolumeHealthCondition: [
    'A problem of a volume.',
    { status: 'Kind of problem.', reason: 'Machine-readable cause of the problem.', message: 'Human-readable description of the problem.' },
  ],
  VolumeHealthStatus: [
    'The health of a volume.',
    { healthConditions: 'Problems that the CSI driver reports.', lastTransitionTime: 'Time when the conditions last changed.' },
  ],
})
