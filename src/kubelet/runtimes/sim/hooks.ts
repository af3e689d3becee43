/** Simulates the lifecycle hooks of a container. Only `sleep` needs no code, so annotations supply the duration and outcome of the others. */
import type { Container, LifecycleHandler } from '../../../api/types/core-v1.js'
import { findPort, portNotFound } from '../../pods/containers.js'

export interface HookScript {
  readonly durationMs: number
  /** The reason that the hook fails after that time. It is undefined if the hook succeeds. */
  readonly error: string | undefined
}

/** `scripted` has the values from the annotations. */
export function hookOf(
  container: Container,
  handler: LifecycleHandler,
  scripted: { durationMs: number | undefined; error: string | undefined },
): HookScript {
  const error = certainError(container, handler)
  if (error) return { durationMs: 0, error }
  return { durationMs: scripted.durationMs ?? (handler.sleep?.seconds ?? 0) * 1_000, error: scripted.error }
}

/** A real kubelet fails these hooks whatever the container does. */
function certainError(container: Container, { httpGet, tcpSocket }: LifecycleHandler): string | undefined {
  if (tcpSocket) return 'invalid handler: tcpSocket is not supported in lifecycle hooks'
  return httpGet && findPort(container, httpGet.port) === undefined ? portNotFound(httpGet.port) : undefined
}

/** The minimum time between the signal and the kill, even if a preStop hook has used up the grace period. */
export const leastGraceMs = 2_000
