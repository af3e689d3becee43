/** Chooses the engine's network for a new lab. A lab has its own, except that labs with kind's names share one. It creates nothing. */
import { hostname, networkInterfaces } from 'node:os'
import { QuorateError } from '../../../../../base/errors.js'
import type { ProviderOptions } from '../../../../config/options.js'
import type { Engine } from '../../../../engine/engine.js'
import { type EngineNetwork, findNetwork, ipv4Subnet, listNetworks, networkVariable } from '../../../../engine/networks.js'
import { blockSize, firstBlock, seedOf } from '../../../../home/port-allotment.js'
import { labSubnets } from '../../addresses.js'
import { type ContainerSettings, kindNodeName, type LabState } from '../../lab-state.js'
import { hasIpv6 } from './boot-scripts.js'
import { findSharedNetwork } from './shared-network.js'
import { checkFree, internalSubnet, ranges, type UsedRange } from './subnet-choice.js'

export type NetworkPlan = Pick<ContainerSettings, 'network' | 'secondNetwork' | 'subnet'>

/** `ofOtherLabs` has the subnets of the engine's other labs. Throws QuorateError if the network's name or subnet is in use. */
export async function planNetwork(
  engine: Engine,
  state: LabState,
  { subnet, kindNames }: Pick<ProviderOptions, 'subnet' | 'kindNames'>,
  ofOtherLabs: readonly string[],
): Promise<NetworkPlan> {
  const network = kindNames ? sharedNetworkName(engine, process.env) : `quorate-${state.name}`
  const existing = await (kindNames ? findSharedNetwork : findNetwork)(engine, network)
  if (existing && !kindNames) throw nameTaken(engine, 'network', network)
  if (existing) checkShared(existing, state)
  if (subnet && !kindNames) {
    const used = [...clusterRanges(state), ...(await listNetworks(engine)).flatMap(networkRanges), ...machineRanges()]
    checkFree(subnet, used, 'Specify a free private /24 with --subnet, or omit the flag to let the engine choose.')
    return { network, subnet }
  }
  const used = [...clusterRanges(state), ...ranges(ofOtherLabs, 'another cluster'), ...(existing ? networkRanges(existing) : [])]
  // Clients on one machine have different port blocks, and those in the containers of CI jobs have different host names.
  return { network, subnet: internalSubnet(used, (state.portBlock - firstBlock) / blockSize + seedOf(hostname())) }
}

/**
 * A restored lab keeps its `subnet` and MAC addresses, so on one bridge, it would exchange packets with its original and its other copies.
 * A kind cluster therefore has only kind's network if it replaces the original. Otherwise, it keeps its subnet in a network of its own, and
 * joins kind's as a second one. Concurrent restores cannot both replace the original, because containers' names are unique.
 */
export async function planRestoredNetwork(
  engine: Engine,
  state: LabState,
  { subnet, kindNames }: Pick<ContainerSettings, 'subnet' | 'kindNames'>,
  ofOtherLabs: readonly string[],
): Promise<NetworkPlan> {
  const { network } = await planNetwork(engine, state, { kindNames }, ofOtherLabs)
  const replacesOriginal = state.hosts.every((host) => host.name === kindNodeName(state.name, host)) && !ofOtherLabs.includes(subnet)
  if (!kindNames || replacesOriginal) return { network, subnet }
  return { ...(await planNetwork(engine, state, {}, ofOtherLabs)), subnet, secondNetwork: network }
}

function sharedNetworkName({ kind }: Engine, env: NodeJS.ProcessEnv): string {
  const variable = networkVariable(kind)
  const name = env[variable] || 'kind'
  if (/^[a-z\d][\w.-]*$/i.test(name)) return name
  throw new QuorateError('BadUsage', `invalid ${variable}: ${JSON.stringify(name)} is not the name of a network`, {
    remedy: `Unset it, or set it to a name from \`${kind} network ls\`.`,
  })
}

function checkShared(network: EngineNetwork, state: LabState): void {
  const subnet = ipv4Subnet(network)
  const name = JSON.stringify(network.name)
  if (subnet === undefined)
    throw new QuorateError('NotSupported', `cannot create a cluster in the network ${name}: it gives containers no IPv4 address`, {
      remedy: 'Use a bridge network that has an IPv4 subnet.',
    })
  const remedy = `The network ${name} has this subnet. Specify another podSubnet or serviceSubnet, or remove that network when nothing uses it.`
  checkFree(subnet, clusterRanges(state), remedy)
  if (hasIpv6(state) && !network.subnets.some((cidr) => cidr.includes(':')))
    throw new QuorateError('NotSupported', `cannot create a cluster with IPv6: the network ${name} has only IPv4`, {
      remedy: 'Remove the network when nothing uses it. The next cluster creates one with IPv6, if the engine supports that.',
    })
}

/** Returns the ranges that the hosts route inside the cluster. */
export function clusterRanges({ settings }: LabState): UsedRange[] {
  const { podSubnet, serviceSubnet } = labSubnets(settings)
  return [...ranges(podSubnet.split(','), "the pods' network"), ...ranges(serviceSubnet.split(','), "the Services' network")]
}

function networkRanges({ name, subnets }: EngineNetwork): UsedRange[] {
  return ranges(subnets, `the network "${name}"`)
}

function machineRanges(): UsedRange[] {
  return Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses.map(({ cidr }) => ({ cidr: cidr ?? '', user: `this machine's interface ${name}` })),
  )
}

export function nameTaken({ kind }: Engine, type: 'network' | 'container', name: string): QuorateError {
  return new QuorateError('ClusterExists', `the ${type} ${name} already exists, and does not belong to this cluster`, {
    remedy: `Choose another name for the cluster. To find out what uses the ${type}, run \`${kind} ${type} inspect ${name}\`.`,
  })
}
