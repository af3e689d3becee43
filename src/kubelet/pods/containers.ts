import { initAndRegularContainers } from '../../api/pods/containers.js'
import { isRestarted, isRestartedByRule, restartsAll } from '../../api/pods/restart.js'
import type { Container, Pod } from '../../api/types/core-v1.js'
import type { RuntimeContainer, RuntimePod } from '../runtime.js'

/** Container helpers that are shared by pod planning and status generation. */

/** Returns whether an init container is a sidecar (KEP-753). */
export function isSidecar(container: Container): boolean {
  return container.restartPolicy === 'Always'
}

/** Returns the latest attempt of a container. */
export function currentAttempt(runtime: RuntimePod | undefined, name: string): RuntimeContainer | undefined {
  return runtime?.containers.findLast((container) => container.name === name)
}

/** The attempt before the current one. */
export function previousAttempt(runtime: RuntimePod | undefined, name: string): RuntimeContainer | undefined {
  const current = currentAttempt(runtime, name)
  return runtime?.containers.findLast((container) => container.name === name && container !== current)
}

export function isActive(container: RuntimeContainer | undefined): boolean {
  return container !== undefined && container.state !== 'exited'
}

/** Returns whether an app container has started in the current sandbox, after which init containers do not run again. */
export function mainStageEntered(pod: Pod, runtime: RuntimePod | undefined): boolean {
  const current = (pod.spec?.containers ?? []).map(({ name }) => currentAttempt(runtime, name))
  return current.some((attempt) => attempt !== undefined && !attempt.earlierSandbox)
}

/** Returns the ephemeral containers (KEP-277), typed as ordinary containers. They are never restarted. */
export function ephemeralContainers({ spec }: Pod): readonly Container[] {
  return (spec?.ephemeralContainers ?? []) as readonly Container[]
}

/** Whether a container of this pod runs again after an exit with `exitCode` (KEP-753 for sidecars, KEP-5307 for own policies). */
export function restartsAfter(pod: Pod, container: Container, exitCode: number, init: boolean): boolean {
  // An init container that succeeded restarts only if it is a sidecar or a rule requires it.
  if (exitCode === 0 && init && !isSidecar(container)) return isRestartedByRule(container, exitCode)
  return isRestarted(pod.spec, container, exitCode)
}

/** Returns the containers whose exit triggers a pending restart of all containers, including init containers (KEP-5532). */
export function restartSources({ spec }: Pod, runtime: RuntimePod | undefined): Container[] {
  return initAndRegularContainers(spec).filter((container) => {
    if (!container.restartPolicyRules) return false
    const current = currentAttempt(runtime, container.name)
    return current?.state === 'exited' && !current.earlierSandbox && restartsAll(container, current.exitCode ?? 0)
  })
}

export function isTerminalPhase(phase: string | undefined): boolean {
  return phase === 'Succeeded' || phase === 'Failed'
}

/** Returns the number of a probe's or hook's port, or undefined if the container has no port with that name. */
export function findPort({ ports }: Pick<Container, 'ports'>, port: number | string): number | undefined {
  return typeof port === 'number' ? port : ports?.find(({ name }) => name === port)?.containerPort
}

/** Returns the error of a probe or hook for which `findPort` finds no port. */
export function portNotFound(port: number | string): string {
  return `port "${port}" not found`
}
