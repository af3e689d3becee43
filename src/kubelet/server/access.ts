/**
 * Maps a kubelet request to authorization attributes on a Node subresource. Paths without their own subresource (KEP-2862) use
 * `nodes/proxy`.
 */
export interface NodeAttributes {
  readonly verb: string
  readonly resource: {
    readonly group: ''
    readonly version: 'v1'
    readonly resource: 'nodes'
    readonly subresource: string
    readonly name: string
    readonly namespace: ''
  }
  readonly path: string
  /** Another subresource whose permission also grants the request. */
  readonly fallbackSubresource?: 'proxy'
}

const verbs: Readonly<Record<string, string>> = { POST: 'create', GET: 'get', HEAD: 'get', PUT: 'update', PATCH: 'patch', DELETE: 'delete' }
const subresources: readonly (readonly [path: string, subresource: string])[] = [
  ['/stats', 'stats'],
  ['/metrics', 'metrics'],
  ['/logs', 'log'],
  ['/checkpoint', 'checkpoint'],
  ['/statusz', 'statusz'],
  ['/configz', 'configz'],
  ['/flagz', 'configz'],
  ['/healthz', 'healthz'],
  ['/pods', 'pods'],
  ['/runningpods', 'pods'],
]

/** These paths needed `nodes/proxy` before they got their own subresources, and that permission still grants them. */
const formerlyProxied: readonly string[] = ['/configz', '/healthz', '/pods', '/runningpods']

export function nodeAttributes(method: string, path: string, nodeName: string): NodeAttributes {
  const [root = '', subresource = 'proxy'] = subresources.find(([prefix]) => path === prefix || path.startsWith(`${prefix}/`)) ?? []
  const resource = { group: '', version: 'v1', resource: 'nodes', subresource, name: nodeName, namespace: '' } as const
  return { verb: verbs[method] ?? 'get', resource, path, ...(formerlyProxied.includes(root) ? { fallbackSubresource: 'proxy' } : {}) }
}
