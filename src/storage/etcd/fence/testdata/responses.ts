/** Encodes the responses from which a client reads a member's view. */
import * as rpc from '../../rpc.js'
import type { MemberView } from '../member-view.js'
import { membershipKey, recordsPrefix, recoveryKey, reinstatementKey, replacementKey } from '../records.js'

const idOf = (id: string): string => String(Number.parseInt(id, 36))
const bytesOf = (texts: readonly string[]): Buffer[] => texts.map((text) => Buffer.from(text))

export function responseOf(view: MemberView, path: string, request: Uint8Array = Buffer.of()): Buffer {
  const header = { clusterId: view.clusterId, memberId: idOf(view.memberId) }
  const members = view.members.map(({ id, peerUrls, clientUrls }) => ({ id: idOf(id), peerUrls: bytesOf(peerUrls), clientUrls: bytesOf(clientUrls) }))
  if (path === rpc.methods.memberList) return Buffer.from(rpc.memberListResponse.encode({ header, members }))
  const records = Object.entries({ [recoveryKey]: view.recovery, [replacementKey]: view.replacement, [reinstatementKey]: view.reinstatement, [membershipKey]: view.membership })
    .filter(([, record]) => record)
    .map(([key, record]) => ({ key: Buffer.from(key), value: Buffer.from(JSON.stringify(record)) }))
  const namespace = { value: Buffer.from(`0000000${view.kubernetesUid?.length}-0000-0000-0000-000000000000`) }
  return Buffer.from(rpc.rangeResponse.encode({ header, kvs: Buffer.from(request).includes(recordsPrefix) ? records : [namespace] }))
}
