/** Waits until a static pod on this host passes a probe that the kubelet also uses. */
import type { Container, Probe } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { retry } from '../../base/poll.js'
import { scaled, scaledDuration, slowMachineHint } from '../../base/timeout-scale.js'
import { networkProbe } from '../../kubelet/runtimes/native/network-probe.js'

export interface ComponentWait {
  readonly container: Container
  /** Without a probe, there is nothing to wait for. */
  readonly probe: Probe | undefined
  /** A duration such as "4m0s". */
  readonly timeout: string
  readonly clock: Clock
}

const pollMs = 200
const requestTimeoutMs = 5_000

/** Throws QuorateError ComponentDown after the timeout, with the last reason. */
export async function waitForComponent({ container, probe = {}, timeout, clock }: ComponentWait): Promise<void> {
  const network = networkProbe()
  try {
    await retry({ clock, timeoutMs: parseDurationMs(timeout) ?? 0, intervalMs: pollMs }, () =>
      network.probe({ kind: 'Readiness', probe, container, podIp: '127.0.0.1', uid: '', timeoutMs: scaled(requestTimeoutMs) }),
    )
  } catch (error) {
    const problem = `${container.name} did not become healthy within ${scaledDuration(timeout)}: ${messageOf(error)}`
    throw new QuorateError('ComponentDown', problem, { remedy: `Run "quorate doctor" to find the cause. ${slowMachineHint}` })
  } finally {
    network.close()
  }
}
