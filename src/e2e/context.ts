/** Creates the objects that several checks share. */
import type { PodSpec } from '../api/types/core-v1.js'
import type { OwnerReference } from '../api/types/meta-v1.js'
import { lazily } from '../base/lazily.js'
import { scaled } from '../base/timeout-scale.js'
import { resources } from '../client/resources.js'
import type { Scratch } from '../test-pods/scratch.js'
import { policyObstacle, type Station, startStations } from '../test-pods/stations.js'
import { isReserved } from '../test-pods/test-nodes.js'
import { PodStartError, podLifetimeSeconds, startTestPod, testPodSpec } from '../test-pods/test-pods.js'
import { type CheckContext, Skipped } from './check.js'

/** Keeps the affinity small on a large cluster. */
const candidatesMax = 50

export function checkContext(scratch: Scratch): CheckContext {
  const { namespace } = scratch
  return {
    ...scratch,
    pod: lazily(() => startTestPod(scratch, 'scheduled', { affinity: workerAffinity(scratch), script: `echo ${namespace}` })),
    stations: lazily(() => allStations(scratch)),
    expiry: lazily(() => createExpiry(scratch)),
  }
}

/** Lets the scheduler choose among the test nodes. Control plane nodes are candidates only if no other node is. */
export function workerAffinity({ nodes }: Scratch): PodSpec['affinity'] {
  const workers = nodes.filter((node) => !isReserved(node))
  const nodeSelectorTerms = (workers.length > 0 ? workers : nodes)
    .slice(0, candidatesMax)
    .map(({ metadata }) => ({ matchFields: [{ key: 'metadata.name', operator: 'In' as const, values: [metadata.name ?? ''] }] }))
  return { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } }
}

/**
 * Deployments and PersistentVolumeClaims have no deadline, so this Job owns them. It runs no pod and fails at its deadline. The cluster then
 * deletes it, and the garbage collector deletes its dependents.
 */
async function createExpiry(scratch: Scratch): Promise<OwnerReference[]> {
  const name = 'expiry'
  const { metadata } = await scratch.client.resource(resources.jobs).create({
    metadata: { name, namespace: scratch.namespace },
    spec: {
      parallelism: 0,
      activeDeadlineSeconds: scaled(podLifetimeSeconds),
      ttlSecondsAfterFinished: 0,
      template: { spec: { ...testPodSpec(scratch), restartPolicy: 'Never' } },
    },
  })
  return [{ apiVersion: 'batch/v1', kind: 'Job', name, uid: metadata.uid ?? '' }]
}

async function allStations(scratch: Scratch): Promise<readonly Station[]> {
  const { started, failed } = await startStations(scratch)
  // A node that is full rejects test pods although it works. That matters only if all nodes do.
  const failure = failed.find(({ error }) => started.length === 0 || !(error instanceof PodStartError && error.kind === 'rejected'))
  if (failure) throw failure.error
  const obstacle = await policyObstacle(scratch)
  if (obstacle) throw new Skipped(obstacle)
  return started
}
