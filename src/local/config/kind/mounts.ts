/** Converts the `extraMounts` of a kind configuration. As with Docker, a missing hostPath becomes an empty directory. */
import { existsSync, mkdirSync, realpathSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { basename, dirname, join, posix, resolve, sep } from 'node:path'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { isWithin } from '../../../base/is-within.js'
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import { ownDirectories } from '../../linux/container-host/boot-script.js'
import type { Mount } from '../layout/settings.js'
import type { KindMount } from './config-file.js'
import { noPrograms } from './impacts.js'
import type { Review } from './review.js'

const driveLetter = /^[a-z]:[/\\]/i
const propagations = new Map([
  ['None', []],
  ['HostToContainer', ['rslave']],
  ['Bidirectional', ['rshared']],
])

/** The kubelet reads these itself, so the API shows their effect even if no program runs. */
const kubeletFiles = ['/etc/kubernetes/manifests', '/var/lib/kubelet/config.yaml']

function targetOf({ containerPath = '' }: KindMount): string {
  return posix.normalize(containerPath).replace(/\/$/, '')
}

/** Rejects a mount that kind cannot create, and returns whether the mount is valid. */
function validateMount(mount: KindMount, field: string, review: Review): mount is KindMount & { readonly hostPath: string } {
  if (!mount.hostPath || !targetOf(mount).startsWith('/'))
    review.reject(field, 'must have a hostPath, and an absolute containerPath other than /')
  else if (!propagations.has(mount.propagation || 'None'))
    review.reject(`${field}.propagation`, 'must be None, HostToContainer or Bidirectional')
  else return true
  return false
}

/** Reports a mount of a simulated worker. */
export function reviewSimulatedMount(mount: KindMount, field: string, review: Review): [] {
  if (!validateMount(mount, field, review)) return []
  const isForKubelet = kubeletFiles.some((path) => isWithin(targetOf(mount), path))
  const reason = 'a simulated worker has no files. Use a lab (--driver docker) or --runtime cri'
  return review.ignore(field, reason, isForKubelet ? changesResult : noPrograms)
}

export function mountOf(mount: KindMount, field: string, review: Review): Mount | [] {
  if (!validateMount(mount, field, review)) return []
  const { hostPath, readOnly = false, ...options } = mount
  const target = targetOf(mount)
  if (review.hasEngine) {
    const source = engineSource(hostPath, review)
    if (`${source.replace(driveLetter, '')}${target}`.includes(':')) return review.reject(field, 'a path must not contain a colon')
    return { source, target, readOnly, ...volumeOptions(options) }
  }
  if (options.selinuxRelabel)
    review.ignore(`${field}.selinuxRelabel`, 'Quorate does not relabel files', { changesNoResult: 'SELinux does not confine these nodes' })
  if (options.propagation && options.propagation !== 'None')
    review.ignore(`${field}.propagation`, 'mounts are always private', review.capabilities.containers ? changesResult : noPrograms)
  if (review.runtime === 'process')
    review.ignore(field, 'pods of --runtime process see the files of this machine at their own paths', { chosenWith: '--runtime process' })
  const top = `/${target.split('/')[1]}`
  if (review.runtime === 'cri' && existsSync(top) && !ownDirectories.includes(top) && !existsSync(target))
    return review.ignore(
      field,
      `the node shares ${top} with this machine, so it cannot create ${target}. Use a path under /mnt`,
      changesResult,
    )
  const source = realPathOf(resolve(hostPath))
  if (!existsSync(source)) {
    if (review.capabilities.containers) review.missingDirectories.add(source)
    else
      review.ignore(`${field}.hostPath`, `${hostPath} does not exist, and is created only for nodes that run containers`, {
        changesNoResult: 'an empty directory would have no file for a component either',
      })
  }
  return { source, target, readOnly }
}

/**
 * Returns the path for a container engine. An absolute one stays as it is, also on Windows, because it may exist only in the engine's VM.
 * A missing directory among the user's own files is created here, because Docker would give it to root, and Podman would fail.
 */
function engineSource(hostPath: string, review: Review): string {
  const isAbsolute = hostPath.startsWith('/') || driveLetter.test(hostPath)
  const source = isAbsolute ? hostPath : resolve(hostPath)
  const isOwn = !isAbsolute || [homedir(), tmpdir(), process.cwd()].some((directory) => source.startsWith(directory + sep))
  if (isOwn && !existsSync(source)) review.missingDirectories.add(source)
  return source
}

function volumeOptions({ propagation, selinuxRelabel }: KindMount): Pick<Mount, 'options'> {
  const mode = propagations.get(propagation || 'None') ?? []
  const options = [...mode, ...(selinuxRelabel ? ['Z'] : [])]
  return options.length > 0 ? { options } : {}
}

/** Resolves the symbolic links in the part of a path that exists, so that the result stays the same once the rest is created. */
function realPathOf(path: string): string {
  if (existsSync(path)) return realpathSync(path)
  return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path))
}

/** Creates the missing source of a mount. Throws QuorateError BadConfig if it cannot. */
export function createMountSource(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true })
  } catch (error) {
    throw new QuorateError('BadConfig', `cannot create ${directory} for extraMounts: ${messageOf(error)}`, {
      cause: error,
      remedy: 'Create the file or directory yourself, or change the hostPath.',
    })
  }
}
