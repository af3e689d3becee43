/** Queries an etcd member's health and leader through the JSON gateway on its client port. */
import { readFileSync } from 'node:fs'
import { type Agent, request } from 'node:https'
import { join } from 'node:path'

export interface MemberAccess {
  readonly name: string
  readonly clientPort: number
  /** Directory with etcd/ca.crt and etcd/healthcheck-client.{crt,key}. */
  readonly pki: string
  /** Keeps the connection for the next request. */
  readonly agent?: Agent | undefined
}

export interface MemberHealth {
  readonly name: string
  /** The member's client URL. */
  readonly endpoint: string
  /** Whether the member responds and has a leader. */
  readonly healthy: boolean
  readonly leader: boolean
  readonly version?: string
  readonly sizeBytes?: number
  /** The Raft term, which rises with each election. */
  readonly term?: number
  /** The index of the last Raft entry that the member knows to be committed. */
  readonly index?: number
}

interface StatusResponse {
  readonly header?: { readonly member_id?: string }
  readonly version?: string
  readonly dbSize?: string
  readonly leader?: string
  readonly raftTerm?: string
  readonly raftIndex?: string
}

export async function memberHealth({ name, clientPort, pki, agent }: MemberAccess, timeoutMs: number): Promise<MemberHealth> {
  const query = async (): Promise<string> => post(clientPort, { ...tlsOf(pki), agent: agent ?? false }, '/v3/maintenance/status', timeoutMs)
  return healthOfStatus(name, `https://127.0.0.1:${clientPort}`, await query().catch(() => undefined))
}

/** `response` is the body from /v3/maintenance/status, or undefined if the request failed. */
export function healthOfStatus(name: string, endpoint: string, response: string | undefined): MemberHealth {
  try {
    const { header, leader = '0', version, dbSize, raftTerm, raftIndex } = JSON.parse(response ?? '{}') as StatusResponse
    return {
      name,
      endpoint,
      healthy: leader !== '0',
      leader: leader !== '0' && leader === header?.member_id,
      ...(version ? { version } : {}),
      ...(dbSize ? { sizeBytes: Number(dbSize) } : {}),
      ...(raftTerm ? { term: Number(raftTerm), index: Number(raftIndex ?? 0) } : {}),
    }
  } catch {
    return { name, endpoint, healthy: false, leader: false }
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
