import { constants } from 'node:fs'
import { chmod, type FileHandle, mkdir, open, realpath, rmdir, stat, unlink, writeFile } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import type { Mounter } from '../mounter.js'

/**
 * Bind-mounts a subPath safely (CVE-2017-1002101, CVE-2021-25741). A container can add symbolic links to the volume at any time, so a
 * checked path is never resolved again. Each component is opened without following links, and the final descriptor is mounted in a
 * directory that the kubelet owns.
 */
export interface SubPathRequest {
  /** The root of the volume. */
  readonly volume: string
  readonly subPath: string
  /** The mount point, volume-subpaths/VOLUME/CONTAINER/INDEX in the pod's directory. */
  readonly target: string
  readonly mounter: Mounter
}

/** Linux's O_PATH, which Node does not export. It opens a path without needing read permission. */
export const pathOnly = 0o10000000
const step = pathOnly | constants.O_NOFOLLOW | constants.O_DIRECTORY

export async function bindSubPath({ volume, subPath, target, mounter }: SubPathRequest): Promise<string> {
  checkText(subPath)
  const handle = await openInside(await realpath(volume), subPath, { create: true })
  try {
    const source = `/proc/${process.pid}/fd/${handle.fd}`
    const wanted = await handle.stat()
    // After a restart, reuse the existing mount if it refers to the same file.
    const points = (await mounter.mounts()).filter(({ path }) => path === target)
    if (points.length > 0) {
      const bound = await stat(target).catch(() => undefined)
      if (bound?.ino === wanted.ino && bound.dev === wanted.dev) return target
      await mounter.unmount(target)
    }
    await mkdir(dirname(target), { recursive: true, mode: 0o750 })
    if (wanted.isDirectory()) await mkdir(target, { recursive: true, mode: 0o750 })
    else await writeFile(target, '', { flag: 'a', mode: 0o640 })
    await mounter.mount({ source, target, options: ['bind'], exactSource: true })
    return target
  } finally {
    await handle.close()
  }
}

/** Returns the subPath itself, and creates it if it is missing. Host processes need no link check, because they can follow any link. */
export async function placeOfSubPath(volume: string, subPath: string): Promise<string> {
  checkText(subPath)
  const place = join(volume, subPath)
  await stat(place).catch(() => mkdir(place, { recursive: true, mode: 0o750 }))
  return place
}

function checkText(subPath: string): void {
  if (subPath.startsWith('/')) throw new Error(`error SubPath \`${subPath}\` must not be an absolute path`)
  if (subPath.split('/').includes('..')) throw new Error(`unable to provision SubPath \`${subPath}\`: must not contain '..'`)
}

/** Opens a path under `base` with O_PATH, and creates missing directories if `create` is true. Links must stay inside `base`. */
export async function openInside(base: string, subPath: string, { create }: { readonly create: boolean }): Promise<FileHandle> {
  const { prefix, missing } = await existingPrefix(
    base,
    subPath.split('/').filter((part) => part !== '' && part !== '.'),
  )
  const inside = relative(base, prefix)
  if (inside === '..' || inside.startsWith('../')) throw new Error(`subpath "${subPath}" not within volume path ${base}`)
  const present = inside === '' ? [] : inside.split('/')
  let current = await open(base, step)
  const { mode } = await current.stat()
  try {
    for (const [index, part] of [...present, ...missing].entries()) {
      const path = `/proc/self/fd/${current.fd}/${part}`
      const isMissing = create && index >= present.length
      const isMade = isMissing && (await makeDirectory(path))
      const isLast = index === present.length + missing.length - 1
      const next = await open(path, isLast && !isMissing ? pathOnly | constants.O_NOFOLLOW : step)
      await current.close()
      current = next
      const found = await current.stat()
      // Copy the volume's mode regardless of the umask. Using the descriptor prevents a race with a swapped path.
      if (isMade) await chmod(`/proc/self/fd/${current.fd}`, mode & 0o7777)
      if (found.isSymbolicLink()) throw new Error(`subpath "${subPath}" changed to a symbolic link while it was being opened`)
    }
    return current
  } catch (error) {
    await current.close()
    throw error
  }
}

/** Returns false if another process has just created the directory. */
async function makeDirectory(path: string): Promise<boolean> {
  try {
    await mkdir(path)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    return false
  }
}

/** Returns the longest existing prefix with its links resolved, and the missing components. */
async function existingPrefix(base: string, parts: readonly string[]): Promise<{ prefix: string; missing: string[] }> {
  let prefix = base
  for (const [index, part] of parts.entries()) {
    const next = await realpath(`${prefix}/${part}`).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return undefined
      throw error
    })
    if (next === undefined) return { prefix, missing: parts.slice(index) as string[] }
    prefix = next
    const inside = relative(base, prefix)
    if (inside === '..' || inside.startsWith('../')) return { prefix, missing: [] }
  }
  return { prefix, missing: [] }
}

/** Unmounts a subPath and removes its mount point. */
export async function unbindSubPath(target: string, mounter: Mounter): Promise<void> {
  await mounter.unmount(target)
  await rmdir(target).catch(() => unlink(target).catch(() => undefined))
}
