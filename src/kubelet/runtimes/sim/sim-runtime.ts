import { ipFamilyOf } from '../../../api/ip-families.js'
import type { Clock } from '../../../base/clock.js'
import { initAndRegularContainers } from '../../../api/pods/containers.js'
import { realContainersAdvice } from '../../../api/simulation.js'
import type { Container, ContainerStatus, Pod } from '../../../api/types/core-v1.js'
import type { Client } from '../../../client/client.js'
import { podIpsIn, wasCreated } from '../../pods/adoption.js'
import { inNodeOrder } from '../../pods/pod-ips.js'
import { probeErroredMessage } from '../../probes/probe-errored.js'
import { TimerQueue } from '../../timer-queue.js'
import { ephemeralContainers, isSidecar } from '../../pods/containers.js'
import {
  type ByteStream,
  type ContainerStats,
  type ExecRequest,
  type ExitStatus,
  type LogOptions,
  type Notice,
  type Runtime,
  type RuntimeContainer,
  RuntimeError,
  type RuntimeImage,
  type RuntimePod,
  type SandboxOptions,
  type Streams,
} from '../../runtime.js'
import { imageNameError } from '../cri/image-name.js'
import { PodAddresses } from './addresses.js'
import { HelmTests, helmTestMessage } from './helm-tests.js'
import { leastGraceMs } from './hooks.js'
import { simLogs, simulationNotice } from './logs.js'
import { digest, fullImageName, imageIdOf } from './names.js'
import {
  type ContainerScript,
  cannotRun,
  runsToCompletion,
  exitCodeAtDetach,
  exitOf,
  isInDrill,
  scriptOf,
  type ScriptDefaults,
  scriptProblems,
} from './script.js'
import { checkContainerConfig, probeError, processStartError, sandboxError } from './spec-errors.js'
import { ceilingOf, type Metered, statsOf } from './stats.js'

/**
 * Simulates containers for any number of nodes, with a state machine that follows script.ts. All transitions share one timer, so an idle
 * pod needs no timer or promise.
 */
export interface SimRuntimeOptions extends Partial<ScriptDefaults> {
  readonly clock: Clock
  readonly version: string
  /** Defaults to cluster.local. */
  readonly clusterDomain?: string
  /** The IPv4 pod network for nodes without a podCIDR. */
  readonly fallbackCidr?: string
  /** Returns whether a node's pods also use that network once its podCIDR is full. */
  readonly mayOverflow?: (node: string) => boolean
  /** If true, Helm tests succeed, and a pod starts although one of its annotations is invalid. */
  readonly permissive?: boolean | undefined
  /** Returns the client for the Jobs and Helm releases that show whether a pod is a test. */
  readonly connect?: (() => Client) | undefined
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] }

interface SimContainer extends Mutable<RuntimeContainer>, Mutable<Pick<Metered, 'ceiling' | 'resized'>> {
  readonly pod: SimPod
  readonly script: ContainerScript
  /** The scripted exit of this attempt. */
  readonly exit: { readonly afterMs: number; readonly code: number } | undefined
  readonly exitCodeAtDetach: number | undefined
  readonly stdinOnce: boolean
  readonly spec: Container
  /** The time at which the postStart hook has finished too. It is infinite once that hook has failed. */
  startsAtMs: number
  /** The grace period of a stop that follows a failed postStart hook. */
  readonly graceMs: number
  /** The time at which a requested stop is past the preStop hook. */
  signaledAtMs?: number
  /** The time at which the running preStop hook fails. */
  preStopFailsAtMs?: number | undefined
  /** The time at which a requested stop completes. */
  killedAtMs?: number
  killCode?: number
}

interface SimPod extends RuntimePod {
  holdsAddress: boolean
  containers: SimContainer[]
}

const done = Promise.resolve()
const encoder = new TextEncoder()
const defaultGraceSeconds = 30
const fallbackIpv6Cidr = 'fd00:10::/64'
const imageSizeBytes = 50_000_000
/** The exit codes for an unhandled SIGTERM and for SIGKILL. */
const terminated = 143
const killed = 137
/** The exit code that containerd reports for a process that did not start. */
const startFailed = 128
/** The termination message of a container whose exit the user did not script. The reason stays that of a real exit, which programs test. */
const simulatedResult = 'This result is simulated. The command did not run.'

export class SimRuntime implements Runtime {
  readonly name = 'sim'
  readonly probes = 'simulated'
  /** The message must have no colon, or kubectl parses it as a YAML Status and prints nothing. */
  readonly noPortForward = 'the pod is simulated, and nothing listens on its ports'
  readonly version: string
  readonly #clock: Clock
  readonly #defaults: ScriptDefaults
  readonly #fallbackCidr: string
  readonly #clusterDomain: string
  readonly #pods = new Map<string, SimPod>()
  readonly #addresses = new PodAddresses()
  readonly #reserved = new Map<string, readonly string[]>()
  readonly #mayOverflow: SimRuntimeOptions['mayOverflow']
  readonly #permissive: boolean
  readonly #helmTests: HelmTests
  readonly #timers: TimerQueue<SimContainer>
  readonly #images = new Set<string>()
  #handler: (uid: string) => void = () => undefined
  #notice: (uid: string, notice: Notice) => void = () => undefined

  constructor({
    clock,
    version,
    startDelayMs = 100,
    jobDurationMs = 1_000,
    fallbackCidr = '10.0.0.0/10',
    mayOverflow,
    clusterDomain,
    permissive = false,
    connect,
  }: SimRuntimeOptions) {
    this.version = version
    this.#clock = clock
    this.#defaults = { startDelayMs, jobDurationMs }
    this.#fallbackCidr = fallbackCidr
    this.#clusterDomain = clusterDomain || 'cluster.local'
    this.#mayOverflow = mayOverflow
    this.#permissive = permissive
    this.#helmTests = new HelmTests(connect)
    this.#timers = new TimerQueue(clock, (container) => this.#due(container))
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

  notices(handler: (uid: string, notice: Notice) => void): void {
    this.#notice = handler
  }

  stop(): void {
    this.#timers.stop()
  }

  /** Keeps new pods from getting the addresses of a node, or of a pod that runs elsewhere. An empty list ends the reservation. */
  reserveAddresses(uid: string, ips: readonly string[]): void {
    this.#addresses.release(this.#reserved.get(uid) ?? [])
    this.#addresses.claim(ips)
    if (ips.length > 0) this.#reserved.set(uid, ips)
    else this.#reserved.delete(uid)
  }

  runPod(pod: Pod, sandbox: SandboxOptions): Promise<void> {
    const { uid = '' } = pod.metadata
    if (this.#pods.has(uid)) return done
    const invalid = sandboxError(pod, this.#clusterDomain)
    if (invalid) return Promise.reject(invalid)
    let allocated = this.#addresses.allocate(this.#cidrsOf(pod, sandbox))
    if ('exhausted' in allocated && this.#mayOverflow?.(sandbox.nodeName))
      allocated = this.#addresses.allocate(this.#cidrsOf(pod, { ...sandbox, podCidr: undefined }))
    if ('exhausted' in allocated)
      return Promise.reject(new RuntimeError('FailedCreatePodSandBox', `no IP addresses available in range set: ${allocated.exhausted}`))
    this.#add(pod, pod.spec?.hostNetwork ? sandbox.hostIps : inNodeOrder(allocated.ips, sandbox.hostIps))
    for (const message of scriptProblems(pod)) this.#notice(uid, { reason: 'InvalidSimulationAnnotation', message, warning: true })
    return done
  }

  #cidrsOf({ spec }: Pod, { podCidr, hostIps }: SandboxOptions): readonly string[] {
    if (spec?.hostNetwork) return []
    if (podCidr !== undefined) return podCidr.split(',')
    const fallbacks = hostIps.map((ip) => (ipFamilyOf(ip) === 'IPv6' ? fallbackIpv6Cidr : this.#fallbackCidr))
    return fallbacks.length > 0 ? [...new Set(fallbacks)] : [this.#fallbackCidr]
  }

  #add({ metadata, spec }: Pod, ips: readonly string[]): SimPod {
    const { uid = '', namespace = '', name = '' } = metadata
    const made: SimPod = { uid, namespace, name, ips, holdsAddress: !spec?.hostNetwork, simulated: true, containers: [] }
    this.#pods.set(uid, made)
    return made
  }

  /** Restores a pod from its status, so that simulated containers survive a restart of this process. */
  adoptPod(pod: Pod): boolean {
    const { uid = '' } = pod.metadata
    const ips = podIpsIn(pod.status)
    if (ips.length === 0 || this.#pods.has(uid)) return false
    if (!pod.spec?.hostNetwork) this.#addresses.claim(ips)
    const made = this.#add(pod, ips)
    const adopt = (containers: readonly Container[] | undefined, statuses: readonly ContainerStatus[] | undefined, init: boolean) => {
      for (const container of containers ?? []) {
        const status = statuses?.find(({ name }) => name === container.name)
        if (status && wasCreated(status)) this.#adoptContainer(made, pod, container, status, init)
      }
    }
    adopt(pod.spec?.initContainers, pod.status?.initContainerStatuses, true)
    adopt(pod.spec?.containers, pod.status?.containerStatuses, false)
    adopt(ephemeralContainers(pod), pod.status?.ephemeralContainerStatuses, false)
    return true
  }

  #adoptContainer(made: SimPod, pod: Pod, container: Container, status: ContainerStatus, init: boolean): void {
    const script = scriptOf(pod, container, init, this.#defaults)
    const adopted = this.#container(made, pod, container, status.restartCount ?? 0, init, script, status)
    const { running, terminated: ended } = status.state ?? {}
    if (running) {
      adopted.state = 'running'
      adopted.startedAtMs = running.startedAt ? Date.parse(running.startedAt) : this.#clock.now()
      adopted.started = script.passesStartup || status.ready
      adopted.ready = status.ready
    } else {
      const last = ended ?? status.lastState?.terminated
      adopted.state = 'exited'
      adopted.exitCode = last?.exitCode ?? 0
      adopted.finishedAtMs = last?.finishedAt ? Date.parse(last.finishedAt) : this.#clock.now()
      if (last?.startedAt) adopted.startedAtMs = Date.parse(last.startedAt)
      if (last?.reason) adopted.reason = last.reason
      if (last?.message) adopted.message = last.message
    }
    made.containers.push(adopted)
    this.#schedule(adopted)
  }

  async startContainer(pod: Pod, container: Container, attempt: number): Promise<void> {
    const init = pod.spec?.initContainers?.some(({ name }) => name === container.name) ?? false
    let script = scriptOf(pod, container, init, this.#defaults)
    const wouldSucceed = !init && script.exitAfterMs !== undefined && !script.isExitScripted
    // Without a running phase, a restart of this process cannot adopt the container and let it succeed.
    if (wouldSucceed && !this.#permissive && (await this.#helmTests.isTest(pod)))
      script = { ...script, exitAfterMs: 0, exitCode: cannotRun, message: helmTestMessage }
    const owner = this.#pods.get(pod.metadata.uid ?? '')
    if (!owner) throw new RuntimeError('CreateContainerError', 'the pod has no sandbox')
    if (owner.containers.some((known) => known.name === container.name && known.attempt === attempt)) return
    const made = this.#container(owner, pod, container, attempt, init, script)
    this.#pull(made)
    this.#checkAnnotations(pod)
    checkContainerConfig(pod, container)
    const before = owner.containers.filter(({ name }) => name === container.name)
    // Only one attempt before this one is kept.
    for (const old of before.slice(0, -1)) owner.containers.splice(owner.containers.indexOf(old), 1)
    owner.containers.push(made)
    this.#startProcess(made)
  }

  #pull({ image, specImage = '', script }: SimContainer): void {
    const invalid = this.#images.has(image) ? undefined : imageNameError(specImage)
    if (invalid) throw invalid
    if (script.imagePullError !== undefined)
      throw new RuntimeError('ErrImagePull', script.imagePullError || `failed to resolve reference "${image}": not found`)
    this.#images.add(image)
  }

  /** A pod that ignored a misspelled annotation would succeed where its author wants it to fail. */
  #checkAnnotations(pod: Pod): void {
    // A learner can solve a drill by removing a container that the drill's annotations name.
    if (this.#permissive || isInDrill(pod)) return
    const [problem] = scriptProblems(pod)
    if (problem) throw new RuntimeError('CreateContainerConfigError', problem)
  }

  #startProcess(container: SimContainer): void {
    const nowMs = this.#clock.now()
    const error = processStartError(container.spec)
    if (error !== undefined) {
      this.#end(container, nowMs, startFailed)
      container.reason = 'StartError'
      container.message = error
      throw new RuntimeError('RunContainerError', error)
    }
    if (container.startsAtMs <= nowMs && container.script.postStart?.error === undefined) this.#begin(container, nowMs)
    this.#schedule(container)
  }

  #container(
    owner: SimPod,
    pod: Pod,
    container: Container,
    attempt: number,
    init: boolean,
    script: ContainerScript,
    adopted?: ContainerStatus,
  ): SimContainer {
    const image = adopted?.image || fullImageName(container.image ?? '')
    return {
      pod: owner,
      script,
      image,
      specImage: container.image,
      attempt,
      name: container.name,
      exit: exitOf(script, attempt, init ? !isSidecar(container) : runsToCompletion(pod)),
      exitCodeAtDetach: exitCodeAtDetach(pod),
      stdinOnce: container.stdinOnce ?? false,
      spec: container,
      ceiling: ceilingOf(pod, container),
      startsAtMs: this.#clock.now() + script.startDelayMs + (script.postStart?.durationMs ?? 0),
      graceMs: (pod.spec?.terminationGracePeriodSeconds ?? defaultGraceSeconds) * 1_000,
      id: adopted?.containerID || `sim://${digest(`${owner.uid}/${container.name}/${attempt}`)}`,
      imageId: adopted?.imageID || imageIdOf(image),
      state: 'created',
      ready: false,
      started: false,
    }
  }

  async resizePod(pod: Pod): Promise<void> {
    const nowMs = this.#clock.now()
    for (const spec of initAndRegularContainers(pod.spec)) {
      const container = this.#current(pod.metadata.uid ?? '', spec.name)
      if (!container) continue
      if (container.state === 'running')
        container.resized = { atMs: nowMs, cpuCoreNanoSeconds: statsOf(container, nowMs).cpuCoreNanoSeconds }
      container.ceiling = ceilingOf(pod, spec)
    }
  }

  forgetContainers(uid: string, names: readonly string[]): Promise<void> {
    const pod = this.#pods.get(uid)
    if (pod) pod.containers = pod.containers.filter(({ name }) => !names.includes(name))
    return done
  }

  stopContainer(uid: string, name: string, graceMs: number): void {
    const container = this.#current(uid, name)
    if (!container || container.state === 'exited') return
    const nowMs = this.#clock.now()
    planStop(container, nowMs, Math.max(graceMs, 0))
    if ((nextOf(container) ?? nowMs) > nowMs) this.#schedule(container)
    else this.#due(container)
  }

  #endNow(container: SimContainer, exitCode: number): void {
    this.#timers.delete(container)
    this.#end(container, this.#clock.now(), exitCode)
    this.#handler(container.pod.uid)
  }

  endPod(uid: string): Promise<void> {
    const pod = this.#pods.get(uid)
    if (pod) this.#releaseAddress(pod)
    return done
  }

  removePod(uid: string): Promise<void> {
    const pod = this.#pods.get(uid)
    if (!pod) return done
    for (const container of pod.containers) this.#timers.delete(container)
    this.#releaseAddress(pod)
    this.#pods.delete(uid)
    return done
  }

  #releaseAddress(pod: SimPod): void {
    if (!pod.holdsAddress) return
    pod.holdsAddress = false
    this.#addresses.release(pod.ips)
  }

  /** Applies all of a container's transitions that are due. */
  #due(container: SimContainer): void {
    const nowMs = this.#clock.now()
    for (let atMs = nextOf(container); atMs !== undefined && atMs <= nowMs; atMs = nextOf(container)) {
      if (container.preStopFailsAtMs === atMs) this.#failPreStop(container)
      else if (container.killedAtMs !== undefined && container.killedAtMs <= atMs) this.#end(container, nowMs, container.killCode ?? killed)
      else if (container.state === 'created' && container.script.postStart?.error !== undefined) this.#failPostStart(container, nowMs)
      else if (container.state === 'created') this.#begin(container, nowMs)
      else if (container.exit && exitTime(container, container.exit) <= atMs) this.#end(container, nowMs, container.exit.code)
      else container.ready = true
    }
    this.#schedule(container)
    this.#handler(container.pod.uid)
  }

  /** The container is stopped without ever becoming ready. As upstream, the events leave out the hook's error. */
  #failPostStart(container: SimContainer, nowMs: number): void {
    const { pod, name, script, graceMs } = container
    this.#notice(pod.uid, { container: name, reason: 'FailedPostStartHook', message: 'PostStartHook failed', warning: true })
    this.#notice(pod.uid, { container: name, reason: 'Killing', message: 'FailedPostStartHook', warning: false })
    container.startsAtMs = Number.POSITIVE_INFINITY
    container.startedAtMs = nowMs
    container.message = `PostStartHook failed - error: ${script.postStart?.error}`
    planStop(container, nowMs, graceMs)
  }

  #failPreStop(container: SimContainer): void {
    container.preStopFailsAtMs = undefined
    this.#notice(container.pod.uid, {
      container: container.name,
      reason: 'FailedPreStopHook',
      message: 'PreStopHook failed',
      warning: true,
    })
  }

  #begin(container: SimContainer, nowMs: number): void {
    container.state = 'running'
    container.startedAtMs = nowMs
    container.started = container.script.passesStartup
    container.ready = container.script.readyAfterMs === 0
    this.#reportProbeErrors(container)
  }

  /** The other probes run only after the startup probe has passed. */
  #reportProbeErrors({ pod, name, spec, started }: SimContainer): void {
    const probes = started ? { Readiness: spec.readinessProbe, Liveness: spec.livenessProbe } : { Startup: spec.startupProbe }
    for (const [kind, probe] of Object.entries(probes)) {
      const error = probeError(spec, probe)
      if (error) this.#notice(pod.uid, { container: name, reason: 'Unhealthy', message: probeErroredMessage(kind, error), warning: true })
    }
  }

  #end(container: SimContainer, nowMs: number, exitCode: number): void {
    container.startedAtMs ??= nowMs
    container.state = 'exited'
    container.ready = false
    container.started = false
    container.finishedAtMs = nowMs
    container.exitCode = exitCode
    const wasStopped = container.killedAtMs !== undefined
    container.reason = !wasStopped && container.script.oom ? 'OOMKilled' : exitCode === 0 ? 'Completed' : 'Error'
    const message = container.script.message ?? (container.script.isExitScripted ? undefined : simulatedResult)
    if (!wasStopped && message !== undefined) container.message = message
  }

  #schedule(container: SimContainer): void {
    const atMs = nextOf(container)
    if (atMs === undefined) this.#timers.delete(container)
    else this.#timers.set(container, atMs)
  }

  #current(uid: string, name: string): SimContainer | undefined {
    return this.#pods.get(uid)?.containers.findLast((container) => container.name === name)
  }

  #running(uid: string, name: string): SimContainer {
    const container = this.#current(uid, name)
    if (container?.state !== 'running') throw new RuntimeError('ContainerNotRunning', `container not found ("${name}")`)
    return container
  }

  async exec(uid: string, name: string, request: ExecRequest): Promise<ExitStatus> {
    const { script } = this.#running(uid, name)
    if (script.execReply !== undefined) {
      await request.stdout(encoder.encode(script.execReply.endsWith('\n') ? script.execReply : `${script.execReply}\n`))
      return { exitCode: script.execCode }
    }
    const toScript = "To simulate a command's output, set the pod annotation sim.quorate.dev/exec-reply."
    printNotice(request, `the container "${name}" is simulated and cannot run commands. ${realContainersAdvice} ${toScript}`)
    return { exitCode: cannotRun }
  }

  async attach(uid: string, name: string, streams: Streams): Promise<ExitStatus> {
    const container = this.#running(uid, name)
    if (!container.exit || container.script.logs === undefined) printNotice(streams, simulationNotice(name))
    if (!container.exit) {
      const awaitsExit = streams.stdin ? container.stdinOnce : streams.awaitsExit
      if (awaitsExit && container.exitCodeAtDetach !== undefined) this.#endNow(container, container.exitCodeAtDetach)
      // kubectl takes any other code for a failure to attach, and prints the log instead.
      return { exitCode: 0 }
    }
    const { signal } = streams
    for await (const chunk of simLogs(
      () => this.#source(container),
      { follow: true, tailLines: 0, ...(signal ? { signal } : {}) },
      this.#clock,
    ))
      await streams.stdout(chunk)
    return { exitCode: container.exitCode ?? 0 }
  }

  portForward(_uid: string, port: number, connection: ByteStream): Promise<void> {
    connection.end()
    return Promise.reject(new RuntimeError('PortForwardError', `the pod is simulated, and nothing listens on port ${port}`))
  }

  logs(uid: string, name: string, options: LogOptions): AsyncIterable<Uint8Array> {
    const attempts = this.#pods.get(uid)?.containers.filter((container) => container.name === name) ?? []
    const current = attempts.at(-1)
    const container = options.previous ? attempts.at(-2) : current
    if (options.previous && !container)
      throw new RuntimeError(
        'NoPreviousContainer',
        `previous terminated container "${name}" in pod "${this.#pods.get(uid)?.name ?? uid}" not found`,
      )
    if (!container || container.state === 'created')
      throw new RuntimeError(
        'ContainerCreating',
        `container "${name}" in pod "${this.#pods.get(uid)?.name ?? uid}" is waiting to start: ContainerCreating`,
      )
    return simLogs(() => this.#source(container), options, this.#clock)
  }

  #source(container: SimContainer): Parameters<typeof simLogs>[0] extends () => infer S ? S : never {
    if (this.#pods.get(container.pod.uid) !== container.pod) return undefined
    const { name, image, attempt, startedAtMs, finishedAtMs, exitCode, script, exit } = container
    return { container: name, image, attempt, startedAtMs, finishedAtMs, exitCode, script, isEndless: !exit }
  }

  stats(uid: string): readonly ContainerStats[] {
    const nowMs = this.#clock.now()
    return (this.#pods.get(uid)?.containers ?? []).filter(({ state }) => state === 'running').map((container) => statsOf(container, nowMs))
  }

  /** Returns the memory usage of the pod's running containers whose annotations set it. */
  scriptedMemory(uid: string): { readonly name: string; readonly memoryBytes: number }[] {
    return (this.#pods.get(uid)?.containers ?? []).flatMap(({ name, state, ceiling, script: { memoryBytes } }) =>
      state === 'running' && memoryBytes !== undefined ? { name, memoryBytes: Math.floor(Math.min(memoryBytes, ceiling.memoryBytes)) } : [],
    )
  }

  images(): readonly RuntimeImage[] {
    return [...this.#images].map((name) => ({ names: [name], sizeBytes: imageSizeBytes }))
  }
}

/** A terminal has no separate error stream, and kubectl puts it in raw mode, where a line feed does not return the cursor. */
function printNotice(streams: Streams, text: string): void {
  if (streams.tty) void streams.stdout(encoder.encode(`${text}\r\n`))
  else void streams.stderr(encoder.encode(`${text}\n`))
}

/** Sets the times of the preStop hook, the signal and the exit. A repeated request can only make them earlier. */
function planStop(container: SimContainer, nowMs: number, graceMs: number): void {
  const { preStop, stopAfterMs, isKilledBySignal } = container.script
  const hook = container.startedAtMs !== undefined && graceMs > 0 ? preStop : undefined
  const deadlineMs = nowMs + graceMs
  const hookEndMs = container.signaledAtMs ?? nowMs + (hook?.durationMs ?? 0)
  if (container.signaledAtMs === undefined && hook?.error !== undefined) container.preStopFailsAtMs = hookEndMs
  // A hook that is cut short reports no failure.
  if (hookEndMs > deadlineMs) container.preStopFailsAtMs = undefined
  const signaledAtMs = Math.min(hookEndMs, deadlineMs)
  const exitsAtMs = signaledAtMs + (isKilledBySignal ? 0 : stopAfterMs)
  const atMs = Math.min(exitsAtMs, hook ? Math.max(deadlineMs, signaledAtMs + leastGraceMs) : deadlineMs)
  container.signaledAtMs = signaledAtMs
  if (container.killedAtMs !== undefined && container.killedAtMs <= atMs) return
  container.killedAtMs = atMs
  container.killCode = isKilledBySignal || exitsAtMs > atMs ? killed : terminated
}

/** Returns the time of the container's next transition, if any. */
function nextOf(container: SimContainer): number | undefined {
  if (container.state === 'exited') return undefined
  let atMs = container.state === 'created' ? container.startsAtMs : Number.POSITIVE_INFINITY
  if (container.state === 'running') {
    if (container.exit) atMs = exitTime(container, container.exit)
    if (!container.ready) atMs = Math.min(atMs, (container.startedAtMs ?? 0) + container.script.readyAfterMs)
  }
  if (container.killedAtMs !== undefined) atMs = Math.min(atMs, container.killedAtMs)
  if (container.preStopFailsAtMs !== undefined) atMs = Math.min(atMs, container.preStopFailsAtMs)
  return Number.isFinite(atMs) ? atMs : undefined
}

function exitTime(container: SimContainer, exit: { readonly afterMs: number }): number {
  return (container.startedAtMs ?? 0) + exit.afterMs
}
