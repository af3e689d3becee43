/**
 * The cgroups of a host or a fabric: one group in each hierarchy of the machine, whether it uses cgroup v1, v2 or both. The groups are
 * outside the caller's, so systemd does not end their processes when it stops the scope of a terminal or an SSH session.
 * They are at the top of the tree, like those of a runtime with the cgroupfs driver, because the machine may not run systemd at all.
 */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import type { Clock } from '../../../base/clock.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { parseMountInfo } from '../../../base/mount-info.js'
import { pollUntil } from '../../../base/poll.js'
import { recordRootControllers, restoreRootControllers } from '../../../kubelet/machine/root-controllers.js'
import { readControl, removeGroup, subtree, removeSubtree } from '../../../base/node/cgroup-removal.js'
import { kill, intervalMs } from './run.js'

const cgroupRoot = '/sys/fs/cgroup'
const parentName = 'quorate-hosts'
const podControllers = ['cpu', 'cpuset', 'io', 'memory', 'pids']
const emptyTimeoutMs = 30_000

const joinScript = 'while [ "$1" != -- ]; do [ -d "$1" ] || mkdir -p "$1"; echo 0 > "$1/cgroup.procs"; shift; done; shift; exec "$@"'

/** Returns a prefix that runs a program in the given groups. */
export function inCgroups(paths: readonly string[]): string[] {
  return ['/bin/sh', '-ec', joinScript, 'quorate', ...paths, '--']
}

export class Cgroups {
  readonly #dir: string

  /** The directory identifies the groups: every process finds the same groups for it. */
  constructor(dir: string) {
    this.#dir = dir
  }

  get paths(): string[] {
    const hash = createHash('sha256')
      .update(canonicalPath(resolve(this.#dir)))
      .digest('hex')
    const name = `${basename(this.#dir).replace(/[^\w-]/g, '_')}-${hash.slice(0, 12)}`
    return hierarchies().map((mount) => join(mount, parentName, name))
  }

  /** The groups that a command joins. In cgroup v2, a group that passes controllers to its children cannot contain processes. */
  get leaves(): string[] {
    return isUnified() ? this.paths.map((path) => join(path, 'exec')) : this.paths
  }

  create(): void {
    for (const path of this.paths)
      for (let attempt = 1; ; attempt++) {
        try {
          createGroup(path)
          break
        } catch (error) {
          // Another process removes the shared parent when it removes its last group.
          if (attempt < 3) continue
          throw new QuorateError('HostNotMade', `cannot create cgroup ${path}: ${messageOf(error)}`, {
            remedy: `Run this command as root, on a machine where ${cgroupRoot} is writable.`,
            cause: error,
          })
        }
      }
  }

  /** Returns the processes in the groups and in all groups below them. */
  processes(): number[] {
    const pids = this.paths.flatMap(subtree).flatMap((path) => readControl(join(path, 'cgroup.procs')).split('\n').map(Number))
    return [...new Set(pids)].filter((pid) => pid > 0)
  }

  /** Whether a freeze was requested. It may not have reached every process yet. */
  get freezing(): boolean {
    return this.paths.some((path) => ['freezer.self_freezing', 'cgroup.freeze'].some((file) => readControl(join(path, file)) === '1'))
  }

  /** Requests a freeze, and returns whether every process has stopped. In cgroup v1, repeating the request retries the rest. */
  freeze(): boolean {
    const { paths } = this
    const v2 = paths.find((path) => existsSync(join(path, 'cgroup.freeze')))
    if (v2 !== undefined) {
      writeFileSync(join(v2, 'cgroup.freeze'), '1')
      return /^frozen 1$/m.test(readControl(join(v2, 'cgroup.events')))
    }
    const v1 = paths.map((path) => join(path, 'freezer.state')).find((file) => existsSync(file))
    if (v1 === undefined)
      throw new QuorateError('RuntimeMissing', 'cannot pause a host: this machine has no cgroup freezer', {
        remedy: 'Use cgroup v2 on Linux 5.2 or later, or mount the freezer controller of cgroup v1.',
      })
    writeFileSync(v1, 'FROZEN')
    return readControl(v1) === 'FROZEN'
  }

  thaw(): void {
    for (const path of this.paths) thawGroup(path)
  }

  /** Kills every process and removes the groups. */
  async remove(clock: Clock): Promise<void> {
    const removed = await pollUntil({ clock, timeoutMs: emptyTimeoutMs, intervalMs }, () => {
      for (const pid of this.processes()) kill(pid)
      // In cgroup v1, a frozen process does not act on SIGKILL.
      for (const group of this.paths.flatMap(subtree)) thawGroup(group)
      return this.paths.map(removeSubtree).every(Boolean)
    })
    if (!removed)
      throw new QuorateError('CgroupBusy', `cannot remove cgroup ${this.paths[0]}: it contains processes ${this.processes().join(', ')}`, {
        remedy: 'Wait for these processes to exit, then run the command again.',
      })
    for (const path of this.paths) removeGroup(dirname(path))
    restoreRootControllers()
  }
}

/** Returns the mount points of the machine's cgroup hierarchies. */
export function hierarchies(): string[] {
  const mounts = parseMountInfo(readFileSync('/proc/self/mountinfo', 'utf8'))
  const found = mounts.filter(({ path, type }) => /^cgroup2?$/.test(type) && [path, dirname(path)].includes(cgroupRoot))
  return [...new Set(found.map(({ path }) => path))]
}

const isUnified = (): boolean => existsSync(join(cgroupRoot, 'cgroup.controllers'))

/** Resolves symbolic links in the part of the path that exists. */
function canonicalPath(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(canonicalPath(dirname(path)), basename(path))
}

function createGroup(path: string): void {
  for (const group of [dirname(path), path]) {
    mkdirSync(group, { recursive: true })
    recordRootControllers()
    if (isUnified()) enableControllers(dirname(group))
    else inheritCpuset(group)
  }
}

/** No process can join a v1 cpuset until it has CPUs and memory nodes. */
function inheritCpuset(group: string): void {
  for (const file of ['cpuset.cpus', 'cpuset.mems'])
    if (existsSync(join(group, file)) && readControl(join(group, file)) === '')
      writeFileSync(join(group, file), readControl(join(dirname(group), file)))
}

function enableControllers(group: string): void {
  const available = readControl(join(group, 'cgroup.controllers')).split(' ')
  const wanted = podControllers.filter((name) => available.includes(name))
  try {
    writeFileSync(join(group, 'cgroup.subtree_control'), wanted.map((name) => `+${name}`).join(' '))
  } catch (error) {
    // The root group of a container has processes of its own. Hosts then run without resource limits.
    if ((error as NodeJS.ErrnoException).code !== 'EBUSY') throw error
  }
}

function thawGroup(group: string): void {
  if (readControl(join(group, 'freezer.self_freezing')) === '1') writeFileSync(join(group, 'freezer.state'), 'THAWED')
  if (readControl(join(group, 'cgroup.freeze')) === '1') writeFileSync(join(group, 'cgroup.freeze'), '0')
}
