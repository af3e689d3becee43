/** Queries an etcd member's status and member list through the JSON gateway on its client port. */
import { readFileSync } from 'node:fs'
import { type Agent, request } from 'node:https'
import { join } from 'node:path'
import type { EtcdStatus } from '../../availability/etcd-report.js'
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

/** Queries a member on this machine. Returns undefined if it does not respond. */
export async function localMemberStatus({ clientPort, pki, agent }: MemberAccess, timeoutMs: number): Promise<EtcdStatus | undefined> {
  const query = async (path: string): Promise<string> => post(clientPort, { ...tlsOf(pki), agent: agent ?? false }, path, timeoutMs)
  return statusIn((await Promise.all(statusPaths.map((path) => query(path).catch(() => '{}')))).join('\n'))
}

interface GatewayResponse {
  readonly header?: { readonly cluster_id?: string; readonly member_id?: string; readonly revision?: string }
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
  const responses = output.split('\n').flatMap((line) => responseIn(line) ?? [])
  const [{ header, leader = '0', dbSize = '0', dbSizeInUse = '0', errors = [], version, raftTerm = '0', raftIndex = '0' } = {}, { members = [] } = {}] = responses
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

function post(port: number, connection: Tls & { readonly agent: Agent | false }, path: string, timeoutMs: number): Promise<string> {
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
    asked.end('{}')
  })
}
