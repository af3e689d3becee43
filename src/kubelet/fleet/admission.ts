/** The admission checks for which a real kubelet consults its host and its configuration. */
import type { Node, Pod } from '../../api/types/core-v1.js'
import { pressureRejection } from '../eviction/eviction-manager.js'
import { adoptedStates } from '../nodes/adopted-status.js'
import { supplementalGroupsFailure } from '../pods/admission.js'
import type { PodFailure } from '../pods/status.js'
import { namespacedSysctls, sysctlFailure } from '../pods/sysctls.js'

export interface AdmissionSettings {
  /** If true, pods start although a ConfigMap, Secret or key is missing, and may set unsafe sysctls. Helm tests succeed. */
  readonly permissive?: boolean
  /** The unsafe sysctls that the nodes without a list of their own allow. */
  readonly allowedUnsafeSysctls?: readonly string[]
}

/** Returns the unsafe sysctls that a node allows, if it has a list of its own. */
type OwnSysctls = (node: string) => readonly string[] | undefined

export class FleetAdmission {
  readonly #alwaysAllowed: readonly string[]
  readonly #defaultSysctls: readonly string[]
  readonly #ownSysctls: OwnSysctls

  constructor({ permissive, allowedUnsafeSysctls }: AdmissionSettings, ownSysctls: OwnSysctls) {
    this.#alwaysAllowed = permissive ? namespacedSysctls : []
    this.#defaultSysctls = allowedUnsafeSysctls ?? []
    this.#ownSysctls = ownSysctls
  }

  /** Returns the reason to reject a pod, if any. In a copy, every node also allows `sourceSysctls`. */
  failure(pod: Pod, node: Node | undefined, sourceSysctls: readonly string[] = []): PodFailure | undefined {
    const sysctls = this.#ownSysctls(pod.spec?.nodeName ?? '') ?? this.#defaultSysctls
    const pressures = node ? adoptedStates(node).filter(({ type, status }) => type !== 'Ready' && status === 'True') : []
    return (
      pressureRejection(pod, new Set(pressures.map(({ type }) => type))) ??
      sysctlFailure(pod, [...this.#alwaysAllowed, ...sourceSysctls, ...sysctls]) ??
      (node?.status?.features && supplementalGroupsFailure(pod, node.status))
    )
  }
}
