/** Reads a file that is neither an archive nor a known part of a collection tool's export. Its name and content decide what it is. */
import { basename } from 'node:path'
import { InputTooLargeError } from '../../base/input-budget.js'
import { isDecidingKind, onlyInCluster } from '../omissions.js'
import { type Found, readObjects } from './contents.js'
import type { Origin } from './duplicates.js'
import { isBinary, lastLines } from './excerpts.js'
import { logsInRehearsal } from './export-files.js'
import { resourceNamed } from './layouts/layout.js'
import { type Fate, irrelevant, unread, used } from './ledger.js'
import { pastedExport } from './pasted-export.js'
import type { Reading } from './reading.js'
import {
  hasManifestName,
  headText,
  isBackup,
  mayDecideOutcome,
  mentionsObjects,
  showsState,
  startsAsExport,
  startsWithObjects,
} from './signs.js'
import { type PendingText, textMaxBytes, unusedFile } from './texts.js'
import { type Excerpt, wholeFile } from './trees/tree.js'
import { unreadableFile } from './unreadable.js'

/**
 * A file was `named` by the user, `listed` by a kustomization, or `found` in a directory or an archive. One `in-export` is in the export
 * of a collection tool, whose layout says that it has no objects.
 */
export type Standing = 'named' | 'listed' | 'found' | 'in-export'

export interface LooseFile extends Origin {
  readonly path: string
  readonly standing: Standing
}

/** Returns how much of a file `readLoose` needs. */
export function bytesToKeep(file: LooseFile, head: Buffer, reading: Reading): number {
  if (shouldParse(file, head, reading)) return wholeFile
  return reading.diagnosis ? textMaxBytes : 0
}

function shouldParse({ path, standing }: LooseFile, head: Buffer, { diagnosis }: Reading): boolean {
  if (standing === 'in-export') return false
  if (hasManifestName(path) || standing === 'listed') return true
  const text = headText(head)
  if (standing === 'named') return !diagnosis || mentionsObjects(text) || /^\s*[#[]/.test(text)
  if (basename(path) === 'logs.txt') return diagnosis !== undefined && text.includes('==== START logs')
  return !isBackup(path) && startsAsExport(text)
}

/** Returns the fate of the file, or a text whose fate depends on the other files. Throws if the user has named an invalid file. */
export function readLoose(file: LooseFile, excerpt: Excerpt, reading: Reading): Fate | PendingText {
  const { source, path, standing } = file
  const isNamed = standing === 'named'
  const asText = (otherwise: () => Fate): Fate | PendingText =>
    reading.diagnosis && !isBinary(excerpt) ? { source, path, isNamed, excerpt, otherwise } : otherwise()
  if (!shouldParse(file, excerpt.head, reading)) {
    const fate = unparsed(file, headText(excerpt.head), reading)
    return asText(() => {
      // The parser has the most precise error for a named file that turns out to be no log either.
      if (isNamed && excerpt.isWhole) readObjects({ ...file, bytes: excerpt.bytes, isNamed }, reading)
      return fate
    })
  }
  const pasted = isNamed && reading.diagnosis ? readPasted(file, excerpt, reading) : undefined
  if (pasted) return pasted

  let found: Found
  try {
    found = readObjects({ ...file, bytes: excerpt.bytes, isNamed }, reading)
  } catch (error) {
    if (error instanceof InputTooLargeError) throw error
    const fate = invalid(file, excerpt, error, reading)
    const otherwise = (): Fate => {
      if (isNamed) throw error
      return fate
    }
    // The Events of a damaged export must not pass for a log.
    return startsAsExport(headText(excerpt.head)) ? otherwise() : asText(otherwise)
  }

  const recordRemainders = (fate: Fate): Fate => {
    const remainders = found.remainders.filter((each) => found.hasObjects || each.fate.status === 'unread')
    for (const each of remainders) reading.ledger.record(each.part, each.name, each.fate)
    return fate
  }
  if (found.hasObjects || (found.hasLogs && reading.diagnosis && !isNamed)) return recordRemainders(used)
  if (found.hasLogs && !isNamed) return logsInRehearsal
  const fate = found.hasLogs && reading.diagnosis ? used : withoutObjects(file, excerpt, found, reading)
  const isDamaged = found.remainders.some((each) => each.fate.status === 'unread') && startsAsExport(headText(excerpt.head))
  return isDamaged && !found.hasLogs ? recordRemainders(fate) : asText(() => recordRemainders(fate))
}

/** Reads the objects of a paste that has other text too, and returns that text. Returns undefined for any other file. */
function readPasted(file: LooseFile, excerpt: Excerpt, reading: Reading): PendingText | undefined {
  if (excerpt.bytes.length > textMaxBytes || isBinary(excerpt)) return undefined
  const { objects, rest } = pastedExport(lastLines(excerpt, textMaxBytes).text) ?? {}
  if (objects === undefined || rest === undefined) return undefined
  const { source, path } = file
  const asText = (text: Excerpt): PendingText => ({ source, path, isNamed: true, excerpt: text, otherwise: () => used })
  try {
    const { remainders } = readObjects({ ...file, bytes: Buffer.from(objects), isNamed: true }, reading)
    for (const each of remainders) reading.ledger.record(each.part, each.name, each.fate)
  } catch (error) {
    if (error instanceof InputTooLargeError) throw error
    // People shorten the objects that they paste. Their lines can still have the error.
    if (showsState(objects)) reading.ledger.record('object', source, unreadableFile(error, source, { subject: source }))
    return asText(excerpt)
  }
  return asText({ head: Buffer.alloc(0), bytes: Buffer.from(rest), isWhole: true })
}

function unparsed({ source, path, standing }: LooseFile, head: string, { diagnosis }: Reading): Fate {
  if (standing === 'named') return lacksObjects(source)
  if (standing === 'found' && startsWithObjects(head) && !head.includes('==== START logs'))
    return irrelevant('These files are not named .yaml, .yml or .json')
  return unusedFile(path, diagnosis !== undefined)
}

function lacksObjects(source: string): Fate {
  const remedy = 'Check the command that wrote them, or remove them.'
  return unread('These inputs have no Kubernetes objects', remedy, { effect: { subject: source } })
}

/** A command that fails leaves an empty file, so only its name can show that nothing is missing. Comments are there on purpose. */
function withoutObjects({ source, path, standing }: LooseFile, { head, bytes }: Excerpt, found: Found, { diagnosis }: Reading): Fate {
  if (standing === 'named') return lacksObjects(source)
  const text = headText(head)
  if (text.trim() === '' && head.length === bytes.length) {
    const stem = basename(path).replace(/\.\w+$/, '')
    const kind = resourceNamed(stem)?.kind
    const isHarmless = diagnosis ? !kind && !/cluster|dump|export/.test(stem) : /values/.test(stem) || (kind && !isDecidingKind(kind))
    if (!isHarmless) return lacksObjects(source)
  }
  if (text.startsWith('version https://git-lfs')) return lacksObjects(source)
  const isPartlyUnread = found.remainders.some(({ fate }) => fate.status === 'unread')
  return isPartlyUnread ? unread('No object in these files can be used', 'Correct or remove them.') : unusedFile(path, false)
}

/** A directory often has other YAML and JSON too, such as settings with comments, so an invalid file matters only with signs of objects. */
function invalid({ source, standing }: LooseFile, excerpt: Excerpt, error: unknown, { diagnosis, budget }: Reading): Fate {
  const unreadable = (canDecide: boolean): Fate =>
    unreadableFile(error, source, canDecide ? { subject: source } : { subject: source, limit: onlyInCluster })
  // A large file is an export. A binary one can be encrypted, and a tool can have written an error in place of a listed one.
  if (excerpt.bytes.length > textMaxBytes || isBinary(excerpt) || standing === 'listed') return unreadable(true)
  budget.memory.reserve(2 * excerpt.bytes.length)
  const text = headText(excerpt.bytes)
  if (showsState(text) && mentionsObjects(text)) return unreadable(true)
  if (diagnosis) return /^items:|"items": ?\[/m.test(text) ? unreadable(true) : irrelevant('These files have no exported objects')
  if (mayDecideOutcome(text)) return unreadable(true)
  return /\bapiVersion"?:/.test(text) ? unreadable(false) : unusedFile(source, false)
}
