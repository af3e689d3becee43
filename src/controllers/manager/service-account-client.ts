/**
 * Gives each controller a client for its ServiceAccount in kube-system, so that its own RBAC role applies
 * (--use-service-account-credentials). Tokens come from TokenRequests and are renewed before they expire.
 */
import type { TokenRequest } from '../../api/types/authentication-v1.js'
import type { ServiceAccount } from '../../api/types/core-v1.js'
import { hasReason } from '../../api/status.js'
import type { Clock } from '../../base/clock.js'
import type { Client, Transport, TransportRequest } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { restClient } from '../../client/rest-client.js'

export interface ServiceAccountClientOptions {
  /** A client with permission to create ServiceAccounts and tokens. */
  readonly root: Client
  /** The transport for requests that authenticate with a bearer token. */
  readonly transport: Transport
  readonly userAgent: string
  readonly clock: Clock
}

const namespace = 'kube-system'
const tokenSeconds = 3600
/** A token is renewed when this part of its life has passed. */
const renewAfter = 0.8

/** Upstream's ServiceAccount names, for the controllers whose own name differs. */
const accountOf: Readonly<Record<string, string>> = {
  'endpoints-controller': 'endpoint-controller',
  'endpointslice-mirroring-controller': 'endpointslicemirroring-controller',
  'replicationcontroller-controller': 'replication-controller',
  'pod-garbage-collector-controller': 'pod-garbage-collector',
  'serviceaccount-controller': 'service-account-controller',
  'garbage-collector-controller': 'generic-garbage-collector',
  'daemonset-controller': 'daemon-set-controller',
  'horizontal-pod-autoscaler-controller': 'horizontal-pod-autoscaler',
  'certificatesigningrequest-signing-controller': 'certificate-controller',
  'certificatesigningrequest-approving-controller': 'certificate-controller',
  'certificatesigningrequest-cleaner-controller': 'certificate-controller',
  'bootstrap-signer-controller': 'bootstrap-signer',
  'token-cleaner-controller': 'token-cleaner',
  'node-ipam-controller': 'node-controller',
  'node-lifecycle-controller': 'node-controller',
  'taint-eviction-controller': 'node-controller',
  'persistentvolume-binder-controller': 'persistent-volume-binder',
  'host-path-provisioner': 'persistent-volume-binder',
  'persistentvolume-attach-detach-controller': 'attachdetach-controller',
  'persistentvolume-expander-controller': 'expand-controller',
  'persistentvolumeclaim-protection-controller': 'pvc-protection-controller',
  'persistentvolume-protection-controller': 'pv-protection-controller',
  'root-ca-certificate-publisher-controller': 'root-ca-cert-publisher',
  'kube-apiserver-serving-clustertrustbundle-publisher-controller': 'kube-apiserver-serving-clustertrustbundle-publisher',
  'podcertificaterequest-cleaner-controller': 'podcertificaterequestcleaner',
  'resourceclaim-controller': 'resource-claim-controller',
  'legacy-serviceaccount-token-cleaner-controller': 'legacy-service-account-token-cleaner',
  // Upstream has no ServiceAccount for this controller. replicaset-controller already has permission to delete pods.
  'coredns-spread-controller': 'replicaset-controller',
  'load-balancer-address-controller': 'service-controller',
  'service-cidr-controller': 'service-cidrs-controller',
}

/** These controllers use the manager's credentials, because they issue tokens themselves. */
const actAsManager: ReadonlySet<string> = new Set(['serviceaccount-token-controller'])

/** Returns a function that provides each controller's client. Controllers with the same ServiceAccount share one. */
export function serviceAccountClients(options: ServiceAccountClientOptions): (controller: { readonly name: string }) => Client {
  const clients = new Map<string, Client>()
  return ({ name }) => {
    if (actAsManager.has(name)) return options.root
    const account = accountOf[name] ?? name
    let client = clients.get(account)
    if (!client) clients.set(account, (client = serviceAccountClient(account, options)))
    return client
  }
}

function serviceAccountClient(account: string, { root, transport, userAgent, clock }: ServiceAccountClientOptions): Client {
  const tokens = new Tokens(account, root, clock)
  const send = async <R>(request: TransportRequest, pass: (request: TransportRequest) => Promise<R>): Promise<R> =>
    pass({ ...request, headers: { ...request.headers, authorization: `Bearer ${await tokens.current()}` } })
  const asAccount: Transport = {
    async request(request) {
      const response = await send(request, (each) => transport.request(each))
      if (response.status !== 401) return response
      // The token became invalid early, because the ServiceAccount was recreated or the signing key changed.
      tokens.drop()
      return send(request, (each) => transport.request(each))
    },
    async stream(request) {
      const stream = await send(request, (each) => transport.stream(each))
      // A controller that only watches needs a new token too, for example after a restore has removed its account.
      if (stream.status === 401) tokens.drop()
      return stream
    },
    // The underlying transport is shared, so leave it open.
    close: () => Promise.resolve(),
  }
  return restClient(asAccount, { userAgent: `${userAgent}/system:serviceaccount:${namespace}:${account}` })
}

class Tokens {
  readonly #account: string
  readonly #root: Client
  readonly #clock: Clock
  #token: { readonly text: string; readonly untilMs: number } | undefined
  #pending: Promise<string> | undefined

  constructor(account: string, root: Client, clock: Clock) {
    this.#account = account
    this.#root = root
    this.#clock = clock
  }

  current(): string | Promise<string> {
    if (this.#token && this.#clock.monotonic() < this.#token.untilMs) return this.#token.text
    this.#pending ??= this.#request().finally(() => {
      this.#pending = undefined
    })
    return this.#pending
  }

  drop(): void {
    this.#token = undefined
  }

  async #request(): Promise<string> {
    const startedMs = this.#clock.monotonic()
    const response = await this.#createToken().catch(async (error: unknown) => {
      if (!hasReason(error, 'NotFound')) throw error
      await this.#createServiceAccount()
      return this.#createToken()
    })
    const text = response.status?.token ?? ''
    this.#token = { text, untilMs: startedMs + tokenSeconds * 1000 * renewAfter }
    return text
  }

  #createToken(): Promise<TokenRequest> {
    const body: TokenRequest = { metadata: {}, spec: { expirationSeconds: tokenSeconds } }
    return this.#root
      .resource<ServiceAccount>(resources.serviceAccounts)
      .createSubresource<TokenRequest, TokenRequest>(namespace, this.#account, 'token', body)
  }

  async #createServiceAccount(): Promise<void> {
    try {
      await this.#root.resource<ServiceAccount>(resources.serviceAccounts).create({ metadata: { name: this.#account, namespace } })
    } catch (error) {
      if (!hasReason(error, 'AlreadyExists')) throw error
    }
  }
}
