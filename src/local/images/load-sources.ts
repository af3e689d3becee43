/** `quorate load`: decides whether each argument is an archive or the name of an image, and loads it. */
import { existsSync, statSync } from 'node:fs'
import type { LocalContext } from '../context.js'
import { withSavedImage } from './image-export.js'
import { containerdSocket } from '../providers/processes/load-images.js'
import { operationsFor, usesHosts } from '../operations.js'
import { clusterPaths } from '../home/paths.js'

/** A directory is no archive, because a project often has one with the name of its image. */
export function isArchive(source: string): boolean {
  if (source === '-' || /^\.{0,2}[/\\]|\.(?:tar|tgz|tar\.\w+)$/.test(source)) return true
  return existsSync(source) && !statSync(source).isDirectory()
}

export interface LoadOptions {
  readonly isArchive: (source: string) => boolean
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
  // A cluster that cannot take images must fail before the export.
  if (!usesHosts(context, name)) containerdSocket(context, name)
  const load = (archive: string): Promise<string[]> => operationsFor(context, name).load(context, name, archive)
  const images: string[] = []
  for (const source of sources) {
    options.working(`Loading ${source}`)
    const directory = clusterPaths(context.home, name).dir
    images.push(...(await (options.isArchive(source) ? load(source) : withSavedImage(context.platform, source, directory, load))))
  }
  return [...new Set(images)]
}
