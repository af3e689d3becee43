/** Builds the content of kubernetes.io/service-account-token Secrets. */
import type { Secret, ServiceAccount } from '../../api/types/core-v1.js'
import { serviceAccountNameAnnotation } from '../../api/well-known.js'
import { toBase64 } from '../common/base64.js'

export const tokenSecretType = 'kubernetes.io/service-account-token'
const uidAnnotation = 'kubernetes.io/service-account.uid'

/** Returns the "namespace/name" of the Secret's ServiceAccount. */
export function accountKeyOf({ metadata }: Secret): string | undefined {
  const name = metadata.annotations?.[serviceAccountNameAnnotation]
  return name ? `${metadata.namespace ?? ''}/${name}` : undefined
}

/** Returns false if the Secret belongs to an earlier ServiceAccount with the same name. */
export function isFor({ metadata }: Secret, account: ServiceAccount): boolean {
  const uid = metadata.annotations?.[uidAnnotation]
  return uid === undefined || uid === '' || uid === account.metadata.uid
}

/** Returns the Secret with its missing fields populated, or undefined if it is complete. `sign` is called only for a missing token. */
export function filled(
  secret: Secret,
  account: ServiceAccount,
  { rootCa, sign }: { readonly rootCa?: string; sign(claims: Readonly<Record<string, unknown>>): string },
): Secret | undefined {
  const { metadata, data = {} } = secret
  const ca = rootCa === undefined ? undefined : toBase64(rootCa)
  const lacksCa = ca !== undefined && data['ca.crt'] !== ca
  const isNamed = metadata.annotations?.[uidAnnotation] === account.metadata.uid
  if (data['token'] && data['namespace'] && !lacksCa && isNamed) return undefined
  return {
    ...secret,
    metadata: {
      ...metadata,
      annotations: {
        ...metadata.annotations,
        [serviceAccountNameAnnotation]: account.metadata.name ?? '',
        [uidAnnotation]: account.metadata.uid ?? '',
      },
    },
    data: {
      ...data,
      ...(lacksCa && ca !== undefined ? { 'ca.crt': ca } : {}),
      namespace: data['namespace'] || toBase64(metadata.namespace ?? ''),
      token: data['token'] || toBase64(sign(claimsOf(secret, account))),
    },
  }
}

/** Returns the JWT claims. The token is valid until the Secret or the ServiceAccount is deleted. */
function claimsOf({ metadata: { namespace = '', name = '' } }: Secret, account: ServiceAccount): Record<string, string> {
  const claim = (part: string) => `kubernetes.io/serviceaccount/${part}`
  return {
    iss: 'kubernetes/serviceaccount',
    [claim('namespace')]: namespace,
    [claim('secret.name')]: name,
    [claim('service-account.name')]: account.metadata.name ?? '',
    [claim('service-account.uid')]: account.metadata.uid ?? '',
    sub: `system:serviceaccount:${namespace}:${account.metadata.name ?? ''}`,
  }
}
