/** Plans and creates the engine's network for a lab. A lab has its own, except that labs with kind's names share the network "kind". */
import { networkInterfaces } from 'node:os'
import { QuorateError } from '../../../../../base/errors.js'
import type { ProviderOptions } from '../../../../config/options.js'
import type { Engine } from '../../../../engine/engine.js'
import { listNetworks } from '../../../../engine/networks.js'
import { blockSize, firstBlock } from '../../../../home/port-allotment.js'
import { addressesEndingIn, addressPrefix, gatewayAddresses, hostAddresses, labSubnets } from '../../addresses.js'
import type { StoredLab } from '../../driver.js'
import { type ContainerSettings, containerSettings, type LabState } from '../../lab-state.js'
import { hasIpv6 } from './boot-scripts.js'
import { containerName } from './container.js'
import { balancerName } from './internal-api.js'
import { type Inventory, labels } from './inventory.js'
import { checkKindRange, kindRange, overlaps, ownSubnet, sharedSubnet, type UsedRange } from './subnet-choice.js'

const kindNetwork = 'kind'

export type NetworkPlan = Pick<ContainerSettings, 'network' | 'subnet' | 'isForeignNetwork'>

/** Throws QuorateError if the network's name or subnet is in use. It creates nothing. */
export async function planNetwork(engine: Engine, state: LabState, { subnet, kindNames }: ProviderOptions): Promise<NetworkPlan> {
  const networks = await listNetworks(engine)
  const seed = (state.portBlock - firstBlock) / blockSize
  const { podSubnet, serviceSubnet } = labSubnets(state.settings)
  const inCluster = [...ranges(podSubnet.split(','), "the pods' network"), ...ranges(serviceSubnet.split(','), "the Services' network")]
  const used = [...inCluster, ...networks.flatMap(({ name, subnets }) => ranges(subnets, `the network "${name}"`)), ...machineRanges()]
  const network = kindNames ? kindNetwork : `quorate-${state.name}`
  const existing = networks.find(({ name }) => name === network)
  if (!kindNames) {
    if (existing) throw nameTaken(engine, 'network', network)
    return { network, subnet: ownSubnet(subnet, used, seed) }
  }
  const range = existing?.subnets.find((cidr) => cidr.includes('.')) ?? kindRange(used)
  checkKindRange(range, inCluster)
  if (existing && hasIpv6(state) && !existing.subnets.some((cidr) => cidr.includes(':')))
    throw new QuorateError('NotSupported', 'cannot create a cluster with IPv6: the network "kind" has only IPv4', {
      remedy: 'Remove the network when nothing uses it, and create this cluster before any that uses only IPv4.',
    })
  const ofLabs = await engine.must(['ps', '--all', `--filter=label=${labels.subnet}`, '--format={{.Labels}}'])
  const taken = ranges(ofLabs.match(/[\d.]+\/24/g) ?? [], 'another cluster')
  const isForeign = existing && !(labels.shared in existing.labels)
  return { network, subnet: sharedSubnet(range, taken, seed), ...(isForeign ? { isForeignNetwork: true } : {}) }
}

function ranges(cidrs: readonly string[], user: string): UsedRange[] {
  return cidrs.map((cidr) => ({ cidr, user }))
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

/** Does nothing if the network exists. */
export async function createNetwork(inventory: Inventory, { state, isNew }: StoredLab): Promise<void> {
  const { engine } = inventory
  const { network, kindNames, isForeignNetwork } = containerSettings(state)
  const exists = async (): Promise<boolean> => (await engine.run(['network', 'inspect', network])).code === 0
  const mayExist = kindNames || !isNew
  const [isPresent, mtu] = await Promise.all([mayExist && exists(), mtuFlags(engine)])
  if (isPresent) return
  const flags = kindNames ? sharedFlags(state) : ownFlags(inventory, state)
  // The engine's firewall drops IPv6 in a network without it. Its subnet differs from the lab's, so that no addresses collide.
  const ipv6 = hasIpv6(state) ? ['--ipv6', `--subnet=${addressesEndingIn(state, 0).ipv6.replace('::', ':0:1::')}/64`] : []
  // Another lab may create the shared network at the same time.
  await engine.must(['network', 'create', ...flags, ...ipv6, ...mtu, network]).catch(async (error: unknown) => {
    if (!kindNames || !(await exists())) throw (await subnetTaken(engine, state)) ?? error
  })
  if (isNew) return
  // `network prune` removes the network of a stopped lab, and Docker's containers then still refer to the old one.
  for (const { id, name } of await inventory.list()) {
    const host = state.hosts.find((each) => containerName(state, containerSettings(state), each.name) === name)
    const { ip } = host ? hostAddresses(state, host) : gatewayAddresses(state)
    await engine.run(['network', 'disconnect', '--force', network, id])
    const alias = host ? [] : [`--alias=${balancerName(state)}`]
    await engine.must(['network', 'connect', ...alias, ...(isForeignNetwork ? [] : [`--ip=${ip}`]), network, id])
  }
}

/** Another network can take the subnet after a stopped lab's network was pruned. */
async function subnetTaken(engine: Engine, state: LabState): Promise<QuorateError | undefined> {
  const { subnet } = containerSettings(state)
  const other = (await listNetworks(engine)).find(({ subnets }) => subnets.some((cidr) => overlaps(cidr, subnet)))
  if (!other) return undefined
  return new QuorateError(
    'SubnetBusy',
    `cannot create the network of cluster "${state.name}": the network "${other.name}" overlaps its subnet ${subnet}`,
    {
      remedy: `The nodes must keep their addresses. Remove that network when nothing uses it, and run \`quorate up ${state.name}\` again.`,
    },
  )
}

/** Returns the engine's IPv4 address in the lab's network, if it reports one. */
export async function routerOf(engine: Engine, state: LabState): Promise<string | undefined> {
  const { network, kindNames } = containerSettings(state)
  if (!kindNames) return addressesEndingIn(state, 1).ip
  return (await listNetworks(engine)).find(({ name }) => name === network)?.routers.find((address) => address.includes('.'))
}

/** Other containers that join the network get addresses from the range that the lab does not use. */
function ownFlags({ label }: Inventory, state: LabState): string[] {
  const prefix = addressPrefix(state)
  return [`--label=${label}`, `--subnet=${prefix}.0/24`, `--gateway=${prefix}.1`, `--ip-range=${prefix}.128/25`]
}

function sharedFlags(state: LabState): string[] {
  const prefix = addressPrefix(state).replace(/\.\d+$/, '')
  return [`--label=${labels.shared}=true`, `--subnet=${prefix}.0.0/16`, `--gateway=${prefix}.0.1`, `--ip-range=${prefix}.0.0/17`]
}

/** Docker applies a lower MTU, as a VPN or a cloud needs, only to its default network. */
async function mtuFlags(engine: Engine): Promise<string[]> {
  const option = 'com.docker.network.driver.mtu'
  const mtu = Number((await engine.run(['network', 'inspect', 'bridge', `--format={{index .Options "${option}"}}`])).stdout)
  return mtu > 0 && mtu < 1500 ? [`--opt=${option}=${mtu}`] : []
}
