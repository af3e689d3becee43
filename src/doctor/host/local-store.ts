/** Queries the store of a `quorate up` cluster whose nodes are directories, and so cannot run programs for the doctor. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { statusAndPeers } from '../../adm/etcd/survey.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { ChannelTls } from '../../base/node/grpc/channel.js'
import type { LocalCluster, StoreEndpoint } from '../../local/cluster.js'
import { commandOn } from '../../local/context.js'
import { MemberClient, describeMemberError } from '../../storage/etcd/member-client.js'
import type { EtcdAnswer } from './control-plane/etcd/answer.js'

const timeoutMs = 2_000

export async function queryStore(cluster: LocalCluster, endpoint: StoreEndpoint, clock: Clock): Promise<EtcdAnswer> {
  const { node, url, pki } = endpoint
  if (await cluster.isOn(node)) return { ...(await query(clock, endpoint.localUrl, pki)), url, node }
  if (cluster.store.kind === 'embedded') return { url, node, problem: 'the store is not running' }
  const startCommand = commandOn(cluster.name, `${endpoint.isPaused() ? 'resume' : 'start'} ${node}`)
  return { url, node, problem: 'its process is not running', startCommand }
}

async function query(clock: Clock, url: string, pki?: string): Promise<Omit<EtcdAnswer, 'url'>> {
  let client: MemberClient
  try {
    client = new MemberClient({ url, clock, timeoutMs, ...(pki === undefined ? {} : { tls: tlsIn(pki) }) })
  } catch (error) {
    return { problem: messageOf(error), isUnknown: true }
  }
  try {
    const [status, members] = await statusAndPeers(client)
    const view = pki === undefined ? undefined : await client.view().catch(() => undefined)
    const { kubernetesUid, recovery, replacement, reinstatement } = view ?? {}
    const lineage = view && { kubernetesUid, recovery, replacement, reinstatement }
    return { status: { ...status, members }, lineage }
  } catch (error) {
    const problem = describeMemberError(error)
    return { problem, isUnknown: pki === undefined || /certificate|tls|ssl/i.test(problem) }
  } finally {
    client.close()
  }
}

function tlsIn(pki: string): ChannelTls {
  const read = (file: string) => readFileSync(join(pki, file), 'utf8')
  return { ca: read('ca.crt'), cert: read('healthcheck-client.crt'), key: read('healthcheck-client.key') }
}
