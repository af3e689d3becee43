import type { Descriptions } from '../description.js'
import { fsType, readOnly } from '../shared.js'

const partition = 'Number of the partition to mount. If 0 or unset, the whole disk is mounted.'
const secretRef = 'Secret that holds the credentials for the storage system.'
const ceph = {
  monitors: 'Addresses of the Ceph monitors.',
  user: 'Ceph user to authenticate as. Defaults to admin.',
  secretRef: "Secret that holds the Ceph user's key. Takes precedence over a key file.",
  readOnly,
}
const cephFs = {
  ...ceph,
  path: 'CephFS directory to mount. Defaults to /.',
  secretFile: "Path of the file that holds the Ceph user's key. Defaults to /etc/ceph/user.secret.",
}
const rbd = {
  ...ceph,
  image: 'Name of the RBD image.',
  fsType,
  pool: 'RADOS pool that contains the image. Defaults to rbd.',
  keyring: "Path of the keyring that holds the Ceph user's key. Defaults to /etc/ceph/keyring.",
}
const cinder = { volumeID: 'ID of the Cinder volume.', fsType, readOnly, secretRef: 'Secret that holds the OpenStack credentials.' }
const flex = {
  driver: 'Name of the FlexVolume driver.',
  fsType,
  secretRef: 'Secret whose contents are passed to the driver.',
  readOnly,
  options: 'Additional options to pass to the driver.',
}
const gluster = {
  endpoints: 'Name of the Endpoints object that lists the GlusterFS servers.',
  path: 'Name of the GlusterFS volume.',
  readOnly,
}
const iscsi = {
  targetPortal: 'Address of the iSCSI target, as IP or IP:PORT. The port defaults to 3260.',
  iqn: 'iSCSI qualified name (IQN) of the target.',
  lun: 'Logical unit number (LUN) of the disk on the target.',
  iscsiInterface: 'Name of the iSCSI interface to use. Defaults to "default", which uses TCP.',
  fsType,
  readOnly,
  portals: 'Additional addresses of the iSCSI target, as IP or IP:PORT.',
  chapAuthDiscovery: 'Whether to use CHAP authentication for target discovery.',
  chapAuthSession: 'Whether to use CHAP authentication for iSCSI sessions.',
  secretRef: 'Secret that holds the CHAP usernames and passwords.',
  initiatorName: "iSCSI initiator name to use instead of the node's own.",
}
const scaleIo = {
  gateway: 'Address of the ScaleIO API gateway.',
  system: 'Name of the ScaleIO storage system.',
  secretRef,
  sslEnabled: 'Whether to connect to the gateway over TLS. Defaults to false.',
  protectionDomain: 'Name of the ScaleIO protection domain.',
  storagePool: 'Name of the storage pool in the protection domain.',
  storageMode: 'Provisioning mode of the volume: ThinProvisioned (default) or ThickProvisioned.',
  volumeName: 'Name of an existing ScaleIO volume.',
  fsType,
  readOnly,
}
const storageOs = {
  volumeName: 'Name of the StorageOS volume.',
  volumeNamespace: 'StorageOS namespace that contains the volume.',
  fsType,
  readOnly,
  secretRef,
}
const azureFile = {
  secretName: 'Name of the Secret that holds the name and key of the Azure storage account.',
  shareName: 'Name of the Azure file share.',
  readOnly,
}

export const storageDrivers = (): Descriptions => ({
  CSIPersistentVolumeSource: [
    'A persistent volume that a Container Storage Interface (CSI) driver manages.',
    {
      driver: 'Name of the CSI driver that manages the volume.',
      volumeHandle: 'Unique ID by which the CSI driver identifies the volume.',
      readOnly,
      fsType,
      volumeAttributes: 'Driver-specific properties of the volume, usually returned by the driver when it created the volume.',
      controllerPublishSecretRef: 'Secret that the CSI driver uses to attach the volume to a node and to detach it.',
      nodeStageSecretRef: 'Secret that the CSI driver uses to stage the volume on a node.',
      nodePublishSecretRef: 'Secret that the CSI driver uses to mount the volume in a pod.',
      controllerExpandSecretRef: 'Secret that the CSI driver uses to expand the volume in the storage system.',
      nodeExpandSecretRef: "Secret that the CSI driver uses to expand the volume's filesystem on a node.",
    },
  ],
  NFSVolumeSource: [
    'A directory that an NFS server exports.',
    {
      server: 'NFS server to mount from, as a DNS name or an IP address.',
      path: 'Path of the exported directory on the NFS server.',
      readOnly,
    },
  ],
  LocalVolumeSource: [
    'A disk, partition or directory on one node.',
    { path: 'Path of the directory or block device on the node.', fsType },
  ],
  ISCSIVolumeSource: ['An iSCSI disk. Only one node at a time can mount it read-write.', iscsi],
  ISCSIPersistentVolumeSource: ['An iSCSI disk. Only one node at a time can mount it read-write.', iscsi],
  FCVolumeSource: [
    'A Fibre Channel disk.',
    {
      targetWWNs: 'World Wide Names (WWNs) of the Fibre Channel target.',
      lun: 'Logical unit number (LUN) of the disk on the target.',
      fsType,
      readOnly,
      wwids: 'World Wide Identifiers (WWIDs) of the disk. Set either this field, or both targetWWNs and lun.',
    },
  ],
  GCEPersistentDiskVolumeSource: [
    'A Google Compute Engine persistent disk.',
    { pdName: 'Name of the persistent disk.', fsType, partition, readOnly },
  ],
  AWSElasticBlockStoreVolumeSource: [
    'An Amazon Elastic Block Store (EBS) volume.',
    { volumeID: 'ID of the EBS volume.', fsType, partition, readOnly },
  ],
  AzureDiskVolumeSource: [
    'An Azure data disk.',
    {
      diskName: 'Name of the Azure disk.',
      diskURI: 'URI of the Azure disk.',
      cachingMode: 'Host caching mode of the disk: None, ReadOnly or ReadWrite (default).',
      fsType,
      readOnly,
      kind: 'Type of the disk: Shared (default, several disks per storage account), Dedicated (one disk per storage account) or Managed.',
    },
  ],
  AzureFileVolumeSource: ['An Azure file share.', azureFile],
  AzureFilePersistentVolumeSource: [
    'An Azure file share.',
    { ...azureFile, secretNamespace: 'Namespace of the Secret in secretName. Defaults to the namespace of the pod that uses the volume.' },
  ],
  CinderVolumeSource: ['An OpenStack Cinder volume.', cinder],
  CinderPersistentVolumeSource: ['An OpenStack Cinder volume.', cinder],
  VsphereVirtualDiskVolumeSource: [
    'A vSphere virtual disk.',
    {
      volumePath: 'Path of the VMDK file.',
      fsType,
      storagePolicyName: 'Name of the vSphere storage policy for the disk.',
      storagePolicyID: 'ID of the vSphere storage policy for the disk.',
    },
  ],
  PortworxVolumeSource: ['A Portworx volume.', { volumeID: 'ID of the Portworx volume.', fsType, readOnly }],
  FlexVolumeSource: ['A volume that a FlexVolume driver manages.', flex],
  FlexPersistentVolumeSource: ['A volume that a FlexVolume driver manages.', flex],
  CephFSVolumeSource: ['A CephFS directory. This volume type is not supported.', cephFs],
  CephFSPersistentVolumeSource: ['A CephFS directory. This volume type is not supported.', cephFs],
  RBDVolumeSource: ['A Ceph RADOS block device (RBD). This volume type is not supported.', rbd],
  RBDPersistentVolumeSource: ['A Ceph RADOS block device (RBD). This volume type is not supported.', rbd],
  GlusterfsVolumeSource: ['A GlusterFS volume. This volume type is not supported.', gluster],
  GlusterfsPersistentVolumeSource: [
    'A GlusterFS volume. This volume type is not supported.',
    { ...gluster, endpointsNamespace: 'Namespace of the Endpoints object. Defaults to the namespace of the bound PersistentVolumeClaim.' },
  ],
  FlockerVolumeSource: [
    'A Flocker dataset. This volume type is not supported.',
    { datasetName: 'Name of the Flocker dataset.', datasetUUID: 'UUID of the Flocker dataset.' },
  ],
  GitRepoVolumeSource: [
    'A clone of a Git repository. This volume type is not supported.',
    {
      repository: 'URL of the Git repository.',
      revision: 'Commit to check out.',
      directory: 'Directory to clone the repository into. Must not contain a ".." segment.',
    },
  ],
  QuobyteVolumeSource: [
    'A Quobyte volume. This volume type is not supported.',
    {
      registry: 'Comma-separated addresses of the Quobyte registry, each as HOST:PORT.',
      volume: 'Name of an existing Quobyte volume.',
      readOnly,
      user: 'User that all access to the volume is mapped to.',
      group: 'Group that all access to the volume is mapped to.',
      tenant: 'Quobyte tenant that owns the volume.',
    },
  ],
  PhotonPersistentDiskVolumeSource: [
    'A Photon Controller persistent disk. This volume type is not supported.',
    { pdID: 'ID of the persistent disk.', fsType },
  ],
  ScaleIOVolumeSource: ['A ScaleIO volume. This volume type is not supported.', scaleIo],
  ScaleIOPersistentVolumeSource: ['A ScaleIO volume. This volume type is not supported.', scaleIo],
  StorageOSVolumeSource: ['A StorageOS volume. This volume type is not supported.', storageOs],
  StorageOSPersistentVolumeSource: ['A StorageOS volume. This volume type is not supported.', storageOs],
})
