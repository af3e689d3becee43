/** NetworkConfiguration: the settings of the built-in pod network. It is a separate document, so that kubeadm can still read its own. */
import type { Shape } from '../../api/codec/config-shape.js'
import type { FieldError } from '../../api/status.js'
import { type Backend, backends, isBackend } from '../../network/routes/plan.js'
import { wrong } from './rules.js'

export const networkApiVersion = 'quorate.dev/v1alpha1'
export const networkKind = 'NetworkConfiguration'

export interface NetworkConfiguration {
  /** Leaves out the built-in pod network, so that the administrator can install another one. */
  readonly disabled?: boolean
  /** How pod traffic reaches other nodes. If it is unset, an existing cluster keeps its backend and a new one gets `defaultBackend`. */
  readonly backend?: Backend
}

/** Most cloud networks drop packets that have pod addresses, so only an overlay works everywhere. */
export const defaultBackend: Backend = 'vxlan'

export const networkShape: Shape = { fields: { apiVersion: 'string', kind: 'string', disabled: 'boolean', backend: 'string' } }

export function validateNetwork({ backend, disabled }: { readonly backend?: unknown; readonly disabled?: unknown }): FieldError[] {
  if (backend === undefined) return []
  if (disabled === true) return [wrong('backend', backend, 'must not be set if the built-in pod network is disabled (--no-pod-network)')]
  return isBackend(backend) ? [] : [wrong('backend', backend, `must be one of ${backends.join(', ')}`)]
}
