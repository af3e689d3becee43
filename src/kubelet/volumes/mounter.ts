import { readFile, realpath } from 'node:fs/promises'
import { type MountPoint, parseMountInfo } from '../../base/mount-info.js'
import { execFile } from '../../base/node/child-process.js'
import { scaled } from '../../base/timeout-scale.js'

/**
 * Runs the host's mount and umount, and reads the mount table from the kernel each time. If the kubelet's root directory is a symbolic
 * link, mount points under it are reported with the link's path.
 */
export interface Mounter {
  mount(request: MountRequest): Promise<void>
  /** Succeeds if nothing is mounted at the target. */
  unmount(target: string): Promise<void>
  mounts(): Promise<readonly MountPoint[]>
}

export interface MountRequest {
  /** The source is "tmpfs", a device, a directory to bind-mount or "server:/path". A remount has none. */
  readonly source?: string
  readonly target: string
  readonly type?: string
  readonly options?: readonly string[]
  /** Passes the source without canonicalizing it, so that a descriptor under /proc is not resolved again. */
  readonly exactSource?: boolean
}

export function systemMounter(rootDir: string): Mounter {
  const mounts = async () => {
    const [text, real] = await Promise.all([readFile('/proc/self/mountinfo', 'utf8'), realpath(rootDir).catch(() => rootDir)])
    const points = parseMountInfo(text)
    if (real === rootDir) return points
    return points.map((point) => (point.path.startsWith(`${real}/`) ? { ...point, path: rootDir + point.path.slice(real.length) } : point))
  }
  return {
    async mount({ source, target, type, options = [], exactSource }) {
      const flags = [...(exactSource ? ['--no-canonicalize'] : []), ...(type ? ['-t', type] : [])]
      // The kernel applies a bind mount's other options only on a remount.
      const isBind = options.includes('bind') || options.includes('rbind')
      const rest = options.filter((option) => option !== 'bind' && option !== 'rbind')
      const paths = source === undefined ? [target] : [source, target]
      if (!isBind) return run('mount', [...flags, ...(options.length > 0 ? ['-o', options.join(',')] : []), ...paths])
      await run('mount', [...flags, '-o', options.includes('rbind') ? 'rbind' : 'bind', ...paths])
      if (rest.length > 0) await run('mount', ['-o', ['remount', 'bind', ...rest].join(','), target])
    },
    async unmount(target) {
      // Run umount once per stacked mount, and not at all for a plain directory.
      for (const { path } of await mounts()) if (path === target) await unmountOne(target)
    },
    mounts,
  }
}

async function unmountOne(target: string): Promise<void> {
  try {
    await run('umount', [target])
  } catch (error) {
    const message = (error as Error).message
    if (/not mounted|no mount point|not found|No such file/i.test(message)) return
    // Unmount lazily if a file is still open or the server is unreachable.
    if (!/busy|stale/i.test(message)) throw error
    await run('umount', ['-l', target])
  }
}

function run(command: string, args: readonly string[]): Promise<void> {
  return new Promise((resolve, reject) => {
    // Use the C locale, because the error messages are parsed.
    execFile(command, args, { env: { ...process.env, LC_ALL: 'C' }, timeout: scaled(120_000) }, (error, stdout, stderr) => {
      if (!error) return resolve()
      const output = `${stdout}${stderr}`.trim()
      const status = typeof error.code === 'number' ? `exit status ${error.code}` : error.message
      const words =
        command === 'mount'
          ? [`mount failed: ${status}`, `Mounting command: ${command}`, `Mounting arguments: ${args.join(' ')}`]
          : [`unmount failed: ${status}`, `Unmounting arguments: ${args.join(' ')}`]
      reject(new Error([...words, `Output: ${output}`].join('\n')))
    })
  })
}

/** Keeps a tmpfs out of swap where it can (KEP-2400). Kernels before 6.4 and user namespaces reject the option. */
export function mountWithoutSwap(mounter: Mounter, request: MountRequest): Promise<void> {
  if (request.type !== 'tmpfs') return mounter.mount(request)
  return mounter.mount({ ...request, options: [...(request.options ?? []), 'noswap'] }).catch(() => mounter.mount(request))
}
