/** The context that all phases of `upgrade` share. It extends the context of `init` for an existing node. */
import type { NodeChange } from '../../upgrade/change.js'
import type { InitContext } from '../init/context.js'

export interface UpgradeContext extends InitContext, Omit<NodeChange, 'endpoint'> {
  readonly isControlPlane: boolean
  /** --certificate-renewal */
  readonly renewsCertificates: boolean
  /** --etcd-upgrade */
  readonly changesEtcd: boolean
  /** Set by --force, which turns preflight errors such as version skew into warnings. */
  readonly force: boolean
  /** Returns true with --yes or --force, or if the user confirms the prompt. */
  confirmed(): Promise<boolean>
}
