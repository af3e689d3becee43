/** Validates ClusterTrustBundles (KEP-3257). The API server's strategy checks the certificates. */
import type { ClusterTrustBundle } from '../../types/certificates-v1.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeSubdomain } from '../names.js'
import { validateSignerName } from './signer-name.js'

/** Returns the prefix that the names of a signer's bundles must have, such as "example.com:signer:". */
export function bundleNamePrefix(signerName: string): string {
  return `${signerName.replaceAll('/', ':')}:`
}

function validateNames(errors: FieldErrors, { metadata: { name = '' }, spec }: ClusterTrustBundle): void {
  const signerName = spec?.signerName ?? ''
  const prefix = signerName && bundleNamePrefix(signerName)
  if (!name.startsWith(prefix)) {
    errors.invalid('metadata.name', name, `ClusterTrustBundle for signerName ${signerName} must be named with prefix ${prefix}`)
  } else if (!signerName && name.includes(':')) {
    errors.invalid('metadata.name', name, 'ClusterTrustBundle without signer name must not have ":" in its name')
  } else if (name) mustBeSubdomain(errors, 'metadata.name', name.slice(prefix.length))
  if (signerName) validateSignerName(errors, 'spec.signerName', signerName)
}

export const clusterTrustBundleRules: KindRules<ClusterTrustBundle> = {
  create: validateNames,
  update(errors, bundle, old) {
    validateNames(errors, bundle)
    const signerName = bundle.spec?.signerName ?? ''
    if (signerName !== (old.spec.signerName ?? '')) errors.invalid('spec.signerName', signerName, immutable)
  },
}
