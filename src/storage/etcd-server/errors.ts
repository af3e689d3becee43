/** The errors of the etcd API. The codes and messages match etcd's, because clients compare them. */
import { messageOf } from '../../base/errors.js'
import { grpcCode, RpcFault } from '../../base/node/grpc/status.js'
import { CompactedError, FutureRevisionError, StoreUnavailableError } from '../store.js'

export const etcdErrors = {
  emptyKey: () => new RpcFault(grpcCode.invalidArgument, 'etcdserver: key is not provided'),
  keyNotFound: () => new RpcFault(grpcCode.invalidArgument, 'etcdserver: key not found'),
  valueProvided: () => new RpcFault(grpcCode.invalidArgument, 'etcdserver: value is provided'),
  leaseProvided: () => new RpcFault(grpcCode.invalidArgument, 'etcdserver: lease is provided'),
  tooManyOperations: () => new RpcFault(grpcCode.invalidArgument, 'etcdserver: too many operations in txn request'),
  duplicateKey: () => new RpcFault(grpcCode.invalidArgument, 'etcdserver: duplicate key given in txn request'),
  requestTooLarge: () => new RpcFault(grpcCode.invalidArgument, 'etcdserver: request is too large'),
  compacted: () => new RpcFault(grpcCode.outOfRange, 'etcdserver: mvcc: required revision has been compacted'),
  futureRevision: () => new RpcFault(grpcCode.outOfRange, 'etcdserver: mvcc: required revision is a future revision'),
  noSpace: () => new RpcFault(grpcCode.resourceExhausted, 'etcdserver: mvcc: database space exceeded'),
  leaseNotFound: () => new RpcFault(grpcCode.notFound, 'etcdserver: requested lease not found'),
  leaseExists: () => new RpcFault(grpcCode.failedPrecondition, 'etcdserver: lease already exists'),
  leaseTtlTooLarge: () => new RpcFault(grpcCode.outOfRange, 'etcdserver: too large lease TTL'),
  authNotEnabled: () => new RpcFault(grpcCode.failedPrecondition, 'etcdserver: authentication is not enabled'),
  unsupported: (what: string) => new RpcFault(grpcCode.unimplemented, `etcdserver: ${what} is not supported by this server`),
} as const

/** Converts an engine error to an etcd API error. */
export function toEtcdError(error: unknown): RpcFault {
  if (error instanceof RpcFault) return error
  if (error instanceof CompactedError) return etcdErrors.compacted()
  if (error instanceof FutureRevisionError) return etcdErrors.futureRevision()
  if (error instanceof StoreUnavailableError) return new RpcFault(grpcCode.unavailable, `etcdserver: ${error.message}`)
  return new RpcFault(grpcCode.unknown, messageOf(error))
}
