/** Lists the files of a node's logs, from a directory of this machine or from a tar archive. */
import { constants, existsSync, readdirSync, readlinkSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join, posix } from 'node:path'
import { Readable } from 'node:stream'
import { tarEntries } from '../../copy/read/trees/archive-formats.js'

/** The path is relative, and has slashes. A node chooses paths and targets, so they are untrusted. */
export type LogFile =
  | { readonly path: string; readonly content: Iterable<string> | AsyncIterable<Buffer> }
  | { readonly path: string; readonly linkTarget: string }

/** Yields the files and links in a directory tree. It follows no link, because a pod could point one at any file of this machine. */
export async function* filesIn(root: string, directory = ''): AsyncGenerator<LogFile> {
  if (!existsSync(join(root, directory))) return
  for (const entry of readdirSync(join(root, directory), { withFileTypes: true })) {
    const path = posix.join(directory, entry.name)
    try {
      if (entry.isDirectory()) yield* filesIn(root, path)
      else if (entry.isSymbolicLink()) yield { path, linkTarget: readlinkSync(join(root, path)) }
      else if (entry.isFile()) yield { path, content: contentOf(join(root, path)) }
    } catch (error) {
      ignoreRemoval(error)
    }
  }
}

/** Yields the content of a file that is not a link, or nothing if it does not exist. */
export async function* contentOf(path: string): AsyncGenerator<Buffer> {
  const file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW).catch(ignoreRemoval)
  if (file) yield* file.createReadStream()
}

/** The kubelet removes the logs of a deleted pod at any time. */
function ignoreRemoval(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
}

/** Yields the files and links of a tar archive. Read each file before you take the next one. */
export async function* filesInTar(archive: AsyncIterable<Buffer>): AsyncGenerator<LogFile> {
  for await (const entry of tarEntries({ input: '' }, Readable.from(archive))) {
    const path = entry.name.replace(/^\.\//, '')
    if (entry.isFile) yield { path, content: entry.open() }
    else if (entry.target !== undefined) yield { path, linkTarget: entry.target }
  }
}
