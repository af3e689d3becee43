/** Reads a Corefile and the files that it refers to. Errors use CoreDNS's wording. */
import { existsSync, readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { messageOf, QuorateError } from '../../base/errors.js'
import { readTextFile } from '../../base/node/text-file.js'

export function readText(path: string, named: string, loading = ''): string {
  try {
    return readTextFile(path)
  } catch (error) {
    if (error instanceof QuorateError) throw error
    const { code } = error as NodeJS.ErrnoException
    const why = code === 'ENOENT' ? 'no such file or directory' : code === 'EACCES' ? 'permission denied' : messageOf(error)
    throw new QuorateError('FileUnreadable', `${loading}open ${named}: ${why}`, { cause: error })
  }
}

/** Returns the existing files that match a path with optional * and ? in its last segment, sorted by name. */
export function matching(path: string): string[] {
  const [folder, last] = [dirname(path), basename(path)]
  if (!/[*?]/.test(last)) return existsSync(path) ? [path] : []
  const escaped = last
    .replace(/[.+^${}()|[\]\\]/g, '\\$&')
    .replaceAll('*', '.*')
    .replaceAll('?', '.')
  const shape = new RegExp(`^${escaped}$`)
  const names = existsSync(folder) ? readdirSync(folder) : []
  return names
    .filter((each) => shape.test(each))
    .sort()
    .map((each) => join(folder, each))
}
