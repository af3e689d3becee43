/** Creates the engine's network for a lab. The engine chooses its subnet, because only the engine knows its machine's routes and pools. */
import { randomBytes } from 'node:crypto'
import { type Cidr, formatIp, parseCidr } from '../../../../../api/ip.js'
import { QuorateError } from '../../../../../base/errors.js'
import type { Engine } from '../../../../engine/engine.js'
import { findNetwork, ipv4Subnet, listNetworks } from '../../../../engine/networks.js'
import { outputOf, type RunResult } from '../../../../run-child.js'
import type { StoredLab } from '../../driver.js'
import { containerSettings, type LabState } from '../../lab-state.js'
import { hasIpv6 } from './boot-scripts.js'
import { type Inventory, labels } from './inventory.js'
import { clusterRanges } from './network-plan.js'
import { findSharedNetwork, sharedIpv6Subnet } from './shared-network.js'
import { conflictOf, firstSlice, isInternal, overlaps } from './subnet-choice.js'

/** Another command can take the offered subnet before this one has created its network. */
const attemptsMax = 5
/** This is more than the subnets of Docker's first default pool. */
const offersMax = 16

/** Call it only if the network does not exist. A new lab whose hosts get fixed addresses takes its subnet from the network. */
export async function createNetwork(inventory: Inventory, lab: StoredLab, name: string): Promise<void> {
  const { engine } = inventory
  const mtu = await mtuFlags(engine)
  for (let attempt = 1; ; attempt++) {
    const { range, isLabSubnet } = await chooseRange(inventory, lab, name)
    const result = await create(inventory, lab.state, name, [...rangeFlags(range, isLabSubnet), ...mtu])
    if (result.code === 0 && isLabSubnet) lab.save({ containers: { ...containerSettings(lab.state), subnet: range } })
    // Another lab may create the shared network at the same time. Either this request has then failed, or the network has a duplicate.
    const shared = isShared(lab.state, name) ? await findSharedNetwork(engine, name) : undefined
    if (shared || result.code === 0) return
    if (attempt === attemptsMax) outputOf(`\`${engine.kind} network create\``, result)
  }
}

export function isShared(state: LabState, name: string): boolean {
  const { kindNames, network, secondNetwork = network } = containerSettings(state)
  return kindNames === true && name === secondNetwork
}

async function chooseRange(
  inventory: Inventory,
  { state, isNew }: StoredLab,
  name: string,
): Promise<{ range: string; isLabSubnet: boolean }> {
  const { subnet, kindNames, restored, secondNetwork } = containerSettings(state)
  if (name === secondNetwork) return { range: await offeredRange(inventory, state), isLabSubnet: false }
  if (restored) {
    // The subnet of another machine can have a route on this one, so the lab gets it only if the engine offers it.
    const offered = await offeredRange(inventory, state)
    return overlaps(offered, subnet) ? { range: subnet, isLabSubnet: true } : { range: offered, isLabSubnet: false }
  }
  // Another network can take the subnet after a stopped lab's network was pruned.
  if (!isInternal(subnet) && !(await isTaken(inventory.engine, subnet))) return { range: subnet, isLabSubnet: true }
  const range = await offeredRange(inventory, state)
  // In the other labs, users run `init` and `join` themselves, and those commands store the address of the default route.
  const slice = isNew && !kindNames && !state.settings?.compact ? firstSlice(range) : undefined
  return { range: slice ?? range, isLabSubnet: slice !== undefined }
}

async function isTaken(engine: Engine, subnet: string): Promise<boolean> {
  return (await listNetworks(engine)).some(({ subnets }) => subnets.some((cidr) => overlaps(cidr, subnet)))
}

/**
 * Returns the first subnet that the engine gives to a temporary network, and that the cluster does not use. The lab's network cannot be
 * one of them, because Docker accepts fixed addresses only if the subnet was specified.
 */
async function offeredRange({ engine, label }: Inventory, state: LabState): Promise<string> {
  const temporary: string[] = []
  try {
    for (;;) {
      const name = `quorate-probe-${randomBytes(6).toString('hex')}`
      await engine.must(['network', 'create', `--label=${label}`, name])
      temporary.push(name)
      const range = ipv4Subnet(await findNetwork(engine, name))
      if (range === undefined) throw noSubnet(engine, state, 'it reports no IPv4 subnet for a new network')
      const conflict = conflictOf(range, clusterRanges(state))
      if (!conflict) return range
      if (temporary.length === offersMax) throw noSubnet(engine, state, `its subnets overlap ${conflict.user} (${conflict.cidr})`)
    }
  } finally {
    if (temporary.length > 0) await engine.must(['network', 'rm', ...temporary])
  }
}

function noSubnet({ kind }: Engine, { name }: LabState, cause: string): QuorateError {
  return new QuorateError('SubnetBusy', `cannot get a subnet from ${kind}: ${cause}`, {
    remedy: `Change the engine's default address pools. Or run \`quorate delete ${name}\`, and create the cluster with other ranges or with --subnet.`,
  })
}

/** Docker reports its own address only if that was specified. In a lab's subnet, other containers get the half that the lab does not use. */
function rangeFlags(range: string, isLabSubnet: boolean): string[] {
  const { first } = parseCidr(range) as Cidr
  const address = (offset: bigint): string => formatIp({ family: 'IPv4', value: first + offset })
  return [`--subnet=${range}`, `--gateway=${address(1n)}`, ...(isLabSubnet ? [`--ip-range=${address(128n)}/25`] : [])]
}

/** The engine's firewall drops IPv6 in a network without it. As in kind, a shared network gets it for later clusters, if that works. */
async function create({ engine, label }: Inventory, state: LabState, network: string, flags: readonly string[]): Promise<RunResult> {
  const { id } = containerSettings(state)
  const shared = isShared(state, network)
  const owner = `--label=${shared ? `${labels.shared}=true` : label}`
  const run = (...additional: string[]): Promise<RunResult> => engine.run(['network', 'create', owner, ...flags, ...additional, network])
  if (!shared && !hasIpv6(state)) return run()
  // The subnet differs from those of the labs and of this lab's other network, so that no addresses collide.
  const subnet = shared ? sharedIpv6Subnet(network) : `fd89:fffe:${id.slice(0, 4)}:${id.slice(4, 8)}::/64`
  const result = await run('--ipv6', `--subnet=${subnet}`)
  const hasLostRace = /overlap|already/i.test(result.stderr)
  return result.code === 0 || hasLostRace || hasIpv6(state) ? result : run()
}

/** Docker applies a lower MTU, as a VPN or a cloud needs, only to its default network. */
async function mtuFlags(engine: Engine): Promise<string[]> {
  const option = 'com.docker.network.driver.mtu'
  const mtu = Number((await engine.run(['network', 'inspect', 'bridge', `--format={{index .Options "${option}"}}`])).stdout)
  return mtu > 0 && mtu < 1500 ? [`--opt=${option}=${mtu}`] : []
}
