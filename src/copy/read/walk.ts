/** Walks paths, directories, archives and kustomizations, and records the fate of every entry in the ledger. */
import { createReadStream, readdirSync, realpathSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import { InputTooLargeError } from '../../base/input-budget.js'
import { effectOfList, likeLiveCopy } from '../omissions.js'
import { readInRole } from './export-files.js'
import { inputsOf, kustomizationIn, kustomizationNames, readKustomization } from './kustomization.js'
import type { Role } from './layouts/layout.js'
import { type Fate, irrelevant, unread, used } from './ledger.js'
import { assertNestedWithin, type Listing, listingOf, withoutGz } from './listing.js'
import { bytesToKeep, readLoose, type Standing } from './loose-files.js'
import type { Reading } from './reading.js'
import { hasArchiveName, mayHoldObjects } from './signs.js'
import { type PendingText, unusedFile } from './texts.js'
import { archiveFormatOf, archiveTree, unnamedPath } from './trees/archive.js'
import { ArchiveError, extractRemedy } from './trees/archive-formats.js'
import { ArchiveLimitError, ArchiveLimits } from './trees/archive-limits.js'
import { directoryTree, diskFile } from './trees/directory.js'
import { streamedContent, type Tree, type TreeEntry, type TreeFile, wholeFile } from './trees/tree.js'
import { linkFate, unreadableFile } from './unreadable.js'

/** A directory or an archive has no fate of its own, because each of its entries has one. */
const byEntries = 'by entries'
type Outcome = Fate | PendingText | typeof byEntries

interface Place {
  readonly reading: Reading
  readonly limits: ArchiveLimits
  /** The number of archives around the file. */
  readonly depth: number
  /** The name of the innermost of them. */
  readonly archive?: string
  /** It is true once the nested archives have been checked against the limits. */
  readonly isSurveyed?: boolean
  readonly standing: Standing
  readonly role?: Role | undefined
}

/** Reads a path that the user has named, or standard input for `-`. `source` is its name in messages. */
export async function walk(path: string, source: string, reading: Reading): Promise<void> {
  const place: Place = { reading, limits: new ArchiveLimits(source), depth: 0, standing: 'named' }
  const open = (): AsyncIterable<Buffer> => createReadStream('', { fd: 0, autoClose: false })
  const input: TreeFile = { is: 'file', path: '', source, ...streamedContent(source, 0, open) }
  record(source, await (path === '-' ? readFile(input, place) : readPath(path, place)), reading)
}

function record(source: string, outcome: Outcome, { ledger, diagnosis }: Reading): void {
  if (outcome === byEntries) return
  if ('status' in outcome) ledger.record('file', source, outcome)
  else diagnosis?.texts.add(outcome)
}

async function readPath(path: string, place: Place): Promise<Outcome> {
  if (!statSync(path).isDirectory())
    return kustomizationNames.includes(basename(path)) ? readKustomized(path, place) : readFile(diskFile(path), place)
  const kustomization = kustomizationIn(path)
  if (kustomization) return readKustomized(kustomization, place)
  if (readdirSync(path).length === 0)
    return unread('These inputs have no Kubernetes objects', 'Check the command that wrote them, or remove them.', {
      effect: { subject: path },
    })
  const tree = directoryTree(path, place.reading.visited)
  return readTree(tree, await listingOf(tree), place)
}

async function readKustomized(file: string, place: Place): Promise<Outcome> {
  const { reading } = place
  const identity = realpathSync(file)
  if (reading.visited.has(identity)) return repeated
  reading.visited.add(identity)
  const kustomized = readKustomization(file)
  if ('paths' in kustomized) {
    for (const path of kustomized.paths) record(path, await readPath(path, { ...place, standing: 'listed' }), reading)
    return used
  }
  const bytes = Buffer.from(kustomized.yaml)
  const output = { source: `the output of ${file}`, path: '', diskPath: file, builtFrom: inputsOf(file), standing: 'named' } as const
  return readLoose(output, { head: bytes, bytes, isWhole: true }, reading)
}

const repeated = irrelevant('These paths were read under another name')

async function readTree(tree: Tree, listing: Listing, outer: Place): Promise<Outcome> {
  for await (const entry of tree.entries()) {
    const role = listing.roots.roleOf(withoutGz(entry.path))
    const isAlone = outer.standing === 'named' && outer.depth > 0 && listing.files.length === 1
    const place: Place = {
      ...outer,
      role: role === 'unrelated' ? undefined : role,
      standing: role || outer.standing === 'in-export' ? 'in-export' : isAlone ? 'named' : 'found',
    }
    const outcome = await readEntry(entry, listing, place).catch((error) => failed(error, entry, place))
    record(entry.source, outcome, outer.reading)
  }
  return byEntries
}

async function readEntry(entry: TreeEntry, { paths }: Listing, place: Place): Promise<Outcome> {
  const { role, standing } = place
  switch (entry.is) {
    case 'file':
      return readFileInTree(entry, place)
    case 'hidden':
      return irrelevant('These files are hidden')
    case 'repeated':
      return repeated
    case 'special':
      if (mayHoldObjects(entry.path)) throw new Error(`${entry.source} is not a regular file`)
      return irrelevant('These are not regular files')
    case 'unlisted':
      return unreadableFile(entry.error, entry.source, { subject: entry.source })
    case 'link':
      return linkFate(entry, paths, standing !== 'in-export' || role?.is === 'objects')
  }
}

async function readFileInTree(entry: TreeFile, place: Place): Promise<Outcome> {
  const { role, standing, reading } = place
  if (role?.is === 'tool-output') return irrelevant('These files are the output of the collection tool itself')
  // Troubleshoot adds a link for each log that it has saved elsewhere.
  if (standing === 'in-export' && !role && entry.isLink) return repeated
  if (standing === 'in-export' && !reading.diagnosis && (!role || role.is === 'log')) return unusedFile(entry.path, false)
  if (standing === 'in-export' || !kustomizationNames.includes(basename(entry.path))) return readFile(entry, place)
  if (place.archive === undefined) return readKustomized(entry.source, place)
  if (reading.diagnosis) return irrelevant('These files have no exported objects')
  throw new ArchiveError(place.archive, `${entry.source} is a kustomization, which cannot be built in an archive`, extractRemedy)
}

/** Returns the fate of an entry that has thrown. Throws if the error concerns the input as a whole, or the archive around the entry. */
function failed(error: unknown, { path, source }: TreeEntry, { role, standing, archive, reading }: Place): Fate {
  const isOptional = standing === 'in-export' && (!role || role.is === 'log')
  if (error instanceof InputTooLargeError && !(error instanceof ArchiveLimitError && isOptional)) throw error
  if (standing === 'named' || (error instanceof ArchiveError && error.archive === archive)) throw error
  // Only the layout of a collection tool shows what a file would have contained.
  if (role?.is === 'objects' && !isOptional)
    return unreadableFile(error, source, role.resource ? effectOfList(role.resource.kind, role.namespace) : likeLiveCopy)
  if (role && !isOptional) return unreadableFile(error, source)
  const isKustomization = kustomizationNames.includes(basename(path))
  if (isKustomization && reading.diagnosis) return irrelevant('These files have no exported objects')
  if (!isOptional && (mayHoldObjects(path) || isKustomization)) return unreadableFile(error, source)
  return unread('These other files cannot be read', 'Check them by hand.')
}

async function readFile(file: TreeFile, place: Place): Promise<Outcome> {
  const { role, standing, reading } = place
  if (role && role.is !== 'tool-output' && file.path === withoutGz(file.path)) return readInRole(file, role, reading)
  const loose = { source: file.source, path: file.path, diskPath: file.diskPath, standing }
  const formatOf = (head: Buffer): ReturnType<typeof archiveFormatOf> =>
    standing === 'named' || hasArchiveName(file.path) ? archiveFormatOf(head) : undefined
  // An archive is read twice, so one that is not on disk stays in memory.
  const archiveBytes = file.diskPath ? 0 : wholeFile
  const excerpt = await file.read((head) => (formatOf(head) ? archiveBytes : bytesToKeep(loose, head, reading)))
  const format = formatOf(excerpt.head)
  if (!format) return readLoose(loose, excerpt, reading)

  const { source, diskPath } = file
  const assertWithinLimits = place.limits.open(diskPath ? statSync(diskPath).size : excerpt.bytes.length, place.depth)
  const tree = archiveTree(format, { input: diskPath ?? excerpt.bytes, source, assertWithinLimits })
  return readArchive(file, tree, { ...place, depth: place.depth + 1, archive: source })
}

async function readArchive({ path }: TreeFile, tree: Tree, place: Place): Promise<Outcome> {
  const listing = await listingOf(tree)
  if (listing.files[0] === unnamedPath)
    for await (const entry of tree.entries()) if (entry.is === 'file') return readFile({ ...entry, path: withoutGz(path) }, place)
  if (place.standing !== 'named' && listing.files.some((each) => /^\/[^/]+\/Chart\.yaml$/.test(each)))
    return irrelevant('These are packaged Helm charts')
  if (!place.isSurveyed && place.standing !== 'in-export') await assertNestedWithin(place.limits.copy(), tree, listing, place.depth)
  return readTree(tree, listing, { ...place, isSurveyed: true })
}
