/** The admission checks for which a real kubelet consults its host and its configuration. A fleet has only the API objects. */
import type { Node, Pod } from '../../api/types/core-v1.js'
import { pressureRejection } from '../eviction/eviction-manager.js'
import { adoptedStates } from '../nodes/adopted-status.js'
import { supplementalGroupsFailure } from '../pods/admission.js'
import type { PodFailure } from '../pods/status.js'
import { namespacedSysctls, sysctlFailure } from '../pods/sysctls.js'

export class FleetAdmission {
  readonly #allowedSysctls: Set<string>

  constructor(permissive: boolean | undefined) {
    this.#allowedSysctls = new Set(permissive ? namespacedSysctls : [])
  }

  /** A running pod proves that the cluster's kubelets allow its sysctls, so its replacement must run too. */
  observed({ spec, status }: Pod): void {
    if (status?.phase === 'Running') for (const { name } of spec?.securityContext?.sysctls ?? []) this.#allowedSysctls.add(name)
  }

  /** Returns the reason to reject a pod, if any. */
  failure(pod: Pod, node: Node | undefined): PodFailure | undefined {
    const pressures = node ? adoptedStates(node).filter(({ type, status }) => type !== 'Ready' && status === 'True') : []
    return (
      pressureRejection(pod, new Set(pressures.map(({ type }) => type))) ??
      sysctlFailure(pod, [...this.#allowedSysctls]) ??
      (node?.status?.features && supplementalGroupsFailure(pod, node.status))
    )
  }
}
