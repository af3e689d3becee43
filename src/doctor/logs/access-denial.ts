/** Reads the API server's authorization errors from a container's log. */
import type { Pod } from '../../api/types/core-v1.js'
import { accountOf, type Subject } from '../objects/subject.js'
import { unescaped } from './patterns.js'

/** A request by a ServiceAccount that the API server denied. */
export interface Denial {
  readonly account: Subject
  readonly verb: string
  /** Includes the subresource, as in "pods/log". */
  readonly resource: string
  readonly group: string
  /** Empty at the cluster scope. */
  readonly namespace: string
  /** Empty if the request is for a collection. */
  readonly objectName: string
}

const denied =
  /(?:"([^"\s]+)" is forbidden: )?User "system:serviceaccount:([\w.-]+):([\w.-]+)" cannot (\w+) resource "([\w./-]+)" in API group "([\w.-]*)"(?: in the namespace "([\w.-]+)")?/

/** Matches the path of a request, and its method if the line has it. */
const request =
  /(?:\b(GET|POST|PUT|PATCH|DELETE)\b.*?)?\/(?:api|apis\/([\w.-]+))\/v\d\w*(?:\/namespaces\/([\w-]+)(?=\/\w))?\/([a-z]+)(?:\/([\w.-]+)(\/[a-z]+)?)?/
const verbs: Readonly<Record<string, string>> = { POST: 'create', PUT: 'update', PATCH: 'patch', DELETE: 'delete' }

/** Reads a denial from a line with only the status code and the URL. It assumes that the pod's ServiceAccount sent the request. */
function deniedRequest(line: string, pod: Pod): readonly Denial[] {
  const match = /\b403\b|forbidden/i.test(line) ? request.exec(line) : null
  if (!match) return []
  const [, method = '', group = '', namespace = '', resource = '', objectName = '', subresource = ''] = match
  const verb = verbs[method] ?? (line.includes('watch=') ? 'watch' : objectName ? 'get' : 'list')
  return [{ account: accountOf(pod), verb, resource: resource + subresource, group, namespace, objectName }]
}

/** Returns the denials in a log, newest first. With the pod, it also reads those that lack the API server's message. */
export function denialsIn(lines: readonly string[], pod?: Pod): readonly Denial[] {
  return lines.toReversed().flatMap((line) => {
    const match = denied.exec(unescaped(line).replaceAll("'", '"'))
    if (!match) return pod ? deniedRequest(line, pod) : []
    const [, objectName = '', home = '', name = '', verb = '', resource = '', group = '', namespace = ''] = match
    return [{ account: { kind: 'ServiceAccount', namespace: home, name }, verb, resource, group, namespace, objectName }]
  })
}
