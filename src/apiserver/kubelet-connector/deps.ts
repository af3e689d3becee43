import type { Random } from '../../base/random.js'
import type { ServerAccess } from '../access.js'
import type { Dialer } from './dial.js'

export interface ConnectorDeps {
  readonly random: Random
  readonly access: ServerAccess
  readonly dialer: Dialer
  readonly preferredAddressTypes: readonly string[]
}
