/**
 * Keeps the ServiceAccount tokens of a compact node's add-ons valid. A static pod cannot have a projected token, so the kubelet requests
 * one that is bound to its Node, and stores it in a file. The token stops working after an hour, or when the Node is deleted.
 */
import { decodeJwt } from 'jose'
import type { TokenRequest } from '../../api/types/authentication-v1.js'
import { readClaims, type TokenClaims } from '../../apiserver/authn/service-account/claims.js'
import { leewaySeconds } from '../../apiserver/authn/service-account/liveness.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { readIfPresent, writeFileAtomically } from '../../base/node/files.js'
import { retried, warning } from '../../base/warning.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { hostedAddonDirectory } from '../../manifests/host-paths.js'

/** The add-ons that a compact node hosts. Each has a ServiceAccount of the same name in kube-system. */
export const hostedAddons = ['kube-proxy', 'quorate-network'] as const
export type HostedAddon = (typeof hostedAddons)[number]

export interface AddonTokenOptions {
  readonly client: Client
  readonly clock: Clock
  readonly logger: Logger
  readonly nodeName: string
  /** Returns undefined until the kubelet has seen its Node. */
  nodeUid(): string | undefined
  resolvePath(path: string): string
}

export interface AddonTokens {
  /** Replaces each token that is due. It rejects if one of them stays due. */
  renew(): Promise<void>
  stop(): void
}

const lifetimeSeconds = 3_600
const checkMs = 10_000
/** After a long stop, the add-ons cannot work until a request succeeds. */
const expiredRetryMs = 1_000

export async function requestAddonToken(client: Client, addon: HostedAddon, nodeName: string): Promise<string> {
  const request: TokenRequest = {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenRequest',
    metadata: {},
    spec: { audiences: [], expirationSeconds: lifetimeSeconds, boundObjectRef: { apiVersion: 'v1', kind: 'Node', name: nodeName } },
  }
  const accounts = client.resource(resources.serviceAccounts)
  const { status } = await accounts.createSubresource<TokenRequest, TokenRequest>('kube-system', addon, 'token', request)
  if (!status?.token) throw new Error('the TokenRequest response has no token')
  return status.token
}

/** Starts to renew the token files that exist. A node has none for an add-on that its cluster does not use. */
export function renewAddonTokens({ client, clock, logger, nodeName, nodeUid, resolvePath }: AddonTokenOptions): AddonTokens {
  let isStopped = false
  const pathOf = (addon: HostedAddon): string => resolvePath(`${hostedAddonDirectory(addon)}/token`)
  const states = () =>
    hostedAddons.flatMap((addon) => {
      const token = readIfPresent(pathOf(addon))
      return token === undefined ? [] : { addon, state: stateOf(claimsOf(token), nodeUid(), clock.now() / 1000) }
    })
  const renew = async (): Promise<void> => {
    const due = states().filter(({ state }) => state !== 'fresh')
    await Promise.all(due.map(async ({ addon }) => writeFileAtomically(pathOf(addon), await requestAddonToken(client, addon, nodeName))))
  }
  let lastError: string | undefined
  const check = async (): Promise<void> => {
    let delayMs = checkMs
    try {
      if (states().some(({ state }) => state === 'unusable')) delayMs = expiredRetryMs
      await renew()
      lastError = undefined
    } catch (failure) {
      const error = messageOf(failure)
      if (error !== lastError && !isStopped) logger.warn(warning('Failed to renew the token of an add-on', retried), { error })
      lastError = error
    }
    if (!isStopped) cancel = clock.timer(clock.roughly(delayMs), () => void check())
  }
  let cancel = clock.timer(0, () => void check())
  return {
    renew,
    stop() {
      isStopped = true
      cancel()
    },
  }
}

function claimsOf(token: string): TokenClaims | undefined {
  try {
    return readClaims(decodeJwt(token))
  } catch {
    return undefined
  }
}

/** A token that is due still works. That includes the token from a Secret, which nodes of 0.6.0 and earlier shared. */
function stateOf(claims: TokenClaims | undefined, nodeUid: string | undefined, nowSeconds: number): 'fresh' | 'due' | 'unusable' {
  if (!claims) return 'unusable'
  if (claims.kind === 'legacy') return 'due'
  const { node, issuedAt, expiresAt } = claims
  const isOtherNode = nodeUid !== undefined && node?.uid !== nodeUid
  // A token is from the future after the cluster's clock was set back.
  if (isOtherNode || nowSeconds > expiresAt || nowSeconds < issuedAt - leewaySeconds) return 'unusable'
  return nowSeconds > (issuedAt + expiresAt) / 2 ? 'due' : 'fresh'
}
