/** Validates the spec of a PersistentVolumeClaim or PVC template (core/v1). */
import type { PersistentVolumeClaimSpec, TypedLocalObjectReference, TypedObjectReference } from '../../types/core-v1.js'
import { amountOf } from '../../resource-usage/amount.js'
import type { FieldErrors } from '../field-errors.js'
import { isSubdomain, mustBeLabel, mustBeSubdomain } from '../names.js'
import { validateLabelSelector } from '../selectors.js'
import { fractionWarnings } from '../warnings.js'

export const accessModes: ReadonlySet<string> = new Set(['ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOnce', 'ReadWriteOncePod'])
export const volumeModes: ReadonlySet<string> = new Set(['Block', 'Filesystem'])

export interface ClaimOptions {
  /** Allows invalid selector values, because the old object has some. */
  readonly anySelectorValue?: boolean
  /** Allows any data source API group, because the old object has one. */
  readonly anyApiGroup?: boolean
}

export function validateClaimSpec(errors: FieldErrors, path: string, spec: PersistentVolumeClaimSpec, options: ClaimOptions = {}): void {
  if (!spec.accessModes?.length) errors.required(`${path}.accessModes`, 'at least 1 access mode is required')
  validateLabelSelector(errors, `${path}.selector`, spec.selector, options.anySelectorValue ? { anyValue: true } : {})
  validateAccessModes(errors, `${path}.accessModes`, spec.accessModes)
  const storage = spec.resources?.requests?.['storage']
  if (storage === undefined) errors.required(`${path}.resources[storage]`)
  else if (amountOf(storage).nanos <= 0n) errors.invalid(`${path}.resources[storage]`, storage, 'must be greater than zero')
  if (spec.storageClassName) mustBeSubdomain(errors, `${path}.storageClassName`, spec.storageClassName)
  errors.optionalWord(`${path}.volumeMode`, spec.volumeMode, volumeModes)
  validateDataSource(errors, path, spec, options)
  if (spec.volumeAttributesClassName) mustBeSubdomain(errors, `${path}.volumeAttributesClassName`, spec.volumeAttributesClassName)
}

export function validateAccessModes(errors: FieldErrors, path: string, modes: readonly string[] | undefined): void {
  let single = false
  let others = false
  for (const mode of modes ?? []) {
    if (!accessModes.has(mode)) errors.notSupported(path, mode, accessModes)
    else if (mode === 'ReadWriteOncePod') single = true
    else others = true
  }
  if (single && others) errors.forbidden(path, 'may not use ReadWriteOncePod with other access modes')
}

function validateDataSource(errors: FieldErrors, path: string, spec: PersistentVolumeClaimSpec, options: ClaimOptions): void {
  const { dataSource, dataSourceRef } = spec
  if (dataSource) validateSourceRef(errors, `${path}.dataSource`, dataSource, options)
  if (dataSourceRef) validateSourceRef(errors, `${path}.dataSourceRef`, dataSourceRef, options)
  if (!dataSource || !dataSourceRef) return
  if (dataSourceRef.namespace) errors.invalid(path, `${path}.dataSource`, 'may not be specified when dataSourceRef.namespace is specified')
  else if (
    dataSource.apiGroup !== dataSourceRef.apiGroup ||
    dataSource.kind !== dataSourceRef.kind ||
    dataSource.name !== dataSourceRef.name
  )
    errors.invalid(path, `${path}.dataSource`, 'must match dataSourceRef')
}

function validateSourceRef(
  errors: FieldErrors,
  path: string,
  source: TypedLocalObjectReference | TypedObjectReference,
  { anyApiGroup }: ClaimOptions,
): void {
  const { name, kind, apiGroup } = source
  errors.text(`${path}.name`, name)
  errors.text(`${path}.kind`, kind)
  if (!apiGroup && kind !== 'PersistentVolumeClaim')
    errors.invalid(path, kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup")
  if (apiGroup && !anyApiGroup && !isSubdomain(apiGroup)) mustBeSubdomain(errors, `${path}.apiGroup`, apiGroup)
  if ('namespace' in source && source.namespace) namespaceOfSource(errors, `${path}.namespace`, source.namespace)
}

function namespaceOfSource(errors: FieldErrors, path: string, namespace: string): void {
  mustBeLabel(errors, path, namespace)
}

export function claimWarnings(path: string, spec: PersistentVolumeClaimSpec | undefined): string[] {
  const { requests, limits } = spec?.resources ?? {}
  return [
    ...fractionWarnings(`${path}.resources.requests`, requests, 'storage'),
    ...fractionWarnings(`${path}.resources.limits`, limits, 'storage'),
  ]
}
