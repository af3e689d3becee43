/** Reads the API server's authorization errors from a container's log. */
import type { Pod } from '../../../api/types/core-v1.js'
import { type Subject, subjectOf } from '../../subject.js'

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

/** Returns the denials in a log, newest first. */
export function denialsIn(lines: readonly string[]): readonly Denial[] {
  return lines.toReversed().flatMap((line) => {
    // Structured loggers escape the quotes.
    const match = denied.exec(line.replaceAll('\\', ''))
    if (!match) return []
    const [, objectName = '', home = '', name = '', verb = '', resource = '', group = '', namespace = ''] = match
    return [{ account: { kind: 'ServiceAccount', namespace: home, name }, verb, resource, group, namespace, objectName }]
  })
}

/** Returns the subject that links a pod's failure to the finding about its permissions. */
export const permissionsSubject = (pod: Pod): Subject => subjectOf('Permissions', pod)
