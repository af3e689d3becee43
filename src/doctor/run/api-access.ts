/** Finds out whether the API serves the objects that most checks need. A diagnosis without them proves nothing. */
import { StatusError } from '../../api/status.js'
import { resources } from '../../client/resources.js'
import type { Check, Finding } from '../findings/check.js'
import { apiHealth, failedReadinessChecks, isEtcdCheck } from '../checks/control-plane/api-health.js'
import type { ClusterView } from '../reads/cluster-view.js'
import { throttlingRemedy } from '../reads/failed-reads.js'
import { endpointSubject, type Subject } from '../objects/subject.js'
import { clipped } from '../objects/text.js'

/** A list request that failed. */
export interface ListFailure {
  readonly resource: string
  readonly error: Error
}

/** The result of listing the essential resources. */
export interface Essentials {
  readonly failures: readonly ListFailure[]
  readonly isAnyReadable: boolean
}

/** Lists the essential resources, all of which the `view` role may read. The view caches the lists for the checks. */
export async function listEssentials(cluster: ClusterView): Promise<Essentials> {
  const lists = { pods: cluster.list(resources.pods), services: cluster.list(resources.services), events: cluster.list(resources.events) }
  const results = await Promise.all(Object.entries(lists).map(([resource, list]) => failureOf(resource, list)))
  const failures = results.filter((failure) => failure !== undefined)
  return { failures, isAnyReadable: failures.length < results.length }
}

async function failureOf(resource: string, list: Promise<unknown>): Promise<ListFailure | undefined> {
  try {
    await list
    return undefined
  } catch (error) {
    if (error instanceof StatusError) return { resource, error }
    if (error instanceof SyntaxError) return { resource, error: new Error('the response is not JSON') }
    throw error
  }
}

/** Returns true if the server rejected the list with 403 Forbidden. */
export const isForbidden = ({ error }: ListFailure): boolean => error instanceof StatusError && error.code === 403

/** A server that has failed every essential list. */
export interface FailingServer {
  readonly server: string
  readonly cluster: ClusterView
  readonly failures: readonly ListFailure[]
  /** The local hosts and processes whose problems would explain the failures. */
  readonly behind: readonly Subject[]
}

/** Explains why a server that responds returns no objects. */
export const nothingReadable: Check<FailingServer> = {
  ...apiHealth,
  async run({ server, cluster, failures, behind }) {
    const { host } = new URL(server)
    const about = [endpointSubject(server)]
    const evidence = failures.map(failureText)
    if (failures.every(isForbidden)) return [{ ...denied(host), about, evidence }]
    const isThrottled = failures.every(({ error }) => error instanceof StatusError && error.code === 429)
    const failed = failedReadinessChecks(await cluster.text('/readyz?verbose'))
    const problem =
      failed.some(isEtcdCheck) || failures.some(({ error }) => error.message.includes('etcdserver:'))
        ? withoutEtcd(host)
        : (isThrottled ? throttling : failing)(host)
    return [{ ...problem, about, because: behind, evidence: [...evidence, ...failed.map(({ line }) => line)] }]
  },
}

function failureText({ resource, error }: ListFailure): string {
  return clipped(`cannot list ${resource}: ${error instanceof StatusError ? `HTTP ${error.code}: ` : ''}${error.message}`)
}

type Problem = Pick<Finding, 'cause' | 'remedy'>

const denied = (host: string): Problem => ({
  cause: `the server at ${host} denies every request with 403 Forbidden`,
  remedy:
    'Check that the kubeconfig has credentials for this cluster, and that no proxy or firewall in front of the API server blocks this client.',
})

const withoutEtcd = (host: string): Problem => ({
  cause: `the API server at ${host} cannot read from etcd, which is down, unreachable or without quorum`,
  remedy:
    'Check that a majority of the etcd members are running and can reach each other, and that --etcd-servers of kube-apiserver points to them.',
})

const throttling = (host: string): Problem => ({
  cause: `the API server at ${host} rejects every list request with 429 Too Many Requests`,
  remedy: throttlingRemedy,
})

const failing = (host: string): Problem => ({
  cause: `the server at ${host} responds, but fails every list request`,
  remedy: 'Check that the API servers are running and can reach etcd, and that any load balancer or proxy forwards all paths to them.',
})
