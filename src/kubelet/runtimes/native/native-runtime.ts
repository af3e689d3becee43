/**
 * Runs Quorate's components as containers in this process. The image `quorate/COMPONENT:TAG` selects the component, and the manifest's
 * command supplies its flags. Some images are host binaries, which run as child processes.
 *
 * A component that fails gets an exit code and a log entry, and the others keep running. Logs are in upstream's location,
 * LOGS/NAMESPACE_POD_UID/CONTAINER/ATTEMPT.log.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { initAndRegularContainers } from '../../../api/pods/containers.js'
import type { ComponentDeps } from '../../../base/component.js'
import { messageOf } from '../../../base/errors.js'
import type { Container, Pod } from '../../../api/types/core-v1.js'
import {
  type ByteStream,
  type ContainerStats,
  type ExecRequest,
  type ExitStatus,
  type LogOptions,
  type Runtime,
  type RuntimeContainer,
  RuntimeError,
  type RuntimeImage,
  type RuntimePod,
  type SandboxOptions,
  type StopSignal,
  type Streams,
} from '../../runtime.js'
import { LogFile } from './log-file.js'
import { readLog } from './log-reader.js'
import type { LocalPorts } from '../../../client/hosted.js'
import { forwardPort, forwardStreams } from './port-forward.js'
import type { Program, RunningProgram } from './program.js'
import { signalNumber } from './signal-number.js'

export interface NativeRuntimeOptions extends ComponentDeps {
  readonly version: string
  /** The node's /var/log/pods. */
  readonly logsDir: string
  /** Default: "native". */
  readonly name?: string
  /** If set, only these ports can be forwarded. */
  readonly localPorts?: LocalPorts | undefined
  /** Returns the program for a component name, or undefined if there is none. */
  program(name: string, of: { readonly pod: Pod; readonly container: Container }): Promise<Program> | undefined
  /** Maps an image to the name for `program`, or to undefined if it is unsupported. Defaults to `componentOf`. */
  imageName?(image: string): string | undefined
}

/** These stop last, in this order. Controllers need the API server to release their Leases, and it needs etcd to finish its writes. */
const servers = ['kube-apiserver', 'etcd']

interface NativeContainer extends RuntimeContainer {
  readonly pod: NativePod
  readonly log: LogFile
  readonly logPath: string
  state: 'created' | 'running' | 'exited'
  startedAtMs?: number
  finishedAtMs?: number
  exitCode?: number
  signal?: number
  reason?: string
  message?: string
  ready: boolean
  started: boolean
  definition?: Program
  stopSignal?: StopSignal | undefined
  program?: RunningProgram
  /** True if the container was killed, which overrides the program's exit code. */
  killed: boolean
  /** The uncaught error that terminated the container. */
  panic?: string
}

interface NativePod extends RuntimePod {
  readonly logDir: string
  containers: NativeContainer[]
}

/** Returns whether all of a pod's images are Quorate components. */
export function isNativePod({ spec }: Pod): boolean {
  return initAndRegularContainers(spec).every(({ image }) => imagePattern.test(image ?? ''))
}

/** Returns NAME for the image `quorate/NAME:TAG`, and undefined for any other image. */
export function componentOf(image: string): string | undefined {
  return imagePattern.exec(image)?.[1]
}

const imagePattern = /^(?:docker\.io\/)?quorate\/([a-z0-9-]+)(?::[\w.+-]+)?$/
/** 128 + SIGKILL. */
const killedCode = 137
/** The exit code of a Go panic. */
const panicCode = 2
const messageMax = 4096

export class NativeRuntime implements Runtime {
  readonly name: string
  readonly version: string
  readonly probes = 'real'
  readonly #options: NativeRuntimeOptions
  readonly #pods = new Map<string, NativePod>()
  readonly #images = new Set<string>()
  #serial = 0
  #handler: (uid: string) => void = () => undefined

  constructor(options: NativeRuntimeOptions) {
    this.#options = options
    this.name = options.name ?? 'native'
    this.version = options.version
  }

  pod(uid: string): RuntimePod | undefined {
    return this.#pods.get(uid)
  }

  pods(): Iterable<RuntimePod> {
    return this.#pods.values()
  }

  events(handler: (uid: string) => void): () => void {
    this.#handler = handler
    return () => {
      this.#handler = () => undefined
    }
  }

  async runPod({ metadata }: Pod, sandbox: SandboxOptions): Promise<void> {
    const { uid = '', namespace = '', name = '' } = metadata
    if (this.#pods.has(uid)) return
    const logDir = this.#logDir(metadata)
    this.#dropLogsOfOthers(`${namespace}_${name}_`, logDir)
    this.#pods.set(uid, { uid, namespace, name, ips: sandbox.hostIps, logDir, containers: [] })
  }

  #logDir({ namespace = '', name = '', uid = '' }: Pod['metadata']): string {
    return join(this.#options.logsDir, `${namespace}_${name}_${uid}`)
  }

  /** Removes the logs that earlier pods with the same name left before a restart. */
  #dropLogsOfOthers(prefix: string, own: string): void {
    const { logsDir } = this.#options
    for (const name of filesOf(logsDir)) {
      const dir = join(logsDir, name)
      const isAlive = [...this.#pods.values()].some(({ logDir }) => logDir === dir)
      if (name.startsWith(prefix) && dir !== own && !isAlive) removeLogs(dir)
    }
  }

  attemptsBefore({ metadata }: Pod, container: string): number {
    const attempts = filesOf(join(this.#logDir(metadata), container)).map((file) => Number.parseInt(file, 10))
    return attempts.length === 0 ? 0 : Math.max(...attempts.filter(Number.isInteger)) + 1
  }

  async startContainer(pod: Pod, container: Container, attempt: number): Promise<void> {
    const owner = this.#pods.get(pod.metadata.uid ?? '')
    if (!owner) throw new RuntimeError('CreateContainerError', 'the pod has no sandbox')
    if (owner.containers.some((known) => known.name === container.name && known.attempt === attempt)) return
    const { image = '' } = container
    const stopSignal = container.lifecycle?.stopSignal
    if (stopSignal && signalNumber(stopSignal) === undefined)
      throw new RuntimeError(
        'CreateContainerConfigError',
        `container "${container.name}" has the stopSignal ${stopSignal}, which this host lacks`,
      )
    const program = await this.#programOf(image, pod, container)
    const made = this.#make(owner, container, image, attempt)
    this.#images.add(image)
    this.#dropOld(owner, made)
    owner.containers.push(made)
    this.#run(made, program, container)
  }

  async #programOf(image: string, pod: Pod, container: Container): Promise<Program> {
    const { imageName = componentOf, program: find } = this.#options
    const name = imageName(image)
    const program = name === undefined ? undefined : await find(name, { pod, container })
    if (!program)
      throw new RuntimeError(
        'ErrImagePull',
        `rpc error: code = NotFound desc = failed to pull and unpack image "${image}": this node can run only images named quorate/COMPONENT:TAG`,
      )
    const [command] = container.command ?? []
    const base = command?.slice(command.lastIndexOf('/') + 1)
    if (base !== undefined && base !== program.command)
      throw new RuntimeError(
        'RunContainerError',
        `failed to create containerd task: exec: ${JSON.stringify(command)}: executable file not found in $PATH: unknown`,
      )
    return program
  }

  #make(owner: NativePod, { name }: Container, image: string, attempt: number): NativeContainer {
    const { clock, random } = this.#options
    // Each attempt has its own file, so a log from before a restart remains as the previous log.
    const logPath = join(owner.logDir, name, `${attempt}.log`)
    return {
      name,
      image,
      attempt,
      pod: owner,
      logPath,
      log: new LogFile({ path: logPath, clock }),
      id: `${this.name}://${random.uuid().replaceAll('-', '')}${(this.#serial++).toString(16).padStart(8, '0')}`,
      imageId: image,
      state: 'created',
      ready: false,
      started: false,
      killed: false,
    }
  }

  /** Removes all attempts except the new one and its predecessor. */
  #dropOld(owner: NativePod, next: NativeContainer): void {
    const attempts = owner.containers.filter((known) => known.name === next.name)
    for (const old of attempts.slice(0, -1)) owner.containers.splice(owner.containers.indexOf(old), 1)
    const keep = new Set([`${next.attempt}.log`, `${next.attempt - 1}.log`])
    const dir = dirname(next.logPath)
    for (const file of filesOf(dir)) if (![...keep].some((name) => file.startsWith(name))) removeLogs(join(dir, file))
  }

  #run(made: NativeContainer, program: Program, container: Container): void {
    const { clock } = this.#options
    const argv = [...(container.command ?? []).slice(1), ...(container.args ?? [])]
    made.definition = program
    made.stopSignal = container.lifecycle?.stopSignal
    made.state = 'running'
    made.startedAtMs = clock.now()
    try {
      made.program = program.start(argv, (stream, text) => made.log.write(stream, text))
    } catch (error) {
      // Log the error as a real command prints a flag error before it exits.
      made.log.write('stderr', `Error: ${messageOf(error)}\n`)
      this.#exited(made, 1, messageOf(error))
      return
    }
    made.program.ready.then(
      () => {
        made.ready = true
        made.started = true
        this.#handler(made.pod.uid)
      },
      () => undefined,
    )
    made.program.exited.then(
      ({ code, message, signal }) => this.#exited(made, code, message, signal),
      (error: unknown) => this.#exited(made, 1, messageOf(error)),
    )
    this.#handler(made.pod.uid)
  }

  #exited(made: NativeContainer, code: number, message?: string, signal?: number): void {
    if (made.state === 'exited') return
    made.state = 'exited'
    made.ready = false
    made.started = false
    made.finishedAtMs = this.#options.clock.now()
    made.exitCode = made.panic !== undefined ? panicCode : made.killed ? killedCode : code
    made.reason = made.exitCode === 0 ? 'Completed' : 'Error'
    if (signal !== undefined && made.panic === undefined) made.signal = signal
    const words = made.panic ?? (made.killed ? undefined : message)
    if (words) made.message = words.slice(-messageMax)
    made.log.close()
    this.#handler(made.pod.uid)
  }

  async forgetContainers(uid: string, names: readonly string[]): Promise<void> {
    const pod = this.#pods.get(uid)
    if (pod) pod.containers = pod.containers.filter(({ name }) => !names.includes(name))
  }

  stopContainer(uid: string, name: string, graceMs: number): void {
    const container = this.#current(uid, name)
    if (container?.state !== 'running' || !container.program) return
    const { program, stopSignal } = container
    if (stopSignal === 'SIGKILL') return this.#kill(container)
    const number = stopSignal && signalNumber(stopSignal)
    if (number && program.signal) program.signal(number)
    else program.stop()
    const cancel = this.#options.clock.timer(Math.max(graceMs, 0), () => this.#kill(container))
    program.exited.then(cancel, cancel)
  }

  /** Kills a container as SIGKILL would, after which the kubelet restarts it. Returns false if it is not running. */
  crash(namespace: string, pod: string, name: string): boolean {
    for (const { uid, ...known } of this.#pods.values()) {
      if (known.namespace !== namespace || known.name !== pod) continue
      const container = this.#current(uid, name)
      if (container?.state === 'running') {
        this.#kill(container)
        return true
      }
    }
    return false
  }

  #kill(container: NativeContainer): void {
    if (container.state !== 'running') return
    container.killed = true
    container.program?.kill()
  }

  /**
   * Terminates every component after an uncaught error, so that none continues in an inconsistent state. The kubelet restarts them.
   * Tracking which component threw the error would slow down every promise in the process.
   */
  panic(error: unknown): void {
    for (const { containers } of this.#pods.values())
      for (const container of containers) {
        if (container.state !== 'running') continue
        container.log.write('stderr', `panic: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`)
        container.panic = `panic: ${messageOf(error)}`
        container.program?.kill()
      }
  }

  async endPod(_uid: string): Promise<void> {}

  async removePod(uid: string): Promise<void> {
    const pod = this.#pods.get(uid)
    if (!pod) return
    this.#pods.delete(uid)
    for (const container of pod.containers) this.#kill(container)
    await Promise.all(pod.containers.map(ended))
    for (const container of pod.containers) container.log.close()
    removeLogs(pod.logDir)
  }

  /**
   * Stops all containers in dependency order, or kills them together with `crash`. If the store is down, each round takes the full
   * `graceMs`, and a kubelet restart waits for all rounds. The containers with the name `except` keep running.
   */
  async stopAll({ crash = false, graceMs = 5_000, except }: { crash?: boolean; graceMs?: number; except?: string } = {}): Promise<void> {
    const all = [...this.#pods.values()].flatMap(({ containers }) => containers)
    const running = all.filter(({ state, name }) => state === 'running' && name !== except)
    if (crash) {
      for (const container of running) this.#kill(container)
      await Promise.all(running.map(ended))
      return
    }
    for (let rank = 0; rank <= servers.length; rank++) {
      const round = running.filter(({ name }) => servers.indexOf(name) + 1 === rank)
      for (const container of round) this.stopContainer(container.pod.uid, container.name, graceMs)
      await Promise.all(round.map(ended))
    }
  }

  #current(uid: string, name: string): NativeContainer | undefined {
    return this.#pods.get(uid)?.containers.findLast((container) => container.name === name)
  }

  #running(uid: string, name: string): NativeContainer {
    const container = this.#current(uid, name)
    if (container?.state !== 'running') throw new RuntimeError('ContainerNotRunning', `container not found ("${name}")`)
    return container
  }

  async exec(uid: string, container: string, request: ExecRequest): Promise<ExitStatus> {
    const { definition } = this.#running(uid, container)
    const [command = '', ...argv] = request.command
    const info = basename(command) === definition?.command ? definition.info?.(argv) : undefined
    if (info !== undefined) {
      await request.stdout(new TextEncoder().encode(info))
      return { exitCode: 0 }
    }
    const why = `cannot run a command in container "${container}": it is a Quorate component that runs inside the node's process`
    await request.stderr(new TextEncoder().encode(`${why}\n`))
    return { exitCode: 126 }
  }

  async attach(uid: string, name: string, streams: Streams): Promise<ExitStatus> {
    const container = this.#running(uid, name)
    const { signal } = streams
    const options = { follow: true, tailLines: 0, ...(signal ? { signal } : {}) }
    for await (const chunk of readLog(container.logPath, options, container.log)) await streams.stdout(chunk)
    return { exitCode: container.exitCode ?? 0 }
  }

  portForward(_uid: string, port: number, connection: ByteStream): Promise<void> {
    return forwardPort(port, connection, this.#options.localPorts)
  }

  portForwardStreams(_uid: string, connection: ByteStream): Promise<void> {
    return forwardStreams(connection, this.#options.localPorts)
  }

  logs(uid: string, name: string, options: LogOptions): AsyncIterable<Uint8Array> {
    const attempts = this.#pods.get(uid)?.containers.filter((container) => container.name === name) ?? []
    const podName = this.#pods.get(uid)?.name ?? uid
    const current = attempts.at(-1)
    const container = options.previous ? attempts.at(-2) : current
    if (options.previous && !container) {
      // An attempt from before a kubelet restart may have left a log.
      const path = current && join(dirname(current.logPath), `${current.attempt - 1}.log`)
      if (path && existsSync(path)) return readLog(path, options, undefined)
      throw new RuntimeError('NoPreviousContainer', `previous terminated container "${name}" in pod "${podName}" not found`)
    }
    if (!container)
      throw new RuntimeError('ContainerCreating', `container "${name}" in pod "${podName}" is waiting to start: ContainerCreating`)
    return readLog(container.logPath, options, container.log)
  }

  stats(uid: string): readonly ContainerStats[] {
    const running = (this.#pods.get(uid)?.containers ?? []).filter(({ state }) => state === 'running')
    return running.map(({ name, startedAtMs = 0, program, log }) => ({
      name,
      startedAtMs,
      logBytes: log.size,
      ...(program?.usage?.() ?? { cpuNanoCores: 0, cpuCoreNanoSeconds: 0, memoryBytes: 0 }),
    }))
  }

  images(): readonly RuntimeImage[] {
    return [...this.#images].map((name) => ({ names: [name], sizeBytes: 0 }))
  }
}

async function ended({ program }: NativeContainer): Promise<void> {
  await program?.exited.catch(() => undefined)
}

function removeLogs(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true })
  } catch {
    // A read-only log disk must not keep a container from starting.
  }
}

function filesOf(directory: string): string[] {
  try {
    return readdirSync(directory)
  } catch {
    return []
  }
}
