/** Queries an etcd member's status and member list through the JSON gateway on its client port. */
import { readFileSync } from 'node:fs'
import { type Agent, request } from 'node:https'
import { join } from 'node:path'
import type { EtcdReport, EtcdStatus, Lineage } from '../../adm/etcd/health/report.js'
import { uidOf } from '../../storage/etcd/fence/member-view.js'
import { parseRecords, recordsPrefix } from '../../storage/etcd/fence/records.js'
import { rangeEnd } from '../../storage/etcd/keys.js'
import { alarmsOf } from '../../storage/etcd/member-client.js'

export interface MemberAccess {
  readonly clientPort: number
  /** Directory with etcd/ca.crt and etcd/healthcheck-client.{crt,key}. */
  readonly pki: string
  /** Keeps the connection for the next request. */
  readonly agent?: Agent | undefined
}

/** A member responds to both without a quorum. */
export const statusPaths: readonly string[] = ['/v3/maintenance/status', '/v3/cluster/member/list']

export const rangePath = '/v3/kv/range'
/** The requests for a member's lineage, which need no quorum. They are not one transaction, which a full database can reject. */
export const recordsRange = {
  key: btoa(recordsPrefix),
  range_end: Buffer.from(rangeEnd(recordsPrefix)).toString('base64'),
  limit: 8,
  serializable: true,
}
export const namespaceRange = { key: btoa('/registry/namespaces/kube-system'), serializable: true }

/** The requests for a whole report, in the order in which `reportIn` expects the responses. */
export const reportRequests: readonly (readonly [path: string, body: string])[] = [
  ...statusPaths.map((path) => [path, '{}'] as const),
  ...[recordsRange, namespaceRange].map((range) => [rangePath, JSON.stringify(range)] as const),
]

type Facts = Pick<EtcdReport, 'status' | 'lineage'>

/** Queries a member on this machine. It never rejects. */
export async function queryLocalMember({ clientPort, pki, agent }: MemberAccess, timeoutMs: number): Promise<Facts> {
  const query = async (path: string, body: string): Promise<string> =>
    post(clientPort, { ...tlsOf(pki), agent: agent ?? false }, { path, body }, timeoutMs)
  // A caller that keeps its connection polls several times a second, and sees a split without the lineage too.
  const requests = agent ? reportRequests.slice(0, statusPaths.length) : reportRequests
  return reportIn((await Promise.all(requests.map(([path, body]) => query(path, body).catch(() => '{}')))).join('\n'))
}

export function reportIn(output: string): Facts {
  const [records, namespace] = responsesIn(output).slice(statusPaths.length)
  return { status: statusIn(output), lineage: records && namespace && lineageOf([records, namespace]) }
}

/** Returns undefined if one of the requests has failed, because a key that was not read must not look like one that is missing. */
export function lineageOf(responses: readonly (GatewayResponse | undefined)[]): Lineage | undefined {
  if (!responses.every((response) => response?.header)) return undefined
  const pairs = responses.flatMap((response) => response?.kvs ?? [])
  const valueOf = (key: string): string => pairs.find((pair) => pair.key === key)?.value ?? ''
  return {
    kubernetesUid: uidIn(valueOf(namespaceRange.key)),
    ...parseRecords((key) => Buffer.from(valueOf(btoa(key)), 'base64')),
  }
}

/** Returns the UID of a stored object, as the gateway encodes it. */
export function uidIn(base64: string): string | undefined {
  return uidOf(Buffer.from(base64, 'base64'))
}

export interface GatewayResponse {
  readonly header?: { readonly cluster_id?: string; readonly member_id?: string; readonly revision?: string }
  readonly kvs?: readonly { readonly key?: string; readonly value?: string; readonly mod_revision?: string }[]
  readonly more?: boolean
  readonly count?: string
  readonly leader?: string
  readonly dbSize?: string
  readonly dbSizeInUse?: string
  readonly version?: string
  readonly raftTerm?: string
  readonly raftIndex?: string
  readonly errors?: readonly string[]
  readonly members?: readonly { ID: string; name?: string; peerURLs?: string[]; clientURLs?: string[]; isLearner?: boolean }[]
}

/** Parses the responses to `statusPaths`, each of which is on a line of its own. */
export function statusIn(output: string): EtcdStatus | undefined {
  const responses = responsesIn(output)
  const [
    { header, leader = '0', dbSize = '0', dbSizeInUse = '0', errors = [], version, raftTerm = '0', raftIndex = '0' } = {},
    { members = [] } = {},
  ] = responses
  if (header?.member_id === undefined) return undefined
  return {
    clusterId: header.cluster_id ?? '0',
    memberId: header.member_id,
    leaderId: leader,
    revision: Number(header.revision ?? 0),
    dbSizeBytes: Number(dbSize),
    dbSizeInUseBytes: Number(dbSizeInUse),
    version,
    raftTerm: Number(raftTerm),
    raftIndex: Number(raftIndex),
    alarms: alarmsOf(errors),
    members: members.map(({ ID, name = '', peerURLs = [], clientURLs = [], isLearner = false }) => ({
      id: ID,
      name,
      peerUrls: peerURLs,
      clientUrls: clientURLs,
      isLearner,
    })),
  }
}

const responsesIn = (output: string): GatewayResponse[] => output.split('\n').flatMap((line) => responseIn(line) ?? [])

export function responseIn(line: string): GatewayResponse | undefined {
  try {
    return line.startsWith('{') ? (JSON.parse(line) as GatewayResponse) : undefined
  } catch {
    return undefined
  }
}

interface Tls {
  readonly ca: Buffer
  readonly cert: Buffer
  readonly key: Buffer
}

function tlsOf(pki: string): Tls {
  const read = (file: string) => readFileSync(join(pki, 'etcd', file))
  return { ca: read('ca.crt'), cert: read('healthcheck-client.crt'), key: read('healthcheck-client.key') }
}

function post(
  port: number,
  connection: Tls & { readonly agent: Agent | false },
  { path, body }: { readonly path: string; readonly body: string },
  timeoutMs: number,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(timeoutMs)
    const asked = request({ host: '127.0.0.1', port, path, method: 'POST', ...connection, signal }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.once('end', () => {
        const text = Buffer.concat(chunks).toString('utf8')
        if (response.statusCode === 200) resolve(text)
        else reject(new Error(`the etcd member returned HTTP status ${response.statusCode}`))
      })
      response.once('error', reject)
    })
    asked.once('error', reject)
    asked.end(body)
  })
}
