/** Applies the feature gates CertificateSigningRequestMLDSA and PodCertificateMLDSA, which are off by default. */
import type { CertificateSigningRequest } from '../../../api/types/certificates-v1.js'
import type { PodSpec } from '../../../api/types/core-v1.js'
import { keyTypes, mlDsaKeyTypes } from '../../../api/validation/certificates/pod-certificate-projection.js'
import type { FieldErrors } from '../../../api/validation/field-errors.js'
import { type CheckedSpec, withPodSpecCheck } from '../core/pod-spec-check.js'
import type { Strategy } from '../strategy.js'
import { validateRequest } from './request-key.js'

const signingRequests = 'certificates.k8s.io/certificatesigningrequests'

export function withMlDsaGates(
  strategies: ReadonlyMap<string, Strategy>,
  isEnabled?: (gate: string) => boolean,
): ReadonlyMap<string, Strategy> {
  const gated = new Map(isEnabled?.('PodCertificateMLDSA') ? strategies : withPodSpecCheck(strategies, rejectMlDsaKeyTypes))
  const strategy = strategies.get(signingRequests)
  if (strategy && isEnabled?.('CertificateSigningRequestMLDSA'))
    gated.set(signingRequests, {
      ...strategy,
      validate: (request, old) => (old ? [] : validateRequest(request as unknown as CertificateSigningRequest, { allowsMlDsa: true })),
    })
  return gated
}

/** An object that was stored while the gate was on can still be updated. */
function rejectMlDsaKeyTypes(errors: FieldErrors, { path, spec, oldSpec }: CheckedSpec): void {
  const uses = mlDsaUses(spec)
  if (uses.length === 0 || (oldSpec && mlDsaUses(oldSpec).length > 0)) return
  for (const { field, keyType } of uses) errors.notSupported(`${path}.${field}`, keyType, keyTypes)
}

interface KeyTypeUse {
  readonly field: string
  readonly keyType: string
}

function mlDsaUses({ volumes = [] }: PodSpec): KeyTypeUse[] {
  const uses: KeyTypeUse[] = []
  for (const [volume, { projected }] of volumes.entries())
    for (const [source, { podCertificate }] of projected?.sources?.entries() ?? [])
      if (podCertificate && mlDsaKeyTypes.includes(podCertificate.keyType))
        uses.push({ field: `volumes[${volume}].projected.sources[${source}].podCertificate.keyType`, keyType: podCertificate.keyType })
  return uses
}
