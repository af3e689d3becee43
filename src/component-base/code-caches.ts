/** Gives V8's code caches to the components that see the package read-only, and so cannot create their own. */
import { accessSync, constants, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { spawn } from '../base/node/child-process.js'

/** Creates the missing caches in the background, if this process may write to the package. `entry` is bin/quorate.js or a link to it. */
export function prepareCodeCaches({ node, entry }: { readonly node: string; readonly entry: string }): void {
  try {
    const root = join(realpathSync(entry), '..', '..')
    accessSync(join(root, 'dist'), constants.W_OK)
    spawn(node, [join(root, 'bin', 'prepare-caches.js')], { stdio: 'ignore' })
      .on('error', () => undefined)
      .unref()
  } catch {
    // Without a cache, a component only starts more slowly.
  }
}
