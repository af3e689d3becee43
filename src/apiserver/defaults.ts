import type { Clock } from '../base/clock.js'
import { QuorateError } from '../base/errors.js'
import type { Logger } from '../base/logger.js'
import { Metrics } from '../base/metrics.js'
import type { Random } from '../base/random.js'
import type { Endpoints, Secret } from '../api/types/core-v1.js'
import { resources } from '../client/resources.js'
import type { Store } from '../storage/store.js'
import type { ServerAccess } from './access.js'
import type { AdmissionPlugin } from './admission/admission.js'
import type { AdmissionDeps } from './admission/plugin.js'
import { type AdmissionChoice, buildAdmission } from './admission/plugins.js'
import { rbacEscalation } from './admission/rbac-escalation/rbac-escalation.js'
import { type ClusterIpAllocator, clusterIpAllocator } from './allocators/cluster-ip.js'
import { type NodePortAllocator, nodePortAllocator } from './allocators/node-port.js'
import { serviceAllocator } from './allocators/service-allocator.js'
import type { Authenticator } from './authn/authenticator.js'
import { bootstrapTokens } from './authn/bootstrap-token.js'
import { clientCertificate } from './authn/client-certificate.js'
import { requestHeader, type RequestHeaderOptions } from './authn/request-header.js'
import { type TokenUse, serviceAccountTokens } from './authn/service-account/authenticator.js'
import { type TokenIssuer, tokenIssuer } from './authn/service-account/issuer.js'
import { parseSigningKey, parseVerificationKeys, type VerificationKey } from './authn/service-account/keys.js'
import { parseTokenFile, staticTokens } from './authn/static-token.js'
import { bearerToken, type TokenAuthenticator, unionTokens } from './authn/token-authenticator.js'
import { unionAuthenticators } from './authn/union.js'
import type { Authorizer, Decision } from './authz/authorizer.js'
import { nodeAuthorizer } from './authz/node/node.js'
import { type RbacAuthorizer, rbacAuthorizer } from './authz/rbac/rbac.js'
import { alwaysAllow, alwaysDeny, observed, privilegedGroup, unionAuthorizers } from './authz/union.js'
import { nodeRules } from './bootstrap/objects.js'
import { claimStatusAuthorization } from './admission/claim-status-authorization/claim-status-authorization.js'
import { parameterAccess } from './admission/policies/parameter-access.js'
import { deviceAdminAccess } from './admission/device-admin-access/device-admin-access.js'
import { faultRuleAuthorPlugins } from './faults/author.js'
import { buildStrategies } from './registry/strategies.js'
import type { Strategy } from './registry/strategy.js'
import { podBindings, podEviction } from './virtual/eviction.js'
import { accessReviews } from './virtual/subject-access-review.js'
import { tokenRequest } from './virtual/token-request.js'
import { selfSubjectReview, tokenReview } from './virtual/token-review.js'
import { virtualKey, type VirtualResource } from './virtual/virtual-resource.js'
import { rejectionLog } from './authn/rejection-log.js'
import { warning } from '../base/warning.js'

export { postStartHooks } from './bootstrap/hooks.js'

/** Assembles the API server's default parts from its options. The caller has already read all files. */

export interface AuthenticationOptions {
  /** Whether --client-ca-file is set. */
  readonly clientCertificates: boolean
  /** --requestheader-*. */
  readonly requestHeader?: RequestHeaderOptions
  /** Text of --token-auth-file. */
  readonly tokenFile?: string
  /** --enable-bootstrap-token-auth. */
  readonly bootstrapTokens: boolean
  readonly serviceAccounts?: ServiceAccountOptions
  /** --anonymous-auth. */
  readonly anonymous: boolean
  /** The only paths that allow anonymous access, from the AuthenticationConfiguration. Defaults to all paths. */
  readonly anonymousPaths?: ReadonlySet<string>
  /** The value of --api-audiences. Defaults to the ServiceAccount issuers. */
  readonly apiAudiences?: readonly string[]
  /** Creates the JWT and webhook authenticators for this server's audiences. They run last. */
  readonly remoteTokens?: (audiences: readonly string[]) => readonly TokenAuthenticator[]
}

export interface ServiceAccountOptions {
  /** The values of --service-account-issuer. New tokens use the first. */
  readonly issuers: readonly string[]
  /** The PEM contents of --service-account-key-file. The signing key also verifies tokens. */
  readonly keyPems: readonly string[]
  /** PEM text of --service-account-signing-key-file. */
  readonly signingKeyPem?: string
  /** The public URL of the key set, if it is not this server's (--service-account-jwks-uri). */
  readonly jwksUri?: string
  readonly extendExpiration?: boolean
  readonly expirationSecondsMax?: number
  /** The clock of programs that verify tokens themselves, if it differs from the server's. */
  readonly verifierClock?: Clock
}

export interface Authentication {
  readonly authenticator: Authenticator
  readonly tokens: TokenAuthenticator
  readonly audiences: readonly string[]
  /** The public keys that the OpenID discovery documents list. */
  readonly keys: readonly VerificationKey[]
  /** Is undefined without a signing key, which disables TokenRequest. */
  readonly issuer?: TokenIssuer
}

interface Deps {
  readonly access: ServerAccess
  readonly clock: Clock
  readonly random: Random
}

export function defaultAuthenticators(
  options: AuthenticationOptions,
  { access, clock, random, metrics = new Metrics(), logger }: Deps & { readonly metrics?: Metrics; readonly logger?: Logger },
): Authentication {
  const warn = (problem: string) => logger?.warn(warning('Ignoring part of the token file', { sameAs: 'Kubernetes' }), { problem })
  const { serviceAccounts } = options
  const audiences = options.apiAudiences ?? serviceAccounts?.issuers ?? []
  const signing = serviceAccounts?.signingKeyPem ? parseSigningKey(serviceAccounts.signingKeyPem) : undefined
  const keys = [...(serviceAccounts?.keyPems ?? []).flatMap(parseVerificationKeys), ...(signing ? [signing] : [])]
  const tokens = unionTokens([
    ...(options.tokenFile === undefined ? [] : [staticTokens(parseTokenFile(options.tokenFile, warn), audiences)]),
    ...(serviceAccounts && keys.length > 0
      ? [serviceAccountTokens({ access, clock, issuers: serviceAccounts.issuers, keys, used: tokenCounter(metrics) })]
      : []),
    ...(options.bootstrapTokens ? [bootstrapTokens({ secrets: access.lister<Secret>(resources.secrets), clock, audiences })] : []),
    ...(options.remoteTokens?.(audiences) ?? []),
  ])
  const authenticator = unionAuthenticators(
    [
      ...(options.requestHeader ? [requestHeader(options.requestHeader)] : []),
      ...(options.clientCertificates ? [clientCertificate()] : []),
      bearerToken(tokens, audiences),
    ],
    { anonymous: options.anonymous, onRejection: logger && rejectionLog(clock, logger) },
  )
  const [issuer] = serviceAccounts?.issuers ?? []
  if (!signing || !issuer) return { authenticator, tokens, audiences, keys }
  return {
    authenticator,
    tokens,
    audiences,
    keys,
    issuer: tokenIssuer({
      issuer,
      key: signing,
      clock,
      random,
      verifierClock: serviceAccounts?.verifierClock,
      ownAudiences: audiences,
      extendExpiration: serviceAccounts?.extendExpiration ?? true,
      ...(serviceAccounts?.expirationSecondsMax ? { expirationSecondsMax: serviceAccounts.expirationSecondsMax } : {}),
    }),
  }
}

function tokenCounter(metrics: Metrics): (kind: TokenUse) => void {
  const uses = {
    valid: metrics.counter('serviceaccount_valid_tokens_total', 'Number of times that a valid bound ServiceAccount token was used.').of([]),
    stale: metrics
      .counter(
        'serviceaccount_stale_tokens_total',
        'Number of times that a ServiceAccount token was used after it should have been refreshed.',
      )
      .of([]),
    legacy: metrics
      .counter('serviceaccount_legacy_tokens_total', 'Number of times that a legacy, Secret-based ServiceAccount token was used.')
      .of([]),
  }
  return (kind) => uses[kind]()
}

export interface Authorization {
  readonly authorizer: Authorizer
  /** Set when RBAC is among the modes. */
  readonly rbac?: RbacAuthorizer
  /** Replaces the authorizer chain. Throws a QuorateError for a mode that was not enabled at startup. */
  replace(choices: readonly AuthorizerChoice[]): void
  /** Resolves when the authorizers' caches have synced. */
  synced(): Promise<void>
  stop(): void
}

/** One entry in the authorizer chain. Built-in modes need only `type`, while ABAC and webhooks supply `authorizer`. */
export interface AuthorizerChoice {
  readonly type: string
  /** The name in metrics. */
  readonly name: string
  readonly authorizer?: Authorizer
}

/** Converts --authorization-mode to a chain, and names each authorizer after its mode. */
export const choicesOf = (modes: readonly string[]): AuthorizerChoice[] => modes.map((type) => ({ type, name: type.toLowerCase() }))

export interface AuthorizationDeps {
  readonly access: ServerAccess
  /** Returns the callback for an authorizer's allow and deny decisions. */
  readonly decided?: (choice: AuthorizerChoice) => (decision: Decision) => void
}

export function defaultAuthorizers(choices: readonly AuthorizerChoice[], { access, decided }: AuthorizationDeps): Authorization {
  const has = (type: string) => choices.some((choice) => choice.type === type)
  const rbac = has('RBAC') ? rbacAuthorizer(access) : undefined
  const node = has('Node') ? nodeAuthorizer(access, nodeRules) : undefined
  const known = new Map<string, Authorizer | undefined>([
    ['RBAC', rbac],
    ['Node', node],
    ['AlwaysAllow', alwaysAllow],
    ['AlwaysDeny', alwaysDeny],
  ])
  const chainOf = (wanted: readonly AuthorizerChoice[]) => {
    const chosen = wanted.map((choice) => {
      const authorizer = choice.authorizer ?? known.get(choice.type)
      if (!authorizer)
        throw new QuorateError(
          'AuthorizationModeUnknown',
          `the authorization mode ${JSON.stringify(choice.type)} is unknown, or was not enabled when the API server started`,
          {
            remedy:
              'Specify one or more of these modes: Node, RBAC, ABAC, Webhook, AlwaysAllow, AlwaysDeny. To add a mode that was not enabled at startup, restart the API server.',
          },
        )
      return decided ? observed(authorizer, decided(choice)) : authorizer
    })
    return unionAuthorizers([privilegedGroup, ...chosen])
  }
  let chain = chainOf(choices)
  return {
    authorizer: {
      name: 'chain',
      authorize: (asked) => chain.authorize(asked),
      rulesFor: (user, namespace) => chain.rulesFor?.(user, namespace) ?? { resourceRules: [], nonResourceRules: [], incomplete: true },
    },
    ...(rbac ? { rbac } : {}),
    replace(wanted) {
      chain = chainOf(wanted)
    },
    async synced() {
      await Promise.all([rbac?.synced(), node?.synced()])
    },
    stop() {
      rbac?.stop()
      node?.stop()
    },
  }
}

/** Returns the admission chain. Checks for specific kinds come first, and the RBAC escalation check comes last. */
export function defaultAdmission(deps: AdmissionDeps, rbac: RbacAuthorizer | undefined, choice: AdmissionChoice = {}): AdmissionPlugin[] {
  const ofKinds = [parameterAccess(deps), deviceAdminAccess(deps.access), claimStatusAuthorization(deps.authorizer)]
  return [
    ...ofKinds,
    ...buildAdmission(deps, choice),
    ...faultRuleAuthorPlugins(deps.authorizer),
    ...(rbac ? [rbacEscalation(rbac, deps.authorizer)] : []),
  ]
}

/** Reviews, token requests and evictions by `virtualKey`. */
export function virtualResources(
  { access, clock }: Pick<Deps, 'access' | 'clock'>,
  authentication: Authentication,
  authorizer: Authorizer,
): ReadonlyMap<string, VirtualResource> {
  const { tokens, audiences, issuer } = authentication
  const all = [
    ...accessReviews(authorizer),
    tokenReview(tokens, audiences),
    selfSubjectReview(clock),
    podEviction(access, clock),
    podBindings(access),
    ...(issuer ? [tokenRequest({ access, issuer, clock, audiences })] : []),
  ]
  return new Map(all.map((one) => [virtualKey(one.resource, one.subresource), one]))
}

export interface AllocationOptions {
  /** --service-cluster-ip-range: one range, or one of each family. */
  readonly serviceCidrs: readonly string[]
  /** --service-node-port-range. */
  readonly nodePorts?: { readonly first: number; readonly last: number }
}

export interface Allocators {
  readonly addresses: ClusterIpAllocator
  readonly ports: NodePortAllocator
}

export function defaultAllocators(
  { access, random }: Pick<Deps, 'access' | 'random'>,
  store: Store,
  options: AllocationOptions,
): Allocators {
  return {
    addresses: clusterIpAllocator(access, { cidrs: options.serviceCidrs, random }),
    ports: nodePortAllocator(store, { ...(options.nodePorts ?? { first: 30000, last: 32767 }), random }),
  }
}

export function defaultStrategies(
  { access }: Pick<Deps, 'access'>,
  { addresses, ports }: Allocators,
  eventTtlSeconds?: number,
): ReadonlyMap<string, Strategy> {
  const services = { allocator: serviceAllocator(addresses, ports), endpoints: access.client.resource<Endpoints>(resources.endpoints) }
  return buildStrategies({ services, client: () => access.client, ...(eventTtlSeconds ? { eventTtlSeconds } : {}) })
}
