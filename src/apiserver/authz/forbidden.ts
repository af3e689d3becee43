import { AccessError, forbidden } from '../../api/status.js'
import type { Attributes } from './authorizer.js'

/** Returns the Forbidden error for an unauthorized request. The message matches upstream's, because tools and users search for it. */
export function forbiddenRequest(asked: Attributes, reason: string): AccessError {
  const why = `${describe(asked)}${reason ? `: ${reason}` : ''}`
  if (asked.resource) return new AccessError(forbidden(asked.resource, asked.resource.name, why).status)
  return new AccessError({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message: `forbidden: ${why}`,
    reason: 'Forbidden',
    details: {},
    code: 403,
  })
}

function describe({ user, verb, resource, path }: Attributes): string {
  const who = `User ${JSON.stringify(user.name)} cannot ${verb}`
  if (!resource) return `${who} path ${JSON.stringify(path ?? '')}`
  const what = resource.subresource ? `${resource.resource}/${resource.subresource}` : resource.resource
  const where = resource.namespace ? `in the namespace ${JSON.stringify(resource.namespace)}` : 'at the cluster scope'
  return `${who} resource ${JSON.stringify(what)} in API group ${JSON.stringify(resource.group)} ${where}`
}
