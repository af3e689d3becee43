/** Sends single requests to a cluster. It never retries, and reaches a lab's servers only from their own hosts. */
import { readFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { type RequestOptions, request } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { scaled } from '../../../src/base/timeout-scale.js'
import { currentCluster, currentUser, parseKubeconfig } from '../../../src/client/kubeconfig/config.js'
import { virtualIpOf } from '../../../src/local/providers/hosts/addresses.js'
import { readState } from '../../../src/local/providers/processes/state.js'
import type { ServerSample } from './check-servers.js'
import type { Cluster } from './cluster.js'

export interface Reply {
  /** 0 means that no complete response arrived. */
  readonly status: number
  readonly body: string
}

const noReply: Reply = { status: 0, body: '' }
const probeTimeoutMs = 1_500
const apiTimeoutMs = 5_000
const execTimeoutMs = 10_000
const etcdPki = '/etc/kubernetes/pki/etcd'

/** Sends a request to the endpoint in the user's kubeconfig. */
export function api(cluster: Cluster, method: string, path: string, body?: object): Promise<Reply> {
  return send({ ...adminAccess(cluster), method, path }, apiTimeoutMs, body)
}

/** Reads an object from the API server of one node. Returns undefined if the node's host runs no command in time. */
export async function sampleServer(cluster: Cluster, node: string, path: string): Promise<ServerSample | undefined> {
  const access = adminAccess(cluster)
  if (!cluster.shape.isLab) {
    const port = readState(cluster.paths)?.controlPlanes.find(({ name }) => name === node)?.ports.apiServer
    return { node, status: (await send({ ...access, port, path }, probeTimeoutMs)).status, holdsAddress: false }
  }
  const lab = cluster.lab()
  const script = 'pem=$(cat); ip -4 -oneline address; "$@" --cert <(echo "$pem") --key <(echo "$pem")'
  const args = ['--cacert', '/etc/kubernetes/pki/ca.crt', `https://${lab.host(node).ip}:6443${path}`]
  const reply = await onHost(cluster, node, ['bash', '-c', script, 'bash', ...curl(), ...args], `${access.cert}\n${access.key}`)
  return reply && { node, status: reply.status, holdsAddress: reply.body.includes(` ${virtualIpOf(lab.state)}/32 `) }
}

/** Calls the JSON gateway of one etcd member. */
export async function callMember(cluster: Cluster, member: string, path: string, body: object): Promise<Reply> {
  const files = [`${etcdPki}/ca.crt`, `${etcdPki}/healthcheck-client.crt`, `${etcdPki}/healthcheck-client.key`] as const
  if (cluster.shape.isLab) {
    const tls = ['--cacert', files[0], '--cert', files[1], '--key', files[2]]
    return (await onHost(cluster, member, [...curl(), ...tls, '--data', JSON.stringify(body), `https://127.0.0.1:2379${path}`])) ?? noReply
  }
  const { controlPlanes = [], etcdMembers = [] } = readState(cluster.paths) ?? {}
  const port =
    etcdMembers.find(({ name }) => name === member)?.clientPort ?? controlPlanes.find(({ name }) => name === member)?.ports.etcdClient
  const [ca, cert, key] = files.map((file) => readFileSync(join(cluster.paths.node(controlPlanes[0]?.name ?? ''), file)))
  return send({ ca, cert, key, port, method: 'POST', path }, probeTimeoutMs, body)
}

/** Reads the kubeconfig each time, because `up` moves a cluster whose ports were taken while it was down. */
function adminAccess({ paths }: Cluster): { ca: string; cert: string; key: string; port: number; servername: string } {
  const config = parseKubeconfig(readFileSync(paths.kubeconfig, 'utf8'), paths.kubeconfig)
  const [cluster, user] = [currentCluster(config)?.value, currentUser(config)?.value]
  const pems = [cluster?.['certificate-authority-data'], user?.['client-certificate-data'], user?.['client-key-data']]
  const [ca = '', cert = '', key = ''] = pems.map((pem) => pem && Buffer.from(pem).toString())
  return { ca, cert, key, port: Number(new URL(cluster?.server ?? '').port), servername: 'kubernetes' }
}

async function send(options: RequestOptions, timeoutMs: number, body?: object): Promise<Reply> {
  if (!options.port) throw new Error(`The cluster has no port for ${options.path}.`)
  const signal = AbortSignal.timeout(scaled(timeoutMs))
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ ...options, host: '127.0.0.1', headers: { 'content-type': 'application/json' }, signal }, resolve)
        .on('error', reject)
        .end(body && JSON.stringify(body))
    })
    return { status: response.statusCode ?? 0, body: await text(response) }
  } catch {
    return noReply
  }
}

function curl(): string[] {
  return ['curl', '--silent', '--noproxy', '*', '--max-time', String(scaled(probeTimeoutMs) / 1000), '--write-out', '\n%{http_code}']
}

async function onHost(cluster: Cluster, node: string, argv: readonly string[], stdin = ''): Promise<Reply | undefined> {
  const host = cluster.lab().host(node)
  const result = await host.exec(argv, { stdin, timeoutMs: execTimeoutMs }).catch(() => undefined)
  const [, body = '', status] = /^(.*)\n(\d{3})$/s.exec(result?.stdout ?? '') ?? []
  return status === undefined ? undefined : { status: Number(status), body }
}
