import type { Pod, Service } from '../../../api/types/core-v1.js'
import { counted } from '../../../base/counted.js'
import { hiddenAddresses } from '../../../dependencies/calls.js'
import { selectsPod } from '../../../dependencies/graph.js'
import type { Check } from '../../findings/check.js'
import { logQuote } from '../../logs/evidence.js'
import type { LogEntry } from '../../logs/entries.js'
import { type FactKind, isServerFault } from '../../logs/facts.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { grouped } from '../../objects/workloads.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { mentions } from '../network/container-ports.js'
import { selectorSubject } from '../network/services.js'
import { chainOf, connectionsSubject } from './failed-calls.js'
import { type WorkloadLog, workloadLogs } from './workload-logs.js'

/** A server's error matches that of a client if they are at most this far apart. */
const nearMs = 10 * 60_000

const problems: Partial<Record<FactKind, Conclusion>> = {
  'too-many-connections': {
    why: 'has too many connections, and rejects new ones',
    remedy: "Raise the server's limit, such as max_connections or maxclients, or shrink the connection pools of its clients.",
  },
  'read-only': {
    why: 'is read-only, and rejects writes',
    remedy: 'Check that the clients use the primary and not a replica. If they do, find out why the primary is read-only.',
  },
}

/** Finds databases that stay ready while they reject their clients, and moves the blame from the clients to the server. */
export const serverLimits: Check = {
  id: 'server-limits',
  area: 'application',
  title: 'databases that reject their clients because they are read-only or at their connection limit',
  explanation: {
    reads: 'Pods, their logs and ConfigMaps, and Services.',
    manually: "Find the server's error in the log of a client, and compare it with the server's own log.",
    commands: ['kubectl logs POD -n NAMESPACE'],
  },
  async run(cluster) {
    const workloads = await workloadLogs(cluster)
    const databases = workloads.filter(({ digests }) => digests.some(({ isDatabase }) => isDatabase))
    const rejections = workloads.map(async (client) => {
      const error = client.current.findLast(({ fact }) => isServerFault(fact))
      const problem = error?.fact && problems[error.fact.kind]
      const server = problem && !databases.includes(client) && (await serverOf(cluster, client.pods[0], error, databases))
      return server ? [{ client, error, problem, server }] : []
    })
    return grouped((await Promise.all(rejections)).flat(), ({ server, error }) => `${server.owner} ${error.fact?.kind}`).map((group) => {
      const [{ client, error, problem, server }] = group
      return {
        cause: `${server.owner} ${problem.why}`,
        about: [
          cluster.workloadOf(server.pods[0]),
          ...[server, ...group.map((each) => each.client)].flatMap(({ pods }) => pods.map(connectionsSubject)),
        ],
        because: cluster.graph.servicesOf(server.pods[0]).map(selectorSubject),
        evidence: [`it has rejected ${counted(group.length, 'workload')}, such as ${client.owner}`, logQuote(error.text)],
        remedy: problem.remedy,
        isLatent: true,
      }
    })
  },
}

/** Returns the one database that the error names, that logs the same error, or that is the client's only server. */
async function serverOf(
  cluster: Snapshot,
  client: Pod,
  { fact, text, ms }: LogEntry,
  databases: readonly WorkloadLog[],
): Promise<WorkloadLog | undefined> {
  const behind = (service: Service | undefined): readonly WorkloadLog[] =>
    databases.filter(({ pods }) => service && pods.some((pod) => selectsPod(service, pod)))
  if (fact?.host) return behind(cluster.graph.serviceAt(client, fact.host))[0]
  const [own] = await chainOf(cluster, client)
  const called = own?.calls.map(({ service }) => behind(service)) ?? []
  const nearby = databases.filter((each) => each.pods[0].metadata.namespace === client.metadata.namespace || called.flat().includes(each))
  const isSame = (entry: LogEntry): boolean => entry.fact?.kind === fact?.kind && Math.abs(entry.ms - ms) < nearMs
  const agreeing = nearby.filter(({ digests }) => digests.some(({ entries }) => entries.some(isSame)))
  if (agreeing.length === 1) return agreeing[0]
  // The client can have other servers than its settings show, so a Redis server counts only for an error of Redis.
  const [only, other] = called.flat()
  const isRedis = only?.pods[0].spec?.containers.some(
    (container) => /redis|valkey/.test(container.image ?? '') || mentions(container, 6379),
  )
  const isKnown = own?.containers.every((settings) => hiddenAddresses(settings).length === 0) && own.calls.every(({ service }) => service)
  return isKnown && !other && isRedis === /max number of clients|READONLY|read only replica/.test(text) ? only : undefined
}
