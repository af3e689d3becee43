/** Sends traffic between stations. Each attempt is retried for a while, because kube-proxy and DNS need time to learn of new objects. */
import { messageOf } from '../base/errors.js'
import { joinHostPort } from '../base/host-port.js'
import { delayScale } from '../base/timeout-scale.js'
import type { Address } from '../client/https/address.js'
import type { CommandResult } from './exec.js'
import type { Scratch } from './scratch.js'
import { type Station, serverPort } from './stations.js'
import { dataDirectory, notFoundCode, PodStartError, runInPod } from './test-pods.js'
import { poll } from './wait.js'

export interface Attempt {
  /** The client's node. */
  readonly from: string
  /** The server's node. */
  readonly to: string
  /** The address or the name that the client used. */
  readonly target: string
  /** The reason why the last try failed. It is undefined if the attempt succeeded. */
  readonly error: string | undefined
}

export interface Lookup extends Attempt {
  /** The first name server in the client's /etc/resolv.conf. */
  readonly nameserver: string | undefined
}

const retryMs = 15_000
const trySeconds = (): number => 3 * delayScale()
/** On a busy node, one try can use up the time for retries. */
const triesMin = 3

/** Connects from every station's client to its own server, by the pod's IP address. */
export function tryPodsOnOneNode(scratch: Scratch, stations: readonly Station[]): Promise<readonly Attempt[]> {
  return Promise.all(stations.map((station) => request(scratch, station, station, podAddress(station))))
}

/** Connects from every station to the server of every other station, by the pod's IP address. */
export function tryPodsAcrossNodes(scratch: Scratch, stations: readonly Station[]): Promise<readonly Attempt[]> {
  return Promise.all(pairsOf(stations).map(([from, to]) => request(scratch, from, to, podAddress(to))))
}

/**
 * A virtual network passes a batch of TCP segments as one packet, whatever the MTU. So one file fits in a single packet, after 72 bytes of
 * IPv6 and TCP headers, and the other fills many.
 */
const writeLargeFiles = `cd ${dataDirectory}; mtu=$(cat /sys/class/net/eth0/mtu) || mtu=1500
printf "%$((mtu - 72))s" x > packet; printf %65536s x > stream`

/** Downloads full-size packets from the server of every other station. It leaves out the pairs between which a small request fails. */
export async function tryLargeResponses(scratch: Scratch, stations: readonly Station[]): Promise<readonly Attempt[]> {
  const prepare = async ({ node, server }: Station) => {
    const { exitCode, output } = await runInPod(scratch, server, 'sh', '-ec', writeLargeFiles)
    if (exitCode !== 0) throw new Error(`cannot write a file in a test pod on node ${node}: ${output.trim()}`)
  }
  await Promise.all(stations.map(prepare))
  const attempts = pairsOf(stations).map(async ([from, to]) => {
    const small = await request(scratch, from, to, podAddress(to))
    if (hasFailed(small)) return []
    const download = ['wget', '-Y', 'off', '-qO', '/dev/null', `http://${small.target}/packet`, `http://${small.target}/stream`]
    return [{ ...small, error: await retried(scratch, from, download, hasSucceeded) }]
  })
  return (await Promise.all(attempts)).flat()
}

/** Connects from every station to an address outside the test namespace, and sends no data. `to` names the server. */
export function tryAddress(
  scratch: Scratch,
  stations: readonly Station[],
  to: string,
  { host, port }: Address,
): Promise<readonly Attempt[]> {
  const attempts = stations.map(async (station) => {
    const error = await retried(scratch, station, ['nc', host, String(port), '-e', 'true'], hasSucceeded)
    return { from: station.node, to, target: joinHostPort(host, port), error }
  })
  return Promise.all(attempts)
}

/** Connects from every station to its own Service and to the next station's, by cluster IP. The two take different paths in the kernel. */
export function tryServices(scratch: Scratch, stations: readonly Station[]): Promise<readonly Attempt[]> {
  const pairs = stations.flatMap((from, at) =>
    [...new Set([from, stations[(at + 1) % stations.length] ?? from])].map((to) => [from, to] as const),
  )
  return Promise.all(pairs.map(([from, to]) => request(scratch, from, to, { host: to.service.spec?.clusterIP ?? '', port: 80 })))
}

/** Resolves the name of each station's Service. The name is new, so a cached answer cannot hide a failure. */
export function tryLookups(scratch: Scratch, stations: readonly Station[]): Promise<readonly Lookup[]> {
  return Promise.all(stations.map((station) => lookup(scratch, station)))
}

/** Tries once, and returns whether a station's client fails to reach its own server. */
export async function isBlocked(scratch: Scratch, station: Station): Promise<boolean> {
  const { exitCode } = await runInPod(scratch, station.client, 'timeout', String(trySeconds()), ...wget(podAddress(station)))
  return exitCode !== 0
}

export const hasFailed = ({ error }: Attempt): boolean => error !== undefined

/** Returns one line about a failed attempt. */
export function attemptText({ from, to, target, error }: Attempt): string {
  return `from ${from} to ${target} on ${to}: ${error}`
}

/** Returns one line about a failed lookup. */
export function lookupText({ from, target, nameserver = 'no name server', error }: Lookup): string {
  return `from ${from}, lookup of ${target} at ${nameserver}: ${error}`
}

const pairsOf = (stations: readonly Station[]) =>
  stations.flatMap((from) => stations.filter((to) => to !== from).map((to) => [from, to] as const))

const hasSucceeded = ({ exitCode }: CommandResult) => exitCode === 0

const podAddress = ({ server }: Station): Address => ({ host: server.status?.podIP ?? '', port: serverPort })

const wget = (address: Address): readonly string[] => ['wget', '-Y', 'off', '-qO-', `http://${joinHostPort(address.host, address.port)}/`]

async function request(scratch: Scratch, from: Station, to: Station, address: Address): Promise<Attempt> {
  const target = joinHostPort(address.host, address.port)
  const isAnswer = ({ output }: CommandResult) => output.trim() === to.server.metadata.name
  const error = await retried(scratch, from, wget(address), isAnswer)
  return { from: from.node, to: to.node, target, error }
}

async function lookup(scratch: Scratch, station: Station): Promise<Lookup> {
  const { node, client, service } = station
  const { output } = await runInPod(scratch, client, 'cat', '/etc/resolv.conf')
  const nameserver = /^nameserver\s+(\S+)/m.exec(output)?.[1]
  // The cluster domain is configurable, and BusyBox's nslookup needs a full name.
  const domain = /^search\s.*?(?<=\s)(svc\.\S+)/m.exec(output)?.[1]
  const target = [service.metadata.name, scratch.namespace, domain ?? 'svc'].join('.')
  const ip = service.spec?.clusterIP ?? ''
  const isAnswer = (result: CommandResult) => result.output.split(/\s+/).includes(ip)
  const error = domain
    ? await retried(scratch, station, ['nslookup', target], isAnswer)
    : "the pod's /etc/resolv.conf has no search domain of the cluster"
  return { from: node, to: node, target, nameserver, error }
}

/** Returns the error of the last try, or undefined as soon as one succeeds. */
async function retried(
  scratch: Scratch,
  { node, client }: Station,
  command: readonly string[],
  isAnswer: (result: CommandResult) => boolean,
): Promise<string | undefined> {
  // The -T flag of wget crashes some builds of BusyBox.
  const run = () =>
    runInPod(scratch, client, 'timeout', String(trySeconds()), ...command).catch(
      (cause: unknown) => new Error(`cannot run ${command[0]} in a test pod on node ${node}: ${messageOf(cause)}`, { cause }),
    )
  const isFinal = (each: CommandResult | Error) => !(each instanceof Error) && (isAnswer(each) || each.exitCode === notFoundCode)
  const result = await poll(scratch, retryMs, run, isFinal, triesMin)
  // A command that did not run says nothing about the network.
  if (result instanceof Error) throw result
  if (isAnswer(result)) return undefined
  if (result.exitCode === notFoundCode)
    throw new PodStartError('image', `image ${scratch.image} lacks ${command[0]}. Pass --image with a BusyBox image`)
  // BusyBox's timeout kills the command with SIGTERM, and GNU's exits with 124.
  if (result.exitCode === 143 || result.exitCode === 124) return `no response within ${trySeconds()} s`
  return result.output.trim().split('\n').at(-1) || `exit code ${result.exitCode}`
}
