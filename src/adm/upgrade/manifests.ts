/** Pairs the static pod manifests of the installed Quorate with the current ones, which a rollback restores. */
import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff'
import { type ControlPlaneComponentName, controlPlaneComponents } from '../../manifests/control-plane.js'
import { manifestText, type StaticPod } from '../../manifests/static-pod.js'
import { flagIn, memberManifestPath } from '../etcd/own-member.js'
import { componentPod, type EtcdMember, manifestDirectory, type ManifestOwner, memberPod } from '../manifests/manifests.js'
import type { NodeFiles } from '../machine/node-files.js'
import type { EtcdVersion } from '../../manifests/etcd.js'

export interface ManifestChange {
  readonly path: string
  readonly pod: StaticPod
  readonly before: string
  readonly after: string
}

export interface WantedManifests {
  readonly owner: ManifestOwner
  readonly files: NodeFiles
  /** If unset, the etcd member is not upgraded. */
  readonly etcdVersion?: EtcdVersion
  /** Applies --patches to a pod. */
  patch(target: ControlPlaneComponentName | 'etcd', pod: StaticPod): StaticPod
}

/** Returns every desired static pod of the control plane, whether or not it changes. */
export function wantedManifests({ owner, files, etcdVersion, patch }: WantedManifests): ManifestChange[] {
  const pods = controlPlaneComponents.map((name) => patch(name, componentPod(name, owner, files)))
  const member = files.read(memberManifestPath)
  if (owner.cluster.etcd.local && member !== undefined && etcdVersion)
    pods.unshift(patch('etcd', memberPod(owner, etcdVersion, othersIn(member, owner.nodeName))))
  return pods.map((pod) => {
    const path = `${manifestDirectory}/${pod.metadata.name}.yaml`
    return { path, pod, before: files.read(path) ?? '', after: manifestText(pod) }
  })
}

/** Returns the other members in --initial-cluster, so that the new manifest lists them again. */
function othersIn(manifest: string, own: string): EtcdMember[] {
  return (flagIn(manifest, 'initial-cluster') ?? '')
    .split(',')
    .map((each) => ({ name: each.split('=')[0] ?? '', peerUrl: each.slice(each.indexOf('=') + 1) }))
    .filter(({ name }) => name !== '' && name !== own)
}

/** Returns a unified diff, or an empty string if the manifest does not change. */
export function manifestDiff({ path, before, after }: Omit<ManifestChange, 'pod'>): string {
  if (before === after) return ''
  return createTwoFilesPatch(path, 'new manifest', before, after, undefined, undefined, { context: 3, headerOptions: FILE_HEADERS_ONLY })
}
