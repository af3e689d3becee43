/** The control socket of a compact node, through which a lab's commands reach the components that run in the kubelet's process. */
import { chmodSync } from 'node:fs'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { type ControlServer, serveControl } from '../../base/node/control-socket.js'
import { scaled } from '../../base/timeout-scale.js'
import { handleControlRequest, type KubeletControl } from './control.js'

export interface CompactControlOptions {
  readonly socket: string
  readonly kubelet: KubeletControl
  readonly clock: Clock
  /** Replaces the add-ons' tokens that are due. */
  renewTokens(): Promise<void>
  /** Stops everything that needs the other nodes, except etcd. */
  prepareShutdown(): Promise<void>
  /** Ends the kubelet's process, which systemd then starts again. */
  fail(error: Error): void
}

/** The command that announced a shutdown may be interrupted before it powers the host off. */
const shutdownDueMs = 30_000

export async function serveCompactControl({
  socket,
  kubelet,
  clock,
  renewTokens,
  prepareShutdown,
  fail,
}: CompactControlOptions): Promise<ControlServer> {
  let cancel: (() => void) | undefined
  const prepare = (): Promise<void> => {
    cancel ??= clock.timer(scaled(shutdownDueMs), () =>
      fail(new QuorateError('Interrupted', 'the node was prepared for a shutdown that did not follow')),
    )
    return prepareShutdown()
  }
  const server = await serveControl(socket, (request) => {
    if (request.op === 'prepare-shutdown') return prepare()
    return request.op === 'renew-tokens' ? renewTokens() : handleControlRequest(kubelet, request)
  })
  chmodSync(socket, 0o600)
  return {
    close() {
      cancel?.()
      return server.close()
    },
  }
}
