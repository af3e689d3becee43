/** Sets pod statuses in tests, as a kubelet would. */
import type { Pod } from '../../api/types/core-v1.js'
import { type Clock, timestamp } from '../../base/clock.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'

export type PodTransition = 'ready' | 'unready' | 'succeeded' | 'failed' | 'gone'

const phases = { ready: 'Running', unready: 'Running', succeeded: 'Succeeded', failed: 'Failed' } as const

/** Sets the status of each pod. `gone` force-deletes the pods instead. */
export async function play(client: Client, clock: Clock, pods: readonly Pod[], what: PodTransition, exitCode = 1): Promise<void> {
  const of = client.resource<Pod>(resources.pods)
  for (const { metadata, spec } of pods) {
    const { namespace = '', name = '' } = metadata
    if (what === 'gone') {
      await of.delete(namespace, name, { gracePeriodSeconds: 0 })
      continue
    }
    const now = timestamp(clock.now())
    const condition = (type: string, status: string) => ({ type, status, lastTransitionTime: now })
    const ready = what === 'ready' ? 'True' : 'False'
    const ended = what === 'succeeded' || what === 'failed'
    const state = ended
      ? { terminated: { exitCode: what === 'failed' ? exitCode : 0, startedAt: now, finishedAt: now } }
      : { running: { startedAt: now } }
    const containerStatuses = (spec?.containers ?? []).map((container) => ({
      name: container.name, image: container.image ?? '', imageID: '', restartCount: 0, ready: what === 'ready', state,
    }))
    const conditions = [condition('PodScheduled', 'True'), condition('Ready', ready), condition('ContainersReady', ready)]
    const status = { phase: phases[what], startTime: now, conditions, containerStatuses }
    await of.patch(namespace, name, { type: 'merge', body: { status } }, { subresource: 'status' })
  }
}

/** Creates the default ServiceAccount, without which admission rejects pods. Pass it as `prepare`. */
export async function defaultServiceAccount(client: Client): Promise<void> {
  await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
}
