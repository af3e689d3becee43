/** `quorate service`: finds the URLs at which this machine reaches a Service. It reports only addresses that have a listener. */
import { hasReason } from '../../api/status.js'
import type { Service, ServicePort } from '../../api/types/core-v1.js'
import { QuorateError } from '../../base/errors.js'
import { poll } from '../../base/poll.js'
import { sh } from '../../base/shell-word.js'
import { addressText } from '../../client/https/address.js'
import { resources } from '../../client/resources.js'
import { connectAsAdmin } from '../api/api-access.js'
import { openCluster } from '../clusters.js'
import type { LocalContext } from '../context.js'
import { sendControlRequest } from '../../base/node/control-socket.js'
import { clusterPaths, servicesSocket } from '../home/paths.js'
import type { ForwardStatus } from './forwarder.js'

export interface ServiceName {
  readonly namespace: string
  readonly name: string
}

export interface PortUrl {
  /** The port in the Service's spec. */
  readonly port: number
  readonly name?: string | undefined
  readonly protocol: string
  /** Absent if this machine cannot reach the port. */
  readonly url?: string
  /** Why the URL is missing, or is not the one that the Service shows. */
  readonly note?: string
}

/** A new Service gets its address and its listeners within moments. */
const settleMs = 10_000
const pollMs = 100
const timeoutMs = 10_000

const listenErrors: Readonly<Record<string, string>> = {
  EACCES: process.platform === 'win32' ? 'Windows reserves that port' : 'only root can listen on that port',
  EADDRNOTAVAIL: 'this machine does not have that address',
}

export async function serviceUrls(context: LocalContext, cluster: string, service: ServiceName): Promise<PortUrl[]> {
  const { clock, platform, home } = context
  const forwarder = openCluster(context, cluster).serviceProcess
  if (forwarder === undefined)
    throw new QuorateError('NotSupported', `cannot reach Service ${service.name}: the pods of cluster "${cluster}" are simulated`, {
      remedy: 'To run real containers, create a cluster with `quorate up NAME --driver docker` (or --runtime cri on Linux).',
    })
  const socket = platform.socketAddress(clusterPaths(home, cluster).socket(servicesSocket))
  const ownForwards = async (): Promise<ForwardStatus[]> => {
    const all = await sendControlRequest<ForwardStatus[]>(socket, { op: 'forwards' }, timeoutMs).catch((cause: unknown) => {
      throw new QuorateError(
        'NotRunning',
        `cannot reach Service ${service.name}: ${forwarder}, which forwards its ports, is not responding`,
        {
          cause,
          remedy: `Run \`quorate up ${cluster}\`. If the cluster is already running, run \`quorate down ${cluster}\` first.`,
        },
      )
    })
    return all.filter(({ forward }) => forward.service?.namespace === service.namespace && forward.service.name === service.name)
  }
  // This reports a stopped cluster before the request to its API would time out.
  await ownForwards()
  const found = await getService(context, cluster, service)
  checkExposed(found)
  const forwards = await poll({ clock, timeoutMs: settleMs, intervalMs: pollMs }, ownForwards, (each) => isSettled(found, each))
  return (found.spec?.ports ?? []).map((port) => portUrl(port, forwards))
}

async function getService(context: LocalContext, cluster: string, { namespace, name }: ServiceName): Promise<Service> {
  const { paths } = await openCluster(context, cluster).files()
  const client = connectAsAdmin(context, paths)
  try {
    return await client.resource<Service>(resources.services).get(namespace, name)
  } catch (error) {
    if (!hasReason(error, 'NotFound')) throw error
    throw new QuorateError('TargetUnknown', `namespace ${JSON.stringify(namespace)} has no Service named ${JSON.stringify(name)}`, {
      remedy: 'List the Services with `kubectl get services -A`, and specify the namespace with -n.',
    })
  } finally {
    await client.close()
  }
}

function checkExposed(service: Service): void {
  const { namespace, name } = service.metadata
  const { type, ports = [] } = service.spec ?? {}
  if (type === 'LoadBalancer' || type === 'NodePort') return
  throw new QuorateError('NotSupported', `Service ${namespace}/${name} has the type ${type}, which only pods can reach`, {
    remedy: sh`Change its type to NodePort or LoadBalancer, or run: kubectl port-forward -n ${namespace} ${`service/${name}`} ${`:${ports[0]?.port}`}`,
  })
}

function isSettled({ spec }: Service, statuses: readonly ForwardStatus[]): boolean {
  const via = spec?.type === 'LoadBalancer' && !spec.loadBalancerClass ? 'LoadBalancer' : 'NodePort'
  return (spec?.ports ?? [])
    .filter(({ protocol, nodePort }) => protocol === 'TCP' && nodePort)
    .every(({ port }) => statuses.some(({ forward }) => forward.service?.port === port && forward.service.via === via))
}

export function portUrl(servicePort: ServicePort, statuses: readonly ForwardStatus[]): PortUrl {
  const { port, name, protocol = 'TCP', nodePort } = servicePort
  if (protocol !== 'TCP') return { port, name, protocol, note: 'only TCP ports are forwarded' }
  // The load balancer's forward comes first.
  const own = statuses
    .filter(({ forward }) => forward.service?.port === port)
    .toSorted((a, b) => Number(a.forward.service?.via === 'NodePort') - Number(b.forward.service?.via === 'NodePort'))
  const address = own.find((status) => status.address)?.address
  const [first] = own
  if (!first) return { port, name, protocol, note: nodePort ? 'it is not forwarded yet' : 'it has no node port' }
  const reason = listenErrors[first.error ?? ''] ?? `that port is not available (${first.error})`
  return {
    port,
    name,
    protocol,
    ...(address ? { url: `${schemeOf(servicePort)}://${addressText(address)}` } : {}),
    ...(first.error ? { note: `it is not at ${addressText(first.forward.listen)}, because ${reason}` } : {}),
  }
}

function schemeOf({ port, name = '', appProtocol = '' }: ServicePort): string {
  return port === 443 || port === 8_443 || /https|websecure/.test(`${name} ${appProtocol}`) ? 'https' : 'http'
}
