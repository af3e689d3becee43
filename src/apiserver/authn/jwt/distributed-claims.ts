/** Fetches a claim that a token only refers to (OpenID Connect Core 1.0, section 5.6.2). Kubernetes does this for the groups claim. */
import { decodeJwt, type JWTPayload } from 'jose'
import type { Fetch } from './issuer-keys.js'

export interface DistributedClaimDeps {
  readonly fetch: Fetch
  /** Returns the claims of a JWT from any issuer. Rejects unless its signature, audience and expiration are valid. */
  verify(token: string, issuer: string): Promise<JWTPayload>
}

/** Returns the claims of a verified token with `claim` filled in. Rejects if the token refers to a source that does not provide it. */
export async function withDistributedClaim(claims: JWTPayload, claim: string, deps: DistributedClaimDeps): Promise<JWTPayload> {
  const sourceName = Object.hasOwn(claims, claim) ? undefined : member(claims['_claim_names'], claim)
  if (sourceName === undefined) return claims
  const source = typeof sourceName === 'string' ? member(claims['_claim_sources'], sourceName) : undefined
  if (!source) throw new Error(`the source of the distributed claim "${claim}" is missing in _claim_sources`)
  const [endpoint, accessToken] = [member(source, 'endpoint'), member(source, 'access_token')]
  // This is an aggregated claim, which Kubernetes ignores.
  if (!endpoint) return claims
  const token = (await deps.fetch(httpsUrl(endpoint, 'endpoint'), typeof accessToken === 'string' ? accessToken : undefined)).trim()
  const value = member(await deps.verify(token, httpsUrl(decodeJwt(token).iss, 'issuer')), claim)
  if (value === undefined) throw new Error(`the endpoint of the distributed claim "${claim}" returned a JWT without that claim`)
  return { ...claims, [claim]: value }
}

function member(object: unknown, name: string): unknown {
  return typeof object === 'object' && object !== null && Object.hasOwn(object, name) ? Reflect.get(object, name) : undefined
}

/** The response chooses its own issuer, so only TLS keeps others from supplying the groups. */
function httpsUrl(value: unknown, role: string): string {
  if (typeof value === 'string' && value.startsWith('https://')) return value
  throw new Error(`the ${role} of a distributed claim must be an https URL`)
}
