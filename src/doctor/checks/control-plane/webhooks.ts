import { isReady } from '../../../api/conditions.js'
import { blockedBySimulationAdvice } from '../../../api/simulation.js'
import { pemBlocks } from '../../../base/pem.js'
import { sh } from '../../../base/shell-word.js'
import { notAfterMsOf } from '../../../pki/signing-requests.js'
import { ageMs, changedAt } from '../../objects/age.js'
import type { Advice, Check, Finding } from '../../findings/check.js'
import { seenAt } from '../../reads/cluster-view.js'
import { logQuote } from '../../logs/evidence.js'
import { kubectlOn, lastResort, patchCommand, withBackup } from '../../objects/kubectl.js'
import { factOf, isFailedConnection } from '../../logs/facts.js'
import { gathered } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectText } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import { grouped } from '../../objects/workloads.js'
import { type Conclusion, fullOrBrief } from '../../findings/conclusion.js'
import { type Entry, named } from '../../objects/lookups.js'
import { policiesAgainstApiServer } from '../network/network-policy-api.js'
import { simulationProblem, webhookServer, type WebhookServer } from './backend.js'
import { installMs } from './components.js'
import {
  type Configuration,
  configurationsIn,
  guardsItself,
  matchedText,
  type Webhook,
  webhookText,
  wildcardNote,
} from './webhook-rules.js'

const evidenceMax = 4
const recentMs = 15 * 60_000
/** Go's HTTP server logs this line, with a time that is UTC in nearly every container, when a client rejects its certificate. */
const rejectedHandshake =
  /(\d{4})[/-](\d\d)[/-](\d\d)[ T](\d\d:\d\d:\d\d).*TLS handshake error.*remote error: tls: (?:bad|unknown) certificate/
const caBundleRemedy =
  "Set clientConfig.caBundle to the current CA of the webhook's serving certificate, or repair the controller that injects it."

interface Problem extends Omit<Conclusion, 'isLatent'> {
  /** Set if the problem may be over or may pass, so that it counts only while something fails because of it. */
  readonly isLatent?: boolean
  /** Set if calls may still succeed. */
  readonly isDoubtful?: boolean
  readonly lacksService?: boolean
}

/** The errors with which the API server rejects a webhook's serving certificate. */
const certificateErrors: readonly (Problem & { readonly pattern: RegExp })[] = [
  {
    pattern: /certificate has expired|certificate is not yet valid/,
    why: 'the certificate of its server has expired or is not valid yet',
    remedy: "Renew the webhook's serving certificate, and restart its pods.",
  },
  {
    pattern: /certificate is (not )?valid for|certificate relies on legacy Common Name|certificate's altnames/,
    why: 'the certificate of its server is not valid for the name that the API server calls',
    remedy: 'Reissue the serving certificate with that name as a subject alternative name. For a Service, the name is NAME.NAMESPACE.svc.',
  },
  {
    pattern: /unknown authority|self.signed certificate|unable to verify the first certificate|certificate signature failure/,
    why: 'its caBundle does not contain the CA that signed the certificate of its server',
    remedy: `${caBundleRemedy} If the certificate was just replaced, restart the pods of the webhook so that they load it.`,
  },
]

/** Finds unavailable webhooks. They make the API server reject every matching request, and no other object shows why. */
export const webhooks: Check = {
  id: 'webhooks',
  area: 'control-plane',
  title: 'admission webhooks whose Service is unavailable or whose caBundle is invalid',
  explanation: {
    reads:
      'Webhook configurations, their Services and endpoints, namespaces and events. If the pods are simulated, it also sends a GET through the Service proxy.',
    manually: 'Check that the Service of each webhook has ready endpoints, and that caBundle holds the CA of its certificate.',
    commands: [
      'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations -o yaml',
      'kubectl get endpointslices -n NAMESPACE',
    ],
  },
  run: (cluster) => gathered(configurationsIn(cluster).map((each) => findingsOf(cluster, each))),
}

/** Returns one finding for the webhooks of a configuration that have the same problem and failure policy. */
async function findingsOf(cluster: Snapshot, configuration: Entry<Configuration>): Promise<readonly Finding[]> {
  const active = configuration.object.webhooks?.filter(({ rules }) => rules?.length) ?? []
  const failing = active.map(async (webhook) => {
    const error = lastCallError(cluster, configuration.object, webhook)
    const problem = await problemOf(cluster, configuration.object, webhook, error)
    const evidence = [...(problem?.evidence ?? []), ...(error ? [clipped(`last failed call: ${error}`)] : [])]
    return problem ? { ...problem, evidence, webhook } : []
  })
  const groups = grouped((await Promise.all(failing)).flat(), ({ webhook, why }) => `${webhook.failurePolicy} ${why}`)
  return groups.map((group) => findingOf(cluster, configuration, group))
}

/** Returns the latest error that an event has recorded for a call of the webhook since its configuration changed. */
function lastCallError({ known: { events = [] } }: Snapshot, configuration: Configuration, { name }: Webhook): string {
  const prefix = `failed calling webhook "${name}": `
  const calls = events.filter((event) => event.message?.includes(prefix) && seenAt(event) >= (changedAt(configuration) ?? ''))
  const latest = calls.sort((a, b) => seenAt(a).localeCompare(seenAt(b))).at(-1)
  return latest?.message?.split(prefix)[1] ?? ''
}

async function problemOf(cluster: Snapshot, configuration: Configuration, webhook: Webhook, error: string): Promise<Problem | undefined> {
  const { service, caBundle } = webhook.clientConfig
  const known = certificateErrors.find(({ pattern }) => pattern.test(error))
  // An event outlives a repair, so it is no proof on its own.
  const rejected = known && { ...known, isLatent: true }
  const server = service && (await webhookServer(cluster, service))
  if (!server || server.isSkipped) return rejected
  const isYoung = ageMs(cluster.nowMs, configuration) <= installMs
  // Allow a new webhook time to start, unless a call has already failed.
  const isDue = !isYoung || error !== ''
  let problem = isDue ? (setupProblem(cluster, server, caBundle) ?? rejected) : undefined
  if (isDue) problem ??= (await loggedRejection(cluster, server, configuration)) ?? (await isolation(cluster, server, error))
  // A mistake that a real cluster would also have comes first. An empty caBundle is not a mistake if its injector is simulated.
  const simulated = problem && caBundle ? undefined : await simulationProblem(cluster, server)
  if (simulated) return caBundle ? simulated : { ...simulated, why: `its caBundle is empty, ${simulated.why}` }
  return problem && { isLatent: isYoung, ...problem }
}

function setupProblem({ nowMs }: Snapshot, server: WebhookServer, caBundle: string | undefined): Problem | undefined {
  const { problem, because, isMissing, isSimulated } = server
  if (problem) return { why: problem, because, remedy: 'Restore the webhook server.', lacksService: isMissing }
  if (!caBundle) {
    const note = isSimulated
      ? ` The webhook's pods are simulated, and a simulated controller injects nothing. ${blockedBySimulationAdvice}`
      : ''
    return { why: 'its caBundle is empty, so the API server does not trust its certificate', remedy: caBundleRemedy + note }
  }
  const expiries = pemBlocks(Buffer.from(caBundle, 'base64').toString()).flatMap(({ der }) => notAfterMsOf(der) ?? [])
  if (expiries.length === 0) return { why: 'its caBundle contains no certificate', remedy: caBundleRemedy }
  if (expiries.some((ms) => ms >= nowMs)) return undefined
  return { why: `its caBundle expired on ${new Date(Math.max(...expiries)).toISOString().slice(0, 10)}`, remedy: caBundleRemedy }
}

/** Finds a log that ends with a recent rejection of the certificate. This is no proof, because the client may be a metrics scraper. */
async function loggedRejection(cluster: Snapshot, { pods }: WebhookServer, configuration: Configuration): Promise<Problem | undefined> {
  const pod = pods.find(isReady)
  const logs = await Promise.all(pod?.spec?.containers.map(async ({ name }) => (await cluster.logOf(pod, name)).lines) ?? [])
  const sinceMs = Math.max(Date.parse(changedAt(configuration) ?? ''), cluster.nowMs - recentMs)
  const remedy = `The caBundle probably lacks the CA that signed the certificate. ${caBundleRemedy}`
  for (const line of logs.flatMap((log) => log.slice(-1))) {
    const [, year, month, day, time] = rejectedHandshake.exec(line) ?? []
    if (Date.parse(`${year}-${month}-${day}T${time}Z`) > sinceMs)
      return { why: 'its server logs that its certificate is rejected', remedy, evidence: [logQuote(line)], isDoubtful: true }
  }
  return undefined
}

/** A policy does not apply to an API server on the pod's own node, so only a failed call is proof. */
async function isolation(cluster: Snapshot, { pods: [pod] }: WebhookServer, error: string): Promise<Problem | undefined> {
  const policies = pod && (await policiesAgainstApiServer(cluster, pod))
  if (!policies) return undefined
  const remedy = "Add an ingress rule without peers for the webhook's port."
  return { why: `no ingress rule of ${policies} admits the API server`, remedy, isDoubtful: !isFailedConnection(factOf(error)) }
}

type Failing = Problem & { readonly webhook: Webhook }

function findingOf(cluster: Snapshot, configuration: Entry<Configuration>, group: readonly [Failing, ...Failing[]]): Finding {
  const [{ webhook, why, because = [], evidence = [], isLatent, isDoubtful }] = group
  const all = group.map((each) => each.webhook)
  const namespace = webhook.clientConfig.service?.namespace ?? ''
  const home = named(cluster.known.namespaces, namespace)
  const isIgnored = webhook.failurePolicy === 'Ignore'
  const isLocked = home && !isIgnored && all.some((each) => guardsItself(each, home))
  // The webhook's Deployment then fails because of the webhook, not the other way around.
  const isDeadlock = isLocked && because.some(({ kind }) => kind === 'Deployment') && !because.some(({ kind }) => kind === 'Pod')
  const { remedy, commands } = isDeadlock ? exemption(configuration.subject, all, namespace) : adviceOf(configuration, group)
  const effect = isIgnored ? 'is skipped for' : 'rejects'
  const wildcard = wildcardNote(all)
  const start = `${subjectText(configuration.subject)} ${isDoubtful ? 'intercepts' : effect}`
  const reason = `${why}${isDeadlock ? ', and the webhook blocks the creation of its own pods' : ''}`
  return {
    cause: fullOrBrief(`${start} ${matchedText(all)}: ${reason}`, `${start} requests: ${reason}`),
    // The second subject keeps the finding in a report on the webhook's own namespace.
    about: [configuration.subject, ...(namespace ? [{ kind: 'Webhook', namespace, name: webhook.name }] : [])],
    because: because.filter(({ kind }) => !isDeadlock || kind !== 'Deployment'),
    evidence: [
      ...all.slice(0, evidenceMax).map(webhookText),
      ...(isLocked ? [`it also intercepts new pods in its own namespace ${namespace}, so its own pods cannot be recreated`] : []),
      ...(wildcard ? [wildcard] : []),
      ...evidence,
    ],
    remedy: wildcard ? `The rule ${wildcard}. ${remedy}` : remedy,
    commands,
    ...(isLatent ? { isLatent } : {}),
    ...(isDoubtful ? { confidence: 'likely' } : {}),
    ...(isIgnored || isDoubtful ? { isRisk: true } : {}),
  }
}

function exemption(configuration: Subject, all: readonly Webhook[], namespace: string): Advice {
  const others = { key: 'kubernetes.io/metadata.name', operator: 'NotIn', values: [namespace] }
  const webhooks = all.map(({ name, namespaceSelector }) => ({
    name,
    namespaceSelector: { matchExpressions: [...(namespaceSelector?.matchExpressions ?? []), others] },
  }))
  const commands = [withBackup(configuration, patchCommand(configuration, { webhooks }))]
  return { remedy: "Exempt the webhook's own namespace, so that its pods can start.", commands }
}

/** Returns the inspection, and then the smallest change that unblocks requests. The configuration's other webhooks stay in force. */
function adviceOf({ subject, object }: Entry<Configuration>, group: readonly [Failing, ...Failing[]]): Advice {
  const [{ webhook, lacksService, isDoubtful, remedy }] = group
  const { service } = webhook.clientConfig
  const server = service ? [sh`kubectl get services,deployments.apps,pods -n ${service.namespace}`] : []
  if (lacksService && group.length === object.webhooks?.length)
    return {
      remedy: `${remedy} If it was uninstalled, delete the configuration so that these requests are admitted unchecked.`,
      commands: [...server, ...lastResort(subject)],
    }
  if (webhook.failurePolicy === 'Ignore' || isDoubtful) return { remedy, commands: [...server, kubectlOn('describe', subject)] }
  const patch = { webhooks: group.map(({ webhook: { name } }) => ({ name, failurePolicy: 'Ignore' })) }
  return {
    remedy: `${remedy} If you cannot wait, set failurePolicy to Ignore so that these requests are admitted unchecked, and set it back after the repair.`,
    commands: [...server, ...lastResort(subject, patchCommand(subject, patch))],
  }
}
