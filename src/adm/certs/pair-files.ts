/** Writes a certificate and its key, which are two files, so that an interruption between the two can be repaired. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import type { KeyPair } from '../../pki/certificates.js'
import type { NodeFiles } from '../machine/node-files.js'

/** As in kubeadm, certificates are world-readable, and only root can read keys. */
export const certificateMode = 0o644

/** Writes `base`.crt and `base`.key. */
export function writePair(files: NodeFiles, base: string, { cert, key }: KeyPair): void {
  files.write(`${base}.pending`, cert)
  // The key is written first, because a certificate without a key would look like an external CA.
  files.write(`${base}.key`, key)
  files.write(`${base}.crt`, cert, certificateMode)
  files.remove(`${base}.pending`)
}

/** Completes an interrupted `writePair` that had written the key, and discards one that had not. */
export function repairPair(files: NodeFiles, base: string): void {
  const cert = files.read(`${base}.pending`)
  if (cert === undefined) return
  const key = files.read(`${base}.key`)
  if (key !== undefined && new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)))
    files.write(`${base}.crt`, cert, certificateMode)
  files.remove(`${base}.pending`)
}
