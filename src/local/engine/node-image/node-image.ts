/** Provides the image of a lab's containers. The engine's image store is the only cache, and Quorate never removes an image from it. */
import { realpathSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { QuorateError } from '../../../base/errors.js'
import { makeDirectory, remove } from '../../../base/node/files.js'
import { type LocalContext, tryLock } from '../../context.js'
import type { Engine } from '../engine.js'
import { type BuildOptions, buildStage } from './build.js'
import { imageId, inspectImage } from './inspect.js'
import { ensurePrebuilt } from './prebuilt.js'
import { pullPublished } from './published.js'
import { type Stage, stagesOf, type Variant } from './stages.js'

export interface NodeImageOptions extends BuildOptions {
  readonly variant: Variant
  /** The value of --node-image. */
  readonly prebuilt?: string | undefined
  /** Uses the engine's images, but downloads nothing. */
  readonly offline: boolean
}

const lockPollMs = 250

/** Returns the ID of a node image that the engine has, after building or pulling it if necessary. */
export async function nodeImage(context: LocalContext, engine: Engine, options: NodeImageOptions): Promise<string> {
  const { architecture, prebuilt, progress, signal } = options
  if (prebuilt !== undefined) return (await ensurePrebuilt(engine, prebuilt, options)).Id
  const root = resolve(realpathSync(context.launcher.entry), '..', '..')
  const { tools, node } = stagesOf(root, architecture, process.env, options.variant)
  const cached = await inspectImage(engine, node.reference, signal)
  if (cached) return cached.Id

  // The lock only saves work. Commands with different homes can safely build the same image concurrently.
  const lock = join(context.home, `.node-image-${engine.kind}.lock`)
  makeDirectory(context.home)
  if (!tryLock(lock, context.platform)) {
    progress.done('Waiting for another command that is building the node image')
    while (!tryLock(lock, context.platform)) await context.clock.sleep(lockPollMs, signal)
  }
  try {
    if (!(await inspectImage(engine, node.reference, signal))) {
      if (!(await inspectImage(engine, tools.reference, signal))) await provideTools(engine, root, tools, options)
      await buildStage(engine, node, options)
      progress.done(`Built the node image ${node.reference}`)
    }
    return await imageId(engine, node.reference)
  } finally {
    remove(lock)
  }
}

async function provideTools(engine: Engine, root: string, tools: Stage, options: NodeImageOptions): Promise<void> {
  if (options.offline)
    throw new QuorateError('DownloadFailed', `cannot build the node image with --offline: the engine lacks ${tools.reference}`, {
      remedy: 'Run the command once without --offline, with the same base image and mirrors, or pass a prebuilt image with --node-image.',
    })
  if (await pullPublished(engine, root, tools, options)) return
  options.progress.done('Building the node image, which takes a few minutes the first time')
  await buildStage(engine, tools, options)
}
