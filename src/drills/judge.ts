/** Judgements that many drills share: by what the cluster does, not by how its objects are written. */
import { ignoreNotFound } from '../api/status.js'
import type { Pod } from '../api/types/core-v1.js'
import { QuorateError } from '../base/errors.js'
import { pollUntil } from '../base/poll.js'
import { resources } from '../client/resources.js'
import type { Bench } from './drill.js'

/** Whether so many replicas of a Deployment work, all of them of its newest version. */
export async function replicasMissing({ client, namespace }: Bench, name: string, wanted: number): Promise<readonly string[]> {
  const found = await ignoreNotFound(client.resource(resources.deployments).get(namespace, name))
  if (!found) return [`Deployment ${name} does not exist`]
  const { metadata, status: { observedGeneration = 0, replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = {} } = found
  if (observedGeneration < (metadata.generation ?? 0)) return [`the latest change to Deployment ${name} has not been processed yet`]
  if (availableReplicas < wanted) return [`Deployment ${name} has ${availableReplicas} of ${wanted} required replicas available`]
  return updatedReplicas < replicas ? [`Deployment ${name} still runs pods of an old version`] : []
}

/** The pods that a Service leads to now, each with the ports that it is asked at. */
export async function backendsOf({ client, namespace }: Bench, name: string): Promise<readonly { pod: Pod; ports: readonly number[] }[]> {
  const slices = await client.resource(resources.endpointSlices).list({ namespace, labelSelector: `kubernetes.io/service-name=${name}` })
  const pods = await client.resource(resources.pods).list({ namespace })
  return slices.items.flatMap(({ endpoints, ports }) =>
    (endpoints ?? []).flatMap(({ conditions, targetRef }) => {
      const pod = pods.items.find(({ metadata }) => metadata.name === targetRef?.name)
      return pod && conditions?.ready !== false ? [{ pod, ports: (ports ?? []).flatMap(({ port }) => port ?? []) }] : []
    }),
  )
}

const pollMs = 200
const waitDefaultMs = 90_000

/** `what`: as in "the cluster did not ...", for when it takes too long. */
export async function until(
  { clock }: Pick<Bench, 'clock'>,
  what: string,
  holds: () => Promise<boolean>,
  waitMs = waitDefaultMs,
): Promise<void> {
  if (!(await pollUntil({ clock, timeoutMs: waitMs, intervalMs: pollMs }, holds)))
    throw new QuorateError('ClusterSlow', `the cluster did not ${what} within ${waitMs / 1000} s`, {
      remedy: 'Run `quorate doctor` or `quorate status` to find out why. Run `quorate drill end` to undo the changes that the drill made.',
    })
}
