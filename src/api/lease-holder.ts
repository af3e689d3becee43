import type { Lease } from './types/coordination-v1.js'

/** Returns the hostname of a leader, which is the name of its node or its pod. By convention, an identity is HOSTNAME_SUFFIX. */
export function holderHostname(lease: Lease | undefined): string | undefined {
  return lease?.spec?.holderIdentity?.split('_')[0]
}
