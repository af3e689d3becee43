/** Compares the length of a container's last run with its probes. Events expire and exports often lack them, but these times remain. */
import type { ContainerStateTerminated, Probe } from '../../../api/types/core-v1.js'
import type { PodContainer } from '../../objects/workloads.js'

export type KillingProbe = 'Startup' | 'Liveness'

export interface ProbeTiming {
  readonly kind: KillingProbe
  readonly runSeconds: number
  /** True if the run ended just when a probe that never passes would end it. Otherwise, the probe may have begun to fail later. */
  readonly isExact: boolean
}

/** The allowance for times that are recorded in whole seconds. */
const roundingSeconds = 1
/** The allowance for a process that exits on the stop signal. */
const shutdownSeconds = 5
const killedCode = 137

/** Returns the probe that has had enough time to stop the container, if any. */
export function probeTiming({ pod, container }: PodContainer, lastRun: ContainerStateTerminated): ProbeTiming | undefined {
  const runSeconds = (Date.parse(lastRun.finishedAt ?? '') - Date.parse(lastRun.startedAt ?? '')) / 1000
  const timingOf = (kind: KillingProbe, probe: Probe | undefined): ProbeTiming | undefined => {
    if (!probe) return undefined
    const { initialDelaySeconds = 0, periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = probe
    // A process that ignores the stop signal gets SIGKILL after the grace period.
    const graceSeconds = probe.terminationGracePeriodSeconds ?? pod.spec?.terminationGracePeriodSeconds ?? 30
    const stoppedAt = runSeconds - (lastRun.exitCode === killedCode ? graceSeconds : 0)
    // The first probe runs within one period after the initial delay.
    const earliest = initialDelaySeconds + (failureThreshold - 1) * periodSeconds
    const latest = initialDelaySeconds + failureThreshold * Math.max(periodSeconds, timeoutSeconds) + timeoutSeconds
    const hadTime = stoppedAt > roundingSeconds && stoppedAt >= earliest - roundingSeconds
    return hadTime ? { kind, runSeconds, isExact: stoppedAt <= latest + shutdownSeconds } : undefined
  }
  const startup = timingOf('Startup', container.startupProbe)
  // A container that has outlived its startup probe has passed it.
  return startup?.isExact ? startup : timingOf('Liveness', container.livenessProbe)
}
