/** Puts unrelated workloads next to an application, so that its mutation is never the only recent change in the namespace. */
import type { Random } from '../../../../src/base/random.js'
import type { Installation } from '../installation.js'
import { clock } from '../lab.js'
import type { TrialOptions } from '../trial.js'
import { between, namesOf, oneOf } from './draw.js'
import { Tenant } from './tenant.js'
import { configuredDeployment } from './workloads.js'

/** Returns a function that changes a neighbor and a workload of the bulk, a second before or after a delivery. */
export async function addNeighbors(
  { lab, namespace }: Installation,
  bulk: readonly Tenant[],
  random: Random,
): Promise<TrialOptions['amidChanges']> {
  const neighbors = new Tenant(lab, namespace)
  await neighbors.add(namesOf(random, between(random, 1, 2)).flatMap((name) => configuredDeployment(random, name)))
  async function change(): Promise<void> {
    await clock.sleep(1_000)
    for (const tenant of [neighbors, oneOf(random, bulk)]) await tenant.change(random)
    await clock.sleep(1_000)
    await neighbors.verify()
  }
  return async (deliver) => {
    const isBefore = random.next() < 0.5
    if (isBefore) await change()
    const result = await deliver()
    if (!isBefore) await change()
    return result
  }
}
