/** Parses a request's method and path like kube-apiserver's RequestInfo. This runs for every request, so it splits the path only once. */
import { selectedName } from '../api/selectors/field.js'

export interface RequestInfo {
  readonly isResource: boolean
  readonly path: string
  /** A resource verb (get, list, watch, create, update, patch, delete, deletecollection) or the method in lower case. */
  readonly verb: string
  /** Is empty for the core group. */
  readonly group: string
  readonly version: string
  readonly namespace: string
  readonly resource: string
  readonly name: string
  readonly subresource: string
  /** The path after the subresource, which a proxy forwards. */
  readonly rest: string
}

/** This is a Map because HTTP/2 allows any method name, including "constructor". */
const verbs: ReadonlyMap<string, string> = new Map([
  ['POST', 'create'],
  ['GET', 'get'],
  ['HEAD', 'get'],
  ['PUT', 'update'],
  ['PATCH', 'patch'],
  ['DELETE', 'delete'],
])
/** Subresources that belong to the namespace itself rather than to a resource in it. */
const namespaceSubresources = new Set(['status', 'finalize'])

export function requestInfo(method: string, path: string, query: URLSearchParams): RequestInfo {
  const parts = path.split('/')
  // ['', 'api', version, ...] or ['', 'apis', group, version, ...]
  const isCore = parts[1] === 'api'
  const from = isCore ? 3 : 4
  const lead = parts[from]
  if ((!isCore && parts[1] !== 'apis') || lead === undefined || lead === '') return nonResource(method, path)
  const group = isCore ? '' : (parts[2] as string)
  const version = parts[isCore ? 2 : 3] as string
  // An unknown method gets an empty verb.
  let verb = verbs.get(method) ?? ''
  let at = from
  let namespace = ''
  // Handle the deprecated /api/v1/watch/... paths.
  if (lead === 'watch' && parts.length > from + 1) {
    verb = 'watch'
    at++
  }
  // An empty namespace segment means all namespaces.
  if (parts[at] === 'namespaces' && (parts[at + 1] || parts[at + 2])) {
    const name = parts[at + 1] as string
    const next = parts[at + 2]
    namespace = name
    if (next && !(namespaceSubresources.has(next) && parts.length === at + 3)) at += 2
  }
  const resource = parts[at] ?? ''
  const name = parts[at + 1] ?? ''
  const subresource = parts[at + 2] ?? ''
  if (verb === 'get' && name === '') verb = isTrue(query.get('watch')) ? 'watch' : 'list'
  if (verb === 'delete' && name === '') verb = 'deletecollection'
  // A list or watch that selects one name is authorized for that name. A deletecollection never is.
  const selected = name === '' && (verb === 'list' || verb === 'watch') ? selectedName(query.get('fieldSelector')) : ''
  return {
    isResource: true,
    path,
    verb,
    group,
    version,
    namespace,
    resource,
    name: name || selected,
    subresource,
    rest: parts.slice(at + 3).join('/'),
  }
}

function nonResource(method: string, path: string): RequestInfo {
  return {
    isResource: false,
    path,
    verb: method.toLowerCase(),
    group: '',
    version: '',
    namespace: '',
    resource: '',
    name: '',
    subresource: '',
    rest: '',
  }
}

/** Returns true if the parameter is present, even if empty, unless Go's ParseBool would read it as false. */
export function isTrue(value: string | null): boolean {
  return value !== null && value !== '0' && value !== 'false' && value !== 'False' && value !== 'FALSE' && value !== 'f' && value !== 'F'
}
