/** Decides which requests an API server must not serve before it knows the latest CRDs. */
import { builtinResources } from '../../api/registry.js'
import { lazily } from '../../base/lazily.js'
import type { ServedResource } from '../registry/resource.js'
import type { RequestInfo } from '../request-info.js'

/**
 * Returns true if the request could fail, or miss a resource in discovery, only because the server's watch of CRDs lags. A request that a
 * custom resource can already serve does not qualify, so it costs no additional call to the store.
 */
export function needsLatestCrds(info: RequestInfo, served: ServedResource | undefined): boolean {
  if (!info.isResource) return listsCustomResources(info.path)
  if (!served) return isCrdGroup(info.group)
  if (served.info.typeId !== 'custom') return false
  // A terminating CRD may have been created again.
  return served.isTerminating === true || !fitsScope(info, served) || !hasSubresource(info, served)
}

/** Without a namespace, a namespaced resource supports only list and watch. */
export function fitsScope({ namespace, verb }: RequestInfo, { info }: ServedResource): boolean {
  return info.namespaced ? namespace !== '' || verb === 'list' || verb === 'watch' : namespace === ''
}

function hasSubresource({ subresource }: RequestInfo, { info }: ServedResource): boolean {
  return subresource === '' || info.subresources.has(subresource)
}

const documentPrefix = '/openapi/v3/'
const builtinVersions = lazily(() => new Set(builtinResources().map(({ group, version }) => `${group}/${version}`)))

function listsCustomResources(path: string): boolean {
  // An OpenAPI v3 document describes the path that follows this prefix.
  const described = path.startsWith(documentPrefix) ? path.slice(documentPrefix.length - 1) : path
  const [, root, group, version] = described.split('/')
  if (root !== 'apis') return root === 'openapi'
  // Upstream's discovery of a built-in group version lists no custom resources, so clients do not wait for one there.
  return !group || (isCrdGroup(group) && !builtinVersions().has(`${group}/${version}`))
}

/** Validation requires a dot in the group of a CRD. */
function isCrdGroup(group: string): boolean {
  return group.includes('.')
}
