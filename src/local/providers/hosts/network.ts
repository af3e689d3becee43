/** Starts and stops a lab's network, and the gateway between that network and this machine. */
import { QuorateError } from '../../../base/errors.js'
import { pollUntil } from '../../../base/poll.js'
import { slowMachineHint } from '../../../base/timeout-scale.js'
import { fewArenas } from '../../../component-base/small-memory.js'
import { registryRelays } from '../../config/layout/registries.js'
import { startLimitMs } from '../../context.js'
import { servicesSocket } from '../../home/paths.js'
import { proxySettingsOf } from '../../linux/container-host/https-proxy.js'
import { programPath } from '../../linux/container-needs.js'
import { mappingForwards } from '../../services/forwards.js'
import { gatewayAddresses, hostAddresses, virtualIpOf } from './addresses.js'
import { gatewayCommand, type GatewayLink, gatewayProcess, type InnerSettings, type OuterGatewayConfig } from './gateway/config.js'
import { type LabState, roles } from './lab-state.js'
import type { Lab } from './lab.js'
import { reconnect } from './partition.js'

const startTimeoutMs = 30_000
const pollMs = 50

/** Returns whether the gateway had to be started. */
export async function startNetwork(lab: Lab): Promise<boolean> {
  await ensureNetwork(lab)
  return ensureGateway(lab)
}

export async function ensureNetwork(lab: Lab): Promise<void> {
  if (!lab.isNew && (await lab.driver.hasNetwork())) return
  // A gateway that outlived its network is connected to nothing.
  await lab.processes.kill(gatewayProcess)
  await lab.driver.startNetwork()
  await reconnect(lab)
}

/** Returns whether the gateway had to be started. */
export async function ensureGateway(lab: Lab): Promise<boolean> {
  if (await isGatewayOn(lab)) return false
  await lab.processes.kill(gatewayProcess)
  await startGateway(lab)
  return true
}

/** Starts the part of a running gateway that waits for its first use. */
export async function completeGateway(lab: Lab): Promise<void> {
  await lab.driver.completeGateway?.(innerSettings(lab.state))
}

/** Returns whether the gateway was running. */
export async function stopNetwork(lab: Lab): Promise<boolean> {
  const wasRunning = await stopGateway(lab)
  await lab.driver.stopNetwork()
  await reconnect(lab)
  return wasRunning
}

export async function isGatewayOn({ processes, driver }: Lab): Promise<boolean> {
  return processes.running(gatewayProcess) !== undefined && driver.hasGateway()
}

/** Returns whether any part of the gateway was running. */
export async function stopGateway({ processes, driver }: Lab): Promise<boolean> {
  const hadOuterHalf = await processes.kill(gatewayProcess)
  return (await driver.stopGateway()) || hadOuterHalf
}

async function startGateway(lab: Lab): Promise<void> {
  const { state, context } = lab
  const gateway = await lab.driver.startGateway(innerSettings(state))
  const [command = '', ...args] = gatewayCommand(context, outerConfig(lab, gateway.link))
  const path = gateway.link.kind === 'namespace' ? { PATH: programPath(process.env.PATH) } : undefined
  const env = { ...fewArenas, NODE_EXTRA_CA_CERTS: '', ...path }
  let failure: string | undefined
  void lab.processes.start({ name: gatewayProcess, command, args, env }).ended.then((how) => {
    failure = how
  })
  const waiting = { clock: context.clock, timeoutMs: startLimitMs(context, startTimeoutMs), intervalMs: pollMs }
  if ((await pollUntil(waiting, () => failure !== undefined || gateway.isReady())) && failure === undefined) return
  throw new QuorateError('StartFailed', `the gateway of cluster "${state.name}" ${failure ?? 'did not start in time'}`, {
    remedy: `Run \`${lab.command('logs gateway')}\` to see its log.${failure ? '' : ` ${slowMachineHint}`}`,
  })
}

function innerSettings(state: LabState): InnerSettings {
  const role = 'control-plane'
  // Control plane nodes can be added later.
  const nodes = Array.from({ length: roles[role].max }, (_, at) => hostAddresses(state, { role, index: at + 1 }).ip)
  return {
    address: gatewayAddresses(state).ip,
    // A user who runs `init` may not use the virtual IP.
    apiAddresses: [virtualIpOf(state), ...(state.init ? [] : nodes)],
    fallbackAddresses: state.init ? nodes : [],
    offline: state.offline,
    registries: registryRelays(state.settings),
  }
}

function outerConfig(lab: Lab, link: GatewayLink): OuterGatewayConfig {
  const { state, paths, context } = lab
  // A container engine publishes the ports of its hosts itself.
  const mapped = link.kind === 'namespace' ? state.hosts : []
  return {
    kind: 'outer-gateway',
    dir: paths.run,
    link,
    services: {
      kubeconfig: paths.kubeconfig,
      controlSocket: context.platform.socketAddress(paths.socket(servicesSocket)),
      mappings: mapped.flatMap(({ name, settings }) => mappingForwards(lab.addressOf(lab.host(name)), settings?.ports)),
    },
    registries: registryRelays(state.settings),
    proxy: lab.driver.pullsThroughProxy ? proxySettingsOf(process.env) : undefined,
  }
}
