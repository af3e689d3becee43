/**
 * The engine's network of a lab. Each container has an address in the lab's subnet, which never changes, so that etcd and the virtual IP
 * can rely on it. If that subnet is not part of the network, the container also has the address that the engine assigns at each start.
 */
import { type EngineNetwork, findNetwork, ipv4Subnet } from '../../../../engine/networks.js'
import { gatewayAddresses, hostAddresses } from '../../addresses.js'
import type { StoredLab } from '../../driver.js'
import { containerSettings, type LabHost } from '../../lab-state.js'
import type { NetworkFacts } from './boot-scripts.js'
import { type Container, containerName } from './container.js'
import { balancerName, publishesApi } from './internal-api.js'
import { type Inventory, labels } from './inventory.js'
import { createNetwork, isShared } from './network-creation.js'
import { findSharedNetwork } from './shared-network.js'
import { overlaps } from './subnet-choice.js'

/** The entry of a network in a container's report. */
interface Attachment {
  readonly NetworkID?: string
  readonly IPAddress?: string
}

/** By default, Linux responds to ARP for any of its addresses on each interface, and the original has the same ones in kind's network. */
const arpFlags = ['--sysctl=net.ipv4.conf.all.arp_ignore=1', '--sysctl=net.ipv4.conf.all.arp_announce=2']

export class LabNetwork {
  readonly #lab: StoredLab
  readonly #inventory: Inventory
  #found: Promise<EngineNetwork | undefined> | undefined

  constructor(lab: StoredLab, inventory: Inventory) {
    this.#lab = lab
    this.#inventory = inventory
  }

  /** Creates the network if it does not exist. Call it only when no container of the lab runs. */
  async ensure(): Promise<void> {
    const { network, secondNetwork } = containerSettings(this.#lab.state)
    if (secondNetwork && !(await this.#lookUp(secondNetwork))) await createNetwork(this.#inventory, this.#lab, secondNetwork)
    this.#found = undefined
    if (!(await this.#find())) {
      await createNetwork(this.#inventory, this.#lab, network)
      this.#found = undefined
    }
    if (!this.#lab.isNew) await this.#reconnect()
  }

  /** Creates the container of a host, or else of the gateway, in the lab's networks. */
  async createContainer(container: Container, host: LabHost | undefined, flags: readonly string[]): Promise<void> {
    const { secondNetwork } = containerSettings(this.#lab.state)
    await container.create([...(await this.flagsFor(host, '--network-alias')), ...(secondNetwork ? arpFlags : []), ...flags])
    if (secondNetwork) await container.apply('network', 'connect', ...this.#aliasFlags(host, '--alias', secondNetwork), secondNetwork)
  }

  async facts(): Promise<NetworkFacts> {
    const { subnet, secondNetwork } = containerSettings(this.#lab.state)
    const network = await this.#find()
    const range = ipv4Subnet(network) ?? subnet
    const router = network?.routers.find((address) => address.includes('.'))
    const hasLabSubnet = await this.hasLabSubnet()
    return { range, router, hasLabSubnet, ...(secondNetwork && { others: await this.#others(secondNetwork) }) }
  }

  /** Unlike `facts`, it does not list the containers of a second network. */
  async hasLabSubnet(): Promise<boolean> {
    const { subnet } = containerSettings(this.#lab.state)
    return overlaps(ipv4Subnet(await this.#find()) ?? subnet, subnet)
  }

  /** Returns the addresses of a network's containers that belong neither to this lab, nor to its original or another copy. */
  async #others(network: string): Promise<string[]> {
    const { engine } = this.#inventory
    const running = (...filters: string[]): Promise<string[]> => engine.lines(['ps', '--quiet', `--filter=network=${network}`, ...filters])
    const [all, related] = await Promise.all([
      running(),
      running(`--filter=label=${labels.subnet}=${containerSettings(this.#lab.state).subnet}`),
    ])
    return this.addresses(
      all.filter((id) => !related.includes(id)),
      network,
    )
  }

  /** Returns the addresses that the engine has assigned to those of the containers that run. */
  async addresses(ids: readonly string[], network = containerSettings(this.#lab.state).network): Promise<string[]> {
    return (await this.#attachments(ids, network)).flatMap(([, { IPAddress }]) => IPAddress || [])
  }

  /** Returns the flags that attach a host, or else the gateway. `create` and `network connect` name the flag for an alias differently. */
  async flagsFor(host: LabHost | undefined, aliasFlag: '--network-alias' | '--alias'): Promise<string[]> {
    const { state } = this.#lab
    const network = await this.#find()
    const { ip } = host ? hostAddresses(state, host) : gatewayAddresses(state)
    // Docker rejects --ip in a network whose subnet it chose itself, as that of another program may be.
    const isOurs = network !== undefined && (labels.lab in network.labels || labels.shared in network.labels)
    return [...(isOurs && (await this.hasLabSubnet()) ? [`--ip=${ip}`] : []), ...this.#aliasFlags(host, aliasFlag, network?.name)]
  }

  #aliasFlags(host: LabHost | undefined, flag: string, network: string | undefined): string[] {
    const { state } = this.#lab
    // Docker's default network has no DNS server, and rejects aliases.
    return (!host || publishesApi(state, host)) && network !== 'bridge' ? [`${flag}=${balancerName(state)}`] : []
  }

  #find(): Promise<EngineNetwork | undefined> {
    this.#found ??= this.#lookUp(containerSettings(this.#lab.state).network)
    return this.#found
  }

  #lookUp(name: string): Promise<EngineNetwork | undefined> {
    const find = isShared(this.#lab.state, name) ? findSharedNetwork : findNetwork
    return find(this.#inventory.engine, name)
  }

  /** `network prune` removes the network of a stopped lab. Docker's containers then refer to it, even if another one has taken its name. */
  async #reconnect(): Promise<void> {
    const { state } = this.#lab
    const { engine } = this.#inventory
    const settings = containerSettings(state)
    const ids = (await this.#inventory.list()).map(({ id }) => id)
    for (const network of [settings.network, settings.secondNetwork ?? []].flat()) {
      const isFirst = network === settings.network
      const current = [network, (await (isFirst ? this.#find() : this.#lookUp(network)))?.id]
      for (const [name, { NetworkID }] of await this.#attachments(ids, network)) {
        if (current.includes(NetworkID)) continue
        const host = state.hosts.find((each) => containerName(state, settings, each.name) === name)
        const flags = isFirst ? await this.flagsFor(host, '--alias') : this.#aliasFlags(host, '--alias', network)
        await engine.run(['network', 'disconnect', '--force', network, name])
        await engine.must(['network', 'connect', ...flags, network, name])
      }
    }
  }

  async #attachments(ids: readonly string[], network: string): Promise<[name: string, attachment: Attachment][]> {
    if (ids.length === 0) return []
    const lines = await this.#inventory.engine.lines([
      'container',
      'inspect',
      '--format={{.Name}} {{json .NetworkSettings.Networks}}',
      ...ids,
    ])
    return lines.map((line) => {
      const [, name = '', json = 'null'] = /^\/?(\S+) (.*)$/.exec(line) ?? []
      return [name, (JSON.parse(json) as Record<string, Attachment> | null)?.[network] ?? {}]
    })
  }
}
