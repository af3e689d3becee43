/** Traces the paths in an error to the settings that ask for them, and to the mounts that should provide them. */
import { posix } from 'node:path'
import { initAndRegularContainers } from '../../api/pods/containers.js'
import type { VolumeMount } from '../../api/types/core-v1.js'
import { contentsOf, hasWord, keyText, mountAround, type Settings, volumeOf } from '../../dependencies/settings.js'
import { factOf } from '../logs/facts.js'
import { subjectText } from '../subject.js'
import { isSlip } from '../typos.js'
import { aboutPod, type Clause } from './clause.js'

const absence =
  /no such|not (?:found|exist)|n't exist|ENOENT|nonexistent|missing|is a directory|EISDIR|(?:n't|not|to) (?:open|find|stat|load|read|create|access|chdir|change)/i

export const pathsIn = (text: string): readonly string[] => text.match(/(?<![\w:/.])\/[\w./-]*\w/g) ?? []
const mountsOf = ({ container }: Settings): readonly VolumeMount[] =>
  (container.volumeMounts ?? []).filter(({ mountPath }) => !mountPath.includes('/serviceaccount'))

/** Returns a clause about a file that the error cannot find. */
export function missingPath(settings: Settings, line: string): Clause | undefined {
  // All files of a ConfigMap's directory are known, so the wording of the error does not matter there.
  const isMissing = (path: string) => absence.test(line) || settings.files.some(({ mount }) => mount.mountPath === posix.dirname(path))
  const paths = pathsIn(line.replace(/\b(?:GET|POST|PUT|HEAD) \S+|\b(?:in|at) \/\S+(?: on line |:)\d+/g, ''))
  const clauses = paths
    .filter((path) => isMissing(path) && !path.includes('/serviceaccount') && !settings.files.some((file) => file.path === path))
    .map((path) => {
      const source = sourceOfPath(settings, path)
      const gap = gapAt(settings, path)
      if (gap) return source ? `${source} asks for ${path}, but ${gap}` : aboutPod(`needs ${path}, but ${gap}`)
      return source && `the path ${path} comes from ${source}`
    })
  return clauses.find(Boolean)
}

/** Returns the setting that has the path, or else its directory or its file name. */
function sourceOfPath({ all }: Settings, path: string): string | undefined {
  const having = (wanted: string) => all.find(({ value = '' }) => pathsIn(value).includes(wanted))
  return (having(path) ?? having(posix.dirname(path)) ?? all.find(({ value }) => value === posix.basename(path)))?.source
}

function gapAt(settings: Settings, path: string): string | undefined {
  const name = posix.basename(path)
  const mount = mountAround(path, mountsOf(settings))
  const directories = path.split('/').map((_, at, parts) => parts.slice(0, at + 1).join('/'))
  const misplaced =
    settings.files.find((file) => posix.basename(file.path) === name || file.mount.subPath === name)?.mount ??
    mountsOf(settings).find(({ mountPath }) => directories.some((each) => isSlip(mountPath, each)))
  if (misplaced?.mountPath === path) return `volume ${misplaced.name} is mounted there as a directory, without a subPath`
  const idle = unmountedVolume(settings, name)
  if (misplaced && !idle) return `volume ${misplaced.name} has the mountPath ${misplaced.mountPath}`
  return idle ?? (mount ? gapInVolume(settings, mount, mount.subPath ?? name) : sharedMount(settings))
}

function gapInVolume({ pod, stores, container }: Settings, mount: VolumeMount, name: string): string | undefined {
  const volume = volumeOf(pod, mount)
  const contents = contentsOf(volume, stores)
  const holders = stores.filter(({ data }) => Object.hasOwn(data, name))
  const holder = holders.find(({ isUsed }) => !isUsed) ?? holders[0]
  const { store, items = [] } = contents.find((each) => holders.includes(each.store)) ?? contents[0] ?? {}
  if (!store) {
    if (!volume?.emptyDir) return undefined
    const writer = pod.spec?.initContainers?.find((each) => each !== container && each.volumeMounts?.some((its) => its.name === mount.name))
    if (writer) return `the command of init container ${writer.name} has not written it to volume ${mount.name}`
    const meant = holder ?? stores.find(({ isUsed }) => !isUsed)
    return `volume ${mount.name} is an emptyDir${meant ? `, and does not refer to ${subjectText(meant)}` : ''}`
  }
  if (store.hasUnknownKeys && items.length === 0) return undefined
  const near = items.find(({ path }) => isSlip(path, name))
  if (holders.includes(store) || (volume?.configMap ?? volume?.secret)?.items)
    return `the items of volume ${mount.name} have ${near ? `the path ${near.path}` : `no path ${name}`}`
  const wanted = mount.subPath ? `${name} for the subPath` : name
  if (near) return `${subjectText(store)} has the key ${near.key} instead of ${wanted}`
  if (holder && !holder.isUsed)
    return `volume ${mount.name} refers to ${subjectText(store)} instead of ${subjectText(holder)}, which has that key`
  if (items.length === 0) return `${subjectText(store)} has no data`
  return `${subjectText(store)} in volume ${mount.name} has no key ${wanted} and no items that rename one`
}

/** Returns a clause about a volume that no container mounts, or that has the file but is not mounted in this container. */
export function unmountedVolume({ pod, container, stores }: Settings, file?: string): string | undefined {
  const used = initAndRegularContainers(pod.spec).flatMap(({ volumeMounts = [], volumeDevices = [] }) => [
    ...volumeMounts,
    ...volumeDevices,
  ])
  const others = pod.spec?.volumes?.filter((volume) => !container.volumeMounts?.some(({ name }) => name === volume.name)) ?? []
  const idle =
    others.find((volume) => contentsOf(volume, stores).some(({ items }) => items.some(({ path }) => path === file))) ??
    others.find((volume) => !used.some(({ name }) => name === volume.name))
  return idle && `volume ${idle.name} is not in the volumeMounts of container ${container.name}`
}

/** An init container passes files to the other containers in an emptyDir, so a path outside every mount was probably meant to be there. */
function sharedMount({ pod, container }: Settings): string | undefined {
  const shared = pod.spec?.initContainers?.length ? pod.spec.volumes?.find(({ emptyDir }) => emptyDir) : undefined
  if (!shared) return undefined
  const mount = container.volumeMounts?.find(({ name }) => name === shared.name)
  return `volume ${shared.name} ${mount ? `has the mountPath ${mount.mountPath}` : `is not in the volumeMounts of container ${container.name}`}`
}

/** Returns a clause about a subPath that the volume lacks. The kubelet mounts an empty directory in its place. */
export function emptySubPath(settings: Settings): string | undefined {
  const mount = mountsOf(settings).find(
    (each) => each.subPath && volumeOf(settings.pod, each)?.configMap && !settings.files.some((file) => file.mount === each),
  )
  return mount && gapInVolume(settings, mount, mount.subPath ?? '')
}

/** Returns a clause about a mounted file that the error names. */
export function faultyFile({ files, stores, pod }: Settings, line: string): string | undefined {
  const isNamed = (name: string) => name.includes('.') && hasWord(line, name)
  const file = files.findLast(({ path }) => pathsIn(line).includes(path)) ?? files.find(({ path }) => isNamed(posix.basename(path)))
  if (!file) return undefined
  const name = posix.basename(file.path)
  const volume = volumeOf(pod, file.mount)
  const mode = (volume?.configMap ?? volume?.secret)?.defaultMode
  if (factOf(line)?.kind === 'permission-denied' && mode !== undefined && !(mode & 0o004))
    return `volume ${file.mount.name} gives ${file.path} the defaultMode 0${mode.toString(8)}`
  const number = /^\W{1,3}(?:(?:on|at) )?(?:line )?(\d+)/.exec(line.split(name).at(-1) ?? '')?.[1]
  const unused = stores.find(({ isUsed, data }) => !isUsed && Object.hasOwn(data, name))
  return `the error is about ${file.lines[Number(number) - 1]?.source ?? file.source}${unused ? `, and no pod uses ${keyText(name, unused)}` : ''}`
}
