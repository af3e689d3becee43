/**
 * The engine's network of a lab. Each container has an address in the lab's subnet, which never changes, so that etcd and the virtual IP
 * can rely on it. If that subnet is not part of the network, the container also has the address that the engine assigns at each start.
 */
import { type EngineNetwork, findNetwork, ipv4Subnet } from '../../../../engine/networks.js'
import { gatewayAddresses, hostAddresses } from '../../addresses.js'
import type { StoredLab } from '../../driver.js'
import { containerSettings, type LabHost } from '../../lab-state.js'
import type { NetworkFacts } from './boot-scripts.js'
import { containerName } from './container.js'
import { balancerName, publishesApi } from './internal-api.js'
import { type Inventory, labels } from './inventory.js'
import { createNetwork } from './network-creation.js'
import { overlaps } from './subnet-choice.js'

/** The entry of a network in a container's report. */
interface Attachment {
  readonly NetworkID?: string
  readonly IPAddress?: string
}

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
    this.#found = undefined
    if (!(await this.#find())) {
      await createNetwork(this.#inventory, this.#lab)
      this.#found = undefined
    }
    if (!this.#lab.isNew) await this.#reconnect()
  }

  async facts(): Promise<NetworkFacts> {
    const { subnet } = containerSettings(this.#lab.state)
    const network = await this.#find()
    const range = ipv4Subnet(network) ?? subnet
    return { range, router: network?.routers.find((address) => address.includes('.')), hasLabSubnet: overlaps(range, subnet) }
  }

  /** Returns the addresses that the engine has assigned to those of the containers that run. */
  async addresses(ids: readonly string[]): Promise<string[]> {
    return (await this.#attachments(ids)).flatMap(([, { IPAddress }]) => IPAddress || [])
  }

  /** Returns the flags that attach a host, or else the gateway. `create` and `network connect` name the flag for an alias differently. */
  async flagsFor(host: LabHost | undefined, aliasFlag: '--network-alias' | '--alias'): Promise<string[]> {
    const { state } = this.#lab
    const network = await this.#find()
    const { ip } = host ? hostAddresses(state, host) : gatewayAddresses(state)
    // Docker rejects --ip in a network whose subnet it chose itself, as that of another program may be.
    const isOurs = network !== undefined && (labels.lab in network.labels || labels.shared in network.labels)
    // Docker's default network has no DNS server, and rejects aliases.
    const hasAlias = (!host || publishesApi(state, host)) && network?.name !== 'bridge'
    return [
      ...(isOurs && (await this.facts()).hasLabSubnet ? [`--ip=${ip}`] : []),
      ...(hasAlias ? [`${aliasFlag}=${balancerName(state)}`] : []),
    ]
  }

  #find(): Promise<EngineNetwork | undefined> {
    this.#found ??= findNetwork(this.#inventory.engine, containerSettings(this.#lab.state).network)
    return this.#found
  }

  /** `network prune` removes the network of a stopped lab. Docker's containers then refer to it, even if another one has taken its name. */
  async #reconnect(): Promise<void> {
    const { state } = this.#lab
    const { engine } = this.#inventory
    const settings = containerSettings(state)
    const current = [settings.network, (await this.#find())?.id]
    for (const [name, { NetworkID }] of await this.#attachments((await this.#inventory.list()).map(({ id }) => id))) {
      if (current.includes(NetworkID)) continue
      const host = state.hosts.find((each) => containerName(state, settings, each.name) === name)
      await engine.run(['network', 'disconnect', '--force', settings.network, name])
      await engine.must(['network', 'connect', ...(await this.flagsFor(host, '--alias')), settings.network, name])
    }
  }

  async #attachments(ids: readonly string[]): Promise<[name: string, attachment: Attachment][]> {
    if (ids.length === 0) return []
    const { network } = containerSettings(this.#lab.state)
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
