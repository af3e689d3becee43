import { isReady } from '../../api/conditions.js'
import type { Deployment } from '../../api/types/apps-v1.js'
import { scaled } from '../../base/timeout-scale.js'
import { resources } from '../../client/resources.js'
import { podStartMs, startError, testPodSpec } from '../../test-pods/test-pods.js'
import { poll } from '../../test-pods/wait.js'
import type { CheckContext, E2eCheck } from '../check.js'
import { workerAffinity } from '../context.js'

const name = 'rollout'
const replicas = 2

export const rollout: E2eCheck = {
  id: 'deployment',
  area: 'rollout',
  needs: ['pod'],
  async run(context) {
    const deployments = context.client.resource(resources.deployments)
    const labels = { app: name }
    await deployments.create({
      metadata: { name, namespace: context.namespace, ownerReferences: await context.expiry() },
      spec: {
        replicas,
        selector: { matchLabels: labels },
        strategy: { rollingUpdate: { maxSurge: replicas, maxUnavailable: 0 } },
        template: { metadata: { labels }, spec: testPodSpec(context, { affinity: workerAffinity(context) }) },
      },
    })
    await untilRolledOut(context, 'the first rollout')
    const body = { spec: { template: { metadata: { labels: { version: '2' } } } } }
    await deployments.patch(context.namespace, name, { type: 'merge', body })
    await untilRolledOut(context, 'the rolling update')
    return `a Deployment started ${replicas} replicas and replaced them in a rolling update`
  },
}

async function untilRolledOut(context: CheckContext, step: string): Promise<void> {
  const { client, namespace } = context
  const deployment = await poll(context, podStartMs, () => client.resource(resources.deployments).get(namespace, name), isRolledOut)
  if (isRolledOut(deployment)) return
  const { items } = await client.resource(resources.pods).list({ namespace, labelSelector: `app=${name}` })
  const unready = items.find((pod) => !isReady(pod) && !pod.metadata.deletionTimestamp)
  const condition = deployment.status?.conditions?.findLast(({ type }) => type !== 'Available')
  const why = unready ? (await startError(context, unready)).message : (condition?.message ?? 'no controller has observed the Deployment')
  throw new Error(`${step} did not finish within ${scaled(podStartMs) / 1000} s: ${why}`)
}

function isRolledOut({ metadata, status = {} }: Deployment): boolean {
  const counts = [status.replicas, status.updatedReplicas, status.availableReplicas]
  return status.observedGeneration === metadata.generation && counts.every((count) => count === replicas)
}
