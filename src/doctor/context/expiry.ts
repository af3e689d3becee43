/** A certificate expires with time, so a change that merely came before the error is not to blame for it. */
import type { Change } from '../findings/change.js'
import { type Difference, leavesOf, stepName } from '../findings/differences.js'

const expired = /certificate (?:has )?expired|CertificateExpired/i
const tlsSetting = /cert|tls|ssl|trust|verif|secure/i
/** Matches an address, a path or a whole file, any of which could select another server or certificate. */
const selecting = /\w[.:/]{1,3}\w|\n/

function isPlainText({ path, after }: Difference, error: string): boolean {
  return typeof after === 'string' && !selecting.test(after) && !error.includes(after) && !tlsSetting.test(path.map(stepName).join())
}

/** Returns whether the error is an expired certificate, and the change has only set plain text in a ConfigMap. */
export function isClearedByExpiry({ subject, differences }: Change, error: string): boolean {
  const fields = differences.flatMap(leavesOf)
  return subject.kind === 'ConfigMap' && fields.length > 0 && expired.test(error) && fields.every((each) => isPlainText(each, error))
}
