/** `quorate load`: puts the images of archives and container engines on the nodes that lack them. */
import { existsSync, statSync } from 'node:fs'
import { messageOf, QuorateError } from '../../base/errors.js'
import { escapeLine } from '../../base/terminal-text.js'
import type { EngineKind } from '../engine/engine.js'
import type { Platform } from '../home/platform.js'
import { withArchiveFile, withTemporaryArchive } from './archive-file.js'
import { type ArchivePlan, planArchive } from './archive-plan.js'
import { type EngineClient, type EngineImage, findImages } from './engine-images.js'
import { exportImages } from './image-export.js'
import type { ImageNode, NamedImage } from './image-node.js'
import { loadFailed } from './load-errors.js'
import { reuseStoredImages } from './stored-images.js'

export interface LoadOptions {
  readonly platform: Platform
  /** They all have the same architecture. */
  readonly nodes: readonly ImageNode[]
  /** The engine to search first. */
  readonly engine?: EngineKind | undefined
  /** The directory for temporary archives, which can be too large for a /tmp in memory. */
  readonly directory: string
  isArchive(source: string): boolean
  /** Receives each step, because an export can take minutes. */
  working(text: string): void
}

export interface LoadResult {
  /** The names of all images of the sources. */
  readonly images: readonly string[]
  /** The images that every node already had. */
  readonly unchanged: readonly string[]
}

const archiveRemedy = 'Specify an archive created by `docker save`, with images for Linux.'

/** A directory does not count as an archive, because a project often has one with the name of its image. */
export function isArchive(source: string): boolean {
  if (source === '-' || /^\.{0,2}[/\\]|\.(?:tar|tgz|tar\.\w+)$/.test(source)) return true
  return existsSync(source) && !statSync(source).isDirectory()
}

/** "-" is standard input. If no engine has one of the images, it fails before it loads anything. */
export async function loadSources(sources: readonly string[], options: LoadOptions): Promise<LoadResult> {
  const distinct = [...new Set(sources)]
  const archives = distinct.filter((source) => options.isArchive(source))
  const names = distinct.filter((source) => !archives.includes(source))
  const found = await Promise.all(names.map((name) => findImages(options.platform, name, options.engine)))
  const results: LoadResult[] = []
  for (const archive of archives) results.push(await loadArchive(archive, options))
  for (const { engine, images } of exportsOf(found.flat())) results.push(await loadFromEngine(engine, images, options))
  return {
    images: [...new Set(results.flatMap(({ images }) => images))],
    unchanged: [...new Set(results.flatMap(({ unchanged }) => unchanged))],
  }
}

/** An engine's named images share one export. Any other image has its own, so that the command fails if it turns out to have no name. */
function exportsOf(images: readonly EngineImage[]): { engine: EngineClient; images: EngineImage[] }[] {
  const groups = new Map<string | EngineImage, { engine: EngineClient; images: EngineImage[] }>()
  for (const image of images) {
    const key = image.name === undefined ? image : image.engine.kind
    groups.set(key, { engine: image.engine, images: [...(groups.get(key)?.images ?? []), image] })
  }
  return [...groups.values()]
}

async function loadFromEngine(engine: EngineClient, found: readonly EngineImage[], options: LoadOptions): Promise<LoadResult> {
  const named = found.flatMap(({ name, id }) => (name === undefined ? [] : [{ name, id }]))
  return loadMissing(named, options.nodes, (nodes, missing) =>
    withTemporaryArchive(options.directory, async (archive) => {
      const references = found.filter(({ name }) => name === undefined || missing.has(name)).map(({ reference }) => reference)
      const source = references.join(', ')
      options.working(`Loading ${source}`)
      await exportImages(engine, references, archive)
      return importOn(nodes, planFor(options, archive), source)
    }),
  )
}

async function loadArchive(source: string, options: LoadOptions): Promise<LoadResult> {
  options.working(`Loading ${source}`)
  try {
    return await withArchiveFile(source, options.directory, (path) => {
      const plan = planFor(options, path)
      return loadMissing(plan.images ?? [], options.nodes, (nodes) => importOn(nodes, plan, source))
    })
  } catch (error) {
    throw error instanceof QuorateError
      ? error
      : loadFailed(`load images from ${source}`, messageOf(error), archiveRemedy, options.directory)
  }
}

function planFor({ nodes }: LoadOptions, archive: string): ArchivePlan {
  return planArchive(archive, nodes[0]?.architecture ?? '')
}

/** Calls `runImport` once, unless every node has every image. If no image is known, all nodes import. */
async function loadMissing(
  known: readonly NamedImage[],
  nodes: readonly ImageNode[],
  runImport: (nodes: readonly ImageNode[], missing: ReadonlySet<string>) => Promise<string[]>,
): Promise<LoadResult> {
  if (known.length === 0) return { images: await runImport(nodes, new Set()), unchanged: [] }
  const comparisons = await Promise.all(nodes.map(async (node) => ({ node, ...(await reuseStoredImages(node, known)) })))
  const missing = new Set(comparisons.flatMap((each) => each.missing.map(({ name }) => name)))
  const tagged = new Set(comparisons.flatMap((each) => each.tagged.map(({ name }) => name)))
  const lacking = comparisons.filter((each) => each.missing.length > 0).map(({ node }) => node)
  const imported = lacking.length > 0 ? await runImport(lacking, missing) : []
  const kept = known.map(({ name }) => name).filter((name) => !missing.has(name))
  return { images: [...imported, ...kept], unchanged: kept.filter((name) => !tagged.has(name)) }
}

/** Imports on all nodes concurrently, and returns the names of the images. Every import has ended when it throws QuorateError. */
async function importOn(nodes: readonly ImageNode[], { archive, architecture }: ArchivePlan, source: string): Promise<string[]> {
  const outcomes = await Promise.allSettled(nodes.map((node) => node.importArchive(archive, architecture)))
  const names = outcomes.flatMap((outcome, at) => {
    if (outcome.status === 'fulfilled') return outcome.value
    const node = `node ${nodes[at]?.name}`
    throw loadFailed(`load images from ${source} into ${node}`, messageOf(outcome.reason), archiveRemedy, node)
  })
  if (names.length > 0) return names
  throw new QuorateError('LoadFailed', `cannot load images from ${escapeLine(source)}: the archive contains no named image`, {
    remedy: 'Save the image by name instead of by ID, as in `docker save app:dev`.',
  })
}
