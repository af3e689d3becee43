/** Validates StorageVersionMigrations (KEP-4192). */
import { isConditionTrue } from '../../conditions.js'
import { sameJson } from '../../same-json.js'
import type { StorageVersionMigration } from '../../types/storagemigration-v1.js'
import { validateStandardConditions } from '../conditions.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel1035, mustBeSubdomain } from '../names.js'

function validateSpec(errors: FieldErrors, { spec }: StorageVersionMigration): void {
  const { group, resource } = spec?.resource ?? {}
  if (resource) mustBeLabel1035(errors, 'spec.resource.resource', resource)
  else errors.required('spec.resource.resource', 'resource is required to be set')
  if (group) mustBeSubdomain(errors, 'spec.resource.group', group)
}

function validateStatus(errors: FieldErrors, migration: StorageVersionMigration, old: StorageVersionMigration): void {
  const { resourceVersion = '', conditions } = migration.status ?? {}
  if (!/^([1-9]\d*)?$/.test(resourceVersion))
    errors.invalid('status.resourceVersion', resourceVersion, 'resource version is not well formed')
  validateStandardConditions(errors, 'status.conditions', conditions)
  if (old.status?.resourceVersion && old.status.resourceVersion !== resourceVersion) {
    errors.invalid('status.resourceVersion', resourceVersion, immutable)
  }
  const reject = (detail: string) => errors.invalid('status.conditions', conditions, detail)
  const succeeded = isConditionTrue(migration, 'Succeeded')
  const failed = isConditionTrue(migration, 'Failed')
  if (succeeded && failed) reject('Both success and failed conditions cannot be true at the same time')
  if (isConditionTrue(old, 'Succeeded') && !succeeded) reject('Success condition cannot be set to false once it is true')
  if (isConditionTrue(old, 'Failed') && !failed) reject('Failed condition cannot be set to false once it is true')
}

export const storageVersionMigrationRules: KindRules<StorageVersionMigration> = {
  create: validateSpec,
  update(errors, migration, old) {
    validateSpec(errors, migration)
    if (!sameJson(migration.spec, old.spec)) errors.invalid('spec', migration.spec, immutable)
  },
  status: validateStatus,
}
