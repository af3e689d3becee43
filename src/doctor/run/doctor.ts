/**
 * Runs `quorate doctor`. It checks the accessible hosts and the cluster's API objects. If the API server does not respond, it diagnoses the
 * connection instead of the objects.
 */
import type { KubeObject } from '../../api/object.js'
import { QuorateError } from '../../base/errors.js'
import { type Client, ConnectionError, NotSent, type TransportResponse } from '../../client/client.js'
import type { ClusterAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import type { TestAccess } from '../../test-pods/scratch.js'
import { isForbidden, listEssentials, nothingReadable } from './api-access.js'
import type { Check, Found } from '../findings/check.js'
import { checks } from '../checks/checks.js'
import { failingLogs } from '../checks/node/failing-logs.js'
import { type LocalAccess, viewCluster } from '../reads/cluster-view.js'
import { connection, isFromApiServer, notAnApiServer, stoppedEndpoint } from './connection.js'
import type { ClusterExamination } from '../context/cluster-examination.js'
import { withContext } from '../context/context.js'
import { type Analysis, analyze, type Diagnosis } from '../verdict/diagnose.js'
import { type Examination, examine } from '../findings/examination.js'
import { hostChecks } from '../host/checks.js'
import { examineWatched } from '../host/failed-reads.js'
import { type Hosts, isBalancerDown } from '../host/host.js'
import { kubeletService } from '../host/worker/kubelet-service.js'
import type { KubectlTarget } from '../objects/kubectl.js'
import { sparingOperators } from '../changes/operators.js'
import { probeCluster, withoutGuesses } from '../probe/probe.js'
import { describeFailures } from '../reads/failed-reads.js'
import { attempt, type OnProgress, responds } from '../reads/reader.js'
import { redactedReport } from '../redaction/report.js'
import { repeatingWarnings } from '../signs/repeating-warnings.js'
import { clusterSigns } from '../signs/cluster-signs.js'
import { type Snapshot, takeSnapshot } from '../snapshot/snapshot.js'
import {
  adminCredentialsSubject,
  componentSubject,
  machineSubject,
  processSubject,
  type Subject,
  subjectOf,
  subjectText,
} from '../objects/subject.js'
import { objectsUsedBy } from '../objects/used-objects.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import type { Sign } from '../signs/sign.js'
import { youngObjects } from '../signs/too-young.js'
import { troublesOf } from '../signs/troubles.js'

export interface DoctorTarget {
  readonly access: ClusterAccess
  readonly client: Client
  /** The cluster's hosts that the doctor can inspect, if any. */
  readonly machines: Omit<Hosts, 'nowMs'>
  /** Wraps the checks that use the credentials in `access`. A bundle has no credentials, so it stores their result. */
  readonly examineAccess?: (run: () => Promise<Examination>) => Promise<Examination>
}

export interface ExamineOptions {
  readonly nowMs: number
  /** Limits the report to the problems in this namespace and their causes. Defaults to all namespaces. */
  readonly namespace?: string
  /** Allows the doctor to send traffic from temporary pods. Without it, the doctor is read-only. */
  readonly probe?: TestAccess
  /** Allows the doctor to read the values of Secrets. A bundle must not record such a run. */
  readonly readsSecrets?: boolean
  /** The Secrets of an export, whose values the report must not show. */
  readonly secrets?: readonly KubeObject[]
  /** Shows the values of all objects other than Secrets, although they can be credentials. */
  readonly showsValues?: boolean
  /** Lifts the limits on the number of logs and objects that are read. */
  readonly isComplete?: boolean
  readonly onProgress?: OnProgress
  readonly deniedPrefix?: string
  readonly target?: KubectlTarget
  /** The findings from another source, such as the journals in an export. */
  readonly besides?: ClusterExamination
  /** Replaces the checks of the API objects. */
  readonly checks?: readonly Check[]
  /** Changes the findings of those checks, or adds to them. */
  readonly complete?: (found: readonly Found[]) => readonly Found[]
  /** Changes or removes findings before root causes are separated from effects. */
  readonly review?: (found: readonly Found[]) => readonly Found[]
}

/** Diagnoses a cluster, however unhealthy it is. Throws QuorateError TargetUnknown if the selected namespace does not exist. */
export async function examineCluster(target: DoctorTarget, options: ExamineOptions): Promise<Diagnosis> {
  const { diagnosis, api } = await examineUnredacted(target, options)
  return redactedReport(diagnosis, api)
}

/** A diagnosis that can contain credentials, and the view from which it was made. */
interface Unredacted extends Analysis {
  readonly api?: Snapshot
}

/** Returns the diagnosis before redaction. Only bundles need it, because they redact the data instead of the report. */
export async function examineUnredacted(target: DoctorTarget, options: ExamineOptions): Promise<Unredacted> {
  const hosts = { ...target.machines, nowMs: options.nowMs }
  const { api, ...cluster } = await examineByApi(target, hosts, options)
  const machines = await examineMachines({ ...hosts, api })
  if (api && options.probe) {
    // The probe runs last, so that no other check sees its pods.
    const probed = await probeCluster(options.probe, api)
    return { ...analyze([withoutGuesses(cluster, probed), machines, probed, unread(api)], options.namespace, options.target), api }
  }
  const examinations = [reviewed(cluster, options), reviewed(machines, options), ...(options.besides ? [options.besides] : [])]
  // Without the API, the namespace filter is dropped, because the cluster's problems affect every namespace.
  if (!api) return analyze(examinations, undefined, options.target)
  return { ...analyze([...examinations, unread(api)], options.namespace, options.target), api }
}

/** Returns the limits and failed reads of a run. Call it last, because the checks of hosts also use the API. */
function unread({ unseen, skipped, failedReads }: Snapshot): Examination {
  const limits = new Map([...unseen, ...skipped].map((each) => [`${each.check} ${each.why}`, each]))
  return {
    found: [],
    notChecked: [...describeFailures(failedReads), ...[...limits.values()].sort((a, b) => a.why.localeCompare(b.why))],
    checked: 0,
    isIncomplete: unseen.length > 0 || failedReads.some(({ isExcused }) => !isExcused),
  }
}

/** Inspects hosts without a kubeconfig. The result is inconclusive unless the doctor could read the kubelet of each host. */
export async function examineHosts(machines: DoctorTarget['machines'], options: ExamineOptions): Promise<Diagnosis> {
  return redactedReport((await analyzeHosts(machines, options)).diagnosis)
}

export async function analyzeHosts(machines: DoctorTarget['machines'], options: ExamineOptions): Promise<Unredacted> {
  const examination = reviewed(await examineMachines({ ...machines, nowMs: options.nowMs, lacksKubeconfig: true }), options)
  return analyze([{ ...unexamined('no kubeconfig was found, so only hosts were inspected'), isIncomplete: false }, examination])
}

function reviewed(examination: Examination, { review }: ExamineOptions): Examination {
  return review ? { ...examination, found: review(examination.found) } : examination
}

async function examineMachines(hosts: Hosts): Promise<Examination> {
  const examination = await examineWatched(hostChecks, hosts)
  const lacksKubelet = hosts.lacksKubeconfig && examination.notChecked.some(({ check }) => check === kubeletService.id)
  if (!lacksKubelet && !hosts.hosts.some(({ accessError }) => accessError)) return examination
  const remedy = 'To read the files of a node, the doctor needs root, or sudo without a password over SSH.'
  return { ...examination, notChecked: examination.notChecked.map((each) => ({ ...each, remedy })), isIncomplete: true }
}

async function examineByApi(
  { access, client, examineAccess = (run) => run() }: DoctorTarget,
  hosts: Hosts,
  options: ExamineOptions,
): Promise<ClusterExamination & { readonly api?: Snapshot }> {
  // Skip the API if the store is down, because running API servers then fail every request, and starting ones make clients hang.
  if (hosts.shared.some(({ name, isServing }) => name === 'store' && !isServing))
    return unexamined('the store is down, so the API is unavailable')
  const behind = [
    processSubject('store'),
    processSubject('load balancer'),
    ...hosts.hosts
      .filter(({ role }) => role !== 'worker')
      .flatMap(({ node }) => [machineSubject(node), componentSubject('kube-apiserver', node)]),
  ]
  const unreachable = () => examineAccess(() => examine([connection], { ...access, nowMs: options.nowMs, behind, local: hosts }))
  const response = await firstResponse(client)
  if (response instanceof ConnectionError) return unreachable()
  if (response.status === 401) return examineAccess(() => examine([rejectedCredentials], { ...access, behind }))
  if (!isFromApiServer(response)) return examine([notAnApiServer], { server: access.server, response })
  const view = viewCluster(client, { ...options, local: localAccess(hosts) })
  const isLost = async () => view.failedReads.some(({ code }) => code === 504) && !(await responds(client))
  const { failures, isAnyReadable } = await listEssentials(view)
  // A server that allows discovery but forbids the lists is working: the user only lacks a role.
  const lacksRole = response.status === 200 && failures.every(isForbidden)
  if (!isAnyReadable && !lacksRole) {
    if (await isLost()) return unreachable()
    const etcd = hosts.hosts.map(({ node }) => componentSubject('etcd', node))
    return examine([nothingReadable], { server: access.server, cluster: view, failures, behind: [...behind, ...etcd] })
  }
  const cluster = await takeSnapshot(view)
  for (const { resource } of failures.filter(isForbidden))
    cluster.unseen.push({ check: 'api', why: cluster.deniedPrefix + resource, remedy: roleRemedy })
  if (options.namespace !== undefined) await assertNamespace(cluster, options.namespace)
  const [examination, young] = await Promise.all([examine(options.checks ?? checks, cluster), youngObjects(cluster)])
  const troubles = [...troublesOf(cluster), ...(await repeatingWarnings(cluster))]
  const result = await withContext(cluster, { ...examination, young, troubles })
  const found = await Promise.all(result.found.map((finding) => sparingOperators(cluster, finding)))
  const signs = await clusterSigns(cluster)
  await readSecretsBehind(cluster, signs)
  const lostLogs = await failingLogs(cluster, access.server)
  const endpointProblems = async (): Promise<readonly Found[]> => {
    if (hosts.fallback && isBalancerDown(hosts)) return (await examine([stoppedEndpoint], access)).found
    return hosts.fallback || (await isLost()) ? (await unreachable()).found : []
  }
  const loss = (await endpointProblems()).map((finding): Found => ({ ...finding, isClusterWide: true }))
  return {
    ...result,
    found: [...loss, ...(options.complete?.(found) ?? found), ...lostLogs],
    isIncomplete: result.isIncomplete || failures.length > 0,
    signs,
    api: cluster,
    fallback: hosts.fallback,
  }
}

/** With --read-secrets, reads the Secrets of the pods that the report can quote, so that it can hide their values. */
async function readSecretsBehind({ secretData, known }: Snapshot, signs: readonly Sign[]): Promise<void> {
  if (!secretData) return
  const quoted = new Set(signs.flatMap(({ pods }) => pods.map(subjectText)))
  const used = (known.pods ?? []).filter((pod) => quoted.has(subjectText(subjectOf('Pod', pod)))).flatMap(objectsUsedBy)
  await Promise.all(used.filter(({ kind }) => kind === 'Secret').map(({ namespace, name }) => unlessFailed(secretData(namespace, name))))
}

const roleRemedy = 'Ask for the view role, or pass --namespace with a namespace that you can read.'

/** Requests /api, and tries a second time if the request was not sent, because a congested link can delay one handshake. */
export async function firstResponse(client: Client): Promise<TransportResponse | ConnectionError> {
  const request = { method: 'GET', path: '/api' } as const
  const first = await attempt(client, request)
  return first instanceof NotSent ? attempt(client, request) : first
}

function localAccess({ hosts, cluster }: Hosts): LocalAccess {
  const shellOn = (name: string) => hosts.find(({ node, view }) => node === name && view?.canRun)?.view
  return { cluster, commandOn: (node, script) => shellOn(node)?.command(script) }
}

/** Throws if the namespace does not exist, so that a mistyped one is not reported as healthy. */
async function assertNamespace(cluster: Snapshot, name: string): Promise<void> {
  const { status } = await cluster.text(`/api/v1/namespaces/${encodeURIComponent(name)}`)
  if (status === 404)
    throw new QuorateError('TargetUnknown', `namespace ${name} does not exist`, {
      remedy: 'Run `kubectl get namespaces` to list the namespaces.',
    })
}

function unexamined(why: string): Examination {
  return { found: [], notChecked: checks.map(({ id }) => ({ check: id, why })), checked: 0, isIncomplete: true }
}

const rejectedCredentials: Check<ClusterAccess & { readonly behind: readonly Subject[] }> = {
  id: 'credentials',
  area: 'control-plane',
  title: 'credentials that the API server rejects',
  explanation: {
    reads: "The API server's response to the credentials in the kubeconfig.",
    manually: 'Ask the API server which user it sees.',
    commands: ['kubectl auth whoami'],
  },
  run: async (access) => [
    {
      cause: `the API server at ${new URL(access.server).host} rejects the credentials in the kubeconfig`,
      about: [],
      because: [adminCredentialsSubject, ...access.behind],
      evidence: [`401 Unauthorized for a request with ${credentialsText(access)}`],
      remedy: 'Get a new kubeconfig. The token or certificate has expired or belongs to a different cluster.',
    },
  ],
}

/** The checks that run instead of the others if the doctor cannot use the API. */
export const accessChecks = [connection, rejectedCredentials] as const

function credentialsText({ server, cert, token, tokenFile, credentials, headers }: ClusterAccess): string {
  if (cert || credentials?.latest?.cert) return 'a client certificate'
  if (token || tokenFile || credentials) return 'a token'
  if (headers.authorization) return 'a username and password'
  return server.startsWith('http:') ? 'no credentials, because they are never sent over plain HTTP' : 'no credentials'
}
