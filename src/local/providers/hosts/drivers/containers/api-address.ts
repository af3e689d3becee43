import { QuorateError } from '../../../../../base/errors.js'
import { type Effort, failUnlessBestEffort } from '../../../../best-effort.js'
import type { LocalContext } from '../../../../context.js'
import { Engine } from '../../../../engine/engine.js'
import { apiServerPort } from '../../gateway/config.js'
import { containerSettings, type LabState } from '../../lab-state.js'
import { portFlag } from './flags.js'

/**
 * Throws QuorateError if the engine cannot publish a port on a new lab's `apiServerAddress`, or removes that setting with --best-effort.
 * Only the engine can test the address, because the engine may be remote.
 */
export async function withUsableApiAddress({ clock }: LocalContext, state: LabState, effort: Effort): Promise<LabState> {
  const { apiAddress, ...settings } = state.settings ?? {}
  if (apiAddress === undefined || apiAddress === '0.0.0.0') return state
  const { engine, image } = containerSettings(state)
  const publish = portFlag({ address: apiAddress, hostPort: 0, nodePort: apiServerPort })
  const { code, stderr } = await new Engine(engine, clock).run(['run', '--rm', publish, image, 'true'])
  if (code === 0 || !stderr.includes(apiAddress)) return state
  const message = `the engine cannot listen on ${apiAddress} (networking.apiServerAddress), so the API could only use 127.0.0.1`
  failUnlessBestEffort(effort, new QuorateError('PortBusy', message, { remedy: "Specify an address of the engine's machine." }))
  return { ...state, settings }
}
