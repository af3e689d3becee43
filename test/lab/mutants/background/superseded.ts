/** Causes failures and then ends them, so that only their traces remain: events, old ReplicaSets, failed Jobs and log lines. */
import type { Pod } from '../../../../src/api/types/core-v1.js'
import type { Random } from '../../../../src/base/random.js'
import { resources } from '../../../../src/client/resources.js'
import { clock } from '../lab.js'
import { between } from './draw.js'
import type { Tenant } from './tenant.js'
import { simulatedPod, type Variation, workload } from './workloads.js'

type Episode = (tenant: Tenant, random: Random, name: string) => Promise<void>

function hasFailed({ status }: Pod): boolean {
  const [container] = status?.containerStatuses ?? []
  const exit = container?.state?.terminated ?? container?.lastState?.terminated
  const isUnschedulable = status?.conditions?.some(({ reason }) => reason === 'Unschedulable') ?? false
  return isUnschedulable || Boolean(exit?.exitCode) || /Err|BackOff/.test(container?.state?.waiting?.reason ?? '')
}

async function waitForFailure(tenant: Tenant, name: string): Promise<void> {
  await tenant.waitUntilNo(async () => {
    const { items } = await tenant.lab.client.resource(resources.pods).list({ namespace: tenant.namespace, labelSelector: `app=${name}` })
    return items.some(hasFailed) ? undefined : `no pod of ${name} has failed`
  })
  // The API records times in seconds, and the fix must come after the failure.
  await clock.sleep(1_000)
}

const crash = { 'exit-code': '1', 'exit-after': '200ms', logs: 'FATAL cannot acquire the migration lock: timeout' }

const fixedRollout =
  (fault: Variation): Episode =>
  async (tenant, random, name) => {
    await tenant.apply(workload('Deployment', name, simulatedPod(random, name, fault)))
    await waitForFailure(tenant, name)
    await tenant.add([workload('Deployment', name, simulatedPod(random, name))])
  }

const restartedOnce: Episode = async (tenant, random, name) => {
  await tenant.add([workload('Deployment', name, simulatedPod(random, name, { script: { failures: '1' } }))])
  await waitForFailure(tenant, name)
}

/** The Jobs have the metadata that `kubectl create job --from` gives them. */
const repeatedJob: Episode = async (tenant, random, name) => {
  const { uid = '' } = (await tenant.apply(workload('CronJob', name, simulatedPod(random, name)))).metadata
  const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'CronJob', name, uid, controller: true }]
  const job = (number: number, variation?: Variation) => ({
    ...workload('Job', name, simulatedPod(random, name, variation), { backoffLimit: 0 }),
    metadata: { name: `${name}-${number}`, ownerReferences, annotations: { 'cronjob.kubernetes.io/instantiate': 'manual' } },
  })
  await tenant.apply(job(1, { script: crash }))
  await waitForFailure(tenant, name)
  await tenant.add([job(2)])
}

const successfulRetries: Episode = (tenant, random, name) => {
  const batches = Array.from({ length: between(random, 10, 40) }, (_, at) => [
    ...(random.next() < 0.3 ? [`ERROR upload of batch ${at} failed (attempt 1 of 5): connection reset by peer`] : []),
    `INFO uploaded batch ${at}`,
  ])
  return tenant.add([workload('Deployment', name, simulatedPod(random, name, { script: { logs: batches.flat().join('\n') } }))])
}

export const episodes: readonly Episode[] = [
  fixedRollout({ script: crash }),
  fixedRollout({ script: { oom: 'true' } }),
  fixedRollout({ script: { 'image-pull-error': 'manifest unknown' } }),
  fixedRollout({ container: { envFrom: [{ secretRef: { name: 'legacy-login' } }] } }),
  fixedRollout({ spec: { nodeSelector: { pool: 'retired' } } }),
  restartedOnce,
  repeatedJob,
  successfulRetries,
]
