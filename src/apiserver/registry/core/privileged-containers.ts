/**
 * The validation that --allow-privileged=false adds to pods and pod templates. Unlike Kubernetes, it exempts Quorate's
 * kube-proxy and pod network in kube-system, so that a cluster with the flag still has a network.
 */
import { everyContainer } from '../../../api/validation/core/pod-spec.js'
import type { FieldErrors } from '../../../api/validation/field-errors.js'
import type { Strategy } from '../strategy.js'
import { runsOnlyAddOn } from './add-on-containers.js'
import { type CheckedSpec, withPodSpecCheck } from './pod-spec-check.js'

/** Returns the strategies with rules that also reject privileged and HostProcess containers. */
export function forbidPrivileged(strategies: ReadonlyMap<string, Strategy>): ReadonlyMap<string, Strategy> {
  return withPodSpecCheck(strategies, check)
}

function check(errors: FieldErrors, { object, path, spec }: CheckedSpec): void {
  let hasHostProcess = false
  for (const [container, at] of everyContainer(path, spec)) {
    const { securityContext } = container
    const isAddOn = object.metadata.namespace === 'kube-system' && runsOnlyAddOn(container, spec)
    if (securityContext?.privileged && !isAddOn) errors.forbidden(`${at}.securityContext.privileged`, 'disallowed by cluster policy')
    if (securityContext?.windowsOptions?.hostProcess ?? spec.securityContext?.windowsOptions?.hostProcess) hasHostProcess = true
  }
  if (hasHostProcess) errors.forbidden(path, 'hostProcess containers are disallowed by cluster policy')
}
