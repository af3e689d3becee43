/** Reviews the `extraMounts` of a new cluster of local processes, whose nodes have fewer files of their own than kind's. */
import { isWithin } from '../../../base/is-within.js'
import { localPathDirectories } from '../../../api/provisioned-volumes.js'
import { hostTarget, mountProviding } from '../layout/mount-paths.js'
import type { ClusterSettings, Mount, NodeSettings } from '../layout/settings.js'
import { noPrograms } from './impacts.js'
import { isKindOnly, isOccupied, kindOnlyReason, sourceOf } from './mounted-files.js'
import type { PlacedNode } from './real-node.js'
import type { Review } from './review.js'

const manifests = '/etc/kubernetes/manifests'
const onEveryNode = ['/etc/kubernetes/pki/ca.crt', '/etc/kubernetes/kubelet.conf', '/run', '/var']
const onControlPlanes = [...onEveryNode, '/etc/kubernetes/pki/ca.key', '/var/lib/kubelet/config.yaml']
const etcdData = '/var/lib/etcd/member'
const useLab = 'Remove the mount, or create a lab with --driver docker'

export function reviewProcessMounts(
  controlPlanes: readonly PlacedNode[],
  workers: readonly PlacedNode[],
  hasStackedEtcd: boolean,
  review: Review,
): void {
  for (const node of [...controlPlanes, ...workers]) {
    const field = `${node.field}.extraMounts`
    const isControlPlane = controlPlanes.includes(node)
    for (const mount of node.settings.mounts ?? []) {
      const reason =
        targetError(mount, isControlPlane ? onControlPlanes : onEveryNode) ??
        (isControlPlane ? etcdError(mount, hasStackedEtcd) : undefined) ??
        (review.runtime === 'cri' ? runtimeError(mount) : undefined)
      if (reason) review.reject(field, `cannot mount ${mount.target}: ${reason}`)
      if (review.runtime === 'sim' && localPathDirectories.includes(mount.target))
        review.ignore(
          `${mount.target} in ${field}`,
          'simulated volumes have no files. Use a lab (--driver docker) or --runtime cri',
          noPrograms,
        )
    }
  }
}

/** The API server is a local process, which could write to a mount that is read-only in kind. */
export function reviewAuditLog({ components }: ClusterSettings, { mounts = [] }: NodeSettings, review: Review): void {
  const { args = [], volumes = [] } = components?.['kube-apiserver'] ?? {}
  const path = args.findLast(({ name }) => name === 'audit-log-path')?.value ?? ''
  const volume = volumes.filter(({ mountPath }) => isWithin(path, mountPath)).toSorted((a, b) => b.mountPath.length - a.mountPath.length)[0]
  if (volume?.readOnly || mountProviding(path, mounts)?.readOnly)
    review.reject('the flags of kube-apiserver', `--audit-log-path ${path} is in a read-only mount. Remove readOnly`)
}

const provides = (mount: Mount, path: string): boolean => mountProviding(path, [mount]) !== undefined
const hasFileAt = (mount: Mount, path: string): boolean => provides(mount, path) && isOccupied(sourceOf(path, mount))

function targetError(mount: Mount, generated: readonly string[]): string | undefined {
  if (isKindOnly(mount)) return kindOnlyReason
  const isInTheWay = generated.some((path) => provides(mount, path)) || isWithin(hostTarget(mount), manifests)
  return isInTheWay ? `the node uses only its generated files there. ${useLab}` : undefined
}

function etcdError(mount: Mount, hasStackedEtcd: boolean): string | undefined {
  if (!provides(mount, etcdData)) return undefined
  if (!hasStackedEtcd) return "the cluster's data would not be stored there. Pass --etcd stacked, or remove the mount"
  if (mount.readOnly) return 'etcd must write there. Remove readOnly'
  return hasFileAt(mount, etcdData) ? `etcd would overwrite ${sourceOf(etcdData, mount)}. Move it elsewhere` : undefined
}

function runtimeError(mount: Mount): string | undefined {
  if (hasFileAt(mount, '/etc/containerd/config.toml')) return `the node would ignore this configuration of containerd. ${useLab}`
  if (hasFileAt(mount, '/var/lib/kubelet/pods')) return "the kubelet would delete other pods' directories there. Mount an empty directory"
  return mount.readOnly && localPathDirectories.includes(mount.target) ? 'the node stores its volumes there. Remove readOnly' : undefined
}
