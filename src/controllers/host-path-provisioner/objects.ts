import { volumesDirectory } from '../../api/provisioned-volumes.js'
import { hasStandIn, standInAnnotation } from '../../api/stand-ins.js'
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, VolumeNodeAffinity } from '../../api/types/core-v1.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import {
  betaStorageProvisionerAnnotation,
  hostnameLabel,
  provisionedByAnnotation,
  storageProvisionerAnnotation,
} from '../../api/well-known.js'

/** Builds the provisioner's PVs, and the helper pods that create and remove their directories. */
export const provisionerName = 'quorate.dev/host-path'
/** The provisioner that kube-controller-manager runs with --enable-hostpath-provisioner. */
export const inTreeProvisionerName = 'kubernetes.io/host-path'
export const helperLabel = 'quorate.dev/host-path-helper'
/** It is "true" on a PV whose directory is on a file system that all nodes share. Such a PV has no node affinity. */
export const sharedAnnotation = 'quorate.dev/shared-file-system'
export const minikubeProvisioner = 'k8s.io/minikube-hostpath'
const localPathProvisioner = 'rancher.io/local-path'

export interface HostPathOptions {
  /** The parent directory of the volumes on each node. The StorageClass parameter `path` overrides it. */
  readonly path: string
  /** The StorageClass provisioner names to handle. */
  readonly provisioners: readonly string[]
  /** Whether the ConfigMap of the local-path provisioner overrides `path`. It needs permission to list and watch that ConfigMap. */
  readonly readsLocalPathConfig?: boolean
  /** Without helper pods, the kubelet creates a directory when it mounts it, and the directory is never removed. */
  readonly helper?: HelperPodConfig
}

/** Configures the pods that create and remove directories on the nodes. */
export interface HelperPodConfig {
  /** An image with sh, mkdir and rm. */
  readonly image: string
  readonly namespace: string
}

/** The provisioners of minikube and kind. Local clusters handle them too, so that manifests for those clusters work unchanged. */
export const compatibleProvisioners: readonly string[] = [minikubeProvisioner, localPathProvisioner]

/** The options for --enable-hostpath-provisioner, which is meant for testing and development. */
export const developmentVolumes: HostPathOptions = {
  path: volumesDirectory,
  provisioners: [inTreeProvisionerName, ...compatibleProvisioners],
  readsLocalPathConfig: true,
}

export function isOurs({ metadata }: PersistentVolumeClaim, { provisioners }: HostPathOptions): boolean {
  const by = metadata.annotations?.[storageProvisionerAnnotation] ?? metadata.annotations?.[betaStorageProvisionerAnnotation]
  return by !== undefined && provisioners.includes(by)
}

export const volumeName = ({ metadata }: PersistentVolumeClaim): string => `pvc-${metadata.uid}`

/**
 * Returns the volume's directory. It includes the PVC's name, so that an administrator can identify the data. It also includes the PVC's
 * UID, so it cannot be a directory that existed before, whatever the parent is.
 */
export function directoryOf(claim: PersistentVolumeClaim, parent: string): string {
  const { namespace, name } = claim.metadata
  return `${parent}/${volumeName(claim)}_${namespace}_${name}`
}

/** Returns the access mode with which a PVC or PV is open to several nodes, if it has one. */
export function multiNodeMode({ spec }: PersistentVolumeClaim | PersistentVolume): string | undefined {
  return spec?.accessModes?.find((mode) => mode === 'ReadWriteMany' || mode === 'ReadOnlyMany')
}

/** Returns whether all nodes have the PV's directory. The local-path provisioner does not mark such PVs, but only they have those modes. */
export function isShared(volume: PersistentVolume): boolean {
  const { metadata, spec } = volume
  return !spec?.nodeAffinity && (metadata.annotations?.[sharedAnnotation] === 'true' || multiNodeMode(volume) !== undefined)
}

/** Returns an error message if the provisioner does not support the PVC. */
export function validateClaim(claim: PersistentVolumeClaim, storageClass: StorageClass): string | undefined {
  const { metadata, spec } = claim
  if (spec?.volumeMode === 'Block') return 'block volumes are not supported, because this provisioner creates directories'
  if (spec?.selector) return 'claim.Spec.Selector is not supported'
  const mode = multiNodeMode(claim)
  // A copy must not be healthier than its source, where the real local-path provisioner rejects these modes by default.
  const isRejectedInSource =
    metadata.annotations?.[standInAnnotation] === 'false' || (hasStandIn(storageClass) && storageClass.provisioner === localPathProvisioner)
  if (mode && isRejectedInSource)
    return `access mode ${mode} is not supported by the provisioner of the copied cluster. Use ReadWriteOnce or ReadWriteOncePod.`
  return undefined
}

/**
 * Returns the provisioner that a PV names as its creator. Upstream's controller manager takes over each PV that names the in-tree
 * provisioner, and then fails to delete it. So a provisioner that has its own name uses that one instead.
 */
export function creatorOf({ provisioner }: StorageClass, { provisioners }: HostPathOptions): string {
  return provisioner === inTreeProvisionerName && provisioners.includes(provisionerName) ? provisionerName : provisioner
}

/** Builds the PV. Without `node`, it has no node affinity. */
export function volumeFor(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  node: Node | undefined,
  path: string,
): PersistentVolume {
  const { namespace, name, uid, resourceVersion } = claim.metadata
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: volumeName(claim), annotations: { [provisionedByAnnotation]: storageClass.provisioner } },
    spec: {
      accessModes: claim.spec?.accessModes ?? ['ReadWriteOnce'],
      capacity: { storage: claim.spec?.resources?.requests?.storage ?? '0' },
      claimRef: {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        namespace,
        name,
        ...(uid ? { uid } : {}),
        ...(resourceVersion ? { resourceVersion } : {}),
      },
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? 'Delete',
      storageClassName: storageClass.metadata.name ?? '',
      volumeMode: 'Filesystem',
      ...(storageClass.mountOptions ? { mountOptions: storageClass.mountOptions } : {}),
      hostPath: { path, type: 'DirectoryOrCreate' },
      ...(node ? { nodeAffinity: onlyOn(node) } : {}),
    },
  }
}

/** Returns the node affinity of a volume on this node. */
export function onlyOn({ metadata }: Node): VolumeNodeAffinity {
  const hostname = metadata.labels?.[hostnameLabel] ?? metadata.name ?? ''
  return { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: hostnameLabel, operator: 'In', values: [hostname] }] }] } }
}

/** Returns the hostname in the node affinity of a PV that this provisioner created. */
export function hostnameOf({ spec }: PersistentVolume): string | undefined {
  const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms ?? []
  return terms.flatMap(({ matchExpressions = [] }) => matchExpressions).find(({ key }) => key === hostnameLabel)?.values?.[0]
}

export type HelperTask = 'create' | 'delete'

export const helperName = (task: HelperTask, volume: string): string => `helper-pod-${task}-${volume}`

/** The directory is world-writable, like an emptyDir, because the pod's user is not known here. */
const commands: Readonly<Record<HelperTask, string>> = {
  create: 'mkdir -m 0777 -p "$VOL_DIR" && chmod 0777 "$VOL_DIR"',
  delete: 'rm -rf "$VOL_DIR"',
}

export interface HelperOptions {
  readonly task: HelperTask
  readonly volume: string
  readonly path: string
  readonly nodeName: string
  readonly place: HelperPodConfig
}

/** Builds a helper pod, which mounts only the parent of the volume's directory. */
export function helperPod({ task, volume, path, nodeName, place }: HelperOptions): Pod {
  const slash = path.lastIndexOf('/')
  const [parent, name] = [path.slice(0, slash) || '/', path.slice(slash + 1)]
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: helperName(task, volume), namespace: place.namespace, labels: { [helperLabel]: volume } },
    spec: {
      nodeName,
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      tolerations: [{ operator: 'Exists' }],
      containers: [
        {
          name: 'helper-pod',
          image: place.image,
          imagePullPolicy: 'IfNotPresent',
          command: ['/bin/sh', '-c', commands[task]],
          env: [{ name: 'VOL_DIR', value: `/data/${name}` }],
          volumeMounts: [{ name: 'data', mountPath: '/data' }],
        },
      ],
      volumes: [{ name: 'data', hostPath: { path: parent, type: 'DirectoryOrCreate' } }],
    },
  }
}
