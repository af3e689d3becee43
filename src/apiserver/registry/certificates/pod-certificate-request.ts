import type { PodCertificateRequest } from '../../../api/types/certificates-v1.js'
import { lifetimeSecondsMin } from '../../../api/validation/certificates/pod-certificate-projection.js'
import { outcomeOf } from '../../../api/validation/certificates/pod-certificate-request.js'
import { FieldErrors } from '../../../api/validation/field-errors.js'
import { messageOf } from '../../../base/errors.js'
import { issuedValidity, requestedKey } from '../../../pki/pod-certificates.js'
import type { Strategy } from '../strategy.js'

const requestBytesMax = 10 * 1024
const chainBytesMax = 100 * 1024
const clockSkewMs = 5 * 60_000
const refreshMarginMs = 10 * 60_000
const chainPath = 'status.certificateChain'

export const podCertificateRequestStrategy: Strategy<PodCertificateRequest> = {
  resource: { group: 'certificates.k8s.io', resource: 'podcertificaterequests' },
  allowUnconditionalUpdate: false,
  validate: (request, old) => (old ? [] : [...FieldErrors.collect((errors) => validateKey(errors, request))]),
  validateStatus(request, old, { clock }) {
    if (outcomeOf(old) || outcomeOf(request) !== 'Issued') return []
    return [...FieldErrors.collect((errors) => validateChain(errors, request, clock.now()))]
  },
  selectableFields: {
    'spec.signerName': ({ spec }) => spec?.signerName ?? '',
    'spec.podName': ({ spec }) => spec?.podName ?? '',
    'spec.nodeName': ({ spec }) => spec?.nodeName ?? '',
  },
}

function validateKey(errors: FieldErrors, { spec }: PodCertificateRequest): void {
  const request = spec?.stubPKCS10Request
  if (!request) return errors.invalid('spec', undefined, 'stubPKCS10Request must be set')
  if (Buffer.byteLength(request, 'base64') > requestBytesMax) return errors.tooLong('spec.stubPKCS10Request', requestBytesMax)
  try {
    requestedKey(request)
  } catch (error) {
    errors.invalid('spec.stubPKCS10Request', undefined, messageOf(error))
  }
}

function validateChain(errors: FieldErrors, { spec, status = {} }: PodCertificateRequest, nowMs: number): void {
  const { certificateChain = '' } = status
  if (certificateChain.length > chainBytesMax) return errors.tooLong(chainPath, chainBytesMax)
  let validity: ReturnType<typeof issuedValidity>
  try {
    validity = issuedValidity(certificateChain, spec.stubPKCS10Request)
  } catch (error) {
    return errors.invalid(chainPath, '<value omitted>', messageOf(error))
  }
  for (const field of ['notBefore', 'notAfter', 'beginRefreshAt'] as const) {
    if (!status[field]) errors.required(`status.${field}`, 'must be present and consistent with the issued certificate')
  }
  if (errors.count > 0) return
  const { notBeforeMs, notAfterMs } = validity
  const refreshMs = Date.parse(status.beginRefreshAt ?? '')
  const seconds = (notAfterMs - notBeforeMs) / 1000
  const { maxExpirationSeconds = 0 } = spec
  const rules = [
    ['notBefore', Date.parse(status.notBefore ?? '') === notBeforeMs, 'must be set to the NotBefore time encoded in the leaf certificate'],
    ['notBefore', Math.abs(notBeforeMs - nowMs) < clockSkewMs, "must be set to within 5 minutes of kube-apiserver's current time"],
    ['notAfter', Date.parse(status.notAfter ?? '') === notAfterMs, 'must be set to the NotAfter time encoded in the leaf certificate'],
    ['certificateChain', seconds >= lifetimeSecondsMin, 'leaf certificate lifetime must be >= 1 hour'],
    [
      'certificateChain',
      seconds <= maxExpirationSeconds,
      `leaf certificate lifetime must be <= spec.maxExpirationSeconds (${maxExpirationSeconds})`,
    ],
    ['beginRefreshAt', refreshMs >= notBeforeMs + refreshMarginMs, 'must be at least 10 minutes after status.notBefore'],
    ['beginRefreshAt', refreshMs <= notAfterMs - refreshMarginMs, 'must be at least 10 minutes before status.notAfter'],
  ] as const
  const [field, , detail] = rules.find(([, isMet]) => !isMet) ?? []
  if (field && detail) errors.invalid(`status.${field}`, field === 'certificateChain' ? `${seconds}s` : status[field], detail)
}
