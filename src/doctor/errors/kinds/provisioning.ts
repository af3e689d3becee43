/** The claims for which no volume is created or bound. */
import type { Rule } from './failure-kind.js'

const showClasses = 'kubectl get storageclasses'

export const provisioningRules: readonly Rule[] = [
  {
    id: 'no-storage-class',
    patterns: [
      /storageclass\.storage\.k8s\.io "(?<name>[\w.-]{1,253})" not found/,
      /no persistent volumes available for this claim and no storage class is set/,
    ],
    explain: (_, { name }) => ({
      cause: `gets no volume, because ${name ? `the StorageClass ${name} does not exist` : 'its claim has no StorageClass and no PersistentVolume fits'}`,
      remedy:
        'Set storageClassName to an existing class, install a provisioner with a default StorageClass, or create a PersistentVolume whose class, size and access modes fit.',
      commands: [showClasses],
    }),
  },
  {
    id: 'no-csi-driver',
    patterns: [
      /volume to be created,? either by (?:the )?external provisioner ["'](?<driver>[\w./-]{1,200})["']/,
      /driver name (?<driver>[\w.-]{1,200}) not found in the list of registered CSI drivers/,
      /CSINode \S+ does not contain driver (?<driver>[\w.-]{1,200})/,
      /waiting for external-attacher of (?<driver>[\w.-]{1,200}) CSI driver/,
    ],
    canPass: true,
    explain: (_, { driver }) => ({
      cause: `waits for the storage driver ${driver}, which is not installed or does not work`,
      remedy:
        "Install the driver. If it is installed, read the logs of its pods, and check their permissions at the storage provider and their path of the kubelet's directory.",
      commands: ['kubectl get csidrivers', showClasses],
    }),
  },
  {
    id: 'access-mode-unsupported',
    patterns: [
      /invalid AccessModes|[Oo]nly support ReadWriteOnce|MULTI_NODE_MULTI_WRITER.{0,60}not supported|[Vv]olume capabilit(?:y|ies) not supported/,
      /multi node access modes are only supported|specified multi writer with mount access type/,
    ],
    explain: () => ({
      cause: 'gets no volume, because its StorageClass does not support the access mode of its claim',
      remedy:
        'Create the PVC again with ReadWriteOnce. If pods on several nodes must share it, use a StorageClass for a network file system, such as NFS or CephFS.',
      commands: [showClasses],
    }),
  },
  {
    id: 'claim-selector',
    patterns: [/[Ss]elector is not supported/],
    explain: () => ({
      cause: 'gets no volume, because provisioners do not serve a claim with a selector',
      remedy:
        'Recreate the PVC without its selector. To bind an existing volume by its labels, set storageClassName to that of the volume instead.',
    }),
  },
  {
    id: 'volume-mismatch',
    patterns: [/Cannot bind to requested volume "|volume "\S+" already bound to a different claim/],
    explain: ({ line }) => ({
      cause: 'names a PersistentVolume that does not fit its claim, or that belongs to another claim',
      remedy: line.includes('different claim')
        ? 'Use another volume. If the earlier claim was deleted and its data should be reused, remove claimRef from the PersistentVolume.'
        : 'Create the PVC again with the storageClassName, accessModes and volumeMode of the volume, and at most its size. For a volume without a class, set storageClassName: "".',
      commands: ['kubectl get persistentvolumes'],
    }),
  },
  {
    id: 'no-provisioner',
    patterns: [/no (?:provisionable )?volume plugin matched/],
    explain: () => ({
      cause: 'gets no volume, because its StorageClass has no provisioner that can create one',
      remedy: 'Create a PersistentVolume with that storageClassName yourself, or use the StorageClass of an installed CSI driver.',
      commands: [showClasses],
    }),
  },
  {
    id: 'self-link',
    patterns: [/selfLink was empty/],
    explain: () => ({
      cause: 'depends on a controller that needs the field selfLink, which Kubernetes has not set since 1.20',
      remedy: 'Upgrade that controller. Replace nfs-client-provisioner with nfs-subdir-external-provisioner.',
    }),
  },
  {
    id: 'provisioner-waits',
    patterns: [/failed to provision volume.{0,300}(?:DeadlineExceeded|operation with the given Volume ID \S+ already exists)/],
    canPass: true,
    explain: () => ({
      cause: 'gets no volume, because the CSI driver gets no response from the storage system',
      remedy:
        "Let the driver's controller pod reach the storage system or the cloud's API, and correct their address and credentials in its configuration. Its log has the request that fails.",
      commands: [showClasses],
    }),
  },
]
