/** Adds the objects, lists and logs in one file to a reading. */
import { posix, resolve } from 'node:path'
import { shallowCopyBytes } from '../../api/codec/heap-size.js'
import { append } from '../../api/lists.js'
import { parseApiVersion, type UnknownObject } from '../../api/object.js'
import { builtinResources } from '../../api/registry.js'
import type { InputPart } from '../../base/input-account.js'
import { decodeWithin } from '../../base/node/text-file.js'
import { isRecord } from '../../base/record.js'
import type { Effect } from '../copy.js'
import { effectOfList, isDecidingKind, omittedEntry, onlyInCluster } from '../omissions.js'
import { beforeCut } from './cut-off.js'
import { objectsIn, type OnInvalid, parseDocuments } from './documents.js'
import { decodeDump, withoutLogs, withoutMessages } from './dump.js'
import type { Origin } from './duplicates.js'
import { type ObjectsRole, resourceNamed } from './layouts/layout.js'
import { type Fate, irrelevant, unread } from './ledger.js'
import { logMaxBytes } from './logs.js'
import type { Reading } from './reading.js'
import { hasServerFields, withType } from './untyped.js'

export interface ObjectsFile extends Origin {
  readonly path: string
  readonly bytes: Buffer
  readonly isNamed?: boolean
  readonly role?: ObjectsRole
}

/** A part of a file that gave no object. */
export interface Remainder {
  readonly part: InputPart
  readonly name: string
  readonly fate: Fate
}

export interface Found {
  readonly hasObjects: boolean
  /** It is true if the file has the logs of a dump. */
  readonly hasLogs: boolean
  /** The caller records them, unless the file turns out to be plain text. */
  readonly remainders: readonly Remainder[]
}

const exportAgain = 'Export the objects again.'
/** The memory for one entry of a WeakMap. */
const originBytes = 64

/** Reads manifests, or the output of kubectl with any logs in it. An empty list counts as objects. */
export function readObjects(file: ObjectsFile, reading: Reading): Found {
  const { source, path, role } = file
  const { budget } = reading
  const { parsed, remainders, hasLogs, isCut } = parseFile(file, reading)
  budget.memory.reserve(parsed.filter(Array.isArray).reduce((sum, list) => sum + shallowCopyBytes(list), shallowCopyBytes(parsed)))
  const documents = parsed.flatMap((document) => withType(document, path, role?.resource))
  const onInvalid: OnInvalid = (message, value, name) =>
    remainders.push({ part: 'object', name, fate: fateOfEntry(message, value, name, file, reading) })

  const objects: UnknownObject[] = []
  const lists = documents.filter(isList)
  for (const [at, document] of documents.entries())
    append(objects, objectsIn(document, documents.length > 1 ? `document ${at + 1} of ${source}` : source, onInvalid, budget.memory))
  for (const list of lists) append(remainders, laterPages(list, source))
  addToReading(objects, lists, file, reading)

  const last = objects.at(-1)
  if (isCut && last?.kind) reading.failedQueries.push({ kind: last.kind, namespace: last.metadata.namespace, hasFailed: true })
  const isEmptyList = (document: unknown): boolean => Array.isArray(document) && document.length === 0
  return { hasObjects: objects.length + lists.length > 0 || parsed.some(isEmptyList), hasLogs, remainders }
}

interface List extends Record<string, unknown> {
  readonly apiVersion: string
  readonly kind: string
}

function isList(value: unknown): value is List {
  return isRecord(value) && typeof value.apiVersion === 'string' && typeof value.kind === 'string' && 'items' in value
}

function addToReading(objects: readonly UnknownObject[], lists: readonly List[], file: ObjectsFile, reading: Reading): void {
  const { source, diskPath, builtFrom } = file
  const origin = { source, diskPath: diskPath && resolve(diskPath), builtFrom, pathIndex: reading.pathIndex }
  reading.budget.memory.reserve(objects.length * originBytes)
  for (const object of objects) reading.origins.set(object, origin)
  append(reading.objects, objects)
  // Skip the lists of other groups, because a custom kind can have the name of a built-in one.
  for (const { apiVersion, kind } of lists)
    if (builtinResources().some(({ group }) => group === parseApiVersion(apiVersion).group))
      reading.listedKinds.add(kind.replace(/List$/, ''))

  const pods = objects.filter(({ kind, metadata }) => kind === 'Pod' && metadata.uid)
  if (pods.length > 0 || lists.some(({ kind }) => kind === 'PodList')) reading.coverage.addFile(file.path, pods)
}

/** Configuration files such as a kubeconfig have no name either, and no cluster stores them. */
function fateOfEntry(detail: string, value: unknown, name: string, { isNamed }: ObjectsFile, { diagnosis }: Reading): Fate {
  const omission = omittedEntry(value, name)
  const isBuiltIn = isRecord(value) && value.apiVersion && resourceNamed(String(value.kind)) !== undefined
  const matters = diagnosis ? hasServerFields(value) : omission || isNamed || isBuiltIn
  if (!matters) return irrelevant('These entries are not Kubernetes objects')
  const effect = omission ?? { subject: name, limit: onlyInCluster }
  return unread('These entries cannot be loaded', 'Correct or remove them.', { detail, effect })
}

function laterPages({ kind, metadata }: List, source: string): Remainder[] {
  // Rancher's support-bundle-kit writes "null" for an empty token.
  if (!isRecord(metadata) || !metadata.continue || metadata.continue === 'null') return []
  const itemKind = kind.replace(/List$/, '')
  const effect = kind === 'List' || isDecidingKind(itemKind) ? { subject: `the later pages of ${source}` } : effectOfList(itemKind)
  const fate = unread('These files have only one page of a list', 'Export the objects with "kubectl get".', { effect })
  return [{ part: 'list', name: source, fate }]
}

/** A forbidden list counts as it does in a live cluster. After any other error of kubectl, the file can lack anything. */
function effectOfError(line: string, source: string): Effect {
  const [, resource] = /cannot list resource "(\w+)"/.exec(line) ?? []
  if (!resource) return { subject: source }
  return effectOfList(resourceNamed(resource)?.kind ?? '')
}

interface Parsed {
  readonly parsed: unknown[]
  readonly remainders: Remainder[]
  readonly hasLogs: boolean
  /** It is true if the file ends inside a list. */
  readonly isCut: boolean
}

/** It decodes the text itself, so that no caller keeps the text in memory afterward. */
export function parseFile({ bytes, source, path, role }: ObjectsFile, { diagnosis, budget }: Reading): Parsed {
  const { memory } = budget
  const remainders: Remainder[] = []
  const onError = (detail: string): void => {
    const fate = unread(`kubectl reported errors in ${source}`, exportAgain, { detail, effect: effectOfError(detail, source) })
    remainders.push({ part: 'list', name: source, fate })
  }
  const onCut = (place: string): void => {
    const gap = { detail: `${source} is incomplete: it ends in ${place}`, effect: { subject: `the rest of ${source}` } }
    remainders.push({ part: 'list', name: source, fate: unread('These exports were interrupted', exportAgain, gap) })
  }
  let hasLogs = false
  const onLog = (key: string, log: string, isEnded: boolean): void => {
    hasLogs = true
    if (!isEnded) onCut(`the log of ${key}`)
    // A request that was interrupted before its first line says nothing about the log.
    if (!diagnosis || (!isEnded && log === '')) return
    const byPath = path.endsWith('/logs.txt') ? `${posix.dirname(path)}/${posix.basename(key)}.log` : undefined
    const end = Buffer.from(log.slice(-logMaxBytes))
    diagnosis.logs.add(key, { head: Buffer.alloc(0), bytes: end, isWhole: log.length <= logMaxBytes }, memory, byPath)
  }

  const plain = withoutMessages(withoutLogs(decodeWithin(memory, decodeDump)(bytes, source), onLog, memory), onError, memory)
  const whole = beforeCut(plain)
  if (whole !== undefined) onCut('a list')
  if (role?.repair || whole) memory.reserve(2 * plain.length)
  const text = whole ?? plain
  return { parsed: parseDocuments(role?.repair?.(text) ?? text, source, budget), remainders, hasLogs, isCut: whole !== undefined }
}
