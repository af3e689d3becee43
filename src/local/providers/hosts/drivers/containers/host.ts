/** A lab's host that is a container. This machine reaches it only through the engine's commands. */
import { randomBytes } from 'node:crypto'
import { pipeline } from 'node:stream'
import { QuorateError } from '../../../../../base/errors.js'
import { remove } from '../../../../../base/node/files.js'
import { poll } from '../../../../../base/poll.js'
import { scaled, slowMachineHint } from '../../../../../base/timeout-scale.js'
import {
  assignments,
  CommandHost,
  type Peer,
  peersScript,
  peersText,
  rootEnvironment,
  shutDownTimeoutMs,
} from '../../../../command-host.js'
import { commandStream } from '../../../../engine/command-stream.js'
import { type ImageFile, tar } from '../../../../images/tar.js'
import { serveConnections } from '../../../../relay.js'
import { printOutput } from '../../../../logs/command-log.js'
import { filesInTar, type LogFile } from '../../../../logs/log-files.js'
import { type LogsOptions, noLogYet, withoutCriPrefix } from '../../../../logs/logs.js'
import { outputOf, type RunOptions, type RunResult, runTimeoutMs } from '../../../../run-child.js'
import { findInterface, hostAddresses } from '../../addresses.js'
import { type HeldHost, type Host, isActive, type Power, type StoredLab, type Disk, type DiskFile, type RootCopy } from '../../driver.js'
import { checkApiPort } from '../../gateway/api-port.js'
import { containerSettings, type LabHost } from '../../lab-state.js'
import { firstFilesArchive, formerAddressesFile, hostBootScript, partitionFile } from './boot-scripts.js'
import { afterBoot, bootStateScript, resultAfterBoot } from './boot-wait.js'
import { archiveOf, Container } from './container.js'
import { hostFlags } from './flags.js'
import { holdFile, releaseScript } from './hold.js'
import { publishesApi } from './internal-api.js'
import type { Inventory } from './inventory.js'
import { logArchiveScript, noLogText, podLogScript, untilInputEnds } from './log-scripts.js'
import type { LabNetwork } from './network.js'
import { loadRules, partitionRules, type Partitions, readPartitions, writePartitions } from './partitions.js'
import { copyScriptFile, saveScript } from './root-copy.js'
import { HostVolume } from './volume.js'
import { volumeArchive, volumeFilesArchive, writeScript } from './disk.js'
import { freeze } from './freeze.js'

const bootPollMs = 250
const saveTimeoutMs = 600_000
/** Some versions of runc start a command with the umask 0. */
const inHome = ['/bin/sh', '-c', 'umask 022; cd /root; exec "$@"', 'sh']
/** The engine's own errors start like this, and share their exit codes with programs. */
const engineError = /^(error|cannot connect|failed to connect|permission denied while)/im

/** The time limits of the boots that this process has started and not yet seen finish, by container ID. */
const pendingBoots = new Map<string, number>()

export class ContainerHost extends CommandHost implements Host {
  readonly name: string
  readonly ip: string
  readonly ipv6: string
  readonly #lab: StoredLab
  readonly #inventory: Inventory
  readonly #network: LabNetwork
  readonly #entry: LabHost
  readonly #container: Container
  readonly #volume: HostVolume

  constructor(lab: StoredLab, inventory: Inventory, network: LabNetwork, entry: LabHost) {
    super()
    const { ip, ipv6 } = hostAddresses(lab.state, entry)
    this.name = entry.name
    this.ip = ip
    this.ipv6 = ipv6
    this.#lab = lab
    this.#inventory = inventory
    this.#network = network
    this.#entry = entry
    this.#container = new Container(lab, inventory, entry.name)
    this.#volume = new HostVolume(lab, inventory, entry.name)
  }

  power(): Promise<Power> {
    return this.#container.power()
  }

  async nodeIp(): Promise<string> {
    if (await this.#network.hasLabSubnet()) return this.ip
    return (await this.#network.addresses([this.#container.id]))[0] ?? this.ip
  }

  async boot(timeoutMs: number): Promise<void> {
    const found = await this.#container.find()
    if (!found) {
      await this.#create()
      await this.#start()
    }
    if (found?.power === 'paused') await this.resume()
    await this.#untilBooted(timeoutMs, !found)
  }

  async bootWith(files: readonly ImageFile[], timeoutMs: number): Promise<boolean> {
    if (this.#container.wasCreated || (await this.#container.find())) return false
    await this.#create()
    await this.#start([{ path: firstFilesArchive, content: tar(files), mode: 0o600 }])
    pendingBoots.set(this.#container.id, timeoutMs)
    return true
  }

  async hold(): Promise<HeldHost> {
    const flags = hostFlags(this.#lab.state, this.#entry, this.#volume.name, { isHeld: true })
    await this.#network.createContainer(this.#container, this.#entry, flags)
    await this.#start([holdFile])
    return { release: (files) => this.#release(files), untilBooted: (timeoutMs) => this.#untilBooted(timeoutMs, true) }
  }

  async #release(files: readonly DiskFile[]): Promise<void> {
    try {
      if (files.length > 0) await this.must(['bash', '-ec', writeScript], { stdin: await volumeFilesArchive(files) })
      await this.must(['bash', '-ec', releaseScript], { stdin: archiveOf(await this.#filesReadAfterHold()) })
    } catch (error) {
      throw error instanceof QuorateError && error.code === 'NotRunning' ? await this.#bootFailure() : error
    }
  }

  /** They include no script, because the boot may not have reached its hold, and would fail if a script was replaced as it ran. */
  async #filesReadAfterHold(): Promise<ImageFile[]> {
    return [formerAddressesFile(this.#lab.state, await this.#network.facts()), await this.#partitionFile(readPartitions(this.#lab))]
  }

  /** A host that this command has not started may be off, or may be finishing the shutdown of an interrupted command. */
  async #untilBooted(timeoutMs: number, wasStarted: boolean): Promise<void> {
    const { clock } = this.#lab.context
    const startMs = clock.monotonic()
    let hasStarted = wasStarted
    const query = (options: RunOptions): Promise<RunResult> => this.#exec(['bash', '-c', bootStateScript], options)
    const check = async (): Promise<'booted' | 'booting' | 'exited'> => {
      try {
        return (await this.hasBooted(clock, startMs, query)) ? 'booted' : 'booting'
      } catch (error) {
        if (!(error instanceof QuorateError) || error.code !== 'NotRunning') throw error
        if (hasStarted) return 'exited'
        hasStarted = true
        await this.#start()
        return 'booting'
      }
    }
    if ((await poll({ clock, timeoutMs, intervalMs: bootPollMs }, check, (state) => state !== 'booting')) === 'booted') return
    const failure = await this.#bootFailure()
    // The engine would otherwise restart it forever. A host that was already running keeps its power.
    if (hasStarted) await this.#container.kill()
    throw failure
  }

  async #bootFailure(): Promise<QuorateError> {
    return new QuorateError('HostNotMade', `host ${this.name} did not boot: ${await this.#container.lastOutput()}`, {
      remedy: `Check that the engine has free memory and disk space, and allows privileged containers. ${slowMachineHint}`,
    })
  }

  /** A new container restores its root from the volume, if the volume has a copy. */
  async #create(): Promise<void> {
    const { state } = this.#lab
    await (this.#container.wasCreated ? this.#volume.checkRestorable(this.#container.name) : this.#volume.create())
    await this.#network.createContainer(this.#container, this.#entry, hostFlags(state, this.#entry, this.#volume.name))
  }

  /** Returns the copy from which the next boot restores the host, if its container has been removed. */
  async pendingRestore(): Promise<RootCopy | undefined> {
    return this.#container.wasCreated && !(await this.#container.find()) ? this.#volume.rootCopy() : undefined
  }

  async #start(files: readonly ImageFile[] = []): Promise<void> {
    const { state, isNew } = this.#lab
    const { nodeApiPort, isApiRelayed } = containerSettings(state)
    if (!isNew && !isApiRelayed && publishesApi(state, this.#entry)) await checkApiPort(this.#lab, nodeApiPort)
    await this.#container.copyIn([...(await this.#scripts()), await this.#partitionFile(readPartitions(this.#lab)), ...files])
    await this.#container.apply('start')
  }

  async #scripts(): Promise<ImageFile[]> {
    const { state } = this.#lab
    const network = await this.#network.facts()
    return [hostBootScript(state, this.#entry, network), formerAddressesFile(state, network), copyScriptFile]
  }

  async #partitionFile(partitions: Partitions): Promise<ImageFile> {
    const { state } = this.#lab
    const own = partitions[this.name]
    const peers = state.hosts.filter(({ name }) => own !== undefined && name !== this.name && partitions[name] === own)
    const found = await Promise.all(peers.map(({ name }) => new Container(this.#lab, this.#inventory, name).find()))
    const assigned = await this.#network.addresses(found.flatMap((container) => container?.id ?? []))
    return { path: partitionFile, content: partitionRules(state, partitions, this.name, assigned) }
  }

  async saveRoot(): Promise<void> {
    const stdin = this.#lab.isNew ? '' : archiveOf(await this.#scripts())
    const result = await this.exec(['sh', '-ec', saveScript], { stdin, timeoutMs: saveTimeoutMs })
    outputOf(`copying the files of host ${this.name} to its volume`, result)
  }

  async turnOff(how: 'stop' | 'kill'): Promise<void> {
    if (how === 'kill') return this.#container.kill()
    if ((await this.power()) === 'paused') await this.#container.apply('unpause')
    // The shutdown has time only for the last changes. A broken host must still stop, and a restore then warns of the incomplete copy.
    await this.saveRoot().catch(() => undefined)
    await this.#container.stop(shutDownTimeoutMs)
  }

  disk(): Disk {
    return { ...volumeArchive(this.#inventory.engine, this.#volume), rootCopy: () => this.#volume.rootCopy(), freeze: () => freeze(this) }
  }

  async pause(): Promise<void> {
    // `save` cannot update the copy of a paused host. A broken host must still pause.
    await this.saveRoot().catch(() => undefined)
    await this.#container.apply('pause')
  }

  async resume(): Promise<void> {
    await this.#container.apply('unpause')
    await this.applyPartitions(readPartitions(this.#lab))
  }

  async remove(): Promise<void> {
    await this.#container.kill()
    if (await this.#container.find()) await this.#container.apply('rm', '--force')
    await this.#volume.remove()
    writePartitions(this.#lab, { ...readPartitions(this.#lab), [this.name]: undefined })
    remove(this.#lab.paths.node(this.name))
  }

  get partition(): number | undefined {
    return readPartitions(this.#lab)[this.name]
  }

  /** Loads the host's rules. A host that is off or paused gets them when it starts or resumes. */
  async applyPartitions(partitions: Partitions): Promise<void> {
    if (!(await isActive(this))) return
    // The boot script of an earlier release could not load these rules after a reboot.
    const stdin = archiveOf([...(await this.#scripts()), await this.#partitionFile(partitions)])
    await this.must(['sh', '-ec', `tar -x -m -f - -C /; ${findInterface('IP')}; ${loadRules(partitionFile)}`], {
      stdin,
      env: { IP: this.ip },
    })
  }

  async setPeers(peers: readonly Peer[]): Promise<void> {
    if (!(await isActive(this))) return
    const own = { name: this.name, ip: await this.nodeIp() }
    await this.must(['sh', '-ec', peersScript], { stdin: peersText([own, ...peers.filter(({ name }) => name !== this.name)]) })
  }

  command(argv: readonly string[], { terminal = false } = {}): string[] {
    const TERM = process.env.TERM || (terminal ? 'xterm' : undefined)
    return [this.#inventory.engine.kind, ...this.#execArgs(argv, { TERM }, terminal)]
  }

  async exec(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    const { id } = this.#container
    const bootTimeoutMs = pendingBoots.get(id)
    if (bootTimeoutMs === undefined) return this.#exec(argv, options)
    // A stream cannot be sent twice.
    const canWaitInHost = typeof (options.stdin ?? '') === 'string' && !options.onOutput
    const result = canWaitInHost ? await this.#exec(afterBoot(argv), options).then(resultAfterBoot, ignoreNotRunning) : undefined
    if (!result) await this.#untilBooted(bootTimeoutMs, true)
    pendingBoots.delete(id)
    return result ?? this.#exec(argv, options)
  }

  async #exec(argv: readonly string[], { env = {}, ...options }: RunOptions = {}): Promise<RunResult> {
    const { engine } = this.#inventory
    // Ending the engine's command does not end the program. `timeout` does, also when it receives SIGALRM early.
    // The mark has no effect, other than to identify the process.
    const mark = `--unset=run${randomBytes(6).toString('hex')}`
    const limited = ['timeout', '--signal=KILL', String(scaled(options.timeoutMs ?? runTimeoutMs) / 1000), 'env', mark, ...argv]
    const result = await engine.run(this.#execArgs(limited, env, false), options).catch(async (error: unknown) => {
      await engine.run(this.#execArgs(['pkill', '-ALRM', '--full', `^timeout .* ${mark} `], {}, false))
      throw error
    })
    const power = result.code !== 0 && engineError.test(result.stderr) ? await this.power() : 'on'
    if (power !== 'on') throw this.notRunning(power)
    return result
  }

  #execArgs(argv: readonly string[], env: Readonly<Record<string, string | undefined>>, terminal: boolean): string[] {
    return [...this.#container.execArgs(terminal), 'env', '-i', ...assignments({ ...rootEnvironment(), ...env }), ...inHome, ...argv]
  }

  async withSocket<T>(path: string, use: (address: string) => Promise<T>): Promise<T> {
    const { context, paths } = this.#lab
    const address = context.platform.socketAddress(paths.socket(randomBytes(6).toString('hex')))
    const relay = await serveConnections({ path: address }, (client) => {
      pipeline(client, commandStream(this.#container.socketCommand(path)), client, () => undefined)
    })
    return use(address).finally(() => relay.close())
  }

  root(): undefined {
    return undefined
  }

  journalCommand(args: readonly string[]): Promise<string[]> {
    return this.#readerCommand(['journalctl', '--directory=/var/log/journal', ...args])
  }

  async printPodLog(prefix: string, { target, tail, follow, signal, write }: LogsOptions): Promise<void> {
    const command = await this.#readerCommand(['sh', '-c', podLogScript, 'sh', prefix, String(tail ?? '+1'), String(follow)])
    const failure = await printOutput(command, signal, (line) => write(withoutCriPrefix(line)))
    if (failure === noLogText) throw noLogYet(this.#lab.state.name, target)
    if (failure !== undefined) throw new QuorateError('NoLog', `cannot read the log of ${target}: ${failure}`, { remedy: 'Try again.' })
  }

  /** Returns a command that sees the host's /var. If the host is off or paused, it uses a temporary container. */
  async #readerCommand(argv: readonly string[]): Promise<string[]> {
    if (await isActive(this)) return this.command([...untilInputEnds, ...argv])
    const found = await this.#container.find()
    // The engine would create an empty volume.
    if (!found && !(await this.#volume.exists())) throw this.notRunning('off')
    const reader = this.#volume.readerArgs(found && `--volumes-from=${found.id}:ro`)
    return [this.#inventory.engine.kind, ...reader, ...untilInputEnds, ...argv]
  }

  async *logFiles(): AsyncGenerator<LogFile> {
    const { engine } = this.#inventory
    // These come first, because they explain a host whose files cannot be read.
    const found = await this.#container.find()
    if (found) {
      yield { path: 'inspect.json', content: [await engine.must(['inspect', found.id])] }
      const { stdout, stderr } = await engine.run(['logs', found.id])
      yield { path: 'serial.log', content: [stdout, stderr] }
    }
    const [, ...args] = await this.#readerCommand(['sh', '-c', logArchiveScript])
    yield* filesInTar(engine.stream(args))
  }
}

function ignoreNotRunning(error: unknown): undefined {
  if (!(error instanceof QuorateError) || error.code !== 'NotRunning') throw error
  return undefined
}
