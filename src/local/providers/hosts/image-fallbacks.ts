/** Records and reports the programs of a lab's node image that are not the pinned ones. */
import { warning, warningLine } from '../../../base/warning.js'
import type { Work } from '../../config/options.js'
import {
  fallbackProblem,
  fallbackRemedy,
  fallbacksIn,
  type ImageFallbacks,
  rebuildCommand,
  versionsFile,
} from '../../engine/node-image/fallbacks.js'
import { withPower } from './driver.js'
import type { LabState } from './lab-state.js'
import { type Lab, openLab } from './lab.js'

/** Returns undefined if the lab has no node image, or if that image is not known to have any. */
export function imageFallbacks({ containers, settings }: LabState): ImageFallbacks | undefined {
  const programs = containers?.imageFallbacks ?? []
  if (!containers || programs.length === 0) return undefined
  if (containers.prebuiltImage !== undefined) return { programs }
  return { programs, rebuildCommand: rebuildCommand(containers.engine, settings?.compact ? 'compact' : 'full') }
}

/** Call it with the cluster's lock. */
export async function warnOfFallbacks({ context, state }: Lab, { progress }: Work): Promise<void> {
  // The state is read again, because `writeContext` has changed it.
  const lab = openLab(context, state.name)
  if (lab.state.containers && !lab.state.containers.imageFallbacks) await recordFallbacks(lab)
  const fallbacks = imageFallbacks(lab.state)
  // The pins are Quorate's, not the user's. Kubernetes also runs on these versions, and fails the pods that need later ones.
  if (fallbacks)
    progress.done(warningLine(warning(`${fallbackProblem(fallbacks)}. ${fallbackRemedy(fallbacks)}`, { sameAs: 'Kubernetes' })))
}

/** If the file cannot be read, the next `up` tries again. */
async function recordFallbacks(lab: Lab): Promise<void> {
  const [host] = await withPower(lab.hosts(), 'on')
  const result = await host?.exec(['cat', versionsFile])
  if (result?.code === 0) storeFallbacks(lab, result.stdout)
}

/** Takes the content of a host's `versionsFile`. */
export function storeFallbacks(lab: Lab, versions: string): void {
  const { containers } = lab.state
  if (containers) lab.save({ containers: { ...containers, imageFallbacks: fallbacksIn(versions) } })
}
