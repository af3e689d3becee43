/** Why the runtime could not start a container, or the kubelet ended it at once: from their messages, which tell every layer. */
import type { Container } from '../../../api/types/core-v1.js'
import { clipped } from '../../text.js'
import { handlerText } from './containers.js'
import type { CrashFault } from './crash-fault.js'

const says = 'cannot be started'

export function startFault(message: string): CrashFault {
  // The last layer knows.
  const why = message
    .replace(/^.*(?:unable to start container process|error during container init): /s, '')
    .replace(/: unknown$| \(pod: .*\)$/, '')
  const [, path, reason] = /^error mounting "[^"]*" to rootfs at "([^"]+)".*: (.+)$/s.exec(why) ?? []
  if (path)
    return {
      says,
      why: `nothing can be mounted at ${path}: ${reason}`,
      because: [],
      remedy: 'Correct mountPath and subPath: a file is mounted over a file or nothing, a directory over a directory.',
    }
  const common = { says, why: clipped(why) || 'the runtime does not say why', because: [] }
  if (/non-?root/i.test(why)) return { ...common, remedy: 'Set securityContext.runAsUser to a number above 0 that the image can run as.' }
  const isCommand = /executable file not found|no such file or directory|permission denied|no command specified/i.test(why)
  return {
    ...common,
    remedy: isCommand
      ? 'Compare command and args of the container with what its image has; a shell may be missing there, too.'
      : 'See the message of the container runtime above; what it names is in the spec of the container or on the node.',
  }
}

/** `message`: of the kubelet, which keeps the hook's own words only until it starts the container again. */
export function hookFault({ lifecycle }: Container, message: string): CrashFault {
  const [, error, output] = / failed - error: (.*?)(?:, message: "(.*)")?$/s.exec(message) ?? []
  const said = output?.replaceAll('\\n', ' ').trim() || error
  const hook = lifecycle?.postStart
  return {
    says: `is killed since its postStart hook fails${hook ? ` (${handlerText(hook)})` : ''}`,
    why: said && clipped(said),
    remedy: 'Mend lifecycle.postStart, or what it needs.',
  }
}
