/** Starts and stops a lab's network: the fabric that connects its hosts, and the gateway to this machine. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { QuorateError } from '../../../base/errors.js'
import { remove, writeFileAtomically } from '../../../base/node/files.js'
import { pollUntil } from '../../../base/poll.js'
import { slowMachineHint } from '../../../base/timeout-scale.js'
import { fewArenas } from '../../../component-base/small-memory.js'
import { registryRelays } from '../../config/layout/registries.js'
import { startLimitMs } from '../../context.js'
import { servicesSocket } from '../../home/paths.js'
import { becomesFree, portInUse, isPortFree } from '../../home/port-allotment.js'
import { proxySettingsOf } from '../../linux/container-host/https-proxy.js'
import { programPath } from '../../linux/container-needs.js'
import { mappingForwards } from '../../services/forwards.js'
import { apiSocket, type InnerGatewayConfig, type OuterGatewayConfig, tunnelSocket } from './gateway.js'
import { labSubnets } from './kubeadm-config.js'
import { roles, virtualIp } from './lab-state.js'
import type { Lab } from './lab.js'
import { reconnect } from './partition.js'

export const gatewayProcess = 'gateway'

/** The default networks of hosts, Services and pods, and the link-local one, where clouds serve this machine's credentials. */
const privateNetworks = ['10.89.0.0/16', '10.96.0.0/12', '10.244.0.0/16', '169.254.0.0/16']

const startTimeoutMs = 30_000
const pollMs = 50

/** Returns whether the gateway had to be started. */
export async function startNetwork(lab: Lab): Promise<boolean> {
  if (lab.fabric.pid === undefined) {
    // Hosts and a gateway that outlived their fabric are connected to nothing.
    await Promise.all([lab.processes.kill(gatewayProcess), ...lab.hosts().map((host) => host.powerCut())])
    await reconnect(lab)
    await lab.fabric.start()
  }
  if (lab.processes.running(gatewayProcess)) return false
  // An interrupted command can leave a fabric without these routes.
  const { podSubnet, serviceSubnet } = labSubnets(lab.state.settings)
  const networks = [...privateNetworks, ...podSubnet.split(','), ...serviceSubnet.split(',')]
  await lab.fabric.ip(networks.map((network) => `route replace unreachable ${network}`))
  await startGateway(lab)
  return true
}

export async function stopNetwork(lab: Lab): Promise<void> {
  await lab.processes.kill(gatewayProcess)
  await lab.fabric.stop()
  await reconnect(lab)
}

async function startGateway(lab: Lab): Promise<void> {
  const { state, paths, context } = lab
  if (!(await becomesFree(() => isPortFree(state.apiPort), context.clock)))
    throw portInUse(state.apiPort, 'the API', "Stop the process that listens on the port. The cluster's data is intact.")
  const socket = join(paths.run, apiSocket)
  remove(socket)
  const [command = '', ...args] = writeOuterConfig(lab)
  const env = { ...fewArenas, NODE_EXTRA_CA_CERTS: '', PATH: programPath(process.env.PATH) }
  let failure: string | undefined
  void lab.processes.start({ name: gatewayProcess, command, args, env }).ended.then((how) => {
    failure = how
  })
  const waiting = { clock: context.clock, timeoutMs: startLimitMs(context, startTimeoutMs), intervalMs: pollMs }
  await pollUntil(waiting, () => existsSync(socket) || failure !== undefined)
  if (existsSync(socket)) return
  throw new QuorateError('StartFailed', `the gateway of cluster "${state.name}" ${failure ?? 'did not start in time'}`, {
    remedy: `Run \`${lab.command('logs gateway')}\` to see its log.${failure ? '' : ` ${slowMachineHint}`}`,
  })
}

/** Returns the command that runs the gateway. */
function writeOuterConfig(lab: Lab): string[] {
  const { offline, apiPort, init } = lab.state
  const dir = lab.paths.run
  // A user who runs `init` chooses the endpoint, and may not use the virtual IP.
  const apiAddresses = init ? [virtualIp] : [virtualIp, ...controlPlaneAddresses()]
  const registries = registryRelays(lab.state.settings)
  const innerCommand = lab.fabric.command(writeConfig(lab, { kind: 'inner-gateway', dir, apiAddresses, offline, registries }))
  const egress = { fabricPid: lab.fabric.pid as number, ...proxySettingsOf(process.env) }
  const services = {
    kubeconfig: lab.paths.kubeconfig,
    controlSocket: lab.context.platform.socketAddress(lab.paths.socket(servicesSocket)),
    tunnel: tunnelSocket,
    mappings: lab.state.hosts.flatMap(({ name, settings }) => mappingForwards(lab.addressOf(lab.host(name)), settings?.ports)),
  }
  return writeConfig(lab, { kind: 'outer-gateway', dir, apiPort, innerCommand, services, registries, ...(offline ? {} : { egress }) })
}

/** Includes the addresses of control plane nodes that can be added later. */
function controlPlaneAddresses(): string[] {
  const { addressBase, max } = roles['control-plane']
  return Array.from({ length: max }, (_, at) => `10.89.0.${addressBase + at + 1}`)
}

function writeConfig({ paths, context }: Lab, config: OuterGatewayConfig | InnerGatewayConfig): string[] {
  const file = join(paths.run, `${config.kind}.json`)
  writeFileAtomically(file, `${JSON.stringify(config)}\n`)
  return [context.launcher.node, context.launcher.entry, 'machine', '--config', file]
}
