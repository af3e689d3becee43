import { discoveryDocument, jwksOf, type VerificationKey } from './keys.js'

export interface OpenIdDocument {
  readonly contentType: string
  readonly body: string
}

/**
 * Returns the OpenID Connect Discovery 1.0 documents by path. They are built once, because keys change only on restart. An issuer that is
 * not an https URL cannot be discovered, so it has no documents.
 */
export function openIdDocuments(
  issuer: string,
  jwksUri: string,
  keys: readonly VerificationKey[],
): ReadonlyMap<string, () => Promise<OpenIdDocument>> {
  if (!issuer.startsWith('https://') || keys.length === 0) return new Map()
  const configuration = JSON.stringify(discoveryDocument(issuer, jwksUri, keys))
  let jwks: Promise<string> | undefined
  return new Map([
    ['/.well-known/openid-configuration', () => Promise.resolve({ contentType: 'application/json', body: configuration })],
    [
      '/openid/v1/jwks',
      async () => {
        jwks ??= jwksOf(keys).then((document) => JSON.stringify(document))
        return { contentType: 'application/jwk-set+json', body: await jwks }
      },
    ],
  ])
}
