/** gRPC status codes, and the errors that carry them. */
export const grpcCode = {
  ok: 0,
  cancelled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
} as const

const codeNames = [
  'OK',
  'Canceled',
  'Unknown',
  'InvalidArgument',
  'DeadlineExceeded',
  'NotFound',
  'AlreadyExists',
  'PermissionDenied',
  'ResourceExhausted',
  'FailedPrecondition',
  'Aborted',
  'OutOfRange',
  'Unimplemented',
  'Internal',
  'Unavailable',
  'DataLoss',
  'Unauthenticated',
]

/** A failed call of `GrpcClient`. Its message has grpc-go's format, because it appears in events. */
export class GrpcError extends Error {
  override readonly name = 'GrpcError'
  constructor(
    readonly code: number,
    readonly description: string,
  ) {
    super(`rpc error: code = ${codeNames[code] ?? `Code(${code})`} desc = ${description}`)
  }
}

/** A server method throws this error to respond with a specific status. */
export class RpcHandlerError extends Error {
  override readonly name = 'RpcHandlerError'
  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message)
  }
}
