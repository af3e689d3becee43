/** Chooses the node image of a restored lab. Only with --trust can the file name an image, because the engine would pull and run it. */
import { QuorateError } from '../../../../../base/errors.js'
import { type Effort, failUnlessBestEffort } from '../../../../best-effort.js'
import type { Engine } from '../../../../engine/engine.js'
import { inspectImage } from '../../../../engine/node-image/inspect.js'
import type { NodeImageOptions } from '../../../../engine/node-image/node-image.js'
import { ensurePrebuilt } from '../../../../engine/node-image/prebuilt.js'
import type { SavedLab } from '../../../../saved/manifest.js'
import type { ContainerSettings } from '../../lab-state.js'

/** Docker puts the algorithm before these digits, and Podman does not. */
const imageIdLength = 64

/** `options.prebuilt` is the user's --node-image. The lab stores `prebuiltImage`, and pulls it again if the engine loses the image. */
export async function imageForSaved(
  engine: Engine,
  saved: Pick<SavedLab, 'imageId' | 'prebuiltImage'>,
  options: NodeImageOptions & Effort & { readonly trust: boolean | undefined },
  provide: (prebuilt: string | undefined) => Promise<string>,
): Promise<Pick<ContainerSettings, 'image' | 'prebuiltImage'>> {
  const { prebuilt, trust, progress } = options
  const prebuiltImage = prebuilt ?? (trust ? saved.prebuiltImage : undefined)
  const same = prebuilt === undefined ? await usableImage(engine, saved.imageId, options) : undefined
  if (same) return { image: same, prebuiltImage }
  if (prebuiltImage === undefined && saved.prebuiltImage !== undefined)
    failUnlessBestEffort(
      options,
      new QuorateError(
        'BadUsage',
        `the saved lab ran the image ${saved.prebuiltImage}, which a restore does not pull without your consent`,
        { remedy: 'To use it, pass it to --node-image.' },
      ),
    )
  const image = await provide(prebuiltImage)
  if (!image.endsWith(saved.imageId.slice(-imageIdLength)))
    progress.done('Using another node image than the saved lab did. The saved files replace those of the image')
  return { image, prebuiltImage }
}

/** Returns undefined unless the engine has an image with this ID, and it is a node image that this lab can run. */
async function usableImage(engine: Engine, id: string, options: NodeImageOptions): Promise<string | undefined> {
  const found = await inspectImage(engine, id, options.signal)
  try {
    return found && (await ensurePrebuilt(engine, found.Id, options)).Id
  } catch (error) {
    if (error instanceof QuorateError && error.code === 'BadUsage') return undefined
    throw error
  }
}
