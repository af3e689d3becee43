/** Reads the health of a drill's workloads as `kubectl get` shows it, without the drill's own check. */
import { isReady } from '../../../../src/api/conditions.js'
import { isPodActive } from '../../../../src/api/pods/pod-state.js'
import { resources } from '../../../../src/client/resources.js'
import type { DrillContext } from '../../../../src/drills/drill.js'

/** The drills that start with a workload that does not run as it should. */
export const startsUnhealthy: ReadonlySet<string> = new Set(
  'payments shopfront recommendations newsletter wishlist vouchers checkout pictures stock returns invoices sizeguide scans'.split(' '),
)

/** The wrong repairs of those drills that leave healthy pods on a real cluster too. Each breaks a rule that the task states. */
export const healthyButWrong: Readonly<Record<string, readonly string[]>> = {
  shopfront: ['a rollback', 'a longer version'],
  vouchers: ['another limit'],
  invoices: ['an emptyDir', 'a volume that is not mounted'],
  scans: ['immediate binding', 'a volume that is not mounted'],
}

/** The wrong answers to other drills that would break the pods on a real cluster because of their command. */
export const breaksPods: Readonly<Record<string, readonly string[]>> = { clickstream: ['an init container that never ends'] }

/** Returns the pods that are not ready or have restarted, and the Deployments that have no pods or an unfinished rollout. */
export async function unhealthyWorkloads({ client, namespace }: DrillContext): Promise<readonly string[]> {
  const pods = (await client.resource(resources.pods).list({ namespace })).items.filter(isPodActive)
  const { items: deployments } = await client.resource(resources.deployments).list({ namespace })
  return [
    ...pods.filter((pod) => !isReady(pod) || pod.status?.containerStatuses?.some(({ restartCount }) => restartCount > 0)),
    ...deployments.filter(
      ({ spec, status }) =>
        !spec?.replicas || [status?.updatedReplicas, status?.availableReplicas].some((count) => count !== spec.replicas),
    ),
  ].map(({ metadata }) => metadata.name ?? '')
}

/** Returns whether the drill has a Deployment, and all of its workloads are healthy. */
export async function hasRecovered(context: DrillContext): Promise<boolean> {
  const { items } = await context.client.resource(resources.deployments).list({ namespace: context.namespace })
  return items.length > 0 && (await unhealthyWorkloads(context)).length === 0
}
