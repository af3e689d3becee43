/** NetworkConfiguration: the settings of the built-in pod network. It is a separate document, so that kubeadm can still read its own. */
import type { Shape } from '../../api/codec/config-shape.js'
import type { FieldError } from '../../api/status.js'
import { type Backend, backends, isBackend } from '../../network/routes/plan.js'
import { wrong } from './rules.js'

export const networkApiVersion = 'quorate.dev/v1alpha1'
export const networkKind = 'NetworkConfiguration'

export interface NetworkConfiguration {
  /** How pod traffic reaches other nodes. If it is unset, an existing cluster keeps its backend and a new one gets `defaultBackend`. */
  readonly backend?: Backend
}

/** Most cloud networks drop packets that have pod addresses, so only an overlay works everywhere. */
export const defaultBackend: Backend = 'vxlan'

export const networkShape: Shape = { fields: { apiVersion: 'string', kind: 'string', backend: 'string' } }

export function networkFaults({ backend }: { readonly backend?: unknown }): FieldError[] {
  return backend === undefined || isBackend(backend) ? [] : [wrong('backend', backend, `must be one of ${backends.join(', ')}`)]
}
