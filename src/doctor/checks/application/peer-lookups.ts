import type { Pod } from '../../../api/types/core-v1.js'
import type { Subject } from '../../subject.js'

const lookupFailure = /no such host|notfound|not known|resolv|unknown ?host|nxdomain|bad address|can't find|could not translate/i
/** Matches "db-0.peers" and "db-0.peers.shop.svc". */
const podHost = /^([a-z0-9-]+)-\d+\.[a-z0-9-]+(?:\.([a-z0-9-]+))?/

/** Returns the subject that stands for the DNS names of a StatefulSet's pods. */
export const podNamesSubject = (namespace: string, name: string): Subject => ({ kind: 'PodNames', namespace, name })

/** Returns a `podNamesSubject` for each StatefulSet pod that the log fails to resolve. */
export function failedPeerLookups({ metadata }: Pod, lines: readonly string[]): readonly Subject[] {
  const words = lines.filter((line) => lookupFailure.test(line)).flatMap((line) => line.split(/[^\w.-]+/))
  return [...new Set(words)].flatMap((word) => {
    const [, name, namespace = metadata.namespace ?? ''] = podHost.exec(word) ?? []
    return name ? [podNamesSubject(namespace, name)] : []
  })
}
