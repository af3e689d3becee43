// Attributes CPU time to test files. Only Linux also counts the programs and clusters that a file starts.
import { listProcesses, readProcess, variableOf } from '../processes.mjs'

/** Processes inherit the name of their test file in this variable. */
export const fileVariable = 'QUORATE_TEST_FILE'

/**
 * Returns the CPU seconds of this process, including its children that have exited.
 * @returns {number}
 */
export function ownCpuSeconds() {
  const { user, system } = process.cpuUsage()
  return readProcess(process.pid)?.cpu ?? (user + system) / 1e6
}

/**
 * Counts the processes that outlive the command that started them, as those of a cluster do. No worker waits for them, so the kernel adds
 * their time to no worker. The time between the last sample and their exit is lost.
 */
export class DetachedProcesses {
  /** @type {Map<number, string | undefined>} The test file of each process. It is remembered, because lab hosts clear their environment. */
  #files = new Map()
  /** @type {Map<string, Map<number, number>>} For each file, the CPU seconds of each detached process with its descendants. */
  #trees = new Map()

  /** Call this in the process that started the workers. */
  sample() {
    const processes = new Map(listProcesses().map((each) => [each.pid, each]))
    for (const pid of this.#files.keys()) if (!processes.has(pid)) this.#files.delete(pid)
    const fileOf = (/** @type {number} */ pid) => {
      const found = processes.get(pid)
      if (found && !this.#files.has(pid)) this.#files.set(pid, variableOf(pid, fileVariable) ?? fileOf(found.parent))
      return this.#files.get(pid)
    }

    const totals = new Map()
    for (const each of processes.values()) {
      const file = fileOf(each.pid)
      if (!file) continue
      let top = each
      while (fileOf(top.parent) === file) top = processes.get(top.parent)
      const isChildOfWorker = processes.get(top.parent)?.parent === process.pid
      if (!isChildOfWorker) totals.set(top.pid, (totals.get(top.pid) ?? 0) + each.cpu)
    }
    for (const [pid, cpu] of totals) {
      const trees = this.#trees.get(fileOf(pid)) ?? new Map()
      this.#trees.set(fileOf(pid), trees.set(pid, Math.max(cpu, trees.get(pid) ?? 0)))
    }
  }

  /** @type {(file: string) => number} */
  cpuSeconds(file) {
    return [...(this.#trees.get(file)?.values() ?? [])].reduce((sum, cpu) => sum + cpu, 0)
  }
}
