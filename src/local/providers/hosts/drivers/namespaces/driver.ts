/** The driver whose hosts are namespaces of this machine. It needs Linux and root, and the hosts borrow this machine's programs. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { remove } from '../../../../../base/node/files.js'
import { prepareCodeCaches } from '../../../../../component-base/code-caches.js'
import { outermostFirst } from '../../../../config/layout/mount-paths.js'
import type { LocalContext } from '../../../../context.js'
import { entriesOf } from '../../../../home/entries.js'
import type { ClusterPaths } from '../../../../home/paths.js'
import { Fabric } from '../../../../linux/namespaces/fabric.js'
import { type Bind, Host } from '../../../../linux/namespaces/host.js'
import { missingForHosts } from '../../../../linux/namespaces/needs.js'
import { rejectNeeds } from '../../../../linux/need.js'
import { labSubnets } from '../../addresses.js'
import { allSettled } from '../../all-settled.js'
import type { HostDriver, StartingGateway, StoredLab } from '../../driver.js'
import { checkApiPort } from '../../gateway/api-port.js'
import { gatewayCommand, type InnerSettings, sockets } from '../../gateway/config.js'
import { fabricDirectory, isStock, type LabHost, roles } from '../../lab-state.js'
import { softwareBinds } from '../../software/programs.js'
import { bridgePrefix, NamespaceHost } from './host.js'

/** The fabric numbers its hosts from this address on. */
const firstHostAddress = 9

/** The default networks of hosts, Services and pods, and the link-local one, where clouds serve this machine's credentials. */
const privateNetworks = ['10.89.0.0/16', '10.96.0.0/12', '10.244.0.0/16', '169.254.0.0/16']

export class NamespaceDriver implements HostDriver {
  readonly #lab: StoredLab
  readonly #fabric: Fabric
  /** Cached, because finding them runs a program. */
  #software: readonly Bind[] | undefined

  constructor(lab: StoredLab) {
    this.#lab = lab
    this.#fabric = new Fabric({ dir: fabricDirectory(lab.paths), clock: lab.context.clock })
  }

  get pullsThroughProxy(): boolean {
    return !this.#lab.state.offline
  }

  async check(): Promise<void> {
    checkMachine(isStock(this.#lab.state))
  }

  host({ name, role, index, settings }: LabHost): NamespaceHost {
    const { state, context, paths } = this.#lab
    this.#software ??= isStock(state) ? [] : softwareBinds(context.launcher)
    return new NamespaceHost(this.#lab, this.#fabric, {
      name,
      dir: paths.node(name),
      number: roles[role].addressBase + index - firstHostAddress,
      init: 'systemd',
      ...(state.root ? { root: state.root } : {}),
      hide: [context.home],
      binds: [...this.#software, ...outermostFirst(settings?.mounts ?? [])],
    })
  }

  async hasNetwork(): Promise<boolean> {
    return this.#fabric.pid !== undefined
  }

  async startNetwork(): Promise<void> {
    if (!isStock(this.#lab.state)) prepareCodeCaches(this.#lab.context.launcher)
    // Hosts that outlived their fabric are connected to nothing.
    await Promise.all(this.#lab.state.hosts.map((entry) => this.host(entry).powerCut()))
    await this.#fabric.start()
  }

  stopNetwork(): Promise<void> {
    return this.#fabric.stop()
  }

  async moveHosts(names: readonly string[], partition: number | undefined): Promise<void> {
    const bridge = partition === undefined ? undefined : `${bridgePrefix}${partition}`
    if (bridge) {
      // An earlier partition may have left this bridge. If it cannot be created for another reason, the next command fails.
      await this.#fabric.ip([`link add ${bridge} type bridge`]).catch(() => undefined)
      await this.#fabric.ip([`link set ${bridge} up`])
    }
    for (const entry of this.#lab.state.hosts) if (names.includes(entry.name)) await this.host(entry).moveTo(bridge)
  }

  async startGateway(settings: InnerSettings): Promise<StartingGateway> {
    const { state, context, paths } = this.#lab
    // An interrupted command can leave a fabric without these routes.
    const { podSubnet, serviceSubnet } = labSubnets(state.settings)
    const networks = [...privateNetworks, ...podSubnet.split(','), ...serviceSubnet.split(',')]
    await this.#fabric.ip(networks.map((network) => `route replace unreachable ${network}`))
    await checkApiPort(this.#lab)
    const socket = join(paths.run, sockets.api)
    remove(socket)
    const inner = gatewayCommand(context, { ...settings, kind: 'inner-gateway', dir: paths.run, isContainer: false })
    const egress = state.offline ? undefined : { fabricPid: this.#fabric.pid as number, address: settings.address }
    return {
      link: { kind: 'namespace', apiPort: state.apiPort, innerCommand: this.#fabric.command(inner), egress },
      isReady: async () => existsSync(socket),
    }
  }

  /** The inner half is a child of the outer half, and they end together. */
  async hasGateway(): Promise<boolean> {
    return true
  }

  async stopGateway(): Promise<boolean> {
    return false
  }
}

/** Throws QuorateError, which lists everything that this machine lacks. */
export function checkMachine(stock: boolean, alternative = ''): void {
  rejectNeeds('cannot run a lab on this machine', missingForHosts({ stock }), alternative)
}

/** Finds the hosts by their directories, so that it also works if cluster.json is damaged. */
export async function removeNamespaces({ clock }: LocalContext, paths: ClusterPaths): Promise<void> {
  const fabric = new Fabric({ dir: fabricDirectory(paths), clock })
  const hosts = entriesOf(paths.node('')).map(
    (name, at) => new Host(fabric, { name, dir: paths.node(name), number: at + 1, init: 'systemd' }),
  )
  await allSettled(hosts.map((host) => host.powerCut()))
  await fabric.stop()
}
