/** The volumes that cannot be attached or mounted. */
import { describePod, showMounts } from './advice.js'
import type { Rule } from './failure-kind.js'

export const volumeRules: readonly Rule[] = [
  {
    id: 'volume-in-use',
    patterns: [
      /Multi-Attach error|RESOURCE_IN_USE_BY_ANOTHER_RESOURCE|VolumeInUse|rbd image \S+ is still being used|[Vv]olume \S+ (?:is )?(?:still|already) (?:mounted on|attached to) /,
    ],
    canPass: true,
    explain: () => ({
      cause: 'needs a ReadWriteOnce volume that is still attached to another node',
      remedy:
        'Set strategy.type: Recreate in the Deployment, so that the old pod stops first. Several replicas need a PVC each, or a ReadWriteMany volume. If the other node is down, wait for the volume to detach.',
      commands: ['kubectl get volumeattachments'],
    }),
  },
  {
    id: 'volume-detaching',
    patterns: [/volume attachment is being deleted/],
    canPass: true,
    explain: () => ({
      cause: 'needs a volume whose earlier attachment the CSI driver has not finished removing',
      remedy:
        "Fix the detachError in the status of its VolumeAttachment, or repair the driver's controller pod. Do not remove the finalizer unless the storage system shows the disk as detached.",
      commands: ['kubectl get volumeattachments'],
    }),
  },
  {
    id: 'volume-in-other-zone',
    patterns: [/InvalidVolume\.ZoneMismatch|not in the same (?:availability )?zone as/],
    explain: () => ({
      cause: 'needs a disk that is in another zone than its node',
      remedy:
        "Run the pod in the disk's zone, with a nodeAffinity on the PersistentVolume or a nodeSelector. For new volumes, use a StorageClass with volumeBindingMode: WaitForFirstConsumer.",
      commands: ['kubectl get nodes -L topology.kubernetes.io/zone'],
    }),
  },
  {
    id: 'disk-missing',
    patterns: [
      /InvalidVolume\.NotFound|AttachVolume\.Attach failed.{0,400}(?:code = NotFound|ResourceNotFound|disk\b.{0,200}(?:not|n't) (?:be )?f(?:ou|i)nd)/,
    ],
    explain: () => ({
      cause: 'needs a disk that the storage provider does not find',
      remedy:
        "Compare the disk's ID in the PersistentVolume with the disks in the cluster's account and zone. If the disk was deleted, restore it from a snapshot, and create a PersistentVolume and PVC for it.",
      commands: ['kubectl get persistentvolumes'],
    }),
  },
  {
    id: 'file-system-damaged',
    patterns: [/'fsck' found errors|UNEXPECTED INCONSISTENCY|bad superblock on \/dev\/|can't read superblock|Structure needs cleaning/],
    explain: () => ({
      cause: 'has a volume whose file system is damaged, or does not fit its fsType and mountOptions',
      remedy:
        'Correct fsType and mountOptions. If they are right, stop the pod, take a snapshot of the disk, and repair it with fsck or xfs_repair while it is not mounted.',
    }),
  },
  {
    id: 'device-busy',
    patterns: [/already mounted or .{0,200}busy|is apparently in use by the system/],
    explain: () => ({
      cause: 'cannot mount a disk that something else holds on the node, often multipathd',
      remedy:
        'If "multipath -l" lists the device and its storage does not use multipathing, add it to the blacklist in /etc/multipath.conf, and restart multipathd. Otherwise, unmount its earlier mount.',
      commands: ['lsblk'],
    }),
  },
  {
    id: 'no-iscsi',
    patterns: [/iscsiadm\b.{0,200}(?:not found|No such file|can ?not connect to iSCSI daemon)/i],
    explain: () => ({
      cause: 'cannot attach its volume, because the node has no working iSCSI initiator',
      remedy: 'Install open-iscsi or iscsi-initiator-utils on every node, and start iscsid.',
    }),
  },
  {
    id: 'sub-path',
    patterns: [/failed to (?:prepare subPath|create subPath directory) for volumeMount/],
    explain: (error) => ({
      cause: 'cannot start, because the kubelet cannot create or open the subPath of a volume',
      remedy:
        'Use a subPath that exists in the volume, or let root on the node write there, which root_squash on an NFS export prevents. If the volume was mounted again since the pod started, recreate the pod.',
      commands: [showMounts(error)],
    }),
  },
  {
    id: 'no-mount-helper',
    patterns: [/you might need a \/sbin\/mount\.<type> helper|unknown filesystem type '(?:nfs|cifs|glusterfs|ceph)/],
    explain: () => ({
      cause: 'cannot mount its volume, because the node lacks the mount helper for that file system',
      remedy:
        'Install it on every node: nfs-common or nfs-utils for NFS, and cifs-utils for SMB. If it is installed, check the mountOptions.',
    }),
  },
  {
    id: 'nfs-mount',
    patterns: [
      /mount\.nfs4?: (?<reason>.{0,200}(?:access denied|timed out|refused|No route|No such file|Failed to resolve|not supported))/,
    ],
    explain: (_, { reason = '' }) => ({
      cause: 'cannot mount its NFS volume',
      remedy: /denied|No such/.test(reason)
        ? "Correct the path, and export it to the addresses of the nodes, which mount it in the pod's place."
        : 'Let the nodes reach the server on port 2049, and check nfsvers in the mountOptions. The node mounts the volume, so it cannot resolve the name of a Service.',
    }),
  },
  {
    id: 'host-path',
    patterns: [
      /hostPath type check failed: (?<path>\/[\w./-]{1,200}) is not a (?<type>\w+)/,
      /hostPath (?<path>\/[\w./-]{1,200}) doesn't exist/,
      /NewMounter initialization failed.{0,300}path "(?<path>[\w./-]{1,200})" does not exist/,
    ],
    explain: (error, { path, type }) => ({
      cause: `needs the path ${path}, which ${type ? `is not a ${type}` : 'does not exist'} on its node`,
      remedy:
        'Create it on the node, or correct the path or type of the volume. In kind and minikube, the node is a container or virtual machine with its own files.',
      commands: [showMounts(error)],
    }),
  },
  {
    id: 'host-path-read-only',
    facts: ['read-only-files'],
    patterns: [/error while creating mount source path|failed to generate spec: failed to mkdir/],
    explain: (error) => ({
      cause: "cannot start, because its hostPath is in a read-only part of the node's file system",
      remedy: 'Use a PVC or an emptyDir instead, or a hostPath in a writable directory, such as one under /var.',
      commands: [showMounts(error)],
    }),
  },
  {
    id: 'mount-not-shared',
    patterns: [/but it is not a shared (?:or slave )?mount/],
    explain: () => ({
      cause: 'cannot start, because it has mountPropagation on a path that is a private mount on its node',
      remedy: 'Remove mountPropagation from the volumeMount, or run "mount --make-rshared" on the node for the mount that the error names.',
    }),
  },
  {
    id: 'file-over-directory',
    patterns: [/mount a directory onto a file|error mounting .{0,600}not a directory/],
    explain: (error) => ({
      cause: 'cannot start, because a volumeMount puts a directory over a file, or a file over a directory',
      remedy: 'To mount one file, set mountPath to its full path, and subPath to an existing key of the ConfigMap or Secret.',
      commands: [showMounts(error)],
    }),
  },
  {
    id: 'nested-mount',
    facts: ['read-only-files'],
    patterns: [/error mounting .{0,600}to rootfs at "(?<path>[\w./-]{1,200})"/],
    explain: (error, { path }) => ({
      cause: `cannot start, because the mountPath ${path} is inside a read-only volume`,
      remedy:
        'Move one of the two mounts, or combine ConfigMaps and Secrets in one projected volume. A mount at /run/secrets or /var/run/secrets covers the token of the ServiceAccount.',
      commands: [showMounts(error)],
    }),
  },
  {
    id: 'smb-mount',
    patterns: [/mount error\(13\)/],
    explain: () => ({
      cause: 'cannot mount its SMB share, which denies access',
      remedy: "Correct the account and key in the volume's Secret, and allow the network of the nodes at the storage server.",
    }),
  },
  {
    id: 'mount-timeout',
    isGeneral: true,
    patterns: [/Unable to (?:attach or )?mount volumes.{0,1200}(?:timed out|timeout expired|deadline exceeded)/],
    canPass: true,
    explain: (error) => ({
      cause: 'waits for a volume that is not attached or mounted in time',
      remedy:
        "An earlier event or the CSI driver's log has the reason. Check that the volume is not attached to another node, that the pod lists each PVC only once, and that its ConfigMaps and Secrets exist. For a volume with many files, set fsGroupChangePolicy: OnRootMismatch.",
      commands: [describePod(error), 'kubectl get volumeattachments'],
    }),
  },
]
