/** Reads which cluster an etcd member belongs to, and that cluster's fencing records. The reads need no quorum. */
import { type Channel, RpcError } from '../../../base/node/grpc/channel.js'
import { grpcCode } from '../../../base/node/grpc/status.js'
import { keyBytes, rangeEnd } from '../keys.js'
import { type EtcdMember, toEtcdMember } from '../members.js'
import * as rpc from '../rpc.js'
import { type FenceRecords, type KeyedRecord, parseRecords, recordsPrefix } from './records.js'

/** A cluster as one of its members reports it. It can be stored as JSON. A record describes another cluster if it came with a snapshot. */
export interface MemberView extends FenceRecords {
  /** The URL at which the member responded. */
  readonly url: string
  readonly clusterId: string
  readonly memberId: string
  /** Empty if the server does not list its members. */
  readonly members: readonly EtcdMember[]
  /** The UID of the kube-system namespace, which identifies a Kubernetes cluster across restores. */
  readonly kubernetesUid?: string | undefined
}

/** Returns the UID of a stored object. In JSON and in protobuf, its own UID precedes any other. */
export function uidOf(value: Uint8Array | undefined): string | undefined {
  return /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/.exec(Buffer.from(value ?? []).toString('latin1'))?.[0]
}

/** Throws RpcError if the member does not respond. `prefix` is the API server's --etcd-prefix. */
export async function readMemberView(channel: Channel, timeoutMs: number, prefix: string = '/registry'): Promise<MemberView> {
  const range = async (keys: { key: Uint8Array; rangeEnd?: Uint8Array; limit?: number }) =>
    rpc.rangeResponse.decode(await channel.unary(rpc.methods.range, rpc.rangeRequest.encode({ ...keys, serializable: true }), timeoutMs))
  // The calls start together, so they share one connection and describe one member.
  const [namespace, records, list] = await Promise.all([
    range({ key: keyBytes(`${prefix}/namespaces/kube-system`) }),
    range({ key: keyBytes(recordsPrefix), rangeEnd: rangeEnd(recordsPrefix), limit: 8 }).catch(ignoreUnsupported),
    channel.unary(rpc.methods.memberList, rpc.statusRequest.encode({}), timeoutMs).catch(ignoreUnsupported),
  ])
  const valueOf = (key: string) => records?.kvs.find((kv) => Buffer.from(kv.key).toString() === key)?.value
  return {
    url: channel.url,
    clusterId: namespace.header?.clusterId ?? '0',
    memberId: namespace.header?.memberId ?? '0',
    members: list ? rpc.memberListResponse.decode(list).members.map(toEtcdMember) : [],
    kubernetesUid: uidOf(namespace.kvs[0]?.value),
    ...parseRecords(valueOf),
  }
}

/** Stores a record through one member. Throws RpcError if its cluster has no quorum or no space. */
export async function writeRecord(channel: Channel, { key, record }: KeyedRecord, timeoutMs: number): Promise<void> {
  const request = rpc.putRequest.encode({ key: keyBytes(key), value: Buffer.from(JSON.stringify(record)) })
  await channel.unary(rpc.methods.put, request, timeoutMs, { metadata: { hasleader: 'true' } })
}

/** A shared etcd can restrict a client to its prefix, and other servers implement only a part of etcd's API. Both must stay usable. */
function ignoreUnsupported(error: unknown): undefined {
  if (error instanceof RpcError && (error.code === grpcCode.permissionDenied || error.code === grpcCode.unimplemented)) return undefined
  throw error
}
