import { pemBlocks } from '../../../base/pem.js'
import { notAfterMsOf } from '../../../pki/signing-requests.js'

/** Returns the problem with a caBundle (base64-encoded PEM), or undefined if none is apparent. */
export function caBundleProblem(caBundle: string | undefined, nowMs: number): string | undefined {
  if (!caBundle) return 'its caBundle is empty, so the API server does not trust its certificate'
  const ends = pemBlocks(Buffer.from(caBundle, 'base64').toString()).flatMap(({ der }) => notAfterMsOf(der) ?? [])
  if (ends.length === 0) return 'its caBundle contains no certificate'
  const lastMs = Math.max(...ends)
  return lastMs < nowMs ? `its caBundle expired on ${new Date(lastMs).toISOString().slice(0, 10)}` : undefined
}
