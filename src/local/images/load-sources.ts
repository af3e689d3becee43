/** `quorate load`: decides whether each argument is an archive or the name of an image, and loads it. */
import { existsSync, statSync } from 'node:fs'
import { openCluster } from '../clusters.js'
import type { LocalContext } from '../context.js'
import { isEngine } from '../engine/engine.js'
import { clusterPaths } from '../home/paths.js'
import { withSavedImage } from './image-export.js'

/** A directory does not count as an archive, because a project often has one with the name of its image. */
export function isArchive(source: string): boolean {
  if (source === '-' || /^\.{0,2}[/\\]|\.(?:tar|tgz|tar\.\w+)$/.test(source)) return true
  return existsSync(source) && !statSync(source).isDirectory()
}

export interface LoadOptions {
  readonly isArchive: (source: string) => boolean
  /** The nodes of a lab that get the images. Defaults to all. */
  readonly nodes?: readonly string[] | undefined
  /** Receives each step, because an export can take minutes. */
  working(text: string): void
}

/** Returns the names of the loaded images. */
export async function loadSources(
  context: LocalContext,
  name: string,
  sources: readonly string[],
  options: LoadOptions,
): Promise<string[]> {
  const cluster = openCluster(context, name)
  const engine = isEngine(cluster.driver) ? cluster.driver : undefined
  // A cluster that cannot take images must fail before the export.
  const load = cluster.imageLoader(options.nodes)
  const images: string[] = []
  for (const source of sources) {
    options.working(`Loading ${source}`)
    const directory = clusterPaths(context.home, name).dir
    images.push(...(await (options.isArchive(source) ? load(source) : withSavedImage(context.platform, source, directory, load, engine))))
  }
  return [...new Set(images)]
}
