/** A lab's host that is a container. This machine reaches it only through the engine's commands. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream'
import { QuorateError } from '../../../../../base/errors.js'
import { makeDirectory, remove } from '../../../../../base/node/files.js'
import { pollUntil } from '../../../../../base/poll.js'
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
import { commandOn } from '../../../../context.js'
import { commandStream } from '../../../../engine/command-stream.js'
import { serveConnections } from '../../../../relay.js'
import { printOutput } from '../../../../logs/command-log.js'
import { copyLogs } from '../../../../logs/copy-logs.js'
import { type LogsOptions, noLogYet, withoutCriPrefix } from '../../../../logs/logs.js'
import { type RunOptions, type RunResult, runTimeoutMs } from '../../../../run-child.js'
import { hostAddresses } from '../../addresses.js'
import { type Host, isActive, type Power, type StoredLab } from '../../driver.js'
import { containerSettings, type LabHost } from '../../lab-state.js'
import { bootScript, partitionFile } from './boot-scripts.js'
import { Container } from './container.js'
import { hostFlags } from './flags.js'
import type { Inventory } from './inventory.js'
import { noLogText, podLogScript, untilInputEnds } from './log-scripts.js'
import { partitionRules, type Partitions, readPartitions, writePartitions } from './partitions.js'

const bootPollMs = 250
/** Some versions of runc start a command with the umask 0. */
const inHome = ['/bin/sh', '-c', 'umask 022; cd /root; exec "$@"', 'sh']
/** The engine's own errors start like this, and share their exit codes with programs. */
const engineError = /^(error|cannot connect|failed to connect|permission denied while)/im

export class ContainerHost extends CommandHost implements Host {
  readonly name: string
  readonly ip: string
  readonly ipv6: string
  readonly #lab: StoredLab
  readonly #inventory: Inventory
  readonly #entry: LabHost
  readonly #container: Container
  /** The volume on /var. Its name has the lab's ID, because the engine would reuse another volume of the same name. */
  readonly #volume: string

  constructor(lab: StoredLab, inventory: Inventory, entry: LabHost) {
    super()
    const { ip, ipv6 } = hostAddresses(lab.state, entry)
    this.name = entry.name
    this.ip = ip
    this.ipv6 = ipv6
    this.#lab = lab
    this.#inventory = inventory
    this.#entry = entry
    this.#container = new Container(lab, inventory, entry.name)
    this.#volume = `${this.#container.name}-${containerSettings(lab.state).id}`
  }

  power(): Promise<Power> {
    return this.#container.power()
  }

  async boot(timeoutMs: number): Promise<void> {
    const found = await this.#container.find()
    if (!found) await this.#create()
    if (found?.power === 'paused') await this.resume()
    const { clock } = this.#lab.context
    const startMs = clock.monotonic()
    // The host may be off, or may be finishing the shutdown of an interrupted command.
    let hasStarted = false
    const isSettled = async (): Promise<boolean> => {
      try {
        return await this.hasBooted(clock, startMs)
      } catch (error) {
        if (!(error instanceof QuorateError) || error.code !== 'NotRunning') throw error
        if (hasStarted) return true
        hasStarted = true
        await this.#start()
        return false
      }
    }
    if ((await pollUntil({ clock, timeoutMs, intervalMs: bootPollMs }, isSettled)) && (await isActive(this))) return
    const output = await this.#container.lastOutput()
    // The engine would otherwise restart it forever. A host that was already running keeps its power.
    if (hasStarted) await this.#container.kill()
    throw new QuorateError('HostNotMade', `host ${this.name} did not boot: ${output}`, {
      remedy: `Check that the engine has free memory and disk space, and allows privileged containers. ${slowMachineHint}`,
    })
  }

  async #create(): Promise<void> {
    const { state } = this.#lab
    const { engine, label } = this.#inventory
    if (this.#container.wasCreated)
      throw new QuorateError('HostNotMade', `cannot boot host ${this.name}: its container ${this.#container.name} has been removed`, {
        remedy:
          `The volume ${this.#volume} may still have the host's /var. To give up that data, ` +
          `run \`${commandOn(state.name, `node remove ${this.name}`)}\`, or delete the cluster.`,
      })
    // Podman rejects this command if an interrupted one has already created the volume.
    await engine.must(['volume', 'create', `--label=${label}`, this.#volume]).catch(async (error: unknown) => {
      if ((await engine.run(['volume', 'inspect', this.#volume])).code !== 0) throw error
    })
    await this.#container.create(hostAddresses(state, this.#entry), hostFlags(state, this.#entry, this.#volume))
  }

  async #start(): Promise<void> {
    const { state } = this.#lab
    const rules = partitionRules(state, readPartitions(this.#lab), this.name)
    await this.#container.copyIn([bootScript('host', state, hostAddresses(state, this.#entry)), { path: partitionFile, content: rules }])
    await this.#container.apply('start')
  }

  async turnOff(how: 'stop' | 'kill'): Promise<void> {
    if (how === 'kill') return this.#container.kill()
    if ((await this.power()) === 'paused') await this.#container.apply('unpause')
    await this.#container.apply('stop', '-t', String(Math.ceil(scaled(shutDownTimeoutMs) / 1000)))
  }

  pause(): Promise<void> {
    return this.#container.apply('pause')
  }

  async resume(): Promise<void> {
    await this.#container.apply('unpause')
    await this.applyPartitions(readPartitions(this.#lab))
  }

  async remove(): Promise<void> {
    await this.#container.kill()
    if (await this.#container.find()) await this.#container.apply('rm', '--force')
    await this.#inventory.engine.must(['volume', 'rm', '--force', this.#volume])
    writePartitions(this.#lab, { ...readPartitions(this.#lab), [this.name]: undefined })
    remove(this.#lab.paths.node(this.name))
  }

  get partition(): number | undefined {
    return readPartitions(this.#lab)[this.name]
  }

  /** Loads the host's rules. A host that is off or paused gets them when it starts or resumes. */
  async applyPartitions(partitions: Partitions): Promise<void> {
    const stdin = partitionRules(this.#lab.state, partitions, this.name)
    if (await isActive(this)) await this.must(['sh', '-ec', 'cat > "$1"; nft --file "$1"', 'sh', partitionFile], { stdin })
  }

  async setPeers(peers: readonly Peer[]): Promise<void> {
    if (await isActive(this)) await this.must(['sh', '-ec', peersScript], { stdin: peersText([this, ...peers]) })
  }

  command(argv: readonly string[], { terminal = false } = {}): string[] {
    const TERM = process.env.TERM || (terminal ? 'xterm' : undefined)
    return [this.#inventory.engine.kind, ...this.#execArgs(argv, { TERM }, terminal)]
  }

  async exec(argv: readonly string[], { env = {}, ...options }: RunOptions = {}): Promise<RunResult> {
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
    const { engine, label } = this.#inventory
    const flags = ['--rm', '--interactive', '--sig-proxy=false', '--pull=never', '--network=none', '--security-opt=label=disable']
    const { image } = containerSettings(this.#lab.state)
    return [engine.kind, 'run', ...flags, `--label=${label}`, `--volumes-from=${this.#container.id}:ro`, image, ...untilInputEnds, ...argv]
  }

  async copyPodLogs(directory: string): Promise<void> {
    if (!(await this.#container.find())) return
    makeDirectory(dirname(directory))
    const unfiltered = mkdtempSync(`${directory}-`)
    try {
      await this.#inventory.engine.must(['cp', `${this.#container.id}:/var/log/pods`, unfiltered])
      copyLogs(join(unfiltered, 'pods'), directory)
    } finally {
      remove(unfiltered)
    }
  }
}
