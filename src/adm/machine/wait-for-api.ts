/** Waits until an API server is ready. */
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { retry } from '../../base/poll.js'
import { scaled, scaledDuration, slowMachineHint } from '../../base/timeout-scale.js'
import { httpsTransport } from '../../client/https/transport.js'

export interface ApiWait {
  readonly url: string
  /** The certificate of the API server's CA. */
  readonly caPem: string
  /** A duration such as "4m0s". */
  readonly timeout: string
  readonly clock: Clock
  /** The command that shows the kubelet's log. */
  readonly logs: string
  /** An additional condition, which throws until it is met. */
  also?(): Promise<unknown>
}

const pollMs = 200
const requestTimeoutMs = 5_000

/** Returns how long it took, in milliseconds. Throws QuorateError ControlPlaneNotHealthy after the timeout, with the last reason. */
export async function waitForApi({ url, caPem, timeout, clock, logs, also }: ApiWait): Promise<number> {
  const startedAtMs = clock.monotonic()
  const transport = httpsTransport({ url, tls: { ca: caPem }, clock })
  try {
    await retry({ clock, timeoutMs: parseDurationMs(timeout) ?? 0, intervalMs: pollMs }, async () => {
      const { status } = await transport.request({ method: 'GET', path: '/readyz', timeoutMs: scaled(requestTimeoutMs) })
      if (status !== 200) throw new Error(`the API server returned HTTP ${status}`)
      await also?.()
    })
    return clock.monotonic() - startedAtMs
  } catch (error) {
    throw new QuorateError(
      'ControlPlaneNotHealthy',
      `the control plane did not become healthy within ${scaledDuration(timeout)}: ${messageOf(error)}`,
      {
        remedy: `Run "quorate doctor --kubeconfig /etc/kubernetes/admin.conf" to find the cause. You can also check the output of "${logs}" and the logs in /var/log/pods. ${slowMachineHint}`,
      },
    )
  } finally {
    await transport.close()
  }
}
