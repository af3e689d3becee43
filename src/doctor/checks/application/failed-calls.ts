/** Places the errors of a log in the dependency graph: which calls have failed, and which objects could explain that. */
import type { Pod, Service } from '../../../api/types/core-v1.js'
import { hasClusterIp } from '../../../controllers/common/service-pods.js'
import { type Call, callChain, type Hop, hopOf } from '../../../dependencies/calls.js'
import { DependencyGraph, selectsPod, serviceKeyOf } from '../../../dependencies/graph.js'
import { hasWord } from '../../../dependencies/settings.js'
import { storesIn } from '../../snapshot/config-maps.js'
import { bounded, isFailedCall, isFailedLookup, isServerFault, type LogFact, type ParsedLine } from '../../logs/facts.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { lookupsSubject, networkSubject, permissionsSubject, type Subject, subjectOf } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { isDnsService } from '../network/dns-services.js'
import { meantHost, missingServiceAdvice } from '../network/meant-host.js'
import { denialsIn } from '../../logs/access-denial.js'

/** Matches the messages of scripts that wait for a server. */
const waiting = /wait|until|connect|not found|resol/i
/** Matches "db-0.peers" and "db-0.peers.shop.svc". */
const podHost = /^([a-z0-9-]+)-\d+\.[a-z0-9-]+(?:\.([a-z0-9-]+))?/
const outsideHost = /\w\.(?:com|net|org|io|dev|cloud|internal|example)$/

/** Returns the subject that stands for the connections that a pod opens. */
export const connectionsSubject = (pod: Pod): Subject => subjectOf('Connections', pod)
/** Returns the subject that stands for the DNS names of a StatefulSet's pods. */
export const podNamesSubject = (namespace: string, name: string): Subject => ({ kind: 'PodNames', namespace, name })

/** Returns whether the error is about a server outside the cluster. */
export const isOutside = (fact: LogFact | undefined): boolean => outsideHost.test(fact?.host ?? '')

/** Returns whether the line has the host name or the cluster IP of a call. */
export const isNamedIn = (line: string, { host, service }: Call): boolean =>
  hasWord(line, host) || hasWord(line, service?.spec?.clusterIP || host)

/** Adds the host to an error, because the quoted line of a stack trace may lack the address that another line has. */
export const textWithHost = ({ text, fact }: ParsedLine): string => `${fact?.host ?? ''} ${bounded(text)}`

/** Returns the pod and the servers that its failed requests pass through. If the errors name some of its calls, only those count. */
export async function chainOf(cluster: Snapshot, pod: Pod, errors: readonly string[] = []): Promise<readonly Hop[]> {
  const stores = await storesIn(cluster, pod.metadata.namespace ?? '')
  const graph = cluster.known.services ? cluster.graph : new DependencyGraph({ pods: [], services: [] })
  const own = hopOf(graph, pod, stores)
  const named = own.calls.filter((call) => errors.some((line) => isNamedIn(line, call)))
  return callChain(graph, named.length > 0 ? { ...own, calls: named } : own, stores)
}

/** Returns the subjects whose problems would explain the errors in a log. An empty log can hide any failed connection. */
export function servicesBlamed(cluster: Snapshot, pod: Pod, lines: readonly ParsedLine[]): readonly Subject[] {
  const failed = lines.filter(({ text, fact }) => isFailedCall(fact) || isServerFault(fact) || waiting.test(text))
  const facts = failed.flatMap(({ fact }) => fact ?? [])
  const kinds = new Set(facts.map(({ kind }) => kind))
  const services = servicesNamed(cluster, pod, failed.map(textWithHost))
  const subjects = [...services.map((each) => subjectOf('Service', each)), ...failedPeerLookups(pod, failed)]
  if (failed.length > 0 || lines.length === 0) subjects.push(connectionsSubject(pod))
  const texts = lines.map(({ text }) => bounded(text))
  if (denialsIn(texts, pod).length > 0) subjects.push(permissionsSubject(pod))

  // Many programs do not report why a lookup failed, so blame DNS if the name exists.
  const isKnown = (fact: LogFact): boolean => isFailedLookup(fact) && servicesNamed(cluster, pod, [fact.host ?? '']).some(hasClusterIp)
  const lacksDns = kinds.has('dns-unreachable') || facts.some(isKnown)
  const dns = (cluster.known.services ?? []).filter((service) => isDnsService(service) && !selectsPod(service, pod))
  if (lacksDns) subjects.push(lookupsSubject(pod), ...dns.map((each) => subjectOf('Service', each)))

  const isUnanswered = lacksDns || kinds.has('connection-timeout') || kinds.has('no-route')
  if (isUnanswered && !pod.spec?.hostNetwork) subjects.push(networkSubject('Traffic', pod.spec?.nodeName ?? ''))
  return subjects
}

/** Returns the Services that the lines mention by name or address, except for the pod's own. */
export function servicesNamed(cluster: Snapshot, pod: Pod, lines: readonly string[]): readonly Service[] {
  if (!cluster.known.services) return []
  const words = new Set(lines.flatMap((line) => line.toLowerCase().match(/[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?/g) ?? []))
  return [...new Set([...words].flatMap((word) => cluster.graph.serviceAt(pod, word) ?? []))].filter((each) => !selectsPod(each, pod))
}

/** Returns a `podNamesSubject` for each StatefulSet pod that the log fails to resolve. */
export function failedPeerLookups({ metadata }: Pod, lines: readonly ParsedLine[]): readonly Subject[] {
  const words = lines.filter(({ fact }) => isFailedLookup(fact)).flatMap((line) => textWithHost(line).split(/[^\w.-]+/))
  return [...new Set(words)].flatMap((word) => {
    const [, name, namespace = metadata.namespace ?? ''] = podHost.exec(word) ?? []
    return name ? [podNamesSubject(namespace, name)] : []
  })
}

/** Returns "namespace/name" if the host refers to a Service that does not exist. The user may be unable to list it, so it is requested. */
export async function missingServiceOf(cluster: Snapshot, pod: Pod, host: string): Promise<string | undefined> {
  const key = serviceKeyOf(pod, host)
  if (!key) return undefined
  const [namespace, name] = key.split('/')
  const statusOf = async (path: string): Promise<number> => (await cluster.text(`/api/v1/namespaces/${namespace}${path}`)).status
  // A name such as example.com has the same form as a Service with its namespace.
  if (/^[^.]+\.[^.]+\.?$/.test(host) && (await statusOf('')) !== 200) return undefined
  return (await statusOf(`/services/${name}`)) === 404 ? key : undefined
}

/** Returns a conclusion if the lines fail to resolve a Service that does not exist. `why` is "Service shop/db, which does not exist". */
export async function unknownService(cluster: Snapshot, pod: Pod, lines: readonly ParsedLine[]): Promise<Conclusion | undefined> {
  const hosts = new Set(lines.flatMap(({ fact }) => (fact?.kind === 'unknown-host' && fact.host) || []))
  const key = (await Promise.all([...hosts].map((host) => missingServiceOf(cluster, pod, host)))).find(Boolean)
  if (!key) return undefined
  const advice = (await unlessFailed(meantHost(cluster, key))) ?? missingServiceAdvice(key)
  return { why: `Service ${key}, which does not exist`, mentions: [{ role: 'service', text: key }], ...advice }
}
