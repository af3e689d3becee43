/** Explains why the runtime could not start a container or the kubelet killed it immediately, from their wrapped error messages. */
import type { Container } from '../../../api/types/core-v1.js'
import { clipped } from '../../text.js'
import { handlerText } from './containers.js'
import type { CrashCause } from './crash-cause.js'

const says = 'cannot start'

export function startFailure({ image, command }: Container, message: string): CrashCause {
  // The innermost error has the cause.
  const why = message
    .replace(/^.*(?:unable to start container process|error during container init): /s, '')
    .replace(/: unknown$| \(pod: .*\)$/, '')
  const [, path, reason] = /^error mounting "[^"]*" to rootfs at "([^"]+)".*: (.+)$/s.exec(why) ?? []
  if (path)
    return {
      says,
      why: `the mount at mountPath ${path} failed: ${reason}`,
      because: [],
      remedy: 'Correct mountPath and subPath. You cannot mount a file over a directory, or a directory over a file.',
    }
  const common = { says, why: clipped(why) || 'the container runtime reported no reason', because: [] }
  if (/non-?root/i.test(why))
    return {
      ...common,
      why: `${common.why} (its securityContext needs a runAsUser other than 0)`,
      remedy: 'Set securityContext.runAsUser to a nonzero UID that the image can run as.',
    }
  if (/chdir to cwd/.test(why)) return { ...common, says: `${says} in its workingDir`, remedy: 'Correct workingDir.' }
  const isCommand = /executable file not found|no such file or directory|permission denied|no command specified/i.test(why)
  return {
    ...common,
    ...(isCommand ? { why: `${common.why} (${command ? 'its command' : 'the default command'} in image ${image})` } : {}),
    remedy: isCommand
      ? "Check that the container's command and args match an executable in the image. Some images have no shell."
      : 'Fix the error that the container runtime reports, either in the container spec or on the node.',
  }
}

/** `message` comes from the kubelet, which retains the hook's output only until it restarts the container. */
export function hookFailure({ lifecycle }: Container, message: string): CrashCause {
  const [, error, output] = / failed - error: (.*?)(?:, message: "(.*)")?$/s.exec(message) ?? []
  const said = output?.replaceAll('\\n', ' ').trim() || error
  const hook = lifecycle?.postStart
  return {
    says: `is killed because its postStart hook${hook ? ` (${handlerText(hook)})` : ''} fails`,
    why: said && clipped(said),
    remedy: 'Fix the lifecycle.postStart hook or its dependencies.',
  }
}
