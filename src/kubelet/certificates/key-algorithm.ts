/** The values of clientCertificateKeyAlgorithm and serverCertificateKeyAlgorithm. */
import type { KeyAlgorithm } from '../../pki/key-pool.js'

export const implementedAlgorithms: readonly KeyAlgorithm[] = ['ECDSA-P256', 'ECDSA-P384', 'RSA-2048', 'RSA-3072', 'RSA-4096']
/** Kubernetes also accepts these. */
export const mlDsaAlgorithms: readonly string[] = ['ML-DSA-44', 'ML-DSA-65', 'ML-DSA-87']

/** Returns the algorithm that a field names, or undefined if the kubelet does not implement it. */
export function keyAlgorithmOf(name: string): KeyAlgorithm | undefined {
  return implementedAlgorithms.find((algorithm) => algorithm === name)
}
