/** The audit webhook backend: posts batches of events as an EventList. */
import { stringifyJson } from '../../../api/codec/exact-json.js'
import type { AuditEvent } from '../event.js'
import type { Clock } from '../../../base/clock.js'
import type { Remote } from '../../webhooks/remote.js'

const webhookTriesMax = 5

/** Returns a function that posts a batch. It retries with a growing delay, and rejects after the last attempt. */
export function webhookSender(remote: Remote, clock: Clock, initialBackoffMs: number): (items: readonly AuditEvent[]) => Promise<void> {
  return async (items) => {
    const body = stringifyJson({ kind: 'EventList', apiVersion: 'audit.k8s.io/v1', metadata: {}, items })
    let waitMs = initialBackoffMs
    for (let tries = 1; ; tries++) {
      try {
        return void (await remote(body))
      } catch (error) {
        if (tries >= webhookTriesMax) throw error
        await clock.sleep(waitMs)
        waitMs *= 1.5
      }
    }
  }
}
