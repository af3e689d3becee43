import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { Pod, ServicePort } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { isHeadless, targetPort } from '../../../controllers/common/service-pods.js'
import { type Call, type Hop, hopOf, targetOf } from '../../../dependencies/calls.js'
import { selectsPod } from '../../../dependencies/graph.js'
import { hasWord, type Setting } from '../../../dependencies/settings.js'
import { ageMs, startMs } from '../../objects/age.js'
import { type Check, type Finding, withReason } from '../../findings/check.js'
import { storesIn } from '../../snapshot/config-maps.js'
import { logQuote } from '../../logs/evidence.js'
import { isTrouble, type LogEntry } from '../../logs/entries.js'
import { isFailedCall, isFailedConnection, isFailedLookup, isUnreachable } from '../../logs/facts.js'
import { unlessFailed } from '../../reads/out-of-reach.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { lookupsSubject, networkSubject, specSubject, subjectOf } from '../../objects/subject.js'
import { spells } from '../../objects/typos.js'
import { grouped, podsText } from '../../objects/workloads.js'
import { chainOf, connectionsSubject, isNamedIn, isOutside, missingServiceOf, textWithHost } from '../application/failed-calls.js'
import { settledMsOf } from '../application/log-surroundings.js'
import { linesOf, type WorkloadLog, workloadLogs } from '../application/workload-logs.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { inNamespace } from '../../objects/lookups.js'
import { callProblem } from './call-problem.js'
import { containersOf, declared, passesProbe } from './container-ports.js'
import { meantHost, missingServiceAdvice } from './meant-host.js'

/** A young pod that has failed repeatedly for this long does not merely wait for its Service. */
const retriesMs = 15_000
const currentMs = 2 * 60_000
const repeatedErrors = 3

/** A call that may be broken. */
interface SuspectCall {
  readonly caller: Pod
  readonly call: Call
  /** The error that has the call's address. */
  readonly error?: LogEntry | undefined
}

/** Tests each edge of the dependency graph that starts at a workload, or that its failed requests pass through. */
export const serviceClients: Check = {
  id: 'service-clients',
  area: 'network',
  title: 'pods that call a Service by a wrong name, port or protocol, or whose traffic does not get there',
  explanation: {
    reads: 'Pods, their logs and ConfigMaps, Services, workloads, ResourceQuotas and NetworkPolicies.',
    manually: "Compare the addresses in the client's variables with the names and ports of the Services, and with the NetworkPolicies.",
    commands: ['kubectl describe pod POD -n NAMESPACE', 'kubectl get services,networkpolicies -n NAMESPACE'],
  },
  async run(cluster) {
    // Skip a new client, which is often created shortly before its Service.
    const isSettled = ({ pods: [pod], isReady, digests }: WorkloadLog): boolean => {
      const errors = digests.flatMap(({ entries }) => entries).filter(isTrouble)
      return !isReady || ageMs(cluster.nowMs, pod) > (errors.length >= repeatedErrors ? retriesMs : startMs)
    }
    const settled = (await workloadLogs(cluster)).filter((workload) => !isMirrorPod(workload.pods[0]) && isSettled(workload))
    const found = (await Promise.all(settled.map((workload) => findingsOf(cluster, workload)))).flat()
    // Several workloads can lead to the same call, so keep the finding with the strongest symptom.
    const weakness = ({ isRisk, isLatent }: Finding): number => (isRisk ? 2 : Number(isLatent ?? false))
    return grouped(
      found.toSorted((a, b) => weakness(a) - weakness(b)),
      ({ cause }) => cause,
    ).map((same) => ({ ...same[0], about: same.flatMap(({ about }) => about) }))
  },
}

async function findingsOf(cluster: Snapshot, workload: WorkloadLog): Promise<readonly Finding[]> {
  const { pods, isReady, current } = workload
  const errors = current.filter(({ fact }) => isFailedCall(fact)).reverse()
  const suspects = await suspectsAmongCalls(cluster, workload, errors)
  const findingOf = (
    { caller, call, error = errors[0] }: SuspectCall,
    { why, remedy, commands, because = [], mentions = [] }: Conclusion,
  ): Finding => ({
    ...withReason(`${cluster.ownerText(caller)} cannot reach ${callText(call)}`, why),
    mentions: [...mentions, { role: 'value', text: call.host }],
    about: pods.flatMap((each) => [connectionsSubject(each), ...(isReady ? [] : [subjectOf('Pod', each)])]),
    because: [...because, specSubject(subjectOf('Pod', caller)), lookupsSubject(caller)],
    evidence: [podsText(pods), ...(error ? [logQuote(error.text)] : [])],
    remedy,
    commands,
    confidence: 'likely',
  })
  for (const suspect of suspects) {
    const conclusion = await brokenCall(cluster, workload, suspect)
    if (!conclusion) continue
    const finding = findingOf(suspect, conclusion)
    // Report only a risk without an error, because the application may not use the variable.
    if (isReady && errors.length === 0) return [{ ...finding, isRisk: true, isGuess: true }]
    const isShown =
      suspect.error || (suspect.caller === pods[0] && errors.some((each) => isUnreachable(each.fact) && each.kind !== 'warning'))
    return [isReady && isShown && !conclusion.isOptional ? finding : { ...finding, isLatent: true }]
  }
  // An error without an address can only be about a pod's one call.
  const [only, other] = suspects.filter(({ caller, error }) => caller === pods[0] && !error)
  const guessed = only && !other && !errors[0]?.fact?.host ? [{ ...only, error: errors[0] }] : []
  return [...suspects, ...guessed]
    .flatMap((suspect): readonly Finding[] => {
      const lost = lostTraffic(cluster, suspect)
      return lost ? [{ ...findingOf(suspect, lost), isLatent: true }] : []
    })
    .slice(0, 1)
}

/** Returns a description such as "db:5432 (DB_HOST)". */
function callText({ host, port, setting }: Call): string {
  const source = setting?.store ? `${setting.name} in ConfigMap ${setting.store.name}` : setting?.name || setting?.source
  return `${host}${port ? `:${port}` : ''}${source ? ` (${source})` : ''}`
}

/** Returns the calls to test, starting with those that the errors name. */
async function suspectsAmongCalls(
  cluster: Snapshot,
  { pods: [pod], isReady }: WorkloadLog,
  errors: readonly LogEntry[],
): Promise<readonly SuspectCall[]> {
  if (errors.length === 0) {
    const { calls } = hopOf(cluster.graph, pod, isReady ? [] : await storesIn(cluster, pod.metadata.namespace ?? ''))
    return calls.filter(({ setting }) => setting && targetOf(setting.name, setting.value)).map((call) => ({ caller: pod, call }))
  }
  const callsIn = (chain: readonly Hop[]): readonly SuspectCall[] =>
    chain.flatMap((hop) => hop.calls.map((call) => ({ caller: hop.pod, call })))
  const configured = callsIn(await chainOf(cluster, pod))
  // A server often passes on the error of another, so blame the pod whose settings have the address.
  const named = errors.flatMap((error): readonly SuspectCall[] => {
    const { host, port } = error.fact ?? {}
    if (!host || !isUnreachable(error.fact)) return []
    const service = cluster.graph.serviceAt(pod, host)
    const isSame = ({ call }: SuspectCall): boolean =>
      (service ? call.service === service : call.host === host) && (call.port ?? port) === (port ?? call.port)
    const { caller = pod, call } = configured.find(isSame) ?? {}
    return [{ caller, call: { host, service, ...call, port: call?.port ?? port }, error }]
  })
  // Test no other calls if an error names its server, unless that server may itself be waiting for another.
  const isConclusive = ({ call, error }: SuspectCall): boolean =>
    call.service
      ? error?.fact?.kind !== 'connection-timeout'
      : Boolean(call.setting) || isFailedLookup(error?.fact) || /^[a-z].*\./.test(call.host)
  if (named.some(isConclusive) || errors.every(({ fact }) => isOutside(fact))) return named
  const mentioned = errors.map(textWithHost)
  const isNarrower = configured.some(({ caller, call }) => caller === pod && mentioned.some((line) => isNamedIn(line, call)))
  return [...named, ...(isNarrower ? callsIn(await chainOf(cluster, pod, mentioned)) : configured)]
}

/** Marks a missing Service that nothing resembles. Many applications have the addresses of optional servers. */
type BrokenCall = Conclusion & { readonly isOptional?: boolean }

async function brokenCall(cluster: Snapshot, workload: WorkloadLog, { caller, call, error }: SuspectCall): Promise<BrokenCall | undefined> {
  const { host, port, service, setting } = call
  const isOwn = caller === workload.pods[0]
  if (service) {
    const protocol = usesTcp(cluster.graph.backendsOf(service), error, isOwn ? workload.current : []) ? 'TCP' : undefined
    const callers = isOwn && service.spec?.internalTrafficPolicy === 'Local' ? workload.pods : [caller]
    return (await Promise.all(callers.map((each) => callProblem(cluster, each, service, { port, protocol })))).find(Boolean)
  }
  if (/^(?:localhost|127\.0\.0\.1|::1)$/.test(host)) return isOwn ? ownPod(cluster, workload, call) : undefined
  const { hostname, hostAliases = [], dnsConfig } = caller.spec ?? {}
  const aliases = [hostname, caller.metadata.name, ...hostAliases.flatMap(({ hostnames = [] }) => hostnames)]
  const isUnresolved = error?.fact?.kind === 'unknown-host'
  // Leave an unknown name in the log of a failing pod to the check of that pod.
  const isReported = isOwn && !workload.isReady && workload.current.some(({ fact }) => fact?.kind === 'unknown-host' && fact.host === host)
  if (aliases.includes(host) || dnsConfig?.searches || isReported) return undefined
  const key = await missingServiceOf(cluster, caller, host)
  if (!key) return isUnresolved && setting ? unknownName(cluster, caller, setting) : undefined
  const missing = { why: `Service ${key} does not exist`, mentions: [{ role: 'service', text: key }] } as const
  const advice = await unlessFailed(meantHost(cluster, key, isUnresolved ? setting?.name : undefined))
  if (advice) return { ...missing, ...advice }
  return isUnresolved && setting ? { ...missing, ...missingServiceAdvice(key), isOptional: true } : undefined
}

/** Explains a name that does not resolve and is not that of a Service, if its variable is named after one. */
function unknownName({ services }: Snapshot, caller: Pod, { name }: Setting): Conclusion | undefined {
  const meant = inNamespace(services, caller.metadata.namespace).find(({ metadata }) => spells(name, metadata.name ?? ''))
  return meant && { why: 'that name does not resolve', remedy: `Correct the variable. It may be meant for Service ${meant.metadata.name}.` }
}

/** Infers TCP from a failed connection, which UDP clients rarely log. If no error names the Service, its pods must declare only TCP. */
function usesTcp(backends: readonly Pod[], named: LogEntry | undefined, others: readonly LogEntry[]): boolean {
  const protocols = backends.flatMap(declared).map(({ protocol = 'TCP' }) => protocol)
  const failed = (named ? [named] : others).find(({ fact, text }) => isFailedConnection(fact) && !/udp/i.test(text))
  if (!failed) return false
  return named ? /tcp/i.test(failed.text) || !protocols.includes('UDP') : protocols.length > 0 && !protocols.includes('UDP')
}

/** Explains a refused connection to localhost in a pod that has no other container. */
function ownPod(cluster: Snapshot, workload: WorkloadLog, call: Call): Conclusion | undefined {
  const [pod] = workload.pods
  const [container, other] = containersOf(pod)
  if (other || pod.spec?.hostNetwork || !workload.current.some(({ fact }) => isFailedConnection(fact))) return undefined
  const isRefused = ({ port }: ServicePort): boolean =>
    port === (call.port ?? port) &&
    linesOf(workload).some((line) => hasWord(line, String(port))) &&
    !declared(pod).some((each) => each.containerPort === port)
  const meant = cluster.graph.served.find(
    ({ service }) =>
      service.metadata.namespace === pod.metadata.namespace && !selectsPod(service, pod) && service.spec?.ports?.some(isRefused),
  )?.service.metadata.name
  if (!meant) return undefined
  const imported = container?.envFrom?.find(({ configMapRef }) => configMapRef)?.configMapRef?.name
  const unset = ` The address is probably the default for a variable that its env and ${imported ? `the data of ConfigMap ${imported}` : 'envFrom'} lack.`
  return {
    why: `that address is its own pod, not Service ${meant}`,
    remedy: `Configure the application to use the host name ${meant}.${call.setting ? '' : unset}`,
  }
}

/** Explains connections that fail although their edge passes every rule and all backends are ready. */
function lostTraffic({ graph, known, nowMs }: Snapshot, { caller, call: { service, port }, error }: SuspectCall): Conclusion | undefined {
  const used = service?.spec?.ports?.find((each) => each.port === port)
  if (!service || !used || !error || !isFailedConnection(error.fact) || nowMs - error.ms > currentMs) return undefined
  // Skip the errors of a connection that was established, including those that the server has passed on.
  if (!/dial|connect(?!ion|ed)|refused/i.test(error.text) || /\bread\b|(?:returned|responded with|status)\W+5\d\d\b/i.test(error.text))
    return undefined
  // A closed port refuses a connection, so only a refusal needs a probe as proof that the backend listens.
  const isProbed = (pod: Pod): boolean => passesProbe(pod, targetPort(pod, used) ?? 0)
  const isListening = (pod: Pod): boolean =>
    settledMsOf(pod) > 0 && error.ms > settledMsOf(pod) + retriesMs && (error.fact?.kind === 'connection-timeout' || isProbed(pod))
  const backends = graph.backendsOf(service)
  if (backends.length === 0 || !backends.every(isListening) || isHeadless(service) || !known.networkPolicies) return undefined
  const node = caller.spec?.nodeName ?? ''
  return {
    why: `connections from Node ${node} fail, although the Service's pods are ready`,
    remedy: 'Check kube-proxy and the network plugin on that node, including any policies of the plugin.',
    commands: [sh`kubectl get pods -n kube-system --field-selector=spec.nodeName=${node}`],
    because: [subjectOf('Service', service), networkSubject('Traffic', node), ...backends.map((pod) => subjectOf('Pod', pod))],
  }
}
