/**
 * Records and restores the controllers that are enabled in the root cgroup of v2. runc enables all of them for its first container, and
 * nothing disables them again. All clusters on a host share one record, which a reboot removes together with the change.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const cgroupRoot = 'sys/fs/cgroup'
const controlFile = `${cgroupRoot}/cgroup.subtree_control`
const recordFile = 'run/quorate-root-controllers'

/** The files that hold a controller's settings, and the lines that they have by default. */
const defaults: readonly (readonly [file: RegExp, line: RegExp])[] = [
  [/^cpu\.max$/, /^max /],
  [/^cpuset\.(cpus|mems)$|^io\.latency$/, /^$/],
  [/\.weight$/, /^(default )?100$/],
  [/\.(min|low|idle)$/, /^0(\.00)?$/],
  // hugetlb prints a number near 2^63 for no limit.
  [/\.(max|high)$/, /^(\S+ )?((\w+=)?max ?)+$|^\d{19}$/],
]

/** Does nothing on cgroup v1, or if a record exists. `root` is the root of the file system. */
export function recordRootControllers(root = '/'): void {
  const enabled = read(join(root, controlFile))
  if (enabled !== undefined)
    tolerating(['EEXIST', 'EACCES', 'EROFS'], () => writeFileSync(join(root, recordFile), enabled, { flag: 'wx', mode: 0o600 }))
}

/** Disables the controllers that the record lacks and that no cgroup uses. While local clusters run, it leaves that to the last one. */
export function restoreRootControllers(root = '/'): void {
  const before = read(join(root, recordFile))?.split(' ')
  if (before === undefined) return
  const groups = list(join(root, cgroupRoot))
  if (groups.some((name) => name.startsWith('quorate-'))) return
  for (const controller of read(join(root, controlFile))?.match(/\S+/g) ?? []) {
    if (before.includes(controller) || groups.some((name) => hasSettings(join(root, cgroupRoot, name), controller))) continue
    // The kernel protects only a controller that a top-level cgroup passes on, as a systemd slice does for its units.
    tolerating(['EBUSY'], () => writeFileSync(join(root, controlFile), `-${controller}\n`, { flag: 'a' }))
  }
  // If the host is also a node, its reset needs the record.
  if (!groups.some((name) => name.startsWith('kubepods'))) rmSync(join(root, recordFile), { force: true })
}

function hasSettings(group: string, controller: string): boolean {
  return list(group).some((name) => {
    const usual = name.startsWith(`${controller}.`) && defaults.find(([file]) => file.test(name))?.[1]
    return usual && (read(join(group, name)) ?? '').split('\n').some((line) => line !== '' && !usual.test(line))
  })
}

function read(file: string): string | undefined {
  return tolerating(['ENOENT', 'ENODEV', 'EACCES'], () => readFileSync(file, 'utf8').trim())
}

function list(directory: string): string[] {
  return tolerating(['ENOENT', 'ENOTDIR'], () => readdirSync(directory)) ?? []
}

function tolerating<T>(codes: readonly string[], operation: () => T): T | undefined {
  try {
    return operation()
  } catch (error) {
    if (codes.includes((error as NodeJS.ErrnoException).code ?? '')) return undefined
    throw error
  }
}
