/**
 * Runs containers as the current user's processes on the host's file system and network, without isolation or limits. The image is ignored,
 * and `command` is a path or a name in PATH. Unsupported features are rejected before the start.
 */
import { accessSync, constants, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import type { Container, Pod } from '../../../api/types/core-v1.js'
import type { ComponentDeps } from '../../../base/component.js'
import { relay } from '../../../base/node/backpressure.js'
import { spawn } from '../../../base/node/child-process.js'
import { findProgram, thisProgramHost } from '../../../base/node/find-program.js'
import { accountDirectory, serviceAccountKubeconfig } from '../../../pki/kubeconfig.js'
import {
  type CommandResult,
  type ExecRequest,
  type ExitStatus,
  type Notice,
  RuntimeError,
  type SandboxOptions,
  type Streams,
} from '../../runtime.js'
import { podDirectory, type PodResources } from '../../volumes/pod-resources.js'
import { run } from '../native/host-process.js'
import { NativeRuntime } from '../native/native-runtime.js'
import { feed } from '../native/port-forward.js'
import type { Program } from '../native/program.js'
import { argumentsOfProcess, environmentOfProcess, type PathMap, pathMap } from './process-context.js'
import { ProcessHooks } from './process-hooks.js'

export interface ProcessRuntimeOptions extends ComponentDeps {
  readonly version: string
  readonly logsDir: string
  /** --root-dir */
  readonly rootDir: string
  readonly resources: PodResources
  hostIps(): readonly string[]
  /** The API server's URL as seen from the host. */
  readonly server: string
}

interface ProcessContext {
  readonly env: Readonly<Record<string, string>>
  readonly cwd: string
  readonly map: PathMap
}

export class ProcessRuntime extends NativeRuntime {
  readonly #options: ProcessRuntimeOptions
  /** The context of each container by "UID/NAME", which exec commands reuse. */
  readonly #contexts = new Map<string, ProcessContext>()
  readonly #hooks: ProcessHooks
  #notice: (uid: string, notice: Notice) => void = () => undefined

  constructor(options: ProcessRuntimeOptions) {
    super({
      ...options,
      name: 'process',
      imageName: (image) => image,
      program: (_, { pod, container }) => this.#program(pod, container),
    })
    this.#options = options
    this.#hooks = new ProcessHooks({
      clock: options.clock,
      logger: options.logger,
      exec: (uid, container, command, timeoutMs) => this.execSync(uid, container, command, timeoutMs),
      signal: (uid, container, graceMs) => super.stopContainer(uid, container, graceMs),
      recordEvent: (uid, notice) => this.#notice(uid, notice),
    })
  }

  notices(handler: (uid: string, notice: Notice) => void): void {
    this.#notice = handler
  }

  override async startContainer(pod: Pod, container: Container, attempt: number): Promise<void> {
    const known = this.pod(pod.metadata.uid ?? '')?.containers ?? []
    if (known.some((each) => each.name === container.name && each.attempt === attempt)) return
    await super.startContainer(pod, container, attempt)
    await this.#hooks.started(pod, container)
  }

  cancelStarts(uid: string): void {
    this.#hooks.cancelStarts(uid)
  }

  override stopContainer(uid: string, container: string, graceMs: number): void {
    if (this.#isRunning(uid, container)) this.#hooks.stop(uid, container, graceMs)
  }

  #isRunning(uid: string, container: string): boolean {
    return this.pod(uid)?.containers.findLast(({ name }) => name === container)?.state === 'running'
  }

  override async runPod(pod: Pod, sandbox: SandboxOptions): Promise<void> {
    if (this.pod(pod.metadata.uid ?? '')) return
    await this.#options.resources.setUp(pod)
    await super.runPod(pod, sandbox)
  }

  observed(pod: Pod): void {
    this.#options.resources.observed(pod)
  }

  async #program(pod: Pod, container: Container): Promise<Program> {
    const [command] = container.command ?? []
    rejectUnsupported(pod, container)
    const { env, cwd, map } = await this.#createContext(pod, container)
    const [file = ''] = argumentsOfProcess([command ?? ''], env, map)
    if (!isExecutable(file, env.PATH ?? '', cwd))
      throw new RuntimeError(
        'RunContainerError',
        `failed to start container "${container.name}": exec: "${file}": executable file not found in $PATH`,
      )
    return {
      command: (command ?? '').slice((command ?? '').lastIndexOf('/') + 1),
      start: (argv, write) => run(file, argumentsOfProcess(argv, env, map), write, { env, cwd, leadsGroup: true }),
    }
  }

  async #createContext(pod: Pod, container: Container): Promise<ProcessContext> {
    const { resources, rootDir, hostIps, server } = this.#options
    const uid = pod.metadata.uid ?? ''
    const ips = this.pod(uid)?.ips ?? []
    const [declared, mounts] = await Promise.all([resources.environment(pod, container, ips, hostIps()), resources.mounts(pod, container)])
    const map = pathMap(mounts)
    const own = join(podDirectory(rootDir, uid), 'containers', container.name)
    mkdirSync(own, { recursive: true, mode: 0o700 })
    const account = mounts.find(({ containerPath }) => containerPath === accountDirectory)?.hostPath
    const kubeconfig = account === undefined ? undefined : join(own, 'kubeconfig')
    if (kubeconfig !== undefined) {
      const { namespace } = pod.metadata
      const config = serviceAccountKubeconfig(server, { ...(account ? { directory: account } : {}), ...(namespace ? { namespace } : {}) })
      writeFileSync(kubeconfig, writeYaml(config), { mode: 0o600 })
    }
    const env = environmentOfProcess({ own: process.env, declared, map, kubeconfig, server: new URL(server) })
    const cwd = container.workingDir ? map(container.workingDir) : own
    if (!statSync(cwd, { throwIfNoEntry: false })?.isDirectory())
      throw new RuntimeError(
        'RunContainerError',
        `failed to start container "${container.name}": chdir to cwd ("${cwd}") failed: no such directory`,
      )
    const found = { env, cwd, map }
    this.#contexts.set(`${uid}/${container.name}`, found)
    return found
  }

  override async endPod(uid: string): Promise<void> {
    await super.endPod(uid)
    await this.#options.resources.tearDown(uid)
  }

  override async removePod(uid: string): Promise<void> {
    this.#hooks.forget(uid)
    await super.removePod(uid)
    for (const key of this.#contexts.keys()) if (key.startsWith(`${uid}/`)) this.#contexts.delete(key)
    await this.#options.resources.remove(uid)
  }

  override exec(uid: string, container: string, request: ExecRequest): Promise<ExitStatus> {
    return this.#command(uid, container, request.command, request)
  }

  async execSync(uid: string, container: string, command: readonly string[], timeoutMs: number): Promise<CommandResult> {
    const [stdout, stderr]: Uint8Array[][] = [[], []]
    const streams = { stdout: (chunk: Uint8Array) => void stdout?.push(chunk), stderr: (chunk: Uint8Array) => void stderr?.push(chunk) }
    const late = new AbortController()
    const cancel = this.#options.clock.timer(timeoutMs, () => late.abort())
    const { exitCode } = await this.#command(uid, container, command, { ...streams, signal: late.signal }).finally(cancel)
    if (late.signal.aborted)
      throw new Error(`command timed out: ${JSON.stringify(command.join(' '))} timed out after ${Math.ceil(timeoutMs / 1000)}s`)
    return { exitCode, stdout: Buffer.concat(stdout ?? []), stderr: Buffer.concat(stderr ?? []) }
  }

  /** Runs a command with the container's environment and working directory. */
  #command(uid: string, container: string, command: readonly string[], streams: Streams): Promise<ExitStatus> {
    const { signal } = streams
    const around = this.#contexts.get(`${uid}/${container}`)
    if (!this.#isRunning(uid, container) || !around)
      return Promise.reject(new RuntimeError('ContainerNotRunning', `container not found ("${container}")`))
    const [file = '', ...args] = command.map(around.map)
    return new Promise((resolve) => {
      const child = spawn(file, args, { ...around, stdio: 'pipe', ...(signal ? { signal, killSignal: 'SIGKILL' } : {}) })
      relay(child.stdout, (chunk) => streams.stdout(chunk))
      relay(child.stderr, (chunk) => streams.stderr(chunk))
      child.stdin.on('error', () => undefined)
      feed(streams.stdin, child.stdin).catch(() => child.stdin.destroy())
      child.once('error', ({ message }) => {
        if (child.pid === undefined) {
          void streams.stderr(Buffer.from(`exec: "${file}": ${message}\n`))
          resolve({ exitCode: 127 })
        }
      })
      child.once('close', (code) => resolve({ exitCode: code ?? 137 }))
    })
  }
}

function isExecutable(file: string, path: string, cwd: string): boolean {
  if (process.platform === 'win32') {
    const env = { PATH: path || process.env.PATH, PATHEXT: process.env.PATHEXT }
    return findProgram(file, { ...thisProgramHost, env }, cwd) !== undefined
  }
  const places = file.includes('/') ? [resolve(cwd, file)] : path.split(':').map((directory) => join(directory, file))
  return places.some((place) => {
    try {
      accessSync(place, constants.X_OK)
      return statSync(place).isFile()
    } catch {
      return false
    }
  })
}

/** Rejects a container that needs an image, another user, privileges or block devices, instead of silently ignoring that. */
function rejectUnsupported({ spec }: Pod, { name, image, command, securityContext, volumeDevices }: Container): void {
  const unsupported = (why: string) =>
    new RuntimeError('CreateContainerConfigError', `container "${name}" cannot run as a host process: ${why}`)
  if (!command?.length)
    throw new RuntimeError(
      'ErrImagePull',
      `failed to pull image "${image}": this node runs containers as host processes and cannot use images. Specify a command for container "${name}".`,
    )
  const user = securityContext?.runAsUser ?? spec?.securityContext?.runAsUser
  const own = process.getuid?.()
  if (user !== undefined && user !== own)
    throw unsupported(
      `runAsUser is ${user}, but this node runs all containers as ${own === undefined ? 'the current user' : `user ${own}`}`,
    )
  if (securityContext?.privileged) throw unsupported('privileged containers are not supported')
  if (volumeDevices?.length) throw unsupported('block devices (volumeDevices) are not supported')
}
