import type { Descriptions } from '../description.js'
import { defaultMode, fsType, mode, optional, readOnly } from '../shared.js'

const gone = 'Deprecated. Kubernetes has removed support for this volume type. Use a CSI driver instead.'
const items = 'Keys to expose as files, and the path of each file. If unset, every key becomes a file that is named after the key.'

/** The volume sources that pods and PersistentVolumes have in common. */
const sources = {
  hostPath: "A file or directory on the node. This is a security risk, because it gives the pod access to the node's filesystem.",
  gcePersistentDisk: 'A Google Compute Engine persistent disk. Deprecated: Kubernetes delegates this volume type to its CSI driver.',
  awsElasticBlockStore: 'An Amazon Elastic Block Store volume. Deprecated: Kubernetes delegates this volume type to its CSI driver.',
  nfs: 'An NFS export that the node mounts.',
  iscsi: 'An iSCSI disk that the node attaches.',
  glusterfs: gone,
  rbd: gone,
  flexVolume: 'A volume from a FlexVolume driver on the node. Deprecated: use a CSI driver.',
  cinder: 'An OpenStack Cinder volume. Deprecated: Kubernetes delegates this volume type to its CSI driver.',
  cephfs: gone,
  flocker: gone,
  fc: 'A Fibre Channel disk that the node attaches.',
  azureFile: 'An Azure file share. Deprecated: Kubernetes delegates this volume type to its CSI driver.',
  azureDisk: 'An Azure data disk. Deprecated: Kubernetes delegates this volume type to its CSI driver.',
  vsphereVolume: 'A vSphere virtual disk. Deprecated: Kubernetes delegates this volume type to its CSI driver.',
  quobyte: gone,
  photonPersistentDisk: gone,
  portworxVolume: 'A Portworx volume. Deprecated: Kubernetes delegates this volume type to its CSI driver.',
  scaleIO: gone,
  storageos: gone,
}

export const volumes = (): Descriptions => ({
  Volume: [
    'A volume that the containers of a pod can mount. Set a name and one volume source.',
    {
      ...sources,
      name: 'Name that containers use to mount the volume. Must be unique within the pod.',
      emptyDir: 'A temporary directory that starts empty and is deleted with the pod.',
      gitRepo: 'Deprecated and not supported. Use an init container to clone the repository into an emptyDir volume instead.',
      secret: 'Exposes the keys of a Secret as files.',
      persistentVolumeClaim: "Mounts the volume that is bound to a PersistentVolumeClaim in the pod's namespace.",
      downwardAPI: 'Exposes fields of the pod as files.',
      configMap: 'Exposes the keys of a ConfigMap as files.',
      projected: 'Combines several sources in one directory, such as Secrets, ConfigMaps, ServiceAccount tokens and pod fields.',
      csi: 'An ephemeral volume that a CSI driver creates for this pod only.',
      ephemeral: 'A generic ephemeral volume. It is provisioned through a PersistentVolumeClaim that is created and deleted with the pod.',
      image: 'Mounts the contents of a container image or OCI artifact read-only.',
    },
  ],
  PersistentVolumeSpec: [
    'The capacity, access modes and backing storage of a PersistentVolume. Set exactly one volume source.',
    {
      ...sources,
      local: 'A disk, partition or directory on one node. Requires nodeAffinity.',
      csi: 'A volume that a CSI driver manages.',
      capacity: 'Size of the volume, under the key storage, such as storage: 10Gi.',
      accessModes:
        'Access modes that the volume supports: ReadWriteOnce (one node), ReadWriteOncePod (one pod), ReadOnlyMany or ReadWriteMany (many nodes).',
      claimRef: 'PersistentVolumeClaim that the volume is bound to or reserved for.',
      persistentVolumeReclaimPolicy:
        'Action to take when the PersistentVolumeClaim is deleted. Retain (the default for manually created volumes) keeps the volume, and Delete deletes it with its data. Recycle is deprecated.',
      storageClassName:
        'Name of the StorageClass of the volume. Only PersistentVolumeClaims of the same class can bind to it. If empty, the volume has no class.',
      mountOptions: 'Options for mounting the volume, such as ro. They are not validated, so an invalid option causes the mount to fail.',
      volumeMode: 'How pods use the volume: Filesystem (default), or Block for a raw block device.',
      nodeAffinity: 'Nodes that can access the volume. Pods that use the volume are scheduled only on these nodes.',
      volumeAttributesClassName: 'Name of the VolumeAttributesClass that the CSI driver has applied to the volume.',
    },
  ],
  VolumeNodeAffinity: ['The nodes that can access a volume.', { required: 'Requirements that a node must meet to access the volume.' }],
  VolumeMount: [
    'A mount of a volume in a container.',
    {
      bindMountOptions: 'Options of the mount, such as noexec. The feature is off, so the API server drops this field.',

      name: "Name of a volume in the pod's spec.volumes.",
      readOnly,
      recursiveReadOnly:
        'Whether mounts under the mount path are also read-only: Disabled (default), IfPossible or Enabled. IfPossible and Enabled require readOnly to be true.',
      mountPath: 'Path in the container at which to mount the volume. Must not contain a colon.',
      subPath: 'File or directory in the volume to mount instead of the root of the volume.',
      mountPropagation:
        "How later mounts under the volume are shared. None (default) shares nothing. HostToContainer shows the node's mounts in the container, and Bidirectional also shows the container's mounts on the node.",
      subPathExpr:
        'Same as subPath, but $(NAME) expands to the value of an environment variable of the container. Cannot be combined with subPath.',
    },
  ],
  VolumeMountStatus: [
    'The status of a volume mount in a container.',
    {
      name: 'Name of the mounted volume.',
      mountPath: 'Path in the container at which the volume is mounted.',
      readOnly: 'Whether the volume is mounted read-only.',
      recursiveReadOnly: 'Whether mounts under the mount path are also read-only: Enabled or Disabled. Unset for writable mounts.',
      volumeStatus: 'Status details that are specific to the volume type.',
    },
  ],
  VolumeStatus: ['Status details of a mounted volume, by volume type.', { image: 'Status of an image volume.' }],
  ImageVolumeStatus: ['The status of an image volume.', { imageRef: 'Digest reference of the mounted image.' }],
  VolumeDevice: [
    'A volume that a container uses as a raw block device.',
    { name: 'Name of a pod volume that is backed by a PersistentVolumeClaim.', devicePath: 'Path of the block device in the container.' },
  ],
  EmptyDirVolumeSource: [
    'A directory that is empty when the pod starts. Its contents survive container restarts and are deleted with the pod.',
    {
      mode: 'Permission bits of the directory, from 0 to 01777 (octal). Defaults to 0777.',

      medium: "Storage that backs the directory: an empty string (default) for the node's disk, Memory for tmpfs, or HugePages.",
      sizeLimit: 'Maximum size of the volume. The kubelet evicts the pod if its usage exceeds this limit.',
    },
  ],
  HostPathVolumeSource: [
    "A file or directory from the node's filesystem.",
    {
      path: 'Path of the file or directory on the node.',
      type: 'Required type of the path: Directory, DirectoryOrCreate, File, FileOrCreate, Socket, CharDevice or BlockDevice. The OrCreate types create a missing path. If empty (default), no check is performed.',
    },
  ],
  SecretVolumeSource: [
    'A volume with one file for each key of a Secret. When the Secret changes, the kubelet updates the files after a delay.',
    {
      defaultUser: 'User ID that owns files without their own owner.',

      secretName: "Name of the Secret, which must be in the pod's namespace.",
      items,
      defaultMode,
      optional,
    },
  ],
  ConfigMapVolumeSource: [
    'A volume with one file for each key of a ConfigMap. When the ConfigMap changes, the kubelet updates the files after a delay.',
    {
      defaultUser: 'User ID that owns files without their own owner.',

      name: "Name of the ConfigMap, which must be in the pod's namespace.",
      items,
      defaultMode,
      optional,
    },
  ],
  KeyToPath: [
    'Maps a key of a ConfigMap or Secret to a file in a volume.',
    {
      user: "User ID that owns the file. Defaults to the volume's defaultUser.",

      key: 'Key whose value becomes the contents of the file.',
      path: 'Path of the file, relative to the root of the volume. Must not contain a ".." segment.',
      mode,
    },
  ],
  DownwardAPIVolumeSource: [
    'A volume whose files contain fields of the pod.',
    {
      defaultUser: 'User ID that owns files without their own owner.',
      items: 'Files to create, and the field that each file contains.',
      defaultMode,
    },
  ],
  DownwardAPIVolumeFile: [
    'A file that contains a field of the pod or a resource value of a container.',
    {
      user: "User ID that owns the file. Defaults to the volume's defaultUser.",

      path: 'Path of the file, relative to the root of the volume. Must not contain a ".." segment.',
      fieldRef: 'Pod field to write to the file: metadata.name, metadata.namespace, metadata.uid, metadata.labels or metadata.annotations.',
      resourceFieldRef: 'Resource request or limit of a container to write to the file.',
      mode,
    },
  ],
  ProjectedVolumeSource: [
    'A volume that combines files from several sources.',
    {
      defaultUser: 'User ID that owns files without their own owner.',
      sources: 'Sources of the files in the volume.',
      defaultMode,
    },
  ],
  VolumeProjection: [
    'One source of a projected volume. Set exactly one field.',
    {
      secret: 'Adds the keys of a Secret as files.',
      downwardAPI: 'Adds fields of the pod as files.',
      configMap: 'Adds the keys of a ConfigMap as files.',
      serviceAccountToken: "Adds a token for the pod's ServiceAccount. The kubelet renews the token before it expires.",
      clusterTrustBundle: 'Adds the CA certificates from one or more ClusterTrustBundles.',
      podCertificate: 'Adds a private key and a certificate for the pod. The kubelet renews them before the certificate expires.',
    },
  ],
  SecretProjection: [
    'A Secret whose keys become files in a projected volume.',
    { name: "Name of the Secret, which must be in the pod's namespace.", items, optional },
  ],
  ConfigMapProjection: [
    'A ConfigMap whose keys become files in a projected volume.',
    { name: "Name of the ConfigMap, which must be in the pod's namespace.", items, optional },
  ],
  DownwardAPIProjection: [
    'Pod fields that become files in a projected volume.',
    { items: 'Files to create, and the field that each file contains.' },
  ],
  ServiceAccountTokenProjection: [
    "A token for the pod's ServiceAccount in a projected volume.",
    {
      user: "User ID that owns the file. Defaults to the volume's defaultUser.",

      audience: 'Intended recipient of the token. Any other recipient must reject it. Defaults to the API server.',
      expirationSeconds:
        'Requested lifetime of the token, in seconds. Must be at least 600, and defaults to 3600. The kubelet renews the token after 80% of its lifetime.',
      path: 'Path of the token file, relative to the root of the volume.',
    },
  ],
  ClusterTrustBundleProjection: [
    'A file of CA certificates from ClusterTrustBundles. Select the bundles either by name, or by signerName and labelSelector.',
    {
      user: "User ID that owns the file. Defaults to the volume's defaultUser.",

      name: 'Name of a single ClusterTrustBundle. Cannot be combined with signerName or labelSelector.',
      signerName: 'Name of a signer. The file combines all ClusterTrustBundles of this signer that match labelSelector.',
      labelSelector:
        "Label selector for the signer's ClusterTrustBundles. If unset, it matches no bundles. If empty, it matches all of them.",
      optional,
      path: 'Path of the certificate file, relative to the root of the volume.',
    },
  ],
  PodCertificateProjection: [
    'A private key that the kubelet generates for the pod, and a certificate for that key.',
    {
      user: "User ID that owns the file. Defaults to the volume's defaultUser.",

      signerName: 'Name of the signer that issues the certificate.',
      keyType: 'Type of key to generate: RSA3072, RSA4096, ECDSAP256, ECDSAP384, ECDSAP521 or ED25519.',
      maxExpirationSeconds:
        'Maximum lifetime of the certificate, in seconds, from 3600 to 7862400 (91 days). Defaults to 86400. The signer can choose a shorter lifetime.',
      credentialBundlePath:
        'Path of a single file that holds both the private key and the certificate chain. Unlike separate files, the two always match during rotation.',
      keyPath: 'Path of a file that holds only the private key.',
      certificateChainPath: 'Path of a file that holds only the certificate chain.',
      userAnnotations: 'Additional key-value pairs to pass to the signer. Each key needs a domain prefix, such as example.com/role.',
    },
  ],
  PersistentVolumeClaimVolumeSource: [
    'A reference to the PersistentVolumeClaim that provides a volume.',
    { claimName: "Name of a PersistentVolumeClaim in the pod's namespace.", readOnly },
  ],
  EphemeralVolumeSource: [
    'A volume that is provisioned for one pod and deleted with it.',
    {
      volumeClaimTemplate:
        'Template for the PersistentVolumeClaim (PVC) that provides the volume. The PVC is named POD-VOLUME and is owned by the pod.',
    },
  ],
  CSIVolumeSource: [
    'An inline ephemeral volume that a Container Storage Interface (CSI) driver provides.',
    {
      driver: 'Name of the CSI driver that provides the volume.',
      readOnly,
      fsType,
      volumeAttributes: "Driver-specific properties of the volume. The driver's documentation lists the supported keys.",
      nodePublishSecretRef: 'Secret that the CSI driver uses to mount the volume in the pod.',
    },
  ],
  ImageVolumeSource: [
    'A read-only volume with the contents of a container image or OCI artifact.',
    {
      reference: 'Image or artifact to mount, such as registry.example/model:1.',
      pullPolicy:
        'When the kubelet pulls the image: Always, IfNotPresent or Never. The default is the same as for the imagePullPolicy of a container.',
    },
  ],
})
