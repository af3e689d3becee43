/** Explains the exit code of a container. */
import type { Event } from '../../../api/types/core-v1.js'
import { probeError } from './containers.js'
import { probeRemedy } from '../../errors/probe-remedy.js'

/** The conventional meanings of exit codes in a shell. A code above 128 stands for a signal. */
export const exitCodes: Readonly<Record<number, string>> = {
  126: 'command is not executable or permission was denied',
  127: 'command not found',
  132: 'SIGILL: illegal CPU instruction',
  134: 'SIGABRT: aborted, for example after a failed assertion',
  135: 'SIGBUS: invalid memory access',
  136: 'SIGFPE: arithmetic error, such as division by zero',
  137: 'SIGKILL: killed by another process',
  139: 'SIGSEGV: segmentation fault',
  143: 'SIGTERM: terminated by another process',
}

const steps: Readonly<Record<number, string>> = {
  126: 'Make the file executable with "chmod 755" in the Dockerfile, or with defaultMode: 0755 on its ConfigMap volume.',
  127: "Correct the container's command, or add the program or its library to the image. A script also fails like this with Windows line endings.",
  132: 'Use an image that is built for older CPUs. If the node is a virtual machine, pass the CPU type of its host through to it.',
  135: 'If it uses huge pages, turn them off or request them in its resources. If it uses /dev/shm, mount an emptyDir with medium: Memory there.',
  137: 'The usual reasons are a lack of memory and a failed liveness probe. Raise resources.limits.memory, or allow more time with a startupProbe.',
  139: "That is a bug in the program or in a native library. Use another version, or an image for the node's CPU and C library.",
  143: 'The usual reason is a failed liveness probe. Correct the probe, or allow more time with a startupProbe.',
}

/** Returns the step that usually fixes such an exit. Events are rate limited, so a probe's failures can be there without its kill. */
export function exitStep(exitCode: number, events: readonly Event[]): string | undefined {
  const probe = (['Liveness', 'Startup'] as const).find((kind) => probeError(events, kind) !== undefined)
  if (!probe || (exitCode !== 137 && exitCode !== 143)) return steps[exitCode]
  const remedy = probeRemedy(probe, probeError(events, probe) ?? '') ?? 'Correct the probe, or allow the application more time to start.'
  return `Its ${probe.toLowerCase()} probe fails, so the kubelet probably kills it. ${remedy}`
}
