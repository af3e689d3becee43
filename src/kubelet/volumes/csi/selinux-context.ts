/** Computes the SELinux context with which a CSI volume is mounted instead of being relabeled (KEP-1710). */
import { allContainers } from '../../../api/pods/containers.js'
import type { Pod, SELinuxOptions } from '../../../api/types/core-v1.js'

/** Returns the context for the containers that mount the volume, or '' if the runtime must relabel it. Throws if their labels differ. */
export function mountContext({ spec }: Pod, volumeName: string): string {
  const shared = spec?.securityContext
  if (shared?.seLinuxChangePolicy === 'Recursive') return ''
  const users = allContainers(spec).filter(({ volumeMounts }) => volumeMounts?.some(({ name }) => name === volumeName))
  const options = users.flatMap(({ securityContext }) => securityContext?.seLinuxOptions ?? shared?.seLinuxOptions ?? [])
  const [context = '', ...others] = new Set(options.map(fileContext))
  if (others.length > 0) throw new Error(`volume ${volumeName} is used with multiple SELinux labels: ${[context, ...others].join(', ')}`)
  return context
}

/** Without a level, the runtime chooses one later. The role and type are those that the container policy gives to files. */
function fileContext({ user, level }: SELinuxOptions): string {
  const context = level ? `${user || 'system_u'}:object_r:container_file_t:${level}` : ''
  // The context becomes a quoted mount option, which a pod must not be able to extend.
  if (!/^[\w:,.-]*$/.test(context)) throw new Error(`${JSON.stringify(context)} is not a valid SELinux label`)
  return context
}
