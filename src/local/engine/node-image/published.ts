/**
 * Pulls the stage `tools` of the node image, if the release workflow has published it for this build. The last stage is always built
 * locally, because it has the user's CAs, and code caches that depend on the CPU.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { warning, warningLine } from '../../../base/warning.js'
import type { Engine } from '../engine.js'
import { type BuildOptions, lastLines } from './build.js'
import { runPull } from './prebuilt.js'
import type { Stage } from './stages.js'

/** Each line has a stage's local name and its digest reference. With another base image or mirror, the stage has another name. */
const listFile = 'node-image/published.txt'

/** Returns whether the engine now has the stage under its local name. `root` is the package's directory. */
export async function pullPublished(engine: Engine, root: string, stage: Stage, options: BuildOptions): Promise<boolean> {
  const { progress, signal } = options
  const published = publishedReference(join(root, listFile), stage)
  if (published === undefined) return false
  const result = await runPull(engine, published, options)
  if (result.code !== 0) {
    progress.done(
      warningLine(
        warning(`the pull failed, so Quorate builds the image instead: ${lastLines(result).trim().replace(/\s+/g, ' ')}`, {
          changesNoResult: 'the build has the same sources as the published image',
        }),
      ),
    )
    return false
  }
  await engine.must(['tag', published, stage.reference], { signal })
  return true
}

function publishedReference(file: string, { reference }: Stage): string | undefined {
  if (!existsSync(file)) return undefined
  const entries = [...readFileSync(file, 'utf8').matchAll(/^(\S+) (\w\S*@sha256:[0-9a-f]{64})$/gm)]
  return entries.find(([, name]) => name === reference)?.[2]
}
