/** Traces the paths in an error to the settings that ask for them, and to the mounts that should provide them. */
import { posix } from 'node:path'
import type { VolumeMount } from '../../api/types/core-v1.js'
import { hasWord, keyText, type Settings, volumeOf } from '../../dependencies/settings.js'
import { factOf } from '../logs/facts.js'
import { isSlip } from '../objects/typos.js'
import { aboutPod, type Clause } from '../findings/clause.js'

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

/** Returns a clause about a mount that was probably meant to provide the path. */
function gapAt(settings: Settings, path: string): string | undefined {
  const name = posix.basename(path)
  const directories = path.split('/').map((_, at, parts) => parts.slice(0, at + 1).join('/'))
  const misplaced =
    settings.files.find((file) => posix.basename(file.path) === name || file.mount.subPath === name)?.mount ??
    mountsOf(settings).find(({ mountPath }) => directories.some((each) => isSlip(mountPath, each)))
  if (misplaced?.mountPath === path) return `volume ${misplaced.name} is mounted there as a directory, without a subPath`
  return misplaced && `volume ${misplaced.name} has the mountPath ${misplaced.mountPath}`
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
