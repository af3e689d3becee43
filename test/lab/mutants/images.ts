/** Builds the images of applications from BusyBox and this machine's programs. Nothing is pulled. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import type { ImageFile } from '../../../src/local/images/tar.js'
import { programFiles } from '../../upstream/conformance/program-files.js'
import { busyboxImage } from '../../support/hosts/images.js'

export interface ImageDefinition {
  /** Names on the PATH, or absolute paths. They go to /usr/local/bin, with their shared libraries. */
  readonly programs?: readonly string[]
  /** Maps a path in the image to a file or directory of this machine, relative to the application's folder. */
  readonly files?: Readonly<Record<string, string>>
  /** Empty directories that every user can write to. */
  readonly directories?: readonly string[]
  /** The default command. */
  readonly command?: readonly string[]
}

export function buildImage(name: string, definition: ImageDefinition, directory: string): Uint8Array {
  const { programs = [], files = {}, directories = [], command = ['sh'] } = definition
  const all = [
    ...programs.flatMap((program) => programFiles(program, `usr/local/bin/${basename(program)}`)),
    ...Object.entries(files).flatMap(([path, source]) => copied(resolve(directory, source), path.slice(1))),
    ...directories.map((path) => ({ path: `${path.slice(1)}/`, mode: 0o777 })),
  ]
  return busyboxImage(name, { command, files: [...new Map(all.map((file) => [file.path, file])).values()] })
}

function copied(source: string, path: string): ImageFile[] {
  const stats = statSync(source)
  if (stats.isDirectory()) return readdirSync(source).flatMap((name) => copied(join(source, name), join(path, name)))
  return [{ path, content: readFileSync(source), mode: stats.mode & 0o111 ? 0o755 : 0o644 }]
}
