/** A host whose files are in a directory of this machine: a node of `quorate up`, or this machine itself. */
import { open, readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { messageOf } from '../../base/errors.js'
import type { Mount } from '../../local/config/layout/settings.js'
import { redact } from '../credentials/redact.js'
import { cachedView, failedRead, fileBytesMax, type HostEntry, type HostRunner, type HostView, unreadable } from './view.js'

/** `root` acts as "/" of the host. Without `runner`, the host cannot run programs. `mounts` are the paths that lie elsewhere. */
export function directoryView(root: string, runner?: HostRunner, mounts: readonly Mount[] = []): HostView {
  const innermostFirst = mounts.toSorted((a, b) => b.target.length - a.target.length)
  const shown = (path: string): string => {
    const mount = innermostFirst.find(({ target }) => `${path}/`.startsWith(`${target}/`))
    return mount ? join(mount.source, path.slice(mount.target.length)) : join(root, path)
  }
  return cachedView({
    canRun: runner !== undefined,
    file: (path) => orAbsent(shown(path), readEnd),
    list: async (directory) => (await orAbsent(shown(directory), entriesOf)) ?? [],
    async run(argv) {
      if (!runner) throw unreadable(`cannot run ${argv[0]} on a node that is only a directory`)
      const { code, stdout, stderr } = await runner(argv)
      return { code, stdout: redact(stdout), stderr: redact(stderr) }
    },
    shown,
    command: (script) => script,
  })
}

async function orAbsent<T>(path: string, read: (path: string) => Promise<T>): Promise<T | undefined> {
  try {
    return await read(path)
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'ENOTDIR' || code === 'EISDIR') return undefined
    throw code === 'EACCES' ? unreadable(`no permission to read ${path}`) : failedRead(`cannot read ${path}: ${messageOf(error)}`)
  }
}

async function readEnd(path: string): Promise<string> {
  const handle = await open(path)
  try {
    const { size } = await handle.stat()
    if (size <= fileBytesMax) return redact(await handle.readFile('utf8'))
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(fileBytesMax), 0, fileBytesMax, size - fileBytesMax)
    return redact(buffer.toString('utf8', 0, bytesRead))
  } finally {
    await handle.close()
  }
}

async function entriesOf(directory: string): Promise<HostEntry[]> {
  const entries = await Promise.all(
    (await readdir(directory)).map(async (name) => {
      const found = await orAbsent(join(directory, name), (path) => stat(path))
      return found ? [{ name, isDirectory: found.isDirectory(), mode: found.mode & 0o7777, modifiedMs: found.mtimeMs }] : []
    }),
  )
  return entries.flat()
}
