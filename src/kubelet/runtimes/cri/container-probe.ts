/** Runs exec probes and gRPC probes (KEP-2727), and delegates the others. */
import type { Container, GRPCAction } from '../../../api/types/core-v1.js'
import type { Clock } from '../../../base/clock.js'
import { goDuration } from '../../../base/duration.js'
import { messageOf } from '../../../base/errors.js'
import { joinHostPort } from '../../../base/host-port.js'
import { GrpcClient } from '../../../base/node/grpc/client.js'
import { GrpcError, grpcCode } from '../../../base/node/grpc/status.js'
import { ProtoReader, ProtoWriter, wire } from '../../../base/protowire.js'
import { expand } from '../../environment/expansion.js'
import { ProbeUnavailableError, type ProbeTarget } from '../../probes/prober.js'
import type { Runtime } from '../../runtime.js'

export interface ContainerProbeOptions {
  readonly clock: Clock
  readonly runtime: Pick<Runtime, 'execSync'>
  /** Runs an HTTP or TCP probe. */
  network(target: ProbeTarget): Promise<string | void>
}

/** Upstream truncates probe output to this size. */
const outputMax = 10 * 1024
const serving = 1

export function containerProbe({ clock, runtime, network }: ContainerProbeOptions): (target: ProbeTarget) => Promise<string | void> {
  return async (target) => {
    const { exec, grpc } = target.probe
    if (exec) return runExecProbe(runtime, target, commandOf(target.container, exec.command ?? []))
    if (grpc) return runGrpcProbe(clock, target, grpc)
    return network(target)
  }
}

/** Expands only literal `env` values, like ExpandContainerCommandOnlyStatic. Variables with `valueFrom` are empty. */
function commandOf({ env = [] }: Container, command: readonly string[]): string[] {
  const known = new Map(env.map(({ name, value = '' }) => [name, value]))
  return command.map((word) => expand(word, (name) => known.get(name)))
}

async function runExecProbe(runtime: Pick<Runtime, 'execSync'>, target: ProbeTarget, command: readonly string[]): Promise<void> {
  const { uid, container, timeoutMs } = target
  const answer = await runtime.execSync?.(uid, container.name, command, timeoutMs).catch((error: unknown) => {
    if (error instanceof GrpcError && error.code === grpcCode.deadlineExceeded)
      throw new Error(`command timed out: ${JSON.stringify(command.join(' '))} timed out after ${Math.ceil(timeoutMs / 1000)}s`)
    throw new ProbeUnavailableError(messageOf(error), { cause: error })
  })
  if (!answer || answer.exitCode === 0) return
  throw new Error(Buffer.concat([answer.stdout, answer.stderr]).subarray(0, outputMax).toString('utf8'))
}

async function runGrpcProbe(clock: Clock, { podIp, timeoutMs }: ProbeTarget, { port, service = '', mode }: GRPCAction): Promise<void> {
  const client = new GrpcClient({ clock, address: { host: podIp, port }, unverifiedTls: mode === 'TLS' })
  try {
    const writer = new ProtoWriter()
    if (service !== '') {
      writer.tag(1, wire.bytes)
      writer.string(service)
    }
    const status = statusIn(await client.call('/grpc.health.v1.Health/Check', writer.finish(), timeoutMs))
    if (status !== serving) throw new Error(`service unhealthy (responded with "${statusNames[status] ?? status}")`)
  } catch (error) {
    if (!(error instanceof GrpcError)) throw error
    throw new Error(grpcFailure(error, joinHostPort(podIp, port), goDuration(timeoutMs)), { cause: error })
  } finally {
    client.close()
  }
}

/** Returns upstream's message. */
function grpcFailure({ code, description, message }: GrpcError, address: string, timeout: string): string {
  if (code === grpcCode.unimplemented)
    return `error: this server does not implement the grpc health protocol (grpc.health.v1.Health): ${description}`
  if (code === grpcCode.deadlineExceeded) return `timeout: health rpc did not complete within ${timeout}`
  if (code === grpcCode.unavailable) return `error: failed to connect service at "${address}": ${description}`
  return `error: health rpc probe failed: ${message}`
}

const statusNames = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN']

function statusIn(bytes: Uint8Array): number {
  const reader = new ProtoReader(bytes)
  let status = 0
  while (!reader.done) {
    const { field, type } = reader.tag()
    if (field === 1) status = reader.varint()
    else reader.skip(type)
  }
  return status
}
