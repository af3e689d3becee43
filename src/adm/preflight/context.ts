import type { IpFamily } from '../../api/ip.js'
import type { NodeRegistration } from '../config/types.js'
import type { CheckedMachine } from './machine.js'

export interface PreflightContext {
  readonly machine: CheckedMachine
  readonly node: NodeRegistration
  /** The IP families that the cluster is known to use. Defaults to IPv4. */
  readonly families?: ReadonlySet<IpFamily>
  /** Whether the cluster uses the built-in pod network. It is undefined on a joining node that cannot find out. */
  readonly builtInNetwork?: boolean | undefined
  readonly podSubnet?: string | undefined
}
