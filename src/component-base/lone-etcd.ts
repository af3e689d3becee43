/**
 * Lets an etcd member that is alone elect itself as soon as it has started. It would otherwise wait up to two seconds for a leader that
 * cannot exist. Shorter timeouts would save that too, but are unsafe once the member has peers. So it gets the Raft message with which a
 * leader hands over to its successor, and handles it with the same checks as the end of its timer.
 */
import { existsSync, readFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { Agent, request, type RequestOptions } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { Clock } from '../base/clock.js'
import { retry } from '../base/poll.js'
import { id64, int, message } from '../base/proto-messages.js'
import { BoltFile } from '../storage/etcd/snapshot/bolt-file.js'
import { flagIn } from './etcd-args.js'

const raftMessage = message({ type: int(1), to: id64(2, 'uint64'), from: id64(3, 'uint64') })
const msgTimeoutNow = 14
/** etcd 3.4 would start an election before it has replayed the changes of its member list. */
const minorMin = 5
const pollMs = 20
const listenTimeoutMs = 10_000
/** The member ignores the message while it replays its log. After these attempts, its own timer has ended. */
const attemptsMax = 100

/** Returns whether etcd will start as the only member of its cluster. Call it before etcd runs, because it reads the member's database. */
export function startsAlone(args: readonly string[]): boolean {
  const database = join(flagIn(args, 'data-dir'), 'member/snap/db')
  if (!existsSync(database)) return /^[^,]+$/.test(flagIn(args, 'initial-cluster')) && flagIn(args, 'initial-cluster-state') !== 'existing'
  let file: BoltFile | undefined
  try {
    file = new BoltFile(database)
    return [...file.entries('members')].length === 1
  } catch {
    // etcd itself reports a damaged database.
    return false
  } finally {
    file?.close()
  }
}

/** Asks the member to start an election until `signal` is aborted. It only saves time, so it never rejects. */
export async function electNow(args: readonly string[], clock: Clock, signal: AbortSignal): Promise<void> {
  const agent = new Agent({ keepAlive: true })
  try {
    const [ca, cert, key] = ['trusted-ca', 'cert', 'key'].map((name) => readFileSync(flagIn(args, `peer-${name}-file`)))
    const [peerUrl] = flagIn(args, 'listen-peer-urls').split(',')
    const send: Send = (path, options, body) => sendTo(new URL(path, peerUrl), { ca, cert, key, agent, signal, ...options }, body)
    const polling = { clock, timeoutMs: listenTimeoutMs, intervalMs: pollMs, signal }
    const [, version, minor] = /"etcdserver":"(3\.(\d+)[^"]*)"/.exec((await retry(polling, () => send('/version'), isRefused)).body) ?? []
    if (!version || Number(minor) < minorMin) return
    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      await askIfAlone(send, version)
      await clock.sleep(pollMs, signal)
    }
  } catch {
    // The member has a leader, has been stopped, or has unusual flags. Its timer still runs.
  } finally {
    agent.destroy()
  }
}

const isRefused = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ECONNREFUSED'

async function askIfAlone(send: Send, version: string): Promise<void> {
  const { headers, body } = await send('/members')
  // JSON.parse would round the IDs.
  const [id, ...others] = [...body.matchAll(/"id":(\d+)/g)].map(([, digits]) => digits)
  if (id === undefined || others.length > 0) return
  const identity = { 'x-etcd-cluster-id': headers['x-etcd-cluster-id'], 'x-server-version': version }
  await send('/raft', { method: 'POST', headers: identity }, raftMessage.encode({ type: msgTimeoutNow, to: id, from: id }))
}

interface Response {
  readonly headers: IncomingMessage['headers']
  readonly body: string
}

type Send = (path: string, options?: RequestOptions, body?: Uint8Array) => Promise<Response>

async function sendTo(url: URL, options: RequestOptions, body: Uint8Array | undefined): Promise<Response> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, options, resolve).on('error', reject).end(body)
  })
  return { headers: response.headers, body: await text(response) }
}
