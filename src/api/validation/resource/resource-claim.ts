/** Validates ResourceClaims, ResourceClaimTemplates and DeviceClasses (KEP-4381). */
import type {
  DeviceClaim,
  DeviceClass,
  DeviceRequest,
  ExactDeviceRequest,
  ResourceClaim,
  ResourceClaimTemplate,
} from '../../types/resource-v1.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel, mustBeSubdomain } from '../names.js'
import { isExtendedResource } from '../resources.js'
import { validateTemplateMetadata } from '../template-metadata.js'
import { validateClaimStatus } from './claim-status.js'
import {
  validateAttributeName,
  boundedList,
  boundedSet,
  validateCapacities,
  validateConfiguration,
  validateDeviceToleration,
  listMax,
  requestNames,
  validateRequestReferences,
  validateSelectors,
} from './device-parts.js'

const allocationModes = new Set(['All', 'ExactCount'])
const alternativesMax = 8

function validateClaim(errors: FieldErrors, path: string, claim: DeviceClaim): void {
  const known = requestNames(claim)
  boundedSet(
    errors,
    `${path}.requests`,
    claim.requests,
    listMax,
    ({ name }) => name,
    (at, request) => validateRequest(errors, at, request),
  )
  boundedList(errors, `${path}.constraints`, claim.constraints, listMax, (at, { requests, matchAttribute, distinctAttribute }) => {
    validateRequestReferences(errors, `${at}.requests`, requests, known)
    if (matchAttribute !== undefined) validateAttributeName(errors, `${at}.matchAttribute`, matchAttribute, true)
    if (distinctAttribute !== undefined) validateAttributeName(errors, `${at}.distinctAttribute`, distinctAttribute, true)
    if (matchAttribute === undefined && distinctAttribute === undefined)
      errors.required(at, 'exactly one of "matchAttribute" or "distinctAttribute" is required')
  })
  boundedList(errors, `${path}.config`, claim.config, listMax, (at, config) => {
    validateRequestReferences(errors, `${at}.requests`, config.requests, known)
    validateConfiguration(errors, at, config)
  })
}

function validateRequest(errors: FieldErrors, path: string, { name, exactly, firstAvailable = [] }: DeviceRequest): void {
  mustBeLabel(errors, `${path}.name`, name)
  const detail = 'exactly one of `exactly` or `firstAvailable` is required'
  if (exactly && firstAvailable.length > 0) return errors.invalid(path, undefined, `${detail}, but multiple fields are set`)
  if (exactly) return validateDevice(errors, `${path}.exactly`, exactly)
  if (firstAvailable.length === 0) return errors.required(path, detail)
  boundedSet(
    errors,
    `${path}.firstAvailable`,
    firstAvailable,
    alternativesMax,
    ({ name }) => name,
    (at, one) => {
      mustBeLabel(errors, `${at}.name`, one.name)
      validateDevice(errors, at, one)
    },
  )
}

function validateDevice(errors: FieldErrors, path: string, request: Omit<ExactDeviceRequest, 'adminAccess'>): void {
  const { deviceClassName, selectors, allocationMode, count = 0, tolerations } = request
  if (!deviceClassName) errors.required(`${path}.deviceClassName`)
  else mustBeSubdomain(errors, `${path}.deviceClassName`, deviceClassName)
  validateSelectors(errors, `${path}.selectors`, selectors)
  validateCapacities(errors, `${path}.capacity.requests`, request.capacity?.requests)
  if (allocationMode === 'ExactCount') {
    if (count <= 0) errors.invalid(`${path}.count`, count, 'must be greater than zero')
  } else if (allocationMode === 'All') {
    if (count !== 0) errors.invalid(`${path}.count`, count, "must not be specified when allocationMode is 'All'")
  } else errors.notSupported(`${path}.allocationMode`, allocationMode ?? '', allocationModes)
  for (const [i, toleration] of (tolerations ?? []).entries()) validateDeviceToleration(errors, `${path}.tolerations[${i}]`, toleration)
}

export const resourceClaimRules: KindRules<ResourceClaim> = {
  create: (errors, { spec }) => validateClaim(errors, 'spec.devices', spec?.devices ?? {}),
  update(errors, claim, old) {
    if (!sameJson(claim.spec, old.spec)) errors.invalid('spec', claim.spec, immutable)
  },
  status: validateClaimStatus,
}

function validateTemplate(errors: FieldErrors, { spec }: ResourceClaimTemplate): void {
  validateTemplateMetadata(errors, 'spec.metadata', spec?.metadata)
  validateClaim(errors, 'spec.spec.devices', spec?.spec?.devices ?? {})
}

export const resourceClaimTemplateRules: KindRules<ResourceClaimTemplate> = {
  create: validateTemplate,
  update(errors, template, old) {
    // A stored template stays valid even if its selectors are too costly for a new one.
    if (sameJson(template.spec, old.spec)) return
    validateTemplate(errors, template)
    errors.invalid('spec', template.spec, immutable)
  },
}

function validateClass(errors: FieldErrors, { spec }: DeviceClass, old?: DeviceClass): void {
  const { selectors, config, extendedResourceName } = spec ?? {}
  // Unchanged selectors were validated before.
  if (!old || !sameJson(selectors, old.spec?.selectors)) validateSelectors(errors, 'spec.selectors', selectors)
  boundedList(errors, 'spec.config', config, listMax, (at, one) => validateConfiguration(errors, at, one))
  if (extendedResourceName !== undefined && !isExtendedResource(extendedResourceName))
    errors.invalid('spec.extendedResourceName', extendedResourceName, 'must be a valid extended resource name')
}

export const deviceClassRules: KindRules<DeviceClass> = { create: (errors, one) => validateClass(errors, one), update: validateClass }
