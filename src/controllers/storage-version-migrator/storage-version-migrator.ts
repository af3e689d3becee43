/**
 * Writes every object of a resource again, so that the store has it in the current storage version and under the current encryption key
 * (KEP-4192). A migration that is interrupted starts over and skips the objects that have been written since it began.
 */
import { type GroupVersionResource, type KubeObject, keyOf } from '../../api/object.js'
import { hasReason, StatusError } from '../../api/status.js'
import type { StorageVersionMigration } from '../../api/types/storagemigration-v1.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import { concurrently } from '../common/concurrently.js'
import { type Condition, isConditionTrue, withConditionInPlace } from '../../api/conditions.js'
import { discover, supports } from '../../client/served-resources.js'
import type { Controller, View } from '../controller.js'
import { finishCrdMigration, startCrdMigration } from './crd-status.js'

const pageSize = 500
const writersMax = 5
/** A CRD that was created together with the migration needs a moment to appear in discovery. */
const discoveryLimitMs = 60_000

export function storageVersionMigratorController(): Controller {
  return {
    name: 'storage-version-migrator-controller',
    // Two migrations of one CRD would overwrite each other's condition.
    workers: 1,
    retries: { firstMs: 100, longestMs: 10_000 },
    watches: [{ resource: resources.storageVersionMigrations, toKeys: (object) => [keyOf(object)], changed: () => false }],
    async reconcile(key, view) {
      const migration = view.lister<StorageVersionMigration>(resources.storageVersionMigrations).get(key)
      if (!migration || isConditionTrue(migration, 'Succeeded') || isConditionTrue(migration, 'Failed')) return
      const { group = '', resource = '' } = migration.spec?.resource ?? {}
      const { preferred } = await discover(view.client)
      const target = preferred.find((each) => each.group === group && each.resource === resource)
      if (target && supports(target, 'list', 'patch')) return migrate(migration, target, view)
      const problem = `the API server has no resource "${resource}" in group "${group}" that can be listed and patched`
      if (!target && view.clock.now() < Date.parse(migration.metadata.creationTimestamp ?? '') + discoveryLimitMs) throw new Error(problem)
      await report(migration, view, [failed(problem)])
    },
  }
}

const running = (message: string): Condition => ({ type: 'Running', status: 'True', reason: 'MigrationRunning', message })
const failed = (message: string): Condition => ({ type: 'Failed', status: 'True', reason: 'StorageVersionMigrationFailed', message })

function report(migration: StorageVersionMigration, view: View, changes: readonly Condition[]): Promise<StorageVersionMigration> {
  const current: readonly Condition[] = migration.status?.conditions ?? []
  const conditions = changes.reduce((list, change) => withConditionInPlace(list, change, view.clock.now()), current)
  const status = { ...migration.status, conditions } as StorageVersionMigration['status']
  return view.client.resource(resources.storageVersionMigrations).updateStatus({ ...migration, status })
}

async function migrate(requested: StorageVersionMigration, target: GroupVersionResource, view: View): Promise<void> {
  let migration = requested
  if (!migration.status?.resourceVersion) {
    await startCrdMigration(view, target, migration.metadata.name ?? '')
    const { resourceVersion } = await view.client.resource(target, { metadataOnly: true }).list({ limit: 1 })
    migration = await report({ ...migration, status: { ...migration.status, resourceVersion } }, view, [
      running('The migration is running'),
    ])
  }
  const onProgress = async (left: number, total: number): Promise<void> => {
    // Progress is informative, so a failed report must not fail the migration.
    const message = `The migration is running, ${left}/${total} objects not yet migrated`
    migration = await report(migration, view, [running(message)]).catch(() => migration)
  }
  const outcome = await rewriteObjects(target, BigInt(migration.status?.resourceVersion ?? 0), view, onProgress).then(
    (count): Condition => ({
      type: 'Succeeded',
      status: 'True',
      reason: 'StorageVersionMigrationSucceeded',
      message: `Migrated ${count} objects`,
    }),
    (error: unknown) => {
      const isPermanent = error instanceof StatusError && error.code < 500 && ![401, 408, 410, 429].includes(error.code)
      if (!isPermanent) throw error
      return failed(messageOf(error))
    },
  )
  await finishCrdMigration(view, target, outcome)
  await report(migration, view, [
    { type: 'Running', status: 'False', reason: 'MigrationCompleted', message: 'Migration completed' },
    outcome,
  ])
}

/** Returns the number of objects that had not been written since revision `since`. Reports progress between pages. */
async function rewriteObjects(
  target: GroupVersionResource,
  since: bigint,
  { client, signal }: View,
  onProgress: (left: number, total: number) => Promise<void>,
): Promise<number> {
  const objects = client.resource<KubeObject>(target, { metadataOnly: true })
  let count = 0
  let listed = 0
  let next: string | undefined
  do {
    const page = await objects.list({ limit: pageSize, continue: next, signal })
    const stale = page.items.filter(({ metadata }) => BigInt(metadata.resourceVersion ?? 0) <= since)
    await concurrently(stale, writersMax, async ({ metadata: { namespace = '', name = '', resourceVersion } }) => {
      try {
        await objects.patch(namespace, name, { type: 'merge', body: { metadata: { resourceVersion } } }, { signal })
      } catch (error) {
        // Another client has written or deleted the object, which migrates it too.
        if (!hasReason(error, 'Conflict') && !hasReason(error, 'NotFound')) throw error
      }
    })
    count += stale.length
    listed += page.items.length
    if (page.remainingItemCount) await onProgress(page.remainingItemCount, listed + page.remainingItemCount)
    next = page.continue
  } while (next)
  return count
}
