/** Describes the storagemigration API group. */
import type { Descriptions } from './description.js'

export const storageMigration = (): Descriptions => ({
  StorageVersionMigration: [
    'Writes every object of a resource again, in the current storage version and under the current encryption key.',
    { spec: 'Resource to migrate. Immutable.', status: 'Progress of the migration.' },
  ],
  StorageVersionMigrationSpec: ['The resource that a migration rewrites.', { resource: 'Group and plural name of the resource.' }],
  StorageVersionMigrationStatus: [
    'The progress of a migration.',
    {
      conditions: 'Conditions of the migration: Running, Succeeded and Failed.',
      resourceVersion: 'Revision at which the migration began. Objects that were written later need no migration.',
    },
  ],
})
