/**
 * Serves an engine as a single member of the etcd v3 API, for etcdctl, kube-apiserver and other etcd clients. Calls for authentication,
 * membership changes, elections and locks are rejected.
 *
 * Over HTTP/1.1, the same port serves health checks, metrics, the JSON gateway, and the upgrade to the framed protocol (framed/).
 */
import { createHash } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import type { Clock } from '../../base/clock.js'
import type { Engine } from '../engine/engine.js'
import { methods as paths } from '../etcd/rpc.js'
import { acceptUpgrade } from '../framed/upgrade.js'
import { toEtcdError, etcdErrors } from './errors.js'
import type { GrpcServer, ListenAddress } from '../../base/node/grpc/listen.js'
import { type Method, serveGrpc } from '../../base/node/grpc/server.js'
import { jsonGateway } from './json-gateway.js'
import { KvService } from './kv.js'
import { LeaseService } from './lease.js'
import { MaintenanceService } from './maintenance.js'
import type { Member } from './member.js'
import { memberPages } from './member-pages.js'
import { watchService } from './watch.js'

export interface EtcdServerOptions {
  readonly engine: Engine
  readonly clock: Clock
  readonly address: ListenAddress
  readonly name?: string
  /** The client URLs in the member list. Defaults to none. */
  readonly advertiseUrls?: readonly string[]
}

export function serveEtcd({ engine, clock, address, name = 'default', advertiseUrls = [] }: EtcdServerOptions): Promise<GrpcServer> {
  const member: Member = {
    engine,
    name,
    clusterId: idOf(`cluster ${name}`),
    memberId: idOf(`member ${name}`),
    clientUrls: advertiseUrls,
    peerUrls: [],
  }
  const kv = new KvService(member)
  const lease = new LeaseService(member)
  const maintenance = new MaintenanceService(member)
  const unary = (serve: (bytes: Buffer) => Promise<Uint8Array>): Method => ({
    unary: (bytes) =>
      serve(bytes).catch((error: unknown) => {
        throw toEtcdError(error)
      }),
  })
  const methods = new Map<string, Method>([
    [paths.range, unary((bytes) => kv.range(bytes))],
    [paths.put, unary((bytes) => kv.put(bytes))],
    [paths.deleteRange, unary((bytes) => kv.deleteRange(bytes))],
    [paths.txn, unary((bytes) => kv.txn(bytes))],
    [paths.compact, unary((bytes) => kv.compact(bytes))],
    [paths.watch, { stream: watchService(member, clock) }],
    [paths.leaseGrant, unary((bytes) => lease.grant(bytes))],
    [paths.leaseRevoke, unary((bytes) => lease.revoke(bytes))],
    [paths.leaseKeepAlive, { stream: (call) => lease.keepAlive(call) }],
    [paths.leaseTimeToLive, unary((bytes) => lease.timeToLive(bytes))],
    [paths.leaseLeases, unary(() => lease.leases())],
    [paths.status, unary(() => maintenance.status())],
    [paths.alarm, unary((bytes) => maintenance.alarm(bytes))],
    [paths.defragment, unary(() => maintenance.defragment())],
    [paths.hash, unary(() => maintenance.hash())],
    [paths.hashKv, unary((bytes) => maintenance.hashKv(bytes))],
    [paths.snapshot, { serverStream: () => maintenance.snapshot() }],
    [paths.memberList, unary(() => maintenance.memberList())],
  ])
  for (const method of authMethods)
    methods.set(
      `/etcdserverpb.Auth/${method}`,
      unary(() => Promise.reject(etcdErrors.authNotEnabled())),
    )
  const upgrade = (message: IncomingMessage, socket: Socket) => acceptUpgrade(engine, message, socket)
  return serveGrpc(methods, address, { request: jsonGateway(kv, memberPages(engine)), upgrade })
}

const authMethods = [
  'Authenticate',
  'AuthDisable',
  'UserAdd',
  'UserGet',
  'UserList',
  'UserDelete',
  'UserChangePassword',
  'RoleAdd',
  'RoleGet',
  'RoleList',
]

/** Derives an ID from a name, so that it is stable across restarts. */
function idOf(text: string): string {
  return String(createHash('sha256').update(text).digest().readBigUInt64BE(0) || 1n)
}
