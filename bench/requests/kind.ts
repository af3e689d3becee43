/** A kind of request, and the cluster in which it is measured. */
import type { Client } from './client.js'

export interface Clients {
  /** Sets up the objects. As a member of system:masters, it skips RBAC and queuing, so its requests are never measured. */
  readonly admin: Client
  /** Has a client certificate and a ClusterRoleBinding. */
  readonly kubectl: Client
  readonly helm: Client
  /** Has the token of a ServiceAccount and a ClusterRoleBinding. */
  readonly controller: Client
  /** Has the certificate of node-0, and is subject to the Node authorizer. */
  readonly kubelet: Client
}

export interface Scene extends Clients {
  /** The number of pods, events and custom resources in the namespace "bench". */
  readonly size: number
  /** The namespace for objects that a kind creates. It is new for each kind and pass. */
  readonly scratch: string
  /** The number of calls that will follow. */
  readonly calls: number
  /** Registers a function that runs after the measurement. */
  after(cleanUp: () => void): void
}

/** Sends the requests of one call. Calls are numbered from 0. */
export type Call = (i: number) => Promise<unknown>

export interface RequestKind {
  readonly name: string
  /** The number of objects that one pass returns or writes. It is about half a second of work for upstream. */
  readonly objects: number
  /** The number of objects for each call, if it is not 1. */
  readonly objectsPerCall?: (size: number) => number
  /** The number of calls in progress at a time, if it is not 1. */
  readonly width?: number
  /** Is true if each call repeats the same reads, which a bare Node.js server can therefore answer too. */
  readonly isReplayable?: boolean
  /** Is true if a server can keep work from the first call for the later ones. */
  readonly hasFirstCall?: boolean
  /** Does the work that is not measured. */
  prepare(scene: Scene): Call | Promise<Call>
}

export type RequestKinds = Readonly<Record<string, RequestKind>>
