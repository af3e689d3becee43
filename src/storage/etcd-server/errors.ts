/** The errors of the etcd API. The codes and messages match etcd's, because clients compare them. */
import { messageOf } from '../../base/errors.js'
import { grpcCode, RpcHandlerError } from '../../base/node/grpc/status.js'
import { CompactedError, FutureRevisionError, StoreUnavailableError } from '../store.js'

export const etcdErrors = {
  emptyKey: () => new RpcHandlerError(grpcCode.invalidArgument, 'etcdserver: key is not provided'),
  keyNotFound: () => new RpcHandlerError(grpcCode.invalidArgument, 'etcdserver: key not found'),
  valueProvided: () => new RpcHandlerError(grpcCode.invalidArgument, 'etcdserver: value is provided'),
  leaseProvided: () => new RpcHandlerError(grpcCode.invalidArgument, 'etcdserver: lease is provided'),
  tooManyOperations: () => new RpcHandlerError(grpcCode.invalidArgument, 'etcdserver: too many operations in txn request'),
  duplicateKey: () => new RpcHandlerError(grpcCode.invalidArgument, 'etcdserver: duplicate key given in txn request'),
  requestTooLarge: () => new RpcHandlerError(grpcCode.invalidArgument, 'etcdserver: request is too large'),
  compacted: () => new RpcHandlerError(grpcCode.outOfRange, 'etcdserver: mvcc: required revision has been compacted'),
  futureRevision: () => new RpcHandlerError(grpcCode.outOfRange, 'etcdserver: mvcc: required revision is a future revision'),
  noSpace: () => new RpcHandlerError(grpcCode.resourceExhausted, 'etcdserver: mvcc: database space exceeded'),
  leaseNotFound: () => new RpcHandlerError(grpcCode.notFound, 'etcdserver: requested lease not found'),
  leaseExists: () => new RpcHandlerError(grpcCode.failedPrecondition, 'etcdserver: lease already exists'),
  leaseTtlTooLarge: () => new RpcHandlerError(grpcCode.outOfRange, 'etcdserver: too large lease TTL'),
  authNotEnabled: () => new RpcHandlerError(grpcCode.failedPrecondition, 'etcdserver: authentication is not enabled'),
  unsupported: (what: string) => new RpcHandlerError(grpcCode.unimplemented, `etcdserver: ${what} is not supported by this server`),
} as const

/** Converts an engine error to an etcd API error. */
export function toEtcdError(error: unknown): RpcHandlerError {
  if (error instanceof RpcHandlerError) return error
  if (error instanceof CompactedError) return etcdErrors.compacted()
  if (error instanceof FutureRevisionError) return etcdErrors.futureRevision()
  if (error instanceof StoreUnavailableError) return new RpcHandlerError(grpcCode.unavailable, `etcdserver: ${error.message}`)
  return new RpcHandlerError(grpcCode.unknown, messageOf(error))
}
