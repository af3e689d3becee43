/** Follows a path through mounts to the file that they provide there. */
import { join } from 'node:path'
import { isWithin } from '../../../base/is-within.js'
import type { Mount } from './settings.js'

/** Returns a path's location in the source of the innermost mount that contains it. The path and the targets must be normalized. */
export function sourceThrough(path: string, mounts: readonly Pick<Mount, 'source' | 'target'>[]): string | undefined {
  const [innermost] = mounts.filter(({ target }) => isWithin(path, target)).sort((a, b) => b.target.length - a.target.length)
  return innermost && join(innermost.source, path.slice(innermost.target.length))
}
