/** The driver whose hosts are containers of Docker or Podman. It assumes that the engine is in a VM, and needs no root. */
import { join } from 'node:path'
import { QuorateError } from '../../../../../base/errors.js'
import { pollUntil } from '../../../../../base/poll.js'
import { registryRelays } from '../../../../config/layout/registries.js'
import { engineInfo } from '../../../../engine/info.js'
import { inspectImage } from '../../../../engine/node-image/inspect.js'
import { nodeImage } from '../../../../engine/node-image/node-image.js'
import { isListening } from '../../../../../base/node/listening.js'
import { warning, warningLine } from '../../../../../base/warning.js'
import { allSettled } from '../../all-settled.js'
import { type HostDriver, isActive, type StartingGateway, type StoredLab } from '../../driver.js'
import { checkApiPort, isApiPublishedHere, withApiAddressAdvice } from '../../gateway/api-port.js'
import { gatewayProcess, type InnerGatewayConfig, type InnerSettings, sockets } from '../../gateway/config.js'
import { containerSettings, type LabHost, withRole } from '../../lab-state.js'
import { recordProxy } from '../../pull-proxy.js'
import { gatewayBootScript, gatewayFile, untilSocket } from './boot-scripts.js'
import { Container } from './container.js'
import { gatewayFlags } from './flags.js'
import { ContainerHost } from './host.js'
import { isApiOnNode } from './internal-api.js'
import { Inventory } from './inventory.js'
import { checkMemory } from './memory.js'
import { LabNetwork } from './network.js'
import { readPartitions, writePartitions } from './partitions.js'
import { recordOwner } from './removal.js'
import type { Work } from '../../../../config/options.js'

const socketDirectory = '/run'
const portTimeoutMs = 30_000
const pollMs = 100

export class ContainerDriver implements HostDriver {
  readonly #lab: StoredLab
  readonly #inventory: Inventory
  readonly #network: LabNetwork
  readonly #gateway: Container

  constructor(lab: StoredLab) {
    this.#lab = lab
    this.#inventory = new Inventory(containerSettings(lab.state), lab.context.clock)
    this.#network = new LabNetwork(lab, this.#inventory)
    this.#gateway = new Container(lab, this.#inventory, gatewayProcess)
  }

  get pullsThroughProxy(): boolean {
    return containerSettings(this.#lab.state).isProxied === true
  }

  async check(hosts: readonly LabHost[]): Promise<void> {
    const { engine } = this.#inventory
    checkMemory(engine.kind, await engineInfo(engine), { ...this.#lab.state, hosts })
  }

  async recover(hosts: readonly LabHost[], work: Work): Promise<void> {
    await this.#recoverImage(work)
    const copies = await Promise.all(hosts.map(async (entry) => ({ name: entry.name, copy: await this.host(entry).pendingRestore() })))
    for (const { name, copy } of copies) {
      if (!copy) continue
      work.progress.done(`Restoring the removed container of ${name} from its volume`)
      if (!copy.isComplete)
        work.progress.done(
          warningLine(
            warning(`${name} did not finish a shutdown, so its files outside /var are those of ${copy.savedAt}.`, {
              chosenWith: 'the removal of the container',
            }),
          ),
        )
    }
  }

  /** `system prune --all` removes the node image together with the last container. */
  async #recoverImage(work: Work): Promise<void> {
    const { context, state } = this.#lab
    const { engine } = this.#inventory
    const settings = containerSettings(state)
    if ((await this.#inventory.list()).length > 0 || (await inspectImage(engine, settings.image, work.signal))) return
    const { architecture, prebuiltImage: prebuilt } = settings
    const variant = state.settings?.compact ? 'compact' : 'full'
    const image = await nodeImage(context, engine, { ...work, architecture, variant, prebuilt, offline: state.offline })
    this.#lab.save({ containers: { ...settings, image, imageFallbacks: undefined } })
  }

  host(entry: LabHost): ContainerHost {
    return new ContainerHost(this.#lab, this.#inventory, this.#network, entry)
  }

  async hasNetwork(): Promise<boolean> {
    return (await this.#inventory.list()).some(({ power }) => power !== 'off')
  }

  startNetwork(): Promise<void> {
    recordOwner(this.#lab)
    // New hosts may boot before the gateway has started.
    recordProxy(this.#lab, process.env)
    return this.#network.ensure()
  }

  /** The engine's network stays, so that no other one takes its subnet. */
  async stopNetwork(): Promise<void> {}

  async moveHosts(names: readonly string[], partition: number | undefined): Promise<void> {
    const partitions = { ...readPartitions(this.#lab), ...Object.fromEntries(names.map((name) => [name, partition])) }
    // In this order, `heal` finds every host that may have rules after an interruption.
    if (partition !== undefined) writePartitions(this.#lab, partitions)
    const affected = this.#lab.state.hosts.filter(({ name }) => name in partitions)
    await allSettled(affected.map((entry) => this.host(entry).applyPartitions(partitions)))
    writePartitions(this.#lab, partitions)
  }

  async startGateway(settings: InnerSettings): Promise<StartingGateway> {
    const { state, context, paths } = this.#lab
    recordProxy(this.#lab, process.env)
    if (isApiOnNode(state)) await this.#recordApiRelay()
    const startsNow = this.#needsContainer()
    if (startsNow) await this.completeGateway(settings)
    const isRelayed = isApiOnNode(state) ? containerSettings(this.#lab.state).isApiRelayed : !(await isApiPublishedHere(this.#lab))
    const { node, entry } = context.launcher
    return {
      link: {
        kind: 'container',
        inboundCommand: this.#gateway.socketCommand(`${socketDirectory}/${sockets.inbound}`),
        outboundCommand: this.#gateway.socketCommand(`${socketDirectory}/${sockets.outbound}`),
        api: isRelayed ? { port: state.apiPort, gateway: settings.address } : undefined,
        start: startsNow ? undefined : { command: [node, entry, 'start', gatewayProcess, `--cluster=${state.name}`], home: context.home },
      },
      isReady: () => isListening(context.platform.socketAddress(join(paths.run, sockets.tunnel))),
    }
  }

  /** The port of a node that is off proves nothing, and the gateway must not take it. */
  async #recordApiRelay(): Promise<void> {
    const { state, isNew } = this.#lab
    const [node] = withRole(state.hosts, 'control-plane')
    if (!node || !(isNew || (await isActive(this.host(node))))) return
    const isApiRelayed = (await isApiPublishedHere(this.#lab)) ? undefined : true
    const containers = containerSettings(this.#lab.state)
    if (isApiRelayed !== containers.isApiRelayed) this.#lab.save({ containers: { ...containers, isApiRelayed } })
  }

  /** Otherwise, only Services need the container, and the outer half starts it for the first one. */
  #needsContainer(): boolean {
    const { state } = this.#lab
    const { isProxied, isApiRelayed } = containerSettings(state)
    const servesHosts = state.offline || isProxied || registryRelays(state.settings).length > 0
    return !isApiOnNode(state) || isApiRelayed === true || servesHosts || this.#gateway.wasCreated
  }

  async completeGateway(settings: InnerSettings): Promise<void> {
    const found = await this.#gateway.find()
    if (!found) await this.#network.createContainer(this.#gateway, undefined, gatewayFlags(this.#lab.state))
    if (found?.power === 'paused') await this.#gateway.apply('unpause')
    else if (found?.power !== 'on') await this.#startInnerHalf(settings)
  }

  async #startInnerHalf(settings: InnerSettings): Promise<void> {
    const { state, context } = this.#lab
    if (!isApiOnNode(state)) await checkApiPort(this.#lab)
    const config: InnerGatewayConfig = { ...settings, kind: 'inner-gateway', dir: socketDirectory, isContainer: true }
    await this.#gateway.copyIn([
      gatewayBootScript(state, await this.#network.facts()),
      { path: gatewayFile, content: JSON.stringify(config) },
    ])
    await this.#gateway.apply('start').catch((error: unknown) => {
      throw withApiAddressAdvice(this.#lab, error)
    })
    const waiting = { clock: context.clock, timeoutMs: portTimeoutMs, intervalMs: pollMs }
    // The engine accepts connections on a published port before the container does.
    const probe = [...this.#gateway.execArgs(false), 'bash', '-c', untilSocket(`${socketDirectory}/${sockets.inbound}`)]
    const hasStarted = await pollUntil(waiting, async () => (await this.#inventory.engine.run(probe)).code === 0)
    if (hasStarted) return
    const cause = await this.#gateway.lastOutput()
    await this.#gateway.kill()
    throw new QuorateError('StartFailed', `the gateway of cluster "${state.name}" did not start: ${cause}`, {
      remedy: 'Check that the engine has free memory and disk space, and try again.',
    })
  }

  async hasGateway(): Promise<boolean> {
    return !this.#needsContainer() || (await this.#gateway.power()) === 'on'
  }

  async removeGateway(): Promise<void> {
    if (await this.#gateway.find()) await this.#gateway.apply('rm', '--force')
  }

  async stopGateway(): Promise<boolean> {
    const power = await this.#gateway.power()
    await this.#gateway.kill()
    return power !== 'off'
  }
}
