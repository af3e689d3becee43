/** Records a migration in the status of the CRD whose objects it rewrites. Built-in resources have no CRD and need nothing. */
import type { GroupVersionResource } from '../../api/object.js'
import { ignoreNotFound } from '../../api/status.js'
import type { CustomResourceDefinition } from '../../api/types/apiextensions-v1.js'
import { timestamp } from '../../base/clock.js'
import { resources } from '../../client/resources.js'
import { type Condition, withoutCondition } from '../../api/conditions.js'
import type { View } from '../controller.js'

const type = 'StorageMigrating'

async function crdOf({ client }: View, { group, resource }: GroupVersionResource): Promise<CustomResourceDefinition | undefined> {
  if (!group) return undefined
  return ignoreNotFound(client.resource(resources.customResourceDefinitions).get('', `${resource}.${group}`))
}

async function write(
  view: View,
  crd: CustomResourceDefinition,
  condition: Omit<Condition, 'type'>,
  storedVersions?: string[],
): Promise<void> {
  const { name = '', resourceVersion, generation } = crd.metadata
  const changed = { type, ...condition, observedGeneration: generation, lastTransitionTime: timestamp(view.clock.now()) }
  const status = { conditions: [...withoutCondition(crd.status?.conditions, type), changed], storedVersions }
  const patch = { type: 'merge', body: { metadata: { resourceVersion }, status } } as const
  await view.client.resource(resources.customResourceDefinitions).patch('', name, patch, { subresource: 'status' })
}

export async function startCrdMigration(view: View, target: GroupVersionResource, migration: string): Promise<void> {
  const crd = await crdOf(view, target)
  if (crd) await write(view, crd, { status: 'True', reason: 'MigrationRunning', message: `Migration ${migration} is running` })
}

/** Removes the old versions from `storedVersions` if the migration succeeded and the CRD did not change while it ran. */
export async function finishCrdMigration(view: View, target: GroupVersionResource, outcome: Condition): Promise<void> {
  const crd = await crdOf(view, target)
  const started = crd?.status?.conditions?.find((condition) => condition.type === type && condition.status === 'True')
  if (!crd || !started) return
  if (outcome.type !== 'Succeeded') return write(view, crd, { status: 'False', reason: 'MigrationFailed', message: outcome.message })
  const isUnchanged = started.observedGeneration === crd.metadata.generation
  const message = isUnchanged ? outcome.message : 'The CRD changed during the migration, so its stored versions were not updated'
  const stored = isUnchanged ? crd.spec.versions.filter(({ storage }) => storage).map(({ name }) => name) : undefined
  await write(view, crd, { status: 'False', reason: 'MigrationSucceeded', message }, stored)
}
