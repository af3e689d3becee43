import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { Container, Service } from '../../../api/types/core-v1.js'
import { targetPort } from '../../../controllers/common/service-pods.js'
import type { Check, Finding } from '../../findings/check.js'
import { logQuote } from '../../logs/evidence.js'
import { errorLine } from '../../logs/log-lines.js'
import { isFailedConnection } from '../../logs/facts.js'
import { tailLines } from '../../reads/logs.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { specSubject, subjectOf, subjectText } from '../../objects/subject.js'
import { clipped } from '../../objects/text.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { containersOf, mentions, probedPorts } from '../network/container-ports.js'
import { containerEvents, probeError } from './containers.js'
import { servicesNamed } from './failed-calls.js'
import { linesOf, type WorkloadLog, workloadLogs } from './workload-logs.js'

const listening =
  /\b(?:listen\w*|running|serving|started)\b.*?\b(?:on|at)\b.*?(?:port(?:\(s\))?:? |(?<![\d:])(?:[\w.]*[a-z.]\w*|\[::\]|)::?)(\d{2,5})\b(?![:.]\d)/i
const sidePort = /metric|prometheus|admin|debug|pprof|jmx|health|management|inspect|dt_socket/i
const secondProtocol = /rpc|gossip|memberlist|peer|raft|cluster|replica|internal|webhook|ssh|smtp|udp/i
const allAddresses = /0\.0\.0\.0|\[::\]|all addresses/

/** Compares the address that a server says it listens on with the ports that its probes and Services connect to. */
export const listeningAddress: Check = {
  id: 'listening-address',
  area: 'application',
  title: 'servers that listen only on 127.0.0.1, or on another port than their probe or Service uses',
  explanation: {
    reads: 'Pods, their logs and Services.',
    manually: 'Find the address that the server logs as it starts. Compare it with the ports of its probes and the targetPort.',
    commands: ['kubectl logs POD -n NAMESPACE', 'kubectl describe service NAME -n NAMESPACE'],
  },
  async run(cluster) {
    const workloads = await workloadLogs(cluster)
    const failing = workloads.flatMap(({ pods, current }) => {
      const errors = current.filter(({ fact }) => isFailedConnection(fact)).map(({ text }) => text)
      return servicesNamed(cluster, pods[0], errors)
    })
    return workloads.flatMap((workload) => {
      const [pod] = workload.pods
      const [container, other] = containersOf(pod)
      // Skip a pod in which another container may serve the port, and a full page of log, which may have lost the line about it.
      if (!container || other || pod.spec?.hostNetwork || isMirrorPod(pod) || linesOf(workload).length >= tailLines) return []
      return workload.isReady ? ofServices(cluster, workload, container, failing) : ofProbes(cluster, workload, container)
    })
  },
}

interface Mismatch extends Conclusion {
  readonly line: string
  /** The port in the log, if the caller uses another one. */
  readonly otherPort?: number
}

function mismatch(log: readonly string[], ports: readonly number[], caller: string): Mismatch | undefined {
  const listeners = log.flatMap((line) => {
    const port = Number(listening.exec(clipped(line))?.[1])
    return port && !sidePort.test(line) ? [{ line, port }] : []
  })
  if (ports.length === 0) return undefined
  const called = listeners.filter(({ port }) => ports.includes(port))
  // Many servers print "localhost" while they listen on every address, so only the numeric address counts.
  if (called[0] && called.every(({ line }) => line.includes('127.0.0.1:')) && !log.some((line) => allAddresses.test(line)))
    return {
      why: `listens only on 127.0.0.1:${called[0].port}, but ${caller} connects to the pod's IP address`,
      remedy: 'Configure the application to listen on 0.0.0.0.',
      line: called[0].line,
    }
  // Skip a server on a loopback address, which may be behind a proxy in the same container.
  const first = listeners.find(({ line }) => !line.includes('127.0.0.1:'))
  const isMentioned = new RegExp(`[: ](?:${ports.join('|')})\\b`)
  if (!first || log.some((line) => isMentioned.test(line))) return undefined
  return {
    why: `listens on port ${first.port}, but ${caller} connects to port ${[...new Set(ports)].join(', ')}`,
    remedy: `Use port ${first.port} in containerPort, probes and targetPort, or configure the application to listen on port ${ports[0]}.`,
    line: first.line,
    otherPort: first.port,
  }
}

function ofServices(cluster: Snapshot, workload: WorkloadLog, container: Container, failing: readonly Service[]): readonly Finding[] {
  const [pod] = workload.pods
  const services = cluster.graph.servicesOf(pod)
  const ports = services.flatMap(({ spec }) => spec?.ports ?? []).flatMap((port) => targetPort(pod, port) ?? [])
  const subjects = services.map((service) => subjectOf('Service', service))
  // Skip a port that a passing probe has proven to be reachable.
  if (!subjects[0] || probedPorts(container).some((port) => ports.includes(port))) return []
  // Skip a container that declares several ports, because it may log only one of them.
  if ((container.ports?.length ?? 0) > 1) return []
  const conclusion = mismatch(linesOf(workload), ports, subjectText(subjects[0]))
  if (!conclusion) return []
  const finding = { ...findingOf(workload.owner, conclusion), about: subjects, because: subjects }
  const hasFailingClient = services.some((service) => failing.includes(service))
  const isDeclared = container.ports?.some(({ containerPort }) => containerPort === conclusion.otherPort)
  if (!conclusion.otherPort || isDeclared || hasFailingClient) return [finding]
  // Report at most a risk, because the server may also listen on the Service's port without logging it.
  return secondProtocol.test(conclusion.line) && ports.some((port) => mentions(container, port)) ? [] : [{ ...finding, isRisk: true }]
}

function ofProbes(cluster: Snapshot, workload: WorkloadLog, container: Container): readonly Finding[] {
  const { pods, owner } = workload
  const log = linesOf(workload)
  const conclusion = errorLine(log) ? undefined : mismatch(log, probedPorts(container), 'its probe')
  if (!conclusion) return []
  const [pod] = pods
  const status = pod.status?.containerStatuses?.[0]
  const events = containerEvents(cluster, { pod, container, status })
  const answers = (['Startup', 'Readiness', 'Liveness'] as const).map((kind) => probeError(events, kind))
  if (answers.some((answer) => answer?.includes('statuscode'))) return []
  const about = pods.map((each) => subjectOf('Pod', each)).flatMap((subject) => [subject, specSubject(subject)])
  return [{ ...findingOf(owner, conclusion), about, isLatent: true }]
}

const findingOf = (owner: string, { why, remedy, line }: Mismatch): Omit<Finding, 'about'> => ({
  cause: `${owner} ${why}`,
  evidence: [logQuote(line)],
  remedy,
  confidence: 'likely',
})
