import type { LocalContext } from '../../../../context.js'
import { Engine } from '../../../../engine/engine.js'
import { apiServerPort } from '../../gateway/config.js'
import { containerSettings, type LabState } from '../../lab-state.js'
import { portFlag } from './flags.js'

/**
 * Removes a new lab's `apiServerAddress` if the engine cannot publish a port on it. Releases up to 0.3.0 ignored that field,
 * so working scripts can have another machine's address. Only the engine can test the address, because the engine may be remote.
 */
export async function withUsableApiAddress({ clock }: LocalContext, state: LabState): Promise<LabState> {
  const { apiAddress, ...settings } = state.settings ?? {}
  if (apiAddress === undefined || apiAddress === '0.0.0.0') return state
  const { engine, image } = containerSettings(state)
  const publish = portFlag({ address: apiAddress, hostPort: 0, nodePort: apiServerPort })
  const { code, stderr } = await new Engine(engine, clock).run(['run', '--rm', publish, image, 'true'])
  return code !== 0 && stderr.includes(apiAddress) ? { ...state, settings } : state
}
