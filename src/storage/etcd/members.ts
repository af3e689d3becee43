/** Lists, adds and removes the members of an etcd cluster. A change needs a quorum of the current members. */
import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import type { ChannelTls } from '../../base/node/grpc/channel.js'
import { Endpoints } from './endpoints.js'
import type { Decoded } from '../../base/proto-messages.js'
import { type member, memberAddRequest, memberAddResponse, memberIdRequest, memberListResponse, methods, statusRequest } from './rpc.js'

export interface EtcdMember {
  /** The ID in decimal. */
  readonly id: string
  /** Empty until the member has started for the first time. */
  readonly name: string
  readonly peerUrls: readonly string[]
  readonly clientUrls: readonly string[]
  /** A learner replicates the log but does not vote. */
  readonly isLearner: boolean
}

export interface EtcdMembers {
  list(): Promise<EtcdMember[]>
  /** Adds a non-voting member, which cannot break the quorum. */
  addLearner(peerUrl: string): Promise<EtcdMember>
  /** Throws RpcError if the learner has not caught up. */
  promote(id: string): Promise<void>
  remove(id: string): Promise<void>
  close(): void
}

export interface EtcdMembersOptions {
  readonly endpoints: readonly string[]
  readonly tls?: ChannelTls
  readonly clock: Clock
  readonly logger: Logger
}

const changeTimeoutMs = 10_000
const decoder = new TextDecoder()

export function etcdMembers(options: EtcdMembersOptions): EtcdMembers {
  const endpoints = new Endpoints(options)
  const change = (path: string, request: Uint8Array) => endpoints.call(path, request, { repeatable: false, timeoutMs: changeTimeoutMs })
  return {
    async list() {
      const answer = await endpoints.call(methods.memberList, statusRequest.encode({}), { repeatable: true })
      return memberListResponse.decode(answer).members.map(toEtcdMember)
    },
    async addLearner(peerUrl) {
      const request = memberAddRequest.encode({ peerUrls: [new TextEncoder().encode(peerUrl)], isLearner: true })
      const { member: added } = memberAddResponse.decode(await change(methods.memberAdd, request))
      if (!added) throw new TypeError('the response from etcd is missing the added member')
      return toEtcdMember(added)
    },
    promote: async (id) => void (await change(methods.memberPromote, memberIdRequest.encode({ id }))),
    remove: async (id) => void (await change(methods.memberRemove, memberIdRequest.encode({ id }))),
    close: () => endpoints.close(),
  }
}

/** Converts a member from its protobuf form. */
export function toEtcdMember({ id, name, peerUrls, clientUrls, isLearner }: Decoded<typeof member>): EtcdMember {
  const texts = (list: readonly Uint8Array[]) => list.map((bytes) => decoder.decode(bytes))
  return { id, name, peerUrls: texts(peerUrls), clientUrls: texts(clientUrls), isLearner }
}
