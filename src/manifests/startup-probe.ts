import type { Probe } from '../api/types/core-v1.js'

/**
 * Returns a startup probe that holds off an addon's liveness probe for at least ten minutes. The period is short because the pod is not
 * Ready until the probe has passed.
 */
export function startupProbe(handler: Pick<Probe, 'httpGet' | 'tcpSocket'>): Probe {
  return { ...handler, periodSeconds: 2, timeoutSeconds: 15, failureThreshold: 300 }
}
