import { internalError } from '../../api/status.js'
import { forbiddenRequest } from '../authz/forbidden.js'
import type { RestDeps, RestRequest } from './context.js'

/** Throws Forbidden unless the user has the `create` verb. A PUT or an apply that creates an object needs it as well as its own verb. */
export async function authorizeCreate({ info, user }: RestRequest, { authorizer }: RestDeps): Promise<void> {
  const { group, version, resource, subresource, namespace, name } = info
  const attributes = { user, verb: 'create', resource: { group, version, resource, subresource, namespace, name } }
  const { outcome, reason, error } = await authorizer.authorize(attributes)
  if (outcome !== 'allow') throw error === undefined ? forbiddenRequest(attributes, reason) : internalError(error)
}
