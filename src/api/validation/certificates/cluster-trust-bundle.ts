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

function validateNames(
  errors: FieldErrors,
  { metadata: { name = '', generateName }, spec }: ClusterTrustBundle,
  old?: ClusterTrustBundle,
): void {
  const signerName = spec?.signerName ?? ''
  const prefix = signerName && bundleNamePrefix(signerName)
  function validateName(path: string, text: string): void {
    if (!text.startsWith(prefix))
      errors.invalid(path, text, `ClusterTrustBundle for signerName ${signerName} must be named with prefix ${prefix}`)
    else if (!signerName && text.includes(':'))
      errors.invalid(path, text, 'ClusterTrustBundle without signer name must not have ":" in its name')
    else mustBeSubdomain(errors, path, text.slice(prefix.length))
  }
  // A prefix may end in a dash. A bundle that an earlier release stored may keep its prefix.
  const isKept = generateName === old?.metadata.generateName && signerName === (old?.spec.signerName ?? '')
  if (generateName && !isKept) validateName('metadata.generateName', generateName.replace(/.-$/, 'a'))
  if (name) validateName('metadata.name', name)
  if (signerName) validateSignerName(errors, 'spec.signerName', signerName)
}

export const clusterTrustBundleRules: KindRules<ClusterTrustBundle> = {
  create: (errors, bundle) => validateNames(errors, bundle),
  update(errors, bundle, old) {
    validateNames(errors, bundle, old)
    const signerName = bundle.spec?.signerName ?? ''
    if (signerName !== (old.spec.signerName ?? '')) errors.invalid('spec.signerName', signerName, immutable)
  },
}
