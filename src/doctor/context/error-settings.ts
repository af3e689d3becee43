/** Finds the setting of a pod that an error mentions. It compares words, so the wording of the error does not matter. */
import { initAndRegularContainers } from '../../api/pods/containers.js'
import { posix } from 'node:path'
import type { ConfigMap, Container, Pod, Volume } from '../../api/types/core-v1.js'
import { subjectOf, subjectText } from '../subject.js'
import { editDistance, nearestWord } from '../typos.js'

/** A container, with the ConfigMaps of its namespace. */
export interface Scene {
  readonly pod: Pod
  readonly container: Container
  readonly configMaps: readonly ConfigMap[]
}

interface Setting {
  /** The name of a variable, or '' for an argument. */
  readonly name: string
  readonly value: string | undefined
  /** Where it is set, such as "key DB_PORT of ConfigMap shop/settings". */
  readonly source: string
}

/** A file that a ConfigMap or Secret provides. The text of a Secret's file is not read. */
interface MountedFile {
  readonly path: string
  readonly source: string
  readonly text: string
}

const commonValue = /^(?:true|false|yes|none|null|info|debug|warn|error|default|http|https|tcp|server|\d{1,2})$/i

/** Returns a sentence that says where a path, variable or value in the error comes from. */
export function settingIn(scene: Scene, line: string): string | undefined {
  return faultyFile(scene, line) ?? variableIn(scene, line) ?? pathIn(scene, line) ?? valueIn(scene, line) ?? fileWordIn(scene, line)
}

const mapNamed = ({ configMaps }: Scene, name: string | undefined): ConfigMap | undefined =>
  configMaps.find(({ metadata }) => metadata.name === name)
const keyText = (key: string, map: ConfigMap): string => `key ${key} of ${subjectText(subjectOf('ConfigMap', map))}`
const volumeOf = ({ pod }: Scene, name: string): Volume | undefined => pod.spec?.volumes?.find((each) => each.name === name)
const pathsIn = (line: string): readonly string[] => line.match(/(?<![\w:/.])\/[\w./-]*\w/g) ?? []

/** Returns whether the line has the text, other than as a part of a longer word. */
function mentions(line: string, text: string): boolean {
  const parts = line.split(text)
  return parts.slice(1).some((after, at) => !/[\w-]$/.test(parts[at] ?? '') && !/^[\w-]/.test(after))
}

function settingsOf(scene: Scene): readonly Setting[] {
  const { name: own, env = [], envFrom = [], command = [], args = [] } = scene.container
  const variables = env.map(({ name, value, valueFrom: { configMapKeyRef, secretKeyRef } = {} }): Setting => {
    const map = mapNamed(scene, configMapKeyRef?.name)
    if (map && configMapKeyRef) return { name, value: map.data?.[configMapKeyRef.key], source: keyText(configMapKeyRef.key, map) }
    return {
      name,
      value,
      source: secretKeyRef ? `key ${secretKeyRef.key} of Secret ${secretKeyRef.name}` : `env[${name}] of container ${own}`,
    }
  })
  const imported = envFrom.flatMap(({ configMapRef, prefix = '' }) => {
    const map = mapNamed(scene, configMapRef?.name)
    return map ? Object.entries(map.data ?? {}).map(([key, value]) => ({ name: prefix + key, value, source: keyText(key, map) })) : []
  })
  // The program's own name starts many of its errors.
  const words = Object.entries({ command: command.slice(1), args }).flatMap(([field, list]) =>
    list.flatMap((word) => word.split('=')).map((value) => ({ name: '', value, source: `the ${field} of container ${own}` })),
  )
  return [...variables, ...imported, ...words]
}

function filesOf(scene: Scene): readonly MountedFile[] {
  return (scene.container.volumeMounts ?? []).flatMap(({ name, mountPath, subPath }) => {
    const { configMap } = volumeOf(scene, name) ?? {}
    const map = mapNamed(scene, configMap?.name)
    if (!map) return []
    const items = configMap?.items ?? Object.keys(map.data ?? {}).map((key) => ({ key, path: key }))
    return items
      .filter(({ path }) => !subPath || path === subPath)
      .map(({ key, path }) => ({
        path: subPath ? mountPath : posix.join(mountPath, path),
        source: keyText(key, map),
        text: map.data?.[key] ?? '',
      }))
  })
}

function faultyFile(scene: Scene, line: string): string | undefined {
  const file = filesOf(scene).find(({ path }) => pathsIn(line).includes(path))
  return file && `The file ${file.path} in the error is ${file.source}.`
}

/** Explains a path that is in a volume, or that a volume was meant to provide. */
function pathIn(scene: Scene, line: string): string | undefined {
  const mounts = (scene.container.volumeMounts ?? []).filter(({ mountPath }) => !mountPath.includes('/serviceaccount'))
  for (const path of pathsIn(line)) {
    const mount = mounts.find(({ mountPath }) => `${path}/`.startsWith(mountPath.replace(/\/?$/, '/')))
    const keys = filesOf(scene).filter((file) => mount && file.path.startsWith(mount.mountPath))
    if (mount)
      return `The path ${path} in the error is in volume ${mount.name}${keys.length > 0 ? `, which has ${keys.map(({ source }) => source).join(', ')}` : ''}.`
    const directories = path.split('/').map((_, at, parts) => parts.slice(0, at + 1).join('/'))
    const provider = filesOf(scene).find((file) => posix.basename(file.path) === posix.basename(path))
    const near = mounts.find(({ mountPath }) => nearestWord(mountPath, directories) || provider?.path.startsWith(mountPath))
    if (near) return `No volume provides ${path}, but volume ${near.name} has the mountPath ${near.mountPath}.`
    const unused = scene.pod.spec?.volumes?.find(({ name }) => !isMounted(scene.pod, name))
    if (unused) return `No volume provides ${path}, and volume ${unused.name} is in the volumeMounts of no container.`
  }
  return undefined
}

function isMounted({ spec }: Pod, volume: string): boolean {
  return initAndRegularContainers(spec).some(({ volumeMounts = [], volumeDevices = [] }) =>
    [...volumeMounts, ...volumeDevices].some(({ name }) => name === volume),
  )
}

function variableIn(scene: Scene, line: string): string | undefined {
  const settings = settingsOf(scene)
  for (const name of line.match(/\b[A-Z][A-Z\d]*(?:_[A-Z\d]+)+\b/g) ?? []) {
    const setting = settings.find((each) => each.name === name)
    if (setting) return `The variable ${name} in the error comes from ${setting.source}.`
    const holder = scene.configMaps.find(({ data = {} }) => name in data)
    if (holder) return `The pod sets no variable ${name}, and does not use ${keyText(name, holder)}.`
    // DB_HOST and DB_PORT differ in only two letters, so a near match must be closer than that.
    const similar = settings.find((each) => editDistance(each.name.toUpperCase().replace(/[.-]/g, '_'), name) <= 1)
    if (similar) return `The pod sets no variable ${name}, but it sets ${similar.name} in ${similar.source}. Rename that variable.`
  }
  return undefined
}

function valueIn(scene: Scene, line: string): string | undefined {
  const candidates = settingsOf(scene).flatMap(({ value = '', source }) => {
    const host = /^\w+:\/\/(?:[^@/]*@)?([^/?]+)/.exec(value)?.[1]
    const text = [value, host, host?.replace(/:\d+$/, '')].find((each) => each && each.length > 2 && mentions(line, each))
    return text && !commonValue.test(text) ? [{ text, source }] : []
  })
  const found = candidates.sort((a, b) => b.text.length - a.text.length).slice(0, 2)
  return found.length > 0 ? found.map(({ text, source }) => `The value ${text} in the error comes from ${source}.`).join(' ') : undefined
}

/** Looks up the quoted words and the addresses of the error in the container's configuration files. */
function fileWordIn(scene: Scene, line: string): string | undefined {
  const words = [...line.matchAll(/["'`]([\w./:-]{3,})["'`]|\b([a-z][\w.-]*:\d{2,5})\b/g)].map(
    ([, quoted, address]) => quoted ?? address ?? '',
  )
  for (const word of words.filter((each) => !commonValue.test(each)))
    for (const { source, text } of filesOf(scene)) {
      const at = text.split('\n').findIndex((each) => mentions(each, word))
      if (at >= 0) return `The value ${word} in the error is on line ${at + 1} in ${source}.`
    }
  return undefined
}
