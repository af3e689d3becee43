/** Follows the path of an add-on's configuration file to the ConfigMap key that provides it. */
import { posix } from 'node:path'
import type { ConfigMap, Volume } from '../../../../api/types/core-v1.js'
import { sh } from '../../../../base/shell-word.js'
import { mountAround } from '../../../../dependencies/settings.js'
import { corefile } from '../../../../dns/manifests.js'
import { placeholderIndex } from '../../../allowlist/placeholders.js'
import { editCommand, guard, jsonPatch, type PatchOperation, withBackup } from '../../../objects/kubectl.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { type Subject, subjectOf, subjectText } from '../../../objects/subject.js'
import { clipped } from '../../../objects/text.js'
import type { Mistake } from '../../../findings/conclusion.js'
import { isMisspelled } from '../nearest-workload.js'
import type { Addon } from './addons.js'
import { readConfigMap } from '../../../snapshot/config-maps.js'
import { clusterSettings } from './cluster-settings.js'
import { type ConfigMapFile, filePatch } from './file-patch.js'
import { patchPodsCommand, reinstallAdvice, restartCommand } from './repairs.js'

/** Both fields are absent if the file does not come from a ConfigMap. */
interface Lookup {
  readonly file?: ConfigMapFile
  readonly mistake?: Mistake
}

/** A place that names a file. */
export interface Reference {
  readonly path: string
  /** The flag or field, such as "--config". */
  readonly name: string
  /** Matches the keys whose content is the right kind of file. */
  isSuitable(key: string, text: string): boolean
  /** Returns the commands that change the reference to another path. */
  pointAt(path: string): readonly string[]
}

/** Returns the reference of a flag in the add-on's command line. */
export function flagReference(addon: Addon, name: string, path: string, isSuitable: Reference['isSuitable']): Reference {
  const field = addon.container.args?.some((word) => word.endsWith(path)) ? 'args' : 'command'
  const list = `/spec/template/spec/containers/${addon.spec.containers.indexOf(addon.container)}/${field}`
  // The patch leaves out the other arguments, which could hold credentials.
  const operations = (to: string) =>
    (addon.container[field] ?? []).flatMap((word, at): PatchOperation[] =>
      word.endsWith(path)
        ? [...guard(list, { [at]: word }), { op: 'replace', path: `${list}/${at}`, value: word.slice(0, -path.length) + to }]
        : [],
    )
  return { path, name, isSuitable, pointAt: (to) => [jsonPatch(addon.subject, ...operations(to))] }
}

export async function mountedFile(cluster: Snapshot, addon: Addon, reference: Reference): Promise<Lookup> {
  const { path } = reference
  const sources = new Map(addon.spec.volumes?.map(({ name, configMap }) => [name, configMap]))
  const mounts = addon.container.volumeMounts ?? []
  const own = mountAround(path, mounts)
  const mount = own ?? mounts.find(({ name }) => sources.get(name))
  const source = mount && sources.get(mount.name)
  if (!mount || !source?.name) return {}
  const configMap = { kind: 'ConfigMap', namespace: addon.subject.namespace, name: source.name }
  const object = await readConfigMap(cluster, configMap)
  if (!object) return source.optional ? {} : { mistake: await withoutConfigMap(cluster, addon, mount.name, configMap) }
  const data = object.data ?? {}
  const items = source.items ?? Object.keys(data).map((key) => ({ key, path: key }))
  const absent = source.optional ? undefined : items.find(({ key }) => data[key] === undefined)
  if (absent) return { mistake: withoutKey(addon, { name: mount.name, configMap: source }, object, absent.key) }
  const files = items
    .filter((item) => !mount.subPath || item.path === mount.subPath)
    .map(({ key, path }) => ({ key, text: data[key] ?? '', path: mount.subPath ? mount.mountPath : posix.join(mount.mountPath, path) }))
  const file = files.find((each) => each.path === posix.normalize(path))
  if (file) return { file: { ...file, configMap, resourceVersion: object.metadata.resourceVersion } }
  const meant = files.find(({ key, text }) => reference.isSuitable(key, text))
  const mistake: Mistake = {
    cause: `${reference.name} of ${subjectText(addon.subject)} is ${path}, but ${subjectText(configMap)} provides ${meant?.path ?? `no key ${posix.basename(path)}`}`,
    mentions: [{ role: 'value', text: path }],
    evidence: [`the container mounts the ConfigMap at ${mount.mountPath}, with the keys ${Object.keys(data).join(', ') || '(none)'}`],
    remedy: meant ? `Set ${reference.name} to ${meant.path}.` : `Restore the key ${posix.basename(path)} in the ConfigMap.`,
    commands: meant ? reference.pointAt(meant.path) : [editCommand(configMap)],
    // Wait for a symptom, because a path outside every volume can be a file of the image.
    ...(own ? {} : { isLatent: true }),
  }
  return { mistake }
}

/** Returns the commands that edit a file. The restart is needed because the add-ons read most files only once. */
export function rewriteCommands(addon: Addon, file: ConfigMapFile, text: string): readonly string[] {
  // Open an editor if a bundle lacks the exact text, which a patch needs.
  const edit = placeholderIndex(file.text) < 0 ? filePatch(file, text) : editCommand(file.configMap)
  return [withBackup(file.configMap, edit), restartCommand(addon)]
}

async function withoutConfigMap(cluster: Snapshot, addon: Addon, volume: string, { name, namespace }: Subject): Promise<Mistake> {
  const mistake = {
    cause: `${subjectText(addon.subject)} mounts ConfigMap ${name}, which does not exist`,
    evidence: [`new pods cannot start without volume ${volume}, and running pods keep their old copy`],
  }
  const usual = addon.role === 'dns' ? 'coredns' : addon.subject.name
  if (usual !== name && (await readConfigMap(cluster, { namespace, name: usual })))
    return {
      ...mistake,
      remedy: `Mount ConfigMap ${usual} instead.`,
      commands: [patchPodsCommand(addon, { volumes: [{ name: volume, configMap: { name: usual } }] })],
    }
  if (addon.role !== 'dns') return { ...mistake, ...reinstallAdvice(cluster, addon.role === 'proxy' ? 'kube-proxy' : 'network') }
  const { dnsDomain = 'cluster.local' } = await clusterSettings(cluster)
  return {
    ...mistake,
    remedy: 'Restore the ConfigMap, or create it with the default Corefile.',
    commands: [sh`kubectl create configmap ${name} -n ${namespace} --from-literal=Corefile=${corefile(dnsDomain)}`, restartCommand(addon)],
  }
}

function withoutKey(addon: Addon, { name, configMap }: Volume, { metadata, data = {} }: ConfigMap, key: string): Mistake {
  const keys = Object.keys(data)
  const meant = keys.length === 1 ? keys[0] : keys.find((each) => isMisspelled(each, key))
  const items = configMap?.items?.map((item) => (item.key === key ? { ...item, key: meant } : item))
  const subject = subjectOf('ConfigMap', { metadata })
  return {
    cause: `${subjectText(addon.subject)} mounts key ${key} of ${subjectText(subject)}, which has no such key`,
    evidence: [`the ConfigMap has the keys ${keys.join(', ') || '(none)'}`],
    remedy: meant ? `Mount key ${meant} instead, or rename it to ${key}.` : `Restore the key ${key}.`,
    commands: [meant ? patchPodsCommand(addon, { volumes: [{ name, configMap: { items } }] }) : editCommand(subject)],
  }
}

/** Returns the mistake for a file that the add-on rejects with this error. */
export function invalidFile(addon: Addon, file: ConfigMapFile, error: string): Mistake {
  return {
    cause: `${fileText(file)} is invalid`,
    message: clipped(error.replace(`${file.key}: `, '')),
    evidence: [clipped(error), oldPodsNote],
    remedy: 'Correct the file, and restart the pods.',
    commands: [editCommand(file.configMap), restartCommand(addon)],
  }
}

export const oldPodsNote = 'running pods keep the last valid file, but new and restarted pods fail'

export const fileText = ({ key, configMap }: ConfigMapFile): string => `${key} in ${subjectText(configMap)}`
