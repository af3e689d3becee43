import type { Check } from '../findings/check.js'
import { components, sharedParts } from './components.js'
import { controlPlaneChecks } from './control-plane/checks.js'
import type { Hosts } from './host.js'
import { machines } from './machines.js'
import { nodeDifferences } from './differences/node-differences.js'
import { certificates } from './pki/certificates.js'
import { encryption } from './pki/encryption.js'
import { renewal } from './pki/renewal.js'
import { networkChecks } from './network/checks.js'
import { workerChecks } from './worker/checks.js'

/** The checks of the hosts that the doctor can inspect. */
export const hostChecks: readonly Check<Hosts>[] = [
  machines,
  sharedParts,
  ...controlPlaneChecks,
  components,
  certificates,
  renewal,
  encryption,
  ...workerChecks,
  ...networkChecks,
  nodeDifferences,
]
