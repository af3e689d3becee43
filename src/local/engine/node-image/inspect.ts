/** Looks up an image in the engine's store. */
import { outputOf } from '../../run-child.js'
import type { Engine } from '../engine.js'

/** The fields that Docker and Podman both report. */
export interface ImageDetails {
  readonly Id: string
  readonly Architecture: string
  readonly Config?: { readonly Labels?: Readonly<Record<string, string>> | null }
}

/** Returns undefined if the engine lacks the image, and throws if the engine fails for another reason. */
export async function inspectImage(engine: Engine, reference: string, signal: AbortSignal): Promise<ImageDetails | undefined> {
  const result = await engine.run(['image', 'inspect', reference], { signal })
  if (result.code !== 0 && /no such (image|object)|image not known|failed to find image/i.test(result.stderr)) return undefined
  return (JSON.parse(outputOf(`\`${engine.kind} image inspect ${reference}\``, result)) as ImageDetails[])[0]
}

/** Returns the ID of an image that the engine has. */
export async function imageId(engine: Engine, reference: string): Promise<string> {
  return (await engine.must(['image', 'inspect', '--format={{.Id}}', reference])).trim()
}
