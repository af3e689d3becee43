/** Checks the key with which kube-apiserver and kube-controller-manager sign ServiceAccount tokens. */
import { messageOf } from '../base/errors.js'
import { pemBlocks } from '../base/pem.js'
import { FlagError } from '../component-base/flags/flags.js'
import { isMlDsaKey, requireMlDsa } from '../pki/ml-dsa.js'

export const mlDsaTokenGate = 'ServiceAccountTokenMLDSA'

/** Throws FlagError for an ML-DSA key if its feature gate is off, or if Node.js lacks the algorithm. `pem` is the file that `flag` names. */
export function checkTokenSigningKey(flag: string, pem: string | undefined, isEnabled: (gate: string) => boolean): void {
  if (!pemBlocks(pem ?? '').some(({ der }) => isMlDsaKey(der))) return
  const failure = `cannot use the ML-DSA key of --${flag}`
  if (!isEnabled(mlDsaTokenGate))
    throw new FlagError(`${failure}: the feature gate ${mlDsaTokenGate} is off`, `Pass --feature-gates=${mlDsaTokenGate}=true.`)
  try {
    requireMlDsa()
  } catch (error) {
    throw new FlagError(`${failure}: ${messageOf(error)}`, 'Upgrade Node.js, or use an RSA or ECDSA key.')
  }
}
