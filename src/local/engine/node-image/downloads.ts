/**
 * Downloads the pinned programs to this machine's cache, where they outlast a failed build. The build itself tries the files that are
 * still missing, because the engine can have another proxy.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { renameSync } from '../../../base/node/busy-files.js'
import { fileDigest } from '../../../base/node/file-digest.js'
import { warning, warningLine } from '../../../base/warning.js'
import type { Work } from '../../config/options.js'
import type { LocalContext } from '../../context.js'
import { withDownloadLock } from '../../upstream/cache.js'
import { downloadVerified, SourceError } from '../../upstream/download.js'
import type { Network } from '../../upstream/http-get.js'
import type { Pin } from './pins.js'
import type { ContextFile } from './stages.js'

const mismatchRemedy = 'Try again. If you use a proxy or QUORATE_NODE_DOWNLOADS, check that it serves the listed file unchanged.'

/** Returns the files for the build's context. It leaves out those whose source fails, but throws for a wrong checksum. */
export async function downloadPins(context: LocalContext, pins: readonly Pin[], { progress, signal }: Work): Promise<ContextFile[]> {
  const directory = join(context.home, 'cache', 'node-image')
  const network: Network = { clock: context.clock, env: process.env, signal }
  const files: ContextFile[] = []
  const download = async ({ program, version, sha256, url }: Pin): Promise<void> => {
    const path = join(directory, `${program}-${sha256}`)
    if (!existsSync(path) || (await fileDigest(path, 'SHA-256')) !== sha256) {
      await downloadVerified({ name: `${program} ${version}`, url, sha256, mismatchRemedy }, `${path}.partial`, network, progress)
      renameSync(`${path}.partial`, path)
    }
    files.push({ path: `node-image/downloads/${program}`, content: readFileSync(path) })
  }
  await withDownloadLock(context, { directory, title: "the node image's programs" }, network, progress, async () => {
    // One failure must not end the other downloads.
    for (const result of await Promise.allSettled(pins.map(download))) {
      if (result.status === 'fulfilled') continue
      if (!(result.reason instanceof SourceError)) throw result.reason
      progress.done(
        warningLine(
          warning(result.reason.message, {
            changesNoResult: 'the build takes the program from a mirror or fails, and `up` reports its version',
          }),
        ),
      )
    }
  })
  return files
}
