/** Rejects the `extraMounts` of a new lab that cannot have the effect that they have in kind, or whose files the setup would replace. */
import { isWithin } from '../../../base/is-within.js'
import { localPathDirectories } from '../../../api/provisioned-volumes.js'
import { hostTarget, mountProviding } from '../layout/mount-paths.js'
import { type GeneratedPath, packagedPaths, preparedPaths, type SetupRole, setupPaths } from '../layout/node-files.js'
import type { Mount } from '../layout/settings.js'
import { isKindOnly, isOccupied, kindOnlyReason, sourceOf } from './mounted-files.js'
import type { PlacedNode } from './real-node.js'
import type { Review } from './review.js'

/** A mount on one of these paths, or above it, is rejected. */
const reserved: readonly { readonly paths: readonly string[]; readonly reason: string }[] = [
  {
    paths: [
      '/etc/systemd/system',
      '/opt/quorate-lab',
      '/run/systemd/system',
      '/usr/bin',
      '/usr/lib/systemd',
      '/usr/local/bin',
      '/usr/local/sbin',
      '/usr/sbin',
      '/var',
    ],
    reason: "it would hide the node's own programs and files. Mount single files or a subdirectory instead",
  },
  { paths: ['/etc/hostname'], reason: 'it would rename the node. Remove the mount' },
  {
    paths: ['/usr/bin/kubeadm', '/usr/bin/kubelet', '/usr/bin/kubectl'],
    reason: 'the lab installs this program. To run your own build of Kubernetes, pass --distribution upstream and --kubernetes-dir',
  },
]

export function reviewLabMounts(controlPlanes: readonly PlacedNode[], workers: readonly PlacedNode[], review: Review): void {
  const isUpstream = review.isUpstream('kubelet')
  const writers = new Map<string, string>()
  for (const node of [...controlPlanes, ...workers]) {
    const { mounts = [] } = node.settings
    const field = `${node.field}.extraMounts`
    const joinRole: SetupRole = workers.includes(node) ? 'worker' : 'control-plane'
    const role = node === controlPlanes[0] ? 'init' : joinRole
    const generated = [...preparedPaths, ...(isUpstream ? packagedPaths : []), ...setupPaths(role, isUpstream)]
    for (const mount of mounts) {
      const written = generated.filter(({ path }) => mountProviding(path, mounts) === mount).filter((each) => !isReused(each, mounts))
      const reason = targetError(mount, mounts) ?? writeError(mount, written) ?? sharingError(mount, written, writers)
      if (reason) review.reject(field, `cannot mount ${mount.target}: ${reason}`)
      for (const { path } of written) writers.set(sourceOf(path, mount), node.field)
      if (mount.readOnly && isUpstream)
        review.ignore(
          `readOnly of ${mount.target} in ${field}`,
          "with upstream's kubelet and runc 1.2 or later, a pod can write to it unless the pod's volume mount also sets readOnly",
          { sameAs: 'Kubernetes' },
        )
    }
  }
}

function targetError(mount: Mount, mounts: readonly Mount[]): string | undefined {
  const target = hostTarget(mount)
  if (mounts.some((other) => hostTarget(other) === target && other.source !== mount.source))
    return 'two entries have this containerPath. Remove one of them'
  if (isKindOnly(mount)) return kindOnlyReason
  if (mount.readOnly && localPathDirectories.includes(target)) return 'the node stores its volumes there. Remove readOnly'
  return reserved.find(({ paths }) => paths.some((path) => isWithin(path, target)))?.reason
}

function writeError(mount: Mount, written: readonly GeneratedPath[]): string | undefined {
  const [first] = written
  if (!first) return undefined
  if (first.path === hostTarget(mount) && !first.isDirectory)
    return 'the setup of the node would replace it. Remove the mount from this node'
  if (mount.readOnly) return `the node must write ${first.path}. Remove readOnly, or mount single files`
  const existing = written.find((each) => isOccupied(sourceOf(each.path, mount)))
  return existing && `the node would overwrite ${sourceOf(existing.path, mount)}. Move it elsewhere, or mount another directory`
}

function sharingError(mount: Mount, written: readonly GeneratedPath[], writers: ReadonlyMap<string, string>): string | undefined {
  const shared = written.map(({ path }) => sourceOf(path, mount)).find((file) => writers.has(file))
  return shared && `${writers.get(shared)} also writes ${shared}. Specify a separate directory for each node`
}

function isReused({ unlessWith }: GeneratedPath, mounts: readonly Mount[]): boolean {
  const mount = unlessWith && mountProviding(unlessWith, mounts)
  return mount ? hostTarget(mount) === unlessWith || isOccupied(sourceOf(unlessWith, mount)) : false
}
