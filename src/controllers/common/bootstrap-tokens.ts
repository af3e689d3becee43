/** Reads bootstrap tokens, the Secrets that new nodes use to discover and trust a cluster (KEP-130). */
import type { Secret } from '../../api/types/core-v1.js'
import { fromBase64 } from './base64.js'

export const bootstrapTokenSelection = { namespace: 'kube-system', fieldSelector: 'type=bootstrap.kubernetes.io/token' }
const namePrefix = 'bootstrap-token-'

/** Returns the expiration in Unix milliseconds, or undefined if there is none. An invalid time counts as expired. */
export function expiresAtMs({ data }: Secret): number | undefined {
  const text = fromBase64(data?.['expiration'])
  if (text === '') return undefined
  const ms = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : Number.NaN
  return Number.isNaN(ms) ? 0 : ms
}

/** Returns the Secret's token if it is well-formed, unexpired and allowed to sign cluster-info. */
export function signingToken(secret: Secret, nowMs: number): { id: string; secret: string } | undefined {
  const { data = {}, metadata } = secret
  const [id, value] = [fromBase64(data['token-id']), fromBase64(data['token-secret'])]
  if (!/^[a-z0-9]{6}$/.test(id) || !/^[a-z0-9]{16}$/.test(value) || metadata.name !== namePrefix + id) return undefined
  if (metadata.deletionTimestamp || fromBase64(data['usage-bootstrap-signing']) !== 'true') return undefined
  const end = expiresAtMs(secret)
  return end !== undefined && end <= nowMs ? undefined : { id, secret: value }
}
