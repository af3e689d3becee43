import type { Descriptions } from './description.js'
import { groupScheduling } from './pod-groups.js'
import { condition } from './shared.js'

const observedGeneration = 'The metadata.generation that this status reflects.'
const minReadySeconds = 'Seconds that a new pod must stay ready before it counts as available. Defaults to 0.'
const revisionHistoryLimit = 'Number of old revisions to keep for rollbacks. Defaults to 10.'
const collisionCount =
  'Number of hash collisions between revision names. The controller uses it to generate a unique name for the next revision.'
const template = 'Template from which the controller creates pods.'
const selector = 'Label selector for the pods that the controller manages. Must match the labels of the pod template. Immutable.'

export const apps = (): Descriptions => ({
  Deployment: [
    'Keeps a specified number of identical pods running, and rolls out new pods when the pod template changes.',
    {
      spec: 'Desired state of the Deployment: its pod template, replica count and update strategy.',
      status: 'Observed replica counts and rollout progress of the Deployment.',
    },
  ],
  DeploymentSchedulingConfiguration: ['Settings for scheduling the pods of a Deployment as a group.', groupScheduling],
  DeploymentSpec: [
    'The desired state of a Deployment.',
    {
      replicas: 'Desired number of pods. Defaults to 1.',
      selector,
      template,
      scheduling: 'Schedules the pods as a group. Dropped, because the WorkloadWithDeployment feature gate is off.',
      strategy: 'How the Deployment replaces old pods when the pod template changes.',
      minReadySeconds,
      revisionHistoryLimit,
      paused: 'Whether rollouts are paused. While this field is true, changes to the pod template are not rolled out.',
      progressDeadlineSeconds:
        'Seconds without progress after which the Deployment reports ProgressDeadlineExceeded. The controller keeps trying to finish the rollout. Defaults to 600.',
    },
  ],
  DeploymentStrategy: [
    'The update strategy of a Deployment.',
    {
      type: 'How to replace pods. RollingUpdate (default) replaces them gradually. Recreate terminates all old pods before it creates new ones.',
      rollingUpdate: 'Limits on unavailable and extra pods during a rolling update. Allowed only if type is RollingUpdate.',
    },
  ],
  RollingUpdateDeployment: [
    'The rolling update settings of a Deployment. maxUnavailable and maxSurge cannot both be 0.',
    {
      maxUnavailable:
        'Maximum number of unavailable pods during a rolling update, as a count or as a percentage of replicas (rounded down). Defaults to 25%.',
      maxSurge:
        'Maximum number of pods in excess of replicas during a rolling update, as a count or as a percentage of replicas (rounded up). Defaults to 25%.',
    },
  ],
  DeploymentStatus: [
    'The observed state of a Deployment.',
    {
      observedGeneration,
      replicas: 'Number of pods across all revisions, excluding terminating pods.',
      updatedReplicas: 'Number of pods that use the current pod template.',
      readyReplicas: 'Number of pods that are ready.',
      availableReplicas: 'Number of pods that have been ready for at least minReadySeconds.',
      unavailableReplicas: 'Number of desired pods that are not available or have not been created yet.',
      terminatingReplicas: 'Number of pods that are terminating. They are not included in replicas.',
      conditions: 'Conditions of the Deployment: Available, Progressing and ReplicaFailure.',
      collisionCount,
    },
  ],
  DeploymentCondition: [
    'A status condition of a Deployment, such as Progressing.',
    { ...condition, lastUpdateTime: 'Time when the condition was last updated.' },
  ],
  ReplicaSet: [
    'Keeps a specified number of identical pods running. A Deployment usually manages the ReplicaSet. In that case, edit the Deployment instead.',
    {
      spec: 'Desired number of pods, and the template to create them from.',
      status: 'Observed replica counts and conditions of the ReplicaSet.',
    },
  ],
  ReplicaSetSpec: [
    'The desired state of a ReplicaSet.',
    {
      replicas: 'Desired number of pods. Defaults to 1.',
      minReadySeconds,
      selector,
      template,
    },
  ],
  ReplicaSetStatus: [
    'The observed state of a ReplicaSet.',
    {
      replicas: 'Number of pods that the ReplicaSet currently has, excluding terminating pods.',
      fullyLabeledReplicas: 'Number of pods that have all the labels of the pod template.',
      readyReplicas: 'Number of pods that are ready.',
      availableReplicas: 'Number of pods that have been ready for at least minReadySeconds.',
      terminatingReplicas: 'Number of pods that are terminating. They are not included in replicas.',
      observedGeneration,
      conditions: 'Conditions of the ReplicaSet. ReplicaFailure reports that pods could not be created or deleted.',
    },
  ],
  ReplicaSetCondition: ['A status condition of a ReplicaSet, such as ReplicaFailure.', condition],
  StatefulSet: [
    'Manages pods that need a stable identity. Each pod keeps its name and its own persistent volumes when it is replaced.',
    {
      spec: 'Desired state of the StatefulSet: its pod template, replica count and volume claim templates.',
      status: 'Observed replica counts and revisions of the StatefulSet.',
    },
  ],
  StatefulSetSpec: [
    'The desired state of a StatefulSet.',
    {
      replicas: 'Desired number of pods. Defaults to 1.',
      selector,
      template:
        'Template from which the controller creates pods. The pods are named after the StatefulSet and their ordinal, such as web-0 and web-1.',
      volumeClaimTemplates:
        'Templates for PersistentVolumeClaims (PVCs). Each pod gets its own PVC from each template, and the PVC outlives the pod.',
      serviceName: 'Name of the headless Service that provides DNS names for the pods. You must create this Service yourself.',
      podManagementPolicy:
        'How pods are created and deleted during scaling. OrderedReady (default) handles one pod at a time, and Parallel handles all pods concurrently. Updates follow updateStrategy instead.',
      updateStrategy: 'How the StatefulSet replaces pods when the pod template changes.',
      revisionHistoryLimit,
      minReadySeconds,
      persistentVolumeClaimRetentionPolicy:
        'Whether to delete the PersistentVolumeClaims from volumeClaimTemplates when the StatefulSet is deleted or scaled down. By default, they are retained.',
      ordinals: 'How the pods of the StatefulSet are numbered.',
    },
  ],
  StatefulSetOrdinals: ["The numbering of a StatefulSet's pods.", { start: 'Ordinal of the first pod. Defaults to 0.' }],
  StatefulSetPersistentVolumeClaimRetentionPolicy: [
    'Controls whether a StatefulSet deletes the PersistentVolumeClaims (PVCs) that it no longer needs.',
    {
      whenDeleted: 'Action to take on the PVCs when the StatefulSet is deleted: Retain (default) or Delete.',
      whenScaled: 'Action to take on the PVCs of removed pods when the StatefulSet is scaled down: Retain (default) or Delete.',
    },
  ],
  StatefulSetUpdateStrategy: [
    'The update strategy of a StatefulSet.',
    {
      type: 'How to replace pods. RollingUpdate (default) replaces them from the highest ordinal to the lowest. Recreate deletes all old pods before it creates new ones. OnDelete replaces a pod only after you delete it.',
      rollingUpdate: 'Settings for a rolling update. Allowed only if type is RollingUpdate.',
    },
  ],
  RollingUpdateStatefulSetStrategy: [
    'The rolling update settings of a StatefulSet.',
    {
      partition: 'Lowest ordinal to update. Pods with a lower ordinal keep the previous pod template. Defaults to 0.',
      maxUnavailable:
        'Maximum number of unavailable pods during a rolling update, as a count or a percentage. Pods below the partition do not count. Defaults to 1.',
    },
  ],
  StatefulSetStatus: [
    'The observed state of a StatefulSet.',
    {
      observedGeneration,
      replicas: 'Number of pods that the StatefulSet currently has.',
      readyReplicas: 'Number of pods that are ready.',
      currentReplicas: 'Number of pods that use currentRevision.',
      updatedReplicas: 'Number of pods that use updateRevision.',
      currentRevision: 'Revision that the pods used before the rollout began. Equals updateRevision after the rollout completes.',
      updateRevision: 'Revision that corresponds to the current pod template.',
      collisionCount,
      conditions: 'Conditions of the StatefulSet. With the Recreate strategy, Progressing is True during an update and False after it.',
      availableReplicas: 'Number of pods that have been ready for at least minReadySeconds.',
    },
  ],
  StatefulSetCondition: ['A status condition of a StatefulSet.', condition],
  DaemonSet: [
    'Runs one copy of a pod on every eligible node.',
    {
      spec: 'Desired state of the DaemonSet: its pod template and update strategy.',
      status: 'Observed state of the DaemonSet, including the number of nodes that run its pod.',
    },
  ],
  DaemonSetSpec: [
    'The desired state of a DaemonSet.',
    {
      selector,
      template:
        'Template from which the controller creates pods. Its nodeSelector, node affinity and tolerations determine which nodes run a pod.',
      updateStrategy: 'How the DaemonSet replaces pods when the pod template changes.',
      minReadySeconds,
      revisionHistoryLimit,
    },
  ],
  DaemonSetUpdateStrategy: [
    'The update strategy of a DaemonSet.',
    {
      type: 'How to replace pods. RollingUpdate (default) replaces them automatically. OnDelete replaces a pod only after you delete it.',
      rollingUpdate: 'Settings for a rolling update. Used only if type is RollingUpdate.',
    },
  ],
  RollingUpdateDaemonSet: [
    'The rolling update settings of a DaemonSet. Exactly one of maxUnavailable and maxSurge must be 0.',
    {
      maxUnavailable:
        'Maximum number of nodes whose pod can be unavailable during a rolling update, as a count or a percentage (rounded up). Defaults to 1.',
      maxSurge:
        'Maximum number of nodes that can run a new pod alongside the old pod during a rolling update, as a count or a percentage (rounded up). Defaults to 0.',
    },
  ],
  DaemonSetStatus: [
    'The observed state of a DaemonSet.',
    {
      currentNumberScheduled: 'Number of eligible nodes that run the daemon pod.',
      numberMisscheduled: 'Number of nodes that run the daemon pod although they are not eligible.',
      desiredNumberScheduled: 'Number of nodes that should run the daemon pod.',
      numberReady: 'Number of eligible nodes whose daemon pod is ready.',
      observedGeneration,
      updatedNumberScheduled: 'Number of nodes whose daemon pod uses the current pod template.',
      numberAvailable: 'Number of eligible nodes whose daemon pod has been ready for at least minReadySeconds.',
      numberUnavailable: 'Number of eligible nodes that have no available daemon pod.',
      collisionCount,
      conditions: 'Conditions that controllers report for the DaemonSet.',
    },
  ],
  DaemonSetCondition: ['A status condition of a DaemonSet.', condition],
  ControllerRevision: [
    'A snapshot of the pod template of a StatefulSet or DaemonSet, used for updates and rollbacks. Controllers manage these objects, so do not edit them.',
    { data: 'Serialized state that the revision records. Immutable.', revision: 'Number of the revision. Higher numbers are newer.' },
  ],
})
