import type { AnyContainer } from '../../api/pods/containers.js'
import type { Pod } from '../../api/types/core-v1.js'
import { RuntimeError } from '../runtime.js'

/** Returns the error for a container that would violate `runAsNonRoot`. The image's user is a name or an ID, or undefined if unknown. */
export function nonRootError(
  { metadata, spec }: Pod,
  container: AnyContainer,
  imageUser: string | number | undefined,
): RuntimeError | undefined {
  if (!(container.securityContext?.runAsNonRoot ?? spec?.securityContext?.runAsNonRoot)) return undefined
  const { name = '', namespace = '', uid = '' } = metadata
  const error = (why: string): RuntimeError =>
    new RuntimeError('CreateContainerConfigError', `${why} (pod: "${name}_${namespace}(${uid})", container: ${container.name})`)
  const user = container.securityContext?.runAsUser ?? spec?.securityContext?.runAsUser
  if (user !== undefined) return user === 0 ? error("container's runAsUser breaks non-root policy") : undefined
  if (typeof imageUser === 'string')
    return error(`container has runAsNonRoot and image has non-numeric user (${imageUser}), cannot verify user is non-root`)
  return imageUser === 0 ? error('container has runAsNonRoot and image will run as root') : undefined
}
