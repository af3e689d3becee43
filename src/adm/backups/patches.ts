/**
 * Derives the patches that turn the manifests that a configuration generates into those that this node runs. Unlike an upgrade, it takes
 * every difference, because the rebuilt node must match the snapshot even if this node lacks a change of the configuration.
 */
import { isDeepStrictEqual } from 'node:util'
import type { PodSpec } from '../../api/types/core-v1.js'
import { isRecord } from '../../base/record.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import type { EtcdVersion } from '../../manifests/etcd.js'
import type { StaticPod } from '../../manifests/static-pod.js'
import type { NodeFiles } from '../machine/node-files.js'
import { componentPod, type ManifestOwner, memberPod } from '../manifests/manifests.js'
import { containerOf, readPod } from '../manifests/pod-file.js'
import { commandWords, listKeys, withOneCommand } from '../upgrade/merge.js'

/** The directory into which a backup's files.tgz unpacks the patches. */
export const patchesDirectory = '/etc/kubernetes/backup-patches'

/** These flags describe one node or one etcd cluster, so `init` and `join` must choose them. */
const nodeFlag = /^--(advertise-address|name|initial-.*|force-new-cluster|(listen|advertise)-(client|peer)-urls)(=|$)/

/** Returns the text of each patch by its path. */
export function manifestPatches(files: NodeFiles, owner: ManifestOwner, etcdVersion: () => EtcdVersion): Map<string, string> {
  const patches = new Map<string, string>()
  for (const name of [...controlPlaneComponents, 'etcd'] as const) {
    const pod = readPod(files, name)
    if (!pod) continue
    const generated = name === 'etcd' ? memberPod(owner, etcdVersion()) : componentPod(name, owner, files)
    const running = withOneCommand(pod)
    const [had, has] = [containerOf(generated)?.command ?? [], commandWords(containerOf(running)?.command ?? [])]
    // The flags of a joining etcd member are at other positions, and its last value of a flag wins anyway.
    const flags = [...(name === 'etcd' ? [] : removals(had, has)), ...additions(had, has)]
    const rest = changedPart(comparedPart(generated), comparedPart(running)) ?? {}
    // Patches apply in the order of their names, and a merge can reorder the containers.
    patches.set(`${patchesDirectory}/${name}0+json.json`, JSON.stringify(flags))
    patches.set(`${patchesDirectory}/${name}1+strategic.json`, JSON.stringify(rest))
  }
  return patches
}

/** Each removal tests its flag first, so that a release with other defaults fails instead of removing another flag. */
function removals(had: readonly string[], has: readonly string[]): object[] {
  return [...had.entries()].toReversed().flatMap(([index, value]) => {
    if (has.includes(value) || nodeFlag.test(value)) return []
    const path = `/spec/containers/0/command/${index}`
    return [
      { op: 'test', path, value },
      { op: 'remove', path },
    ]
  })
}

function additions(had: readonly string[], has: readonly string[]): object[] {
  const added = has.filter((value) => !had.includes(value) && !nodeFlag.test(value))
  return added.map((value) => ({ op: 'add', path: '/spec/containers/0/command/-', value }))
}

/** Leaves out the component's command, and Quorate's own image, whose tag belongs to the installed release. */
function comparedPart(pod: StaticPod): object {
  const spec = pod.spec as PodSpec
  const containers = spec.containers.map((container) => {
    if (container !== containerOf(pod)) return container
    const { command: _, image, ...rest } = container
    return image?.startsWith('quorate/') ? rest : { ...rest, image }
  })
  return { metadata: { labels: pod.metadata.labels }, spec: { ...spec, containers } }
}

/** Returns the values that `after` adds or changes, as a strategic merge patch. Returns undefined if there are none. */
function changedPart(before: unknown, after: unknown, field = ''): unknown {
  if (isDeepStrictEqual(before, after)) return undefined
  const key = listKeys[field]
  if (key && Array.isArray(before) && Array.isArray(after)) {
    const items = after.filter(isRecord).flatMap((item) => {
      const changed = changedPart(
        before.filter(isRecord).find((each) => each[key] === item[key]),
        item,
      )
      return isRecord(changed) ? { [key]: item[key], ...changed } : []
    })
    return items.length > 0 ? items : undefined
  }
  if (!isRecord(before) || !isRecord(after)) return after
  const fields = Object.entries(after).map(([name, value]) => [name, changedPart(before[name], value, name)] as const)
  const changed = fields.filter(([, value]) => value !== undefined)
  return changed.length > 0 ? Object.fromEntries(changed) : undefined
}
