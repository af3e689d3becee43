/** Decides whether an exited container restarts, based on its restart rules, its policy and the pod's policy (KEP-753, KEP-5307). */
import type { Container, PodSpec } from '../types/core-v1.js'

/** Returns the first restart rule that matches the exit code. */
function ruleFor({ restartPolicyRules = [] }: Container, exitCode: number) {
  return restartPolicyRules.find(({ exitCodes }) => {
    const isListed = exitCodes?.values?.includes(exitCode) ?? false
    return exitCodes?.operator === 'In' ? isListed : exitCodes?.operator === 'NotIn' && !isListed
  })
}

/** Returns whether one of the container's restart rules matches the exit code. */
export function isRestartedByRule(container: Container, exitCode: number): boolean {
  return ruleFor(container, exitCode) !== undefined
}

/** Returns whether this exit code restarts all containers of the pod (KEP-5532). */
export function restartsAll(container: Container, exitCode: number): boolean {
  return ruleFor(container, exitCode)?.action === 'RestartAllContainers'
}

export function isRestarted(spec: PodSpec | undefined, container: Container, exitCode: number): boolean {
  if (isRestartedByRule(container, exitCode)) return true
  const policy = container.restartPolicy ?? spec?.restartPolicy ?? 'Always'
  return policy === 'Always' || (policy === 'OnFailure' && exitCode !== 0)
}

/** Returns whether any container has a RestartAllContainers rule (KEP-5532). */
export function mayRestartAll({ containers, initContainers = [] }: PodSpec): boolean {
  return [...(containers ?? []), ...initContainers].some(({ restartPolicyRules = [] }) =>
    restartPolicyRules.some(({ action }) => action === 'RestartAllContainers'),
  )
}
