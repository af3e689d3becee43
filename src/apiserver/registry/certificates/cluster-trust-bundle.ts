import type { ClusterTrustBundle } from '../../../api/types/certificates-v1.js'
import { FieldErrors } from '../../../api/validation/field-errors.js'
import { messageOf } from '../../../base/errors.js'
import { requireTrustAnchors } from '../../../pki/pem.js'
import type { Strategy } from '../strategy.js'

const bundleBytesMax = 1024 * 1024

export const clusterTrustBundleStrategy: Strategy<ClusterTrustBundle> = {
  resource: { group: 'certificates.k8s.io', resource: 'clustertrustbundles' },
  allowUnconditionalUpdate: false,
  validate({ spec }, old) {
    const errors = new FieldErrors()
    const bundle = spec?.trustBundle ?? ''
    if (bundle.length > bundleBytesMax) errors.tooLong('spec.trustBundle', bundleBytesMax)
    else if (bundle !== old?.spec.trustBundle) {
      try {
        requireTrustAnchors(bundle)
      } catch (error) {
        errors.invalid('spec.trustBundle', '<value omitted>', messageOf(error))
      }
    }
    return [...errors.list]
  },
  selectableFields: { 'spec.signerName': ({ spec }) => spec?.signerName ?? '' },
}
