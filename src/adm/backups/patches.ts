/**
 * Derives the patches that turn the manifests that a configuration generates into those that this node runs. No record of the original
 * --patches exists, and administrators also add flags by hand, such as the one for encryption.
 */
import { isDeepStrictEqual } from 'node:util'
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import type { Pod } from '../../api/types/core-v1.js'
import { isRecord } from '../../base/record.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import type { EtcdVersion } from '../../manifests/etcd.js'
import { manifestText, type StaticPod } from '../../manifests/static-pod.js'
import type { NodeFiles } from '../machine/node-files.js'
import { componentPod, manifestDirectory, type ManifestOwner, memberPod } from '../manifests/manifests.js'

/** The directory into which a backup's files.tgz unpacks the patches. */
export const patchesDirectory = '/etc/kubernetes/backup-patches'

/** These flags describe one node or one etcd cluster, so `init` and `join` must choose them. */
const nodeFlag = /^--(advertise-address|name|initial-.*|force-new-cluster|(listen|advertise)-(client|peer)-urls)(=|$)/
/** The key by which a strategic merge patch matches the items of a list. It replaces any other list. */
const mergeKeys: Readonly<Record<string, string>> = { containers: 'name', volumes: 'name', env: 'name', volumeMounts: 'mountPath' }

/** Returns the text of each patch by its path. */
export function manifestPatches(files: NodeFiles, owner: ManifestOwner, etcdVersion: () => EtcdVersion): Map<string, string> {
  const patches = new Map<string, string>()
  for (const name of [...controlPlaneComponents, 'etcd'] as const) {
    const path = `${manifestDirectory}/${name}.yaml`
    const text = files.read(path)
    if (text === undefined) continue
    const generated = asRead(name === 'etcd' ? memberPod(owner, etcdVersion()) : componentPod(name, owner, files))
    const running = parseYamlFile(text, path) as unknown as Pod
    const [had, has] = [commandOf(generated, name), commandOf(running, name)]
    // The flags of a joining etcd member are at other positions, and its last value of a flag wins anyway.
    const flags = [...(name === 'etcd' ? [] : removals(had, has)), ...additions(had, has)]
    const rest = changedPart(comparedPart(generated, name), comparedPart(running, name)) ?? {}
    // Patches apply in the order of their names, and a merge can reorder the containers.
    patches.set(`${patchesDirectory}/${name}0+json.json`, JSON.stringify(flags))
    patches.set(`${patchesDirectory}/${name}1+strategic.json`, JSON.stringify(rest))
  }
  return patches
}

function asRead(pod: StaticPod): Pod {
  return parseYamlFile(manifestText(pod), pod.metadata.name) as unknown as Pod
}

function commandOf({ spec }: Pod, name: string): readonly string[] {
  return spec?.containers.find((container) => container.name === name)?.command ?? []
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
function comparedPart({ metadata, spec }: Pod, name: string): object {
  const containers = spec?.containers.map((container) => {
    if (container.name !== name) return container
    const { command: _, image, ...rest } = container
    return image?.startsWith('quorate/') ? rest : { ...rest, image }
  })
  return { metadata: { labels: metadata.labels }, spec: { ...spec, containers } }
}

/** Returns the values that `after` adds or changes, as a strategic merge patch. Returns undefined if there are none. */
function changedPart(before: unknown, after: unknown, field = ''): unknown {
  if (isDeepStrictEqual(before, after)) return undefined
  const key = mergeKeys[field]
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
