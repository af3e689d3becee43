import { type KubeObject, type UnknownObject, versionKind } from '../../api/object.js'
import { badRequest, conflict, type FieldError, invalid, notFound, StatusError } from '../../api/status.js'
import type { BoundObjectReference, TokenRequestSpec } from '../../api/types/authentication-v1.js'
import type { Node, Pod, Secret, ServiceAccount } from '../../api/types/core-v1.js'
import { type Clock, timestamp } from '../../base/clock.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import type { TokenIssuer, TokenSpec } from '../authn/service-account/issuer.js'
import { assertObjectName, liveObject } from '../live-objects.js'
import type { VirtualResource } from './virtual-resource.js'

const kind = { group: 'authentication.k8s.io', kind: 'TokenRequest' }
const secondsMin = 600
const secondsMax = 2 ** 32

export interface TokenRequestDeps {
  readonly access: ServerAccess
  readonly issuer: TokenIssuer
  readonly clock: Clock
  /** The default token audiences (--api-audiences). */
  readonly audiences: readonly string[]
}

/** Serves serviceaccounts/token, which issues a token that can be bound to a pod, Secret or Node (KEP-1205). */
export function tokenRequest({ access, issuer, clock, audiences }: TokenRequestDeps): VirtualResource {
  const accounts = liveObject<ServiceAccount>(access, resources.serviceAccounts)
  const bindings = boundObjects(access)
  return {
    resource: resources.serviceAccounts,
    subresource: 'token',
    async create(object, { namespace, name, validateAdmission, annotate }) {
      checkNames(object, namespace, name)
      const account = await accounts(namespace, name)
      if (!account) throw notFound(resources.serviceAccounts, name)
      const { uid = '' } = account.metadata
      if (object.metadata?.uid && object.metadata.uid !== uid)
        throw conflict(
          { group: kind.group, resource: kind.kind },
          name,
          `the UID in the token request (${object.metadata.uid}) does not match the UID of the service account (${uid})`,
        )
      const asked = (object['spec'] ?? {}) as TokenRequestSpec
      const spec = {
        audiences: asked.audiences?.length ? asked.audiences : [...audiences],
        expirationSeconds: asked.expirationSeconds ?? 3600,
        // The field is always written, empty or not.
        boundObjectRef: asked.boundObjectRef ?? null,
      }
      if (asked.attestations) {
        const detail = 'attestations may only be specified with a webhook bound object reference'
        throwIfInvalid([{ path: 'spec.attestations', reason: 'FieldValueInvalid', value: asked.attestations, detail }])
      }
      throwIfInvalid(validateExpiration(spec.expirationSeconds))
      await validateAdmission()
      const bound = asked.boundObjectRef ? await bindings(asked.boundObjectRef, account) : {}
      // Tokens are not stored, so a dry run issues one too.
      const { token, expirationTimestamp, id } = issuer.issue({
        namespace,
        account: { name, uid },
        audiences: spec.audiences,
        expirationSeconds: spec.expirationSeconds,
        ...bound,
      })
      // Requests that use the token are audited with the same ID.
      annotate?.('authentication.kubernetes.io/issued-credential-id', `JTI=${id}`)
      const metadata = { ...object.metadata, name, namespace, uid, creationTimestamp: timestamp(clock.now()) }
      return { ...object, metadata, spec, status: { token, expirationTimestamp } }
    },
  }
}

/** Requires that any name and namespace in the body match the ServiceAccount. */
function checkNames({ metadata }: UnknownObject, namespace: string, name: string): void {
  if (metadata?.namespace && metadata.namespace !== namespace)
    throw badRequest('the namespace of the provided object does not match the namespace sent on the request')
  if (!metadata?.name || metadata.name === name) return
  const detail = 'must match the service account name if specified'
  throw invalid(kind, name, [{ path: 'metadata.name', reason: 'FieldValueInvalid', value: metadata.name, detail }])
}

function validateExpiration(seconds: number): FieldError[] {
  const path = 'spec.expirationSeconds'
  if (seconds < secondsMin)
    return [{ path, reason: 'FieldValueInvalid', value: seconds, detail: 'may not specify a duration less than 10 minutes' }]
  if (seconds > secondsMax)
    return [{ path, reason: 'FieldValueInvalid', value: seconds, detail: 'may not specify a duration larger than 2^32 seconds' }]
  return []
}

function throwIfInvalid(errors: readonly FieldError[]): void {
  if (errors.length === 0) return
  const { status } = invalid(kind, '', errors)
  const { name: _, ...details } = status.details ?? {}
  throw new StatusError({ ...status, details })
}

/** Returns a function that resolves a boundObjectRef to the references in the token's claims. */
function boundObjects(access: ServerAccess): (ref: BoundObjectReference, account: ServiceAccount) => Promise<Partial<TokenSpec>> {
  const pods = liveObject<Pod>(access, resources.pods)
  const secrets = liveObject<Secret>(access, resources.secrets)
  const nodes = liveObject<Node>(access, resources.nodes)
  return async (ref, account) => {
    const namespace = account.metadata.namespace ?? ''
    const name = ref.name ?? ''
    assertObjectName(name)
    // Any version of the core group is accepted.
    const isCore = !/^[^/]+\/[^/]*$/.test(ref.apiVersion ?? '')
    switch (isCore ? ref.kind : '') {
      case 'Pod': {
        const pod = found(await pods(namespace, name), resources.pods, ref)
        if (pod.spec?.serviceAccountName !== account.metadata.name)
          throw badRequest(
            `cannot bind token for serviceaccount "${account.metadata.name}" to pod running with different serviceaccount name.`,
          )
        const nodeName = pod.spec?.nodeName
        const node = nodeName ? await nodes('', nodeName) : undefined
        return {
          pod: referenceTo(pod),
          ...(nodeName ? { node: { name: nodeName, ...(node?.metadata.uid ? { uid: node.metadata.uid } : {}) } } : {}),
        }
      }
      case 'Secret':
        return { secret: referenceTo(found(await secrets(namespace, name), resources.secrets, ref)) }
      case 'Node':
        return { node: referenceTo(found(await nodes('', name), resources.nodes, ref)) }
      default:
        throw badRequest(`cannot bind token to object of type ${versionKind(ref.apiVersion ?? '', ref.kind ?? '')}`)
    }
  }
}

function found<T extends KubeObject>(object: T | undefined, of: { group: string; resource: string }, ref: BoundObjectReference): T {
  if (!object) throw notFound(of, ref.name ?? '')
  if (ref.uid && ref.uid !== object.metadata.uid)
    throw conflict(
      { group: '', resource: ref.kind ?? '' },
      ref.name ?? '',
      `the UID in the bound object reference (${ref.uid}) does not match the UID in record. The object might have been deleted and then recreated`,
    )
  return object
}

const referenceTo = ({ metadata }: KubeObject) => ({ name: metadata.name ?? '', uid: metadata.uid ?? '' })
