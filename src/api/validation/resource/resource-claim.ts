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
import { templateMetadataFaults } from '../template-metadata.js'
import { claimStatusFaults } from './claim-status.js'
import {
  attributeNameFaults,
  boundedList,
  configurationFaults,
  deviceTolerationFaults,
  listMax,
  requestNames,
  requestReferencesFaults,
  selectorsFaults,
  uniqueFaults,
} from './device-parts.js'

const allocationModes = new Set(['All', 'ExactCount'])
const alternativesMax = 8

function claimFaults(faults: FieldErrors, path: string, claim: DeviceClaim): void {
  const known = requestNames(claim)
  boundedList(faults, `${path}.requests`, claim.requests, listMax, (at, request) => requestFaults(faults, at, request))
  uniqueFaults(
    faults,
    `${path}.requests`,
    (claim.requests ?? []).map(({ name }) => name),
  )
  boundedList(faults, `${path}.constraints`, claim.constraints, listMax, (at, { requests, matchAttribute, distinctAttribute }) => {
    requestReferencesFaults(faults, `${at}.requests`, requests, known)
    if (matchAttribute !== undefined) attributeNameFaults(faults, `${at}.matchAttribute`, matchAttribute, true)
    else if (distinctAttribute !== undefined) attributeNameFaults(faults, `${at}.distinctAttribute`, distinctAttribute, true)
    else faults.required(at, 'exactly one of "matchAttribute" or "distinctAttribute" is required')
  })
  boundedList(faults, `${path}.config`, claim.config, listMax, (at, config) => {
    requestReferencesFaults(faults, `${at}.requests`, config.requests, known)
    configurationFaults(faults, at, config)
  })
}

function requestFaults(faults: FieldErrors, path: string, { name, exactly, firstAvailable = [] }: DeviceRequest): void {
  mustBeLabel(faults, `${path}.name`, name)
  const detail = 'exactly one of `exactly` or `firstAvailable` is required'
  if (exactly && firstAvailable.length > 0) return faults.invalid(path, undefined, `${detail}, but multiple fields are set`)
  if (exactly) return deviceFaults(faults, `${path}.exactly`, exactly)
  if (firstAvailable.length === 0) return faults.required(path, detail)
  boundedList(faults, `${path}.firstAvailable`, firstAvailable, alternativesMax, (at, one) => {
    mustBeLabel(faults, `${at}.name`, one.name)
    deviceFaults(faults, at, one)
  })
  uniqueFaults(
    faults,
    `${path}.firstAvailable`,
    firstAvailable.map((one) => one.name),
  )
}

function deviceFaults(faults: FieldErrors, path: string, request: Omit<ExactDeviceRequest, 'adminAccess'>): void {
  const { deviceClassName, selectors, allocationMode, count = 0, tolerations } = request
  if (!deviceClassName) faults.required(`${path}.deviceClassName`)
  else mustBeSubdomain(faults, `${path}.deviceClassName`, deviceClassName)
  selectorsFaults(faults, `${path}.selectors`, selectors)
  if (allocationMode === 'ExactCount') {
    if (count <= 0) faults.invalid(`${path}.count`, count, 'must be greater than zero')
  } else if (allocationMode === 'All') {
    if (count !== 0) faults.invalid(`${path}.count`, count, "must not be specified when allocationMode is 'All'")
  } else faults.notSupported(`${path}.allocationMode`, allocationMode ?? '', allocationModes)
  for (const [i, toleration] of (tolerations ?? []).entries()) deviceTolerationFaults(faults, `${path}.tolerations[${i}]`, toleration)
}

export const resourceClaimRules: KindRules<ResourceClaim> = {
  create: (faults, { spec }) => claimFaults(faults, 'spec.devices', spec?.devices ?? {}),
  update(faults, claim, old) {
    if (!sameJson(claim.spec, old.spec)) faults.invalid('spec', claim.spec, immutable)
  },
  status: claimStatusFaults,
}

function templateFaults(faults: FieldErrors, { spec }: ResourceClaimTemplate): void {
  templateMetadataFaults(faults, 'spec.metadata', spec?.metadata)
  claimFaults(faults, 'spec.spec.devices', spec?.spec?.devices ?? {})
}

export const resourceClaimTemplateRules: KindRules<ResourceClaimTemplate> = {
  create: templateFaults,
  update(faults, template, old) {
    // A stored template stays valid even if its selectors are too costly for a new one.
    if (sameJson(template.spec, old.spec)) return
    templateFaults(faults, template)
    faults.invalid('spec', template.spec, immutable)
  },
}

function classFaults(faults: FieldErrors, { spec }: DeviceClass, old?: DeviceClass): void {
  const { selectors, config, extendedResourceName } = spec ?? {}
  // Unchanged selectors were validated before.
  if (!old || !sameJson(selectors, old.spec?.selectors)) selectorsFaults(faults, 'spec.selectors', selectors)
  boundedList(faults, 'spec.config', config, listMax, (at, one) => configurationFaults(faults, at, one))
  if (extendedResourceName !== undefined && !isExtendedResource(extendedResourceName))
    faults.invalid('spec.extendedResourceName', extendedResourceName, 'must be a valid extended resource name')
}

export const deviceClassRules: KindRules<DeviceClass> = { create: (faults, one) => classFaults(faults, one), update: classFaults }
