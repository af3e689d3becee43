/** Computes the static pod manifests that an upgrade writes: the generated pods, with the node's hand edits and earlier patches. */
import type { PodSpec } from '../../api/types/core-v1.js'
import { currentFlagsAnnotation, runAsAnnotation } from '../../api/well-known.js'
import { joinHostPort } from '../../base/host-port.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import type { EtcdVersion } from '../../manifests/etcd.js'
import { manifestText, type StaticPod } from '../../manifests/static-pod.js'
import type { ClusterConfiguration } from '../config/types.js'
import type { EndpointConfiguration } from '../endpoint/configuration.js'
import { loadBalancerPod, virtualIpPod } from '../endpoint/manifests.js'
import { flagIn, memberManifestPath } from '../etcd/own-member.js'
import type { NodeFiles } from '../machine/node-files.js'
import { type AppliedPod, recordedPod, recordPod } from '../manifests/applied.js'
import { containerPod } from '../manifests/container-pod.js'
import { componentPod, type EtcdMember, type ManifestOwner, memberPod, manifestPath } from '../manifests/manifests.js'
import type { PatchSet, PatchTarget } from '../patches/patches.js'
import { etcdVersionIn, isEarlierValue, startTimeoutIn, withoutChoices } from './earlier-pods.js'
import type { Change } from './edits.js'
import { mergePod } from './merge.js'
import { containerOf, flagOf, readPod } from '../manifests/pod-file.js'
import { digestOf } from './progress.js'

export interface ManifestChange extends Change<StaticPod> {
  /** The pod that the configuration and --patches ask for. */
  readonly wanted: StaticPod
  /** The record for the next upgrade. */
  readonly applied: AppliedPod
}

export interface WantedManifests {
  readonly owner: ManifestOwner
  readonly files: NodeFiles
  /** The configuration that the node last received, as far as it is known. */
  readonly previous: ClusterConfiguration
  readonly endpoint?: EndpointConfiguration | undefined
  /** If unset, the etcd member is not upgraded. */
  readonly etcdVersion?: EtcdVersion
  readonly patches?: PatchSet | undefined
}

/** `etcd rejoin` and `restore` change the flags, and the upgrade derives them from the manifest. */
const ownSettings = new Set(['--initial-cluster', '--initial-cluster-state', `metadata.annotations.${currentFlagsAnnotation}`])

/** Returns every static pod of a control plane node, whether or not it changes. */
export function wantedManifests({ owner, files, previous, endpoint = {}, etcdVersion, patches }: WantedManifests): ManifestChange[] {
  const { cluster, nodeName } = owner
  const startTimeout = startTimeoutIn(files) ?? owner.startTimeout
  // An unchanged ConfigMap is no evidence of the earlier pods, because the administrator may have edited it.
  const earlierOwners = [withoutChoices(cluster), ...(digestOf(previous) === digestOf(cluster) ? [] : [previous])].map((each) => ({
    ...owner,
    cluster: each,
    startTimeout,
  }))
  const change = (target: PatchTarget, generated: StaticPod, earlierPod: (earlier: ManifestOwner) => StaticPod): ManifestChange =>
    manifestChange(
      files,
      generated,
      earlierOwners.map(earlierPod),
      patches?.targets.has(target) ? patches.apply(target, generated) : undefined,
    )

  const changes = controlPlaneComponents.map((name) =>
    change(name, componentPod(name, owner, files), (earlier) => componentPod(name, earlier, files)),
  )
  const member = files.read(memberManifestPath)
  if (cluster.etcd.local && member !== undefined && etcdVersion) {
    const earlierVersion = etcdVersionIn(readPod(files, 'etcd')) ?? etcdVersion
    changes.unshift(
      change('etcd', memberPod(owner, etcdVersion, othersIn(member, nodeName)), (earlier) => memberPod(earlier, earlierVersion)),
    )
  }
  const caFile = `${cluster.certificatesDir}/ca.crt`
  const firstServer = joinHostPort(owner.endpoint.advertiseAddress, owner.endpoint.bindPort)
  if (endpoint.nodeLoadBalancer) changes.push(...loadBalancerChanges(files, { caFile, firstServer }))
  if (endpoint.virtualIP) changes.push(manifestChange(files, virtualIpPod({ address: endpoint.virtualIP, caFile, nodeName })))
  return changes
}

/** Returns the change of the node's load balancer. Without `wanted`, as on a worker, it keeps the settings that `join` chose. */
export function loadBalancerChanges(files: NodeFiles, wanted?: { caFile: string; firstServer: string }): ManifestChange[] {
  const current = readPod(files, 'quorate-lb')
  const caFile = flagOf(current, 'ca-file')
  const [, firstServer] = /^endpoint=([^,]+)$/.exec(flagOf(current, 'backends') ?? '') ?? []
  const joined = caFile && firstServer ? [loadBalancerPod({ caFile, firstServer })] : []
  const pod = wanted ? loadBalancerPod(wanted) : joined[0]
  return pod ? [manifestChange(files, pod, [pod, ...joined])] : []
}

/** `earlier` replaces the record on a node that has none. */
function manifestChange(
  files: NodeFiles,
  generated: StaticPod,
  earlier: readonly StaticPod[] = [generated],
  patched?: StaticPod,
): ManifestChange {
  const { name } = generated.metadata
  const record = recordedPod(files, name)
  const current = readPod(files, name)
  const wanted = patched ?? generated
  const change = { path: manifestPath(name), current, wanted, applied: { generated, patched: patched ?? record?.patched } }
  if (!current) return { ...change, merged: wanted, kept: [], conflicts: [] }
  const isEarlier = record ? () => false : isEarlierValue(files, generated)
  const { merged, kept, conflicts } = mergePod({
    current,
    wanted,
    generated: record ? [record.generated] : earlier,
    patched: patched && record?.patched,
    isOwn: (setting, value) =>
      ownSettings.has(setting) || (setting === 'image' && String(value).startsWith('quorate/')) || isEarlier(setting, value),
  })
  return { ...change, merged: kept.length > 0 ? withMounts(merged) : merged, kept, conflicts: [...conflicts, ...missingVolumes(merged)] }
}

/** A kept flag may name a file whose mount the configuration no longer causes, or that needed none outside a container. */
function withMounts(pod: StaticPod): StaticPod {
  const annotations = pod.metadata.annotations as Readonly<Record<string, string>> | undefined
  return annotations?.[runAsAnnotation] === 'container' ? containerPod(pod) : pod
}

/** Returns the volumes that the configuration has removed while a kept mount still uses them. */
function missingVolumes(pod: StaticPod): string[] {
  const { volumes = [] } = pod.spec as PodSpec
  const mounts = containerOf(pod)?.volumeMounts ?? []
  return mounts.filter((mount) => !volumes.some(({ name }) => name === mount.name)).map(({ name }) => `volumes[${name}]`)
}

/** Returns the other members in --initial-cluster, so that the new manifest lists them again. */
function othersIn(manifest: string, own: string): EtcdMember[] {
  return (flagIn(manifest, 'initial-cluster') ?? '')
    .split(',')
    .map((each) => ({ name: each.split('=')[0] ?? '', peerUrl: each.slice(each.indexOf('=') + 1) }))
    .filter(({ name }) => name !== '' && name !== own)
}

export function writeManifest(files: NodeFiles, { path, merged, applied }: ManifestChange): void {
  // In this order, an interruption leaves settings that equal the wanted ones, which are never taken for edits.
  files.write(path, manifestText(merged))
  recordPod(files, applied)
}
