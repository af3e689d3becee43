/** Finds out whether a script needs nodes in Docker or Podman, because the one node of `--runtime cri` would give it another result. */
import { QuorateError } from '../../base/errors.js'
import { changesResult } from '../../component-base/ignored/ignored-settings.js'
import type { Runtime } from '../../local/capabilities.js'
import { planKindCluster } from '../../local/config/kind/plan.js'
import { engineKinds } from '../../local/engine/engine.js'
import { networkVariable } from '../../local/engine/networks.js'
import type { KindFile } from '../local/up-kind-file.js'

/** Returns the first field or variable that only an engine honors, as a reason. */
export async function engineOnlySetting(file: KindFile, env: NodeJS.ProcessEnv): Promise<string | undefined> {
  const [withCri = [], withEngine] = await Promise.all([unsupportedFields(file, 'cri'), unsupportedFields(file, 'hosts')])
  const field = withCri.find((each) => withEngine && !withEngine.includes(each))
  const setting = field ?? engineKinds.map(networkVariable).find((variable) => env[variable])
  return setting && `it cannot honor ${setting}`
}

/** Returns undefined for an invalid file, which the command reports later. */
async function unsupportedFields({ config, source }: KindFile, runtime: Runtime): Promise<string[] | undefined> {
  try {
    const { ignored } = await planKindCluster(config, runtime, source, undefined, { hasEngine: runtime === 'hosts' })
    return ignored.filter(({ impact }) => impact === changesResult).map(({ field }) => field)
  } catch (error) {
    if (error instanceof QuorateError) return undefined
    throw error
  }
}
