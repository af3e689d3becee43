/** Installs the bookshop, and tries the mutations of a seed in order until one of them breaks it. */
import { parseApiVersion } from '../../api/object.js'
import { builtinKind } from '../../api/registry.js'
import { StatusError } from '../../api/status.js'
import { assert } from '../../base/errors.js'
import { scaled } from '../../base/timeout-scale.js'
import { resources } from '../../client/resources.js'
import { until } from '../checks.js'
import type { DrillContext } from '../drill.js'
import { createNamespace, removeNamespace } from '../namespace.js'
import { create } from '../objects.js'
import { bookshopSymptoms } from './bookshop-symptoms.js'
import { bookshopObjects } from './bookshop.js'
import { isTarget, type Mutation, patchOf } from './mutation.js'
import { mutationsOf } from './mutations.js'

export interface Breakage {
  readonly mutation: Mutation
  readonly symptom: string
}

/** Pods notice a change to these kinds only when they are replaced. */
const consumedKinds = ['ConfigMap', 'Secret', 'ServiceAccount', 'PersistentVolumeClaim']
/** The time without any change after which the outcome counts. A failure must last longer, because it could be a slow rollout. */
const quietMs = { working: 1_000, failing: 4_000 }

export async function breakBookshop(context: DrillContext, seed: number): Promise<Breakage> {
  await installBookshop(context)
  for (const mutation of mutationsOf(bookshopObjects(context.namespace), seed)) {
    if (!(await deliver(context, mutation))) continue
    const symptom = await settledSymptom(context)
    if (symptom) return { mutation, symptom }
    // Reverting a harmless change would leave a misleading history, such as an old ReplicaSet.
    await removeNamespace(context)
    await createNamespace(context)
    await installBookshop(context)
  }
  assert(false, 'no mutation breaks the bookshop')
}

export async function installBookshop(context: DrillContext): Promise<void> {
  await create(context, ...bookshopObjects(context.namespace))
  await until(context, 'start the application', async () => (await bookshopSymptoms(context)).length === 0)
}

/** Returns false if the API server rejects the mutation. */
async function deliver({ client, namespace }: DrillContext, mutation: Mutation): Promise<boolean> {
  const { kind, name } = mutation
  const { apiVersion = '' } = bookshopObjects(namespace).find((object) => isTarget(mutation, object)) ?? {}
  const of = builtinKind({ ...parseApiVersion(apiVersion), kind })
  assert(of, `${apiVersion} ${kind} is not built in`)
  const objects = client.resource(of)
  const options = { fieldManager: 'kubectl-edit', fieldValidation: 'Strict' } as const
  try {
    if (mutation.type === 'delete') await objects.delete(namespace, name)
    else await objects.patch(namespace, name, { type: 'json', body: patchOf(mutation) }, options)
  } catch (error) {
    if (error instanceof StatusError && error.code < 500) return false
    throw error
  }
  if (consumedKinds.includes(kind)) await client.resource(resources.pods).deleteCollection({ namespace })
  return true
}

async function settledSymptom(context: DrillContext): Promise<string | undefined> {
  const { client, clock, namespace } = context
  let [state, sinceMs] = ['', 0]
  let symptom: string | undefined
  await until(context, 'settle after the change', async () => {
    symptom = (await bookshopSymptoms(context))[0]
    const { items } = await client.resource(resources.pods).list({ namespace })
    const current = [symptom, ...items.map(({ metadata }) => metadata.resourceVersion)].join()
    if (current !== state) [state, sinceMs] = [current, clock.monotonic()]
    return clock.monotonic() - sinceMs >= scaled(symptom ? quietMs.failing : quietMs.working)
  })
  return symptom
}
