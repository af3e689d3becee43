import { expect, onTestFinished, test } from 'vitest'
import { resources } from '../../client/resources.js'
import { runTestControllers } from '../testdata/run.js'
import { storageVersionMigratorController } from './storage-version-migrator.js'

test('a migration reports its progress between pages', async () => {
  const run = await runTestControllers({ controllers: [storageVersionMigratorController()] })
  onTestFinished(() => run.stop())
  const maps = run.client.resource(resources.configMaps)
  for (let i = 0; i < 510; i++) await maps.create({ metadata: { name: `m${i}`, namespace: 'default' } })
  const total = (await maps.list()).items.length
  const migrations = run.client.resource(resources.storageVersionMigrations)
  const { resourceVersion } = await migrations.list()
  await migrations.create({ metadata: { name: 'm' }, spec: { resource: { group: '', resource: 'configmaps' } } })
  const messages: (string | undefined)[] = []
  for await (const { object } of migrations.watch({ resourceVersion })) {
    const conditions = object.status?.conditions ?? []
    messages.push(...conditions.map(({ message }) => message))
    if (conditions.length > 1) break
  }
  expect(messages).toEqual([
    'The migration is running',
    `The migration is running, ${total - 500}/${total} objects not yet migrated`,
    'Migration completed',
    `Migrated ${total} objects`,
  ])
})
