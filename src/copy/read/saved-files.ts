/** Finds and parses the files of a source. The objects are as they were saved, with all their values. */
import { readdirSync, realpathSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { shallowCopyBytes } from '../../api/codec/heap-size.js'
import { append } from '../../api/lists.js'
import type { UnknownObject } from '../../api/object.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { type InputBudget, InputTooLargeError } from '../../base/input-budget.js'
import { inputBudget } from '../../base/node/heap.js'
import { fileErrorText } from '../../base/node/system-errors.js'
import { decodeWithin, readStandardInput, readTextFile } from '../../base/node/text-file.js'
import { isRecord } from '../../base/record.js'
import { objectsIn, parseDocuments } from './documents.js'
import { cutOff, decodeDump, type OnLog, withoutLogs, withoutMessages } from './dump.js'
import type { Gaps } from './gaps.js'
import { kustomizationIn, kustomizationNames, readKustomization } from './kustomization.js'

/** A file must fit in one string, which V8 limits to 512 MiB. */
const fileMaxBytes = 500 * 2 ** 20
const formatsRemedy = 'Pass manifests, or the output of "kubectl get -o yaml", "kubectl get -o json" or "kubectl cluster-info dump".'

export interface SavedFiles {
  /** The paths, for messages. */
  readonly source: string
  readonly objects: UnknownObject[]
  /** The kinds of the typed lists. An empty PodList shows that there are no pods, but an empty List shows nothing. */
  readonly listedKinds: Set<string>
  readonly budget: InputBudget
}

interface Reading extends SavedFiles {
  readonly gaps: Gaps
  readonly onLog: OnLog | undefined
  /** The real paths of the directories and kustomizations that were read. Both can form a cycle. */
  readonly visited: Set<string>
}

/** Returns the contents of files, directories and `-`. Throws QuorateError if a path is unusable, or if there is no object at all. */
export function readSavedFiles(paths: readonly string[], gaps: Gaps, onLog?: OnLog): SavedFiles {
  const source = sourceName(paths)
  const budget = inputBudget(source)
  const reading: Reading = { source, budget, objects: [], listedKinds: new Set(), gaps, onLog, visited: new Set() }
  for (const path of paths) {
    try {
      if (path === '-') readText(() => readStandardInput(fileMaxBytes, decodeWithin(budget.memory, decodeDump)), 'standard input', reading)
      else readPath(path, reading)
    } catch (error) {
      throw unusable(error, path)
    }
  }
  if (reading.objects.length === 0) throw noObjects(source, gaps)
  return reading
}

/** Returns the paths as messages name them. */
export function sourceName(paths: readonly string[]): string {
  return paths.map((path) => (path === '-' ? 'standard input' : path)).join(', ')
}

/** Returns the error for a source of which nothing can be used. */
export function noObjects(source: string, gaps: Gaps): QuorateError {
  const message = [`found no usable Kubernetes object in ${source}`, ...gaps.list().map((gap) => gap.message)].join('\n')
  return new QuorateError('BadSource', message, { remedy: formatsRemedy })
}

function unusable(cause: unknown, path: string): QuorateError {
  if (!(cause instanceof QuorateError))
    return new QuorateError('FileUnreadable', `cannot ${fileErrorText(cause, path)}`, { remedy: formatsRemedy, cause })
  if (cause.code !== 'FileTooLarge' || cause instanceof InputTooLargeError) return cause
  return new QuorateError(cause.code, cause.message, { remedy: 'Export each namespace to its own file, and pass their directory.' })
}

function readPath(path: string, reading: Reading): void {
  const isDirectory = statSync(path).isDirectory()
  if (!isDirectory && !kustomizationNames.includes(basename(path)))
    return readText(() => readTextFile(path, fileMaxBytes, decodeWithin(reading.budget.memory, decodeDump)), path, reading)
  const identity = realpathSync(path)
  if (reading.visited.has(identity)) return
  reading.visited.add(identity)
  const kustomization = isDirectory ? kustomizationIn(path) : path
  if (!kustomization) return readDirectory(path, reading)
  const kustomized = readKustomization(kustomization)
  if ('yaml' in kustomized) readText(() => kustomized.yaml, `the output of ${kustomization}`, reading)
  else for (const each of kustomized.paths) readPath(each, reading)
}

/** A directory often has other YAML files too, such as the templates of a chart, so a bad file is only a gap. */
function readDirectory(directory: string, reading: Reading): void {
  for (const name of readdirSync(directory).toSorted()) {
    if (name.startsWith('.')) continue
    const path = join(directory, name)
    const isWanted = /\.(ya?ml|json)$/i.test(name) || (name === 'logs.txt' && reading.onLog !== undefined)
    try {
      if (isWanted || statSync(path).isDirectory()) readPath(path, reading)
    } catch (error) {
      if (error instanceof InputTooLargeError) throw error
      reading.gaps.add('File', 'These files cannot be read', messageOf(unusable(error, path)), 'Correct or remove them.')
    }
  }
}

/** It reads the text itself, so that no caller keeps the text in memory afterward. */
function documentsIn(read: () => string, source: string, { gaps, onLog, budget }: Reading): unknown[] {
  const onError = (line: string): void => gaps.add('File', `kubectl reported errors in ${source}`, line, 'Export the objects again.')
  const plain = withoutMessages(withoutLogs(read(), source, onLog, budget.memory), onError, budget.memory)
  const parsed = parseDocuments(plain, source, budget)
  budget.memory.reserve(parsed.filter(Array.isArray).reduce((sum, list) => sum + shallowCopyBytes(list), shallowCopyBytes(parsed)))
  return parsed.flat()
}

function readText(read: () => string, source: string, reading: Reading): void {
  const { objects, listedKinds, gaps, budget } = reading
  const onInvalid = (message: string): void => gaps.add('File', 'These entries cannot be loaded', message, 'Correct or remove them.')
  const documents = documentsIn(read, source, reading)
  for (const [at, document] of documents.entries()) {
    if (isRecord(document) && document.apiVersion && 'items' in document) {
      // kubectl prints the kind of a list after its items.
      if (typeof document.kind !== 'string') throw cutOff(source, 'a list has no kind')
      if (isRecord(document.metadata) && document.metadata.continue)
        gaps.add('File', 'These files have only one page of a list', source, 'Export the objects with "kubectl get".')
      listedKinds.add(document.kind.replace(/List$/, ''))
    }
    append(objects, objectsIn(document, documents.length > 1 ? `document ${at + 1} of ${source}` : source, onInvalid, budget.memory))
  }
}
