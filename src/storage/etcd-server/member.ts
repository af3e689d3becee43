import type { Engine } from '../engine/engine.js'

/** The identity that the server reports. It is the only member and always the leader. */
export interface Member {
  readonly engine: Engine
  readonly name: string
  readonly clusterId: string
  readonly memberId: string
  readonly clientUrls: readonly string[]
  readonly peerUrls: readonly string[]
}

/** The etcd version that the server reports. Clients use it to decide which features to rely on. */
export const apiVersion = '3.5.21'
/** The term is constant, because the store holds no elections. */
export const raftTerm = 2
/** The default of etcd's --max-request-bytes. */
export const requestBytesMax = 1.5 * 2 ** 20

export function headerOf({ engine, clusterId, memberId }: Member, revision = engine.durableRevision) {
  return { clusterId, memberId, revision, raftTerm }
}
