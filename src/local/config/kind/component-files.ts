/** Validates the configuration files that a kind configuration mounts for the control plane components. */
import { existsSync } from 'node:fs'
import { posix } from 'node:path'
import { checkArgs, checkFlagFile } from '../../../component-base/components/check-args.js'
import { sourceThrough } from '../layout/mount-source.js'
import type { ClusterSettings, NodeSettings } from '../layout/settings.js'
import type { Review } from './review.js'

/** A file that does not come from the node's `extraMounts` is left to the component, which fails to start without it. */
export async function reviewComponentFiles(
  { components = {} }: ClusterSettings,
  { mounts = [] }: NodeSettings,
  review: Review,
): Promise<void> {
  for (const [component, { args = [], volumes = [] }] of mounts.length > 0 ? Object.entries(components) : []) {
    // Only the components of a lab run in containers.
    const inPod = review.capabilities.hosts
      ? volumes.map(({ hostPath, mountPath }) => ({ source: hostPath, target: posix.resolve(mountPath) }))
      : []
    const onMachine = (path: string): string | undefined => {
      const normalized = posix.normalize(path)
      return sourceThrough(sourceThrough(normalized, inPod) ?? normalized, mounts)
    }
    const { flags } = await checkArgs(component, args)
    for (const { name, value } of args) {
      const file = value.startsWith('/') ? onMachine(value) : undefined
      if (file === undefined || !existsSync(file)) continue
      const checked = await checkFlagFile(component, name, { flags, resolvePath: (path) => onMachine(path) ?? path })
      for (const error of checked?.errors ?? []) review.reject(`the files of ${component}`, error)
      for (const { setting, reason, impact } of checked?.ignored ?? []) review.ignore(setting, reason, impact)
    }
  }
}
