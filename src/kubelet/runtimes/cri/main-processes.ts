/**
 * Finds the main processes of sandboxes and containers. Checking that they exist costs a small part of a relist, and wakes no other
 * process. It works only if the runtime reports PIDs of the kubelet's own PID namespace, and gives each container a cgroup.
 */
import { existsSync } from 'node:fs'
import { basename } from 'node:path'
import { readKernelFile } from '../../machine/kernel-file.js'
import type { StopSignal } from '../../runtime.js'
import { signalNumber } from '../native/signal-number.js'
import type { CriClient } from './api/client.js'
import type { PodEntry } from './pod-cache.js'

type InspectClient = Pick<CriClient, 'inspectContainer' | 'inspectPodSandbox'>

export class MainProcesses {
  readonly #client: InspectClient
  readonly #proc: string
  /** The directory in /proc for each ID, or undefined if the process cannot be found. */
  #directories = new Map<string, string | undefined>()
  #isFinding = false

  constructor(client: InspectClient, proc = '/proc') {
    this.#client = client
    this.#proc = proc
  }

  /** Returns true if every ready sandbox and running container of these pods is known to still have its process. */
  allExist(pods: Iterable<PodEntry>): boolean {
    return runningIn(pods).every(({ id }) => {
      const directory = this.#directories.get(id)
      return directory !== undefined && existsSync(directory)
    })
  }

  /** Looks up the processes that are new in these pods, and forgets those of other pods. Never rejects. */
  async find(pods: Iterable<PodEntry>): Promise<void> {
    if (this.#isFinding) return
    this.#isFinding = true
    const found = new Map<string, string | undefined>()
    for (const each of runningIn(pods))
      found.set(each.id, this.#directories.has(each.id) ? this.#directories.get(each.id) : await this.#directoryOf(each))
    this.#directories = found
    this.#isFinding = false
  }

  /** Sends a signal to a container's main process. Returns false if that is not possible. */
  async signal(id: string, signal: StopSignal): Promise<boolean> {
    const directory = await this.#directoryOf({ id, inspect: 'inspectContainer' })
    const number = signalNumber(signal)
    if (directory === undefined || number === undefined) return false
    try {
      return process.kill(Number(basename(directory)), number)
    } catch (error) {
      // A process that has just exited needs no signal.
      return (error as NodeJS.ErrnoException).code === 'ESRCH'
    }
  }

  async #directoryOf({ id, inspect }: Running): Promise<string | undefined> {
    try {
      const directory = `${this.#proc}/${pidIn(await this.#client[inspect](id))}`
      // The PID could also be from another PID namespace, or belong to a virtual machine that outlives the container.
      return readKernelFile(`${directory}/cgroup`)?.includes(id) ? directory : undefined
    } catch {
      return undefined
    }
  }
}

/** Returns the PID in a verbose status, or 0 if the runtime reports none. Throws if the status is not JSON. */
export function pidIn({ info }: { readonly info: Readonly<Record<string, string>> }): number {
  return (JSON.parse(info.info ?? '{}') as { pid?: number }).pid ?? 0
}

interface Running {
  readonly id: string
  readonly inspect: keyof InspectClient
}

function runningIn(pods: Iterable<PodEntry>): Running[] {
  return [...pods].flatMap(({ sandboxes, containers }) => [
    ...sandboxes.filter(({ ready }) => ready).map(({ id }): Running => ({ id, inspect: 'inspectPodSandbox' })),
    ...containers.filter(({ view }) => view.state === 'running').map(({ criId }): Running => ({ id: criId, inspect: 'inspectContainer' })),
  ])
}
