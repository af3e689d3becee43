/** Chooses where the nodes of `quorate kind create cluster` run, and whether they are compact. */
import { type EngineKind, engineKinds, isEngine } from '../../local/engine/engine.js'
import type { EngineInfo } from '../../local/engine/info.js'
import { type DistributionFlags, isDistributionChosen, requestedRelease } from '../../local/upstream/choice.js'
import { imageVersion } from '../../local/upstream/version.js'
import type { UpFlags } from '../local/up-flags.js'
import { asksForLab } from './lab-variables.js'

export type NodeChoice = Pick<UpFlags, 'runtime' | 'driver' | 'controlPlane' | 'isControlPlaneImplied' | 'engineInfo'>
/** `image` can also come from the configuration file. */
export type NodeRequest = DistributionFlags & Pick<UpFlags, 'runtime' | 'driver' | 'nodeImage'> & { readonly image?: string | undefined }

export interface Surroundings {
  readonly env: NodeJS.ProcessEnv
  /** Returns the engine's report if it can run a lab. */
  usableEngine(engine: EngineKind): Promise<EngineInfo | undefined>
  inform(message: string): void
}

/** Returns the user's choice, or else an engine, because scripts and kind's clients need containers, or else `cri`. */
export async function chooseNodes(request: NodeRequest, surroundings: Surroundings): Promise<NodeChoice> {
  const { runtime, driver } = request
  const { env } = surroundings
  if (runtime || driver || env.QUORATE_DRIVER) return { runtime, driver }
  const engine = await findEngine(surroundings)
  // If no engine responds, Docker's error is the most helpful one.
  if (asksForLab(env)) return engine ?? { driver: 'docker' }
  if (engine) return canBeCompact(request, env) ? { ...engine, controlPlane: 'compact', isControlPlaneImplied: true } : engine
  surroundings.inform('Using --runtime cri, because neither Docker nor Podman can run the nodes. To see why, pass --driver docker.')
  return { runtime: 'cri' }
}

async function findEngine(surroundings: Surroundings): Promise<Pick<NodeChoice, 'driver' | 'engineInfo'> | undefined> {
  const provider = surroundings.env.KIND_EXPERIMENTAL_PROVIDER
  // If the user has named the engine, its own error is the most helpful one.
  if (isEngine(provider)) return { driver: provider }
  for (const driver of engineKinds) {
    const engineInfo = await surroundings.usableEngine(driver)
    if (engineInfo) return { driver, engineInfo }
  }
  return undefined
}

/** Compact nodes run only Quorate's components, and need their own variant of the node image. */
function canBeCompact(request: NodeRequest, env: NodeJS.ProcessEnv): boolean {
  if (request.nodeImage !== undefined) return false
  return isDistributionChosen(request, env) ? !requestedRelease(request, env) : imageVersion(request.image ?? '') === undefined
}
