import type { Container, ContainerStatus, ContainerUser, EphemeralContainer, Pod, ResourceRequirements } from '../api/types/core-v1.js'
import type { Wait } from '../base/node/backpressure.js'

/**
 * The interface through which the kubelet runs containers. It has four implementations: `sim` simulates containers with a state machine,
 * `native` runs Quorate's own components in the node's process, `process` runs containers as host processes, and `cri` uses a container
 * runtime such as containerd.
 *
 * Every implementation makes these guarantees, which runtime.contract.ts tests:
 * - `pod` and `pods` read synchronously from the runtime's memory. They never return an older state than they returned before.
 * - The event handler is called after every container state change that the caller did not await.
 * - `stopContainer` returns immediately. The container's state shows when it has stopped.
 * - Calls are idempotent: requesting a state that has already been reached has no effect.
 */
export interface Runtime {
  /** The prefix of container IDs and of the Node's `status.nodeInfo.containerRuntimeVersion`, such as "sim" in "sim://0.1.0". */
  readonly name: string
  readonly version: string
  /** Whether pods have a real network that the kubelet can probe. If not, `RuntimeContainer.ready` supplies the probe results. */
  readonly probes: 'real' | 'simulated'

  pod(uid: string): RuntimePod | undefined
  pods(): Iterable<RuntimePod>
  /** Calls `handler` with a pod's UID after its containers change. Only one handler is supported. Returns a function that removes it. */
  events(handler: (uid: string) => void): () => void

  /** Creates the pod's sandbox, including its IP address and its directory. Throws a RuntimeError on failure. */
  runPod(pod: Pod, sandbox: SandboxOptions): Promise<void>
  /** Uses the pod's status to adopt a pod that an earlier kubelet process ran. Returns false if nothing of the pod survived. */
  adoptPod?(pod: Pod): boolean
  /** Returns how many attempts of a container were started by earlier processes of this node. */
  attemptsBefore?(pod: Pod, container: string): number
  /**
   * Starts the next attempt of a container. The runtime keeps the previous attempt, for its logs and `lastState`, and drops older ones.
   * Throws a RuntimeError if the container cannot start. A later failure appears as a container exit.
   */
  startContainer(pod: Pod, container: Container | EphemeralContainer, attempt: number): Promise<StartReport | void>
  /**
   * Resizes the running containers and the memory-backed volumes in place to the pod's spec (KEP-1287). `had` is the current
   * Allocation. Throws a RuntimeError if the resize cannot be completed yet, in which case part of it may have been applied. A
   * runtime that enforces no limits omits this method.
   */
  resizePod?(pod: Pod, had: ReadonlyMap<string, ResourceRequirements>): Promise<void>
  /** Reports whether the container gets a share of the node's swap with the resources in this spec. */
  usesSwap?(pod: Pod, container: Container): boolean
  /** Removes exited containers in the given order, so that they start again as if they had never run (KEP-5532). Their logs are kept. */
  forgetContainers(uid: string, names: readonly string[]): Promise<void>
  /**
   * Makes the pod's pending `startContainer` calls reject instead of waiting for an image pull or a hook. A runtime whose starts never
   * wait long omits this method.
   */
  cancelStarts?(uid: string): void
  /** Starts to stop a container, and kills it if it is still running after `graceMs`. */
  stopContainer(uid: string, container: string, graceMs: number): void
  /** Releases the node resources of a terminated pod, such as its IP address. The container states and logs are kept. */
  endPod(uid: string): Promise<void>
  /** Removes everything that remains of a pod, and kills any of its containers that are still running. */
  removePod(uid: string): Promise<void>

  exec(uid: string, container: string, request: ExecRequest): Promise<ExitStatus>
  attach(uid: string, container: string, streams: Streams): Promise<ExitStatus>
  portForward(uid: string, port: number, connection: ByteStream): Promise<void>
  /** Streams a container's log. Throws a RuntimeError if the container or the attempt does not exist. */
  logs(uid: string, container: string, options: LogOptions): AsyncIterable<Uint8Array>
  stats(uid: string): readonly ContainerStats[]
  /** Updates the values that `stats` returns, which can otherwise be several seconds old. */
  refreshStats?(): Promise<void>
  images(): readonly RuntimeImage[]

  /**
   * Forwards ports over a connection that carries SPDY/3.1 streams (portforward.k8s.io). The kubelet passes the connection on without
   * reading from it. If a runtime omits this method, ports can only be forwarded one at a time with `portForward`.
   */
  portForwardStreams?(uid: string, connection: ByteStream): Promise<void>
  /** The error message for kubectl if the runtime omits `portForwardStreams`. kubectl supports no other way to forward ports. */
  readonly noPortForward?: string
  /** Runs a command and waits for it to exit, as an exec probe does. Throws a RuntimeError if the command cannot run or times out. */
  execSync?(uid: string, container: string, command: readonly string[], timeoutMs: number): Promise<CommandResult>
  /** Receives the latest version of the pod each time that the kubelet syncs it. */
  observed?(pod: Pod): void
  /** Registers the one handler for notices about the runtime's work on a pod. The kubelet records the notices as events. */
  notices?(handler: (uid: string, notice: Notice) => void): void
  /** Returns the problems that currently prevent pods from running. A runtime that omits this method is treated as healthy. */
  health?(): RuntimeHealth
  /** Calls `handler` when the result of `health` or `images` changes. */
  healthChanges?(handler: () => void): void
}

export interface StartReport {
  /** True if the runtime has already reported the image pull and the container start through `notices`. */
  readonly eventsRecorded: boolean
}

export interface CommandResult {
  readonly exitCode: number
  readonly stdout: Uint8Array
  readonly stderr: Uint8Array
}

export interface Notice {
  /** The name of the container that the notice is about. It is omitted if the notice is about the whole pod. */
  readonly container?: string
  readonly reason: string
  readonly message: string
  readonly warning: boolean
}

/** The runtime's problems, as messages for the Node's Ready condition. */
export interface RuntimeHealth {
  readonly runtime: readonly string[]
  readonly network: string | undefined
}

export interface SandboxOptions {
  /** The node's IP addresses, which pods on the host network share. */
  readonly hostIps: readonly string[]
  /** The Node's `spec.podCIDRs`, separated by commas as in the CRI, if they are known. */
  readonly podCidr: string | undefined
  readonly nodeName: string
}

export interface RuntimePod {
  readonly uid: string
  readonly namespace: string
  readonly name: string
  readonly ips: readonly string[]
  /** True if nothing listens on the pod's addresses. The states of its containers then supply the probe results. */
  readonly simulated?: boolean
  /** The ID of the container that holds the pod's Linux namespaces, if the runtime uses one. */
  readonly sandboxId?: string
  /** True if the sandbox stopped, as after a reboot or crash. `runPod` must create a new one before any container can start. */
  readonly sandboxLost?: boolean
  /** The current and the previous attempt of each container, oldest first. */
  readonly containers: readonly RuntimeContainer[]
}

export type StopSignal = NonNullable<ContainerStatus['stopSignal']>

export interface RuntimeContainer {
  readonly name: string
  /** The container ID as it appears in the pod's status, such as "sim://…". */
  readonly id: string
  readonly image: string
  /** The image as the spec spelled it when this attempt started. If it is absent, an image change does not restart the container. */
  readonly specImage?: string | undefined
  readonly imageId: string
  readonly attempt: number
  readonly state: 'created' | 'running' | 'exited'
  readonly startedAtMs?: number
  readonly finishedAtMs?: number
  readonly exitCode?: number
  readonly signal?: number
  /** The reason for the exit, such as "Completed", "Error", "OOMKilled" or "ContainerCannotRun". */
  readonly reason?: string
  /** The termination message. */
  readonly message?: string
  /** A runtime that simulates probes sets `ready` and `started` to the results of the readiness and startup probes. */
  readonly ready?: boolean
  readonly started?: boolean
  /** The user of the container's first process, if the runtime reports it. */
  readonly user?: ContainerUser
  /** The signal that stops the container, if the runtime reports it. */
  readonly stopSignal?: StopSignal | undefined
  /** True if the container ran in a sandbox that has since been lost. The pod's init containers must then run again. */
  readonly earlierSandbox?: boolean
}

/** A failed runtime operation. `reason` appears in the API, for example as "ErrImagePull" or "CreateContainerError". */
export class RuntimeError extends Error {
  override readonly name = 'RuntimeError'
  readonly reason: string

  constructor(reason: string, message: string, options?: { cause?: unknown }) {
    super(message, options)
    this.reason = reason
  }
}

export interface Streams {
  readonly stdin?: AsyncIterable<Uint8Array>
  stdout(chunk: Uint8Array): Wait
  stderr(chunk: Uint8Array): Wait
  /** True if the client uses a terminal, in which case it reads only `stdout`. */
  readonly tty?: boolean
  /** True if the client that attaches has created the pod, and will wait for it to finish. */
  readonly awaitsExit?: boolean
  /** Yields the terminal size each time that it changes. */
  readonly resizes?: AsyncIterable<{ readonly width: number; readonly height: number }>
  readonly signal?: AbortSignal
}

export interface ExecRequest extends Streams {
  readonly command: readonly string[]
  readonly tty: boolean
}

export interface ExitStatus {
  readonly exitCode: number
}

export interface ByteStream {
  readonly incoming: AsyncIterable<Uint8Array>
  write(chunk: Uint8Array): Wait
  end(): void
  /** Resolves when the client is gone. A reader that is waiting for its own consumer would not reach the end of `incoming`. */
  readonly closed?: Promise<void>
}

export interface LogOptions {
  readonly follow?: boolean
  /** True if the client exits at the end of the stream. Log viewers reconnect instead, so their stream must last as long as the container. */
  readonly isOneShot?: boolean
  readonly previous?: boolean
  readonly tailLines?: number
  readonly sinceMs?: number
  readonly timestamps?: boolean
  readonly limitBytes?: number
  readonly stream?: 'All' | 'Stdout' | 'Stderr'
  readonly signal?: AbortSignal
}

export interface ContainerStats {
  readonly name: string
  readonly startedAtMs: number
  readonly cpuNanoCores: number
  readonly cpuCoreNanoSeconds: number
  readonly memoryBytes: number
  readonly logBytes: number
  /** The bytes that the container wrote to its root file system, if known. */
  readonly writableBytes?: number
  readonly writableInodes?: number
}

export interface RuntimeImage {
  readonly names: readonly string[]
  readonly sizeBytes: number
}
