/** Validates the podCertificate source of a projected volume, and the parts that a PodCertificateRequest shares with it. */
import type { PodCertificateProjection } from '../../types/core-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { mustBeAnnotations, mustBeFreePath } from '../names.js'
import { validateSignerName } from './signer-name.js'

export const keyTypes: readonly string[] = ['RSA3072', 'RSA4096', 'ECDSAP256', 'ECDSAP384', 'ECDSAP521', 'ED25519']
/** The API server rejects these unless the feature gate PodCertificateMLDSA is on. */
export const mlDsaKeyTypes: readonly string[] = ['MLDSA44', 'MLDSA65', 'MLDSA87']
const daySeconds = 86_400
export const lifetimeSecondsMin = 3_600

/** Returns the longest lifetime that a pod can request. The signers of Kubernetes itself allow one day. */
export function lifetimeSecondsMax(signerName: string): number {
  return /^([^/]*\.)?kubernetes\.io(\/|$)/.test(signerName) ? daySeconds : 91 * daySeconds
}

export function validateUserAnnotations(errors: FieldErrors, path: string, annotations: Readonly<Record<string, string>> = {}): void {
  const { '': unnamed, ...named } = annotations
  if (unnamed !== undefined) errors.required(path)
  mustBeAnnotations(errors, path, named)
  for (const key of Object.keys(named)) {
    if (!key.includes('/')) errors.invalid(path, key, 'must be a domain-prefixed key (such as "acme.io/foo")')
  }
}

/** `claimFile` receives each file name, to detect conflicts with the other sources of the volume. */
export function validatePodCertificateProjection(
  errors: FieldErrors,
  path: string,
  source: PodCertificateProjection,
  claimFile: (file: string) => void,
): void {
  const { signerName = '', keyType = '', maxExpirationSeconds: seconds } = source
  validateSignerName(errors, `${path}.signerName`, signerName)
  validateUserAnnotations(errors, `${path}.userAnnotations`, source.userAnnotations)
  if (!keyTypes.includes(keyType) && !mlDsaKeyTypes.includes(keyType)) errors.notSupported(`${path}.keyType`, keyType, keyTypes)
  if (seconds !== undefined && (seconds < lifetimeSecondsMin || seconds > lifetimeSecondsMax(signerName))) {
    const bound = seconds < lifetimeSecondsMin ? `>= ${lifetimeSecondsMin}` : `<= ${lifetimeSecondsMax(signerName)}`
    errors.invalid(`${path}.maxExpirationSeconds`, seconds, `if provided, maxExpirationSeconds must be ${bound}`)
  }
  const fields = (['credentialBundlePath', 'keyPath', 'certificateChainPath'] as const).filter((field) => source[field])
  if (fields.length === 0) errors.required(path, 'specify at least one of credentialBundlePath, keyPath, and certificateChainPath')
  for (const field of fields) {
    const file = source[field] ?? ''
    mustBeFreePath(errors, `${path}.${field}`, file)
    claimFile(file)
  }
}
