import type { AllocatedDeviceStatus, ResourceClaim, ResourceClaimStatus } from '../../../api/types/resource-v1.js'
import { jsonKey, sameJson } from '../../../api/same-json.js'
import { invalid } from '../../../api/status.js'
import { FieldErrors } from '../../../api/validation/field-errors.js'
import type { UserInfo } from '../../authn/authenticator.js'
import { boundNode } from '../../authn/service-account/claims.js'
import type { Authorizer } from '../../authz/authorizer.js'
import { forbiddenRequest } from '../../authz/forbidden.js'
import type { AdmissionPlugin } from '../admission.js'
import { nameOf, on } from '../plugin.js'

const group = 'resource.k8s.io'

/**
 * Authorizes changes to a ResourceClaim's status (KEP-4817). Changing the allocation or reservations needs the `binding` permission.
 * Changing a device's status needs a permission for its driver, on the claim's node or on any node. This plugin cannot be disabled.
 */
export function claimStatusAuthorization(authorizer: Authorizer): AdmissionPlugin {
  return {
    name: 'ClaimStatusRights',
    handles: on(['UPDATE'], `resourceclaims/status.${group}`),
    async validate(request) {
      const { user, namespace } = request
      const [now = {}, before = {}] = [request.object, request.oldObject].map((claim) => (claim as unknown as ResourceClaim).status)
      const verb = request.isPatch ? 'patch' : 'update'
      const errors = new FieldErrors()
      const isBound = !sameJson(now.allocation, before.allocation) || !sameJson(now.reservedFor, before.reservedFor)
      const denial = isBound && (await denialOf(authorizer, user, [verb], { subresource: 'binding', namespace: '', name: '' }))
      if (denial)
        errors.forbidden(
          'status.allocation',
          `changing status.allocation or status.reservedFor requires resource="resourceclaims/binding", verb="${verb}" permission: ${denial}`,
        )
      const verbs = [...(isOnNode(user, nodeOf(now)) ? [`associated-node:${verb}`] : []), `arbitrary-node:${verb}`]
      for (const name of now.allocation ? changedDrivers(now.devices, before.devices) : []) {
        const denial = await denialOf(authorizer, user, verbs, { subresource: 'driver', namespace, name })
        if (denial)
          errors.forbidden(
            'status.devices',
            `changing status.devices requires resource="resourceclaims/driver", verb="[${verbs.join(' ')}]" permission: ${denial}`,
          )
      }
      if (errors.count > 0) throw invalid(request.kind, nameOf(request), errors.list)
    },
  }
}

/** Returns undefined if one of the verbs is allowed, and otherwise the message with which the first one is denied. */
async function denialOf(
  authorizer: Authorizer,
  user: UserInfo,
  verbs: readonly string[],
  target: { readonly subresource: string; readonly namespace: string; readonly name: string },
): Promise<string | undefined> {
  let denial: string | undefined
  for (const verb of verbs) {
    const attributes = { user, verb, resource: { group, version: 'v1', resource: 'resourceclaims', ...target } }
    const { outcome, reason } = await authorizer.authorize(attributes)
    if (outcome === 'allow') return undefined
    denial ??= forbiddenRequest(attributes, reason).status.message
  }
  return denial
}

/** Returns the drivers whose device statuses changed. */
function changedDrivers(now: readonly AllocatedDeviceStatus[] = [], before: readonly AllocatedDeviceStatus[] = []): Set<string> {
  const without = (all: readonly AllocatedDeviceStatus[], others: readonly AllocatedDeviceStatus[]) => {
    const known = new Set(others.map(jsonKey))
    return all.filter((device) => !known.has(jsonKey(device)))
  }
  return new Set([...without(now, before), ...without(before, now)].map(({ driver }) => driver).sort())
}

/** Returns the allocation's node, or undefined unless it selects exactly one node by name. */
function nodeOf({ allocation }: ResourceClaimStatus): string | undefined {
  const terms = allocation?.nodeSelector?.nodeSelectorTerms ?? []
  const { matchExpressions = [], matchFields = [] } = terms[0] ?? {}
  const { key, operator, values = [] } = matchFields[0] ?? {}
  const isOne = terms.length === 1 && matchExpressions.length === 0 && matchFields.length === 1 && values.length === 1
  return isOne && key === 'metadata.name' && operator === 'In' ? values[0] : undefined
}

/** Returns true if the user is a ServiceAccount whose token names this node. */
function isOnNode({ name, extra }: UserInfo, node: string | undefined): boolean {
  return node !== undefined && name.startsWith('system:serviceaccount:') && boundNode(extra) === node
}
