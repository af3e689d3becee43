/** Chooses where the nodes of `quorate kind create cluster` run. */
import { type EngineKind, engineKinds, isEngine } from '../../local/engine/engine.js'
import { engineNames } from '../../local/engine/info.js'
import type { UpFlags } from '../local/up-flags.js'

export type NodeChoice = Pick<UpFlags, 'runtime' | 'driver'>

export interface Surroundings {
  readonly env: NodeJS.ProcessEnv
  /** Returns the reason why `--runtime cri` cannot run on this machine or cannot honor a setting, if there is one. */
  criObstacle(): Promise<string | undefined>
  isUsable(engine: EngineKind): Promise<boolean>
  inform(message: string): void
}

/**
 * Returns the user's choice, or else `cri` where it can run, or else an engine. Without an engine, `cri` reports its missing needs.
 * With `needsLab`, an engine comes first, because kind's clients find only containers.
 */
export async function chooseNodes(given: NodeChoice, surroundings: Surroundings, needsLab = false): Promise<NodeChoice> {
  if (given.runtime || given.driver || surroundings.env.QUORATE_DRIVER) return given
  // If no engine responds, Docker's error is the most helpful one.
  if (needsLab) return { driver: (await findEngine(surroundings)) ?? 'docker' }
  const obstacle = await surroundings.criObstacle()
  const engine = obstacle === undefined ? undefined : await findEngine(surroundings)
  if (!engine) return { runtime: 'cri' }
  surroundings.inform(`Using ${engineNames[engine]} (--driver ${engine}), because --runtime cri cannot run here: ${obstacle}`)
  return { driver: engine }
}

async function findEngine(surroundings: Surroundings): Promise<EngineKind | undefined> {
  const provider = surroundings.env.KIND_EXPERIMENTAL_PROVIDER
  // If the user has named the engine, its own error is the most helpful one.
  if (isEngine(provider)) return provider
  for (const engine of engineKinds) if (await surroundings.isUsable(engine)) return engine
  return undefined
}
