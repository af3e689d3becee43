/** Names and amounts of resources: requests, limits, capacities, quotas (core/v1: resource names, KEP-2837 for pod level). */
import { amountOf } from '../resource-usage/amount.js'
import { isLimitOnly } from '../resource-usage/pod.js'
import type { ResourceRequirements } from '../types/core-v1.js'
import type { FieldErrors } from './field-errors.js'
import { isLabel, isQualifiedName, mustBeQualified } from './names.js'

type Amounts = Readonly<Record<string, string>>

const containerResources = new Set(['cpu', 'memory', 'ephemeral-storage'])
const quotaResources = new Set([
  'cpu',
  'memory',
  'ephemeral-storage',
  'requests.cpu',
  'requests.memory',
  'requests.storage',
  'requests.ephemeral-storage',
  'limits.cpu',
  'limits.memory',
  'limits.ephemeral-storage',
  'pods',
  'resourcequotas',
  'services',
  'replicationcontrollers',
  'secrets',
  'persistentvolumeclaims',
  'configmaps',
  'services.nodeports',
  'services.loadbalancers',
])
const standardResources = new Set([...quotaResources, 'storage'])
/** Resources whose quantities must be integers. */
const wholeResources = new Set([
  'pids',
  'pods',
  'resourcequotas',
  'services',
  'replicationcontrollers',
  'secrets',
  'configmaps',
  'persistentvolumeclaims',
  'services.nodeports',
  'services.loadbalancers',
])
const podResources = new Set(['cpu', 'memory'])
const nanosPerUnit = 1_000_000_000n
const hugePages = 'hugepages-'

export const isHugePages = (name: string): boolean => name.startsWith(hugePages)
export const isNativeResource = (name: string): boolean => !name.includes('/') || name.includes('kubernetes.io/')
export const isExtendedResource = (name: string): boolean =>
  !isNativeResource(name) && !name.startsWith('requests.') && isQualifiedName(`requests.${name}`)
const mayOvercommit = (name: string) => isNativeResource(name) && !isHugePages(name)
const isStandard = (name: string) => standardResources.has(name) || isHugePages(name) || name.startsWith('requests.hugepages-')

export function validateResourceName(errors: FieldErrors, path: string, name: string): boolean {
  const before = errors.count
  mustBeQualified(errors, path, name)
  if (errors.count === before && !name.includes('/') && !isStandard(name))
    errors.invalid(path, name, 'must be a standard resource type or fully qualified')
  return errors.count === before
}

export function validateContainerResourceName(errors: FieldErrors, path: string, name: string): void {
  if (containerResources.has(name)) return
  validateResourceName(errors, path, name)
  if (!name.includes('/')) {
    if (!isHugePages(name)) errors.invalid(path, name, 'must be a standard resource for containers')
  } else if (!isNativeResource(name) && !isExtendedResource(name))
    errors.invalid(path, name, "doesn't follow extended resource name standard")
}

export const isQuotaResource = (name: string): boolean =>
  quotaResources.has(name) || isHugePages(name) || name.startsWith('requests.hugepages-')

export function validateQuotaResourceName(errors: FieldErrors, path: string, name: string): void {
  validateResourceName(errors, path, name)
  if (!name.includes('/') && !isQuotaResource(name)) errors.invalid(path, name, 'must be a standard resource for quota')
}

function validatePodResourceName(errors: FieldErrors, path: string, name: string): void {
  // validateRequirements rejects this name with a more specific error.
  if (name === 'pids') return
  if (validateResourceName(errors, path, name) && !podResources.has(name) && !isHugePages(name))
    errors.notSupported(path, name, [...podResources, hugePages])
}

/** A quantity must be non-negative, and an integer for countable resources. */
export function validateAmount(errors: FieldErrors, path: string, name: string, value: string): void {
  const { nanos } = amountOf(value)
  if (nanos < 0n) errors.invalid(path, value, 'must be greater than or equal to 0')
  if ((wholeResources.has(name) || isExtendedResource(name)) && nanos % nanosPerUnit !== 0n)
    errors.invalid(path, value, 'must be an integer')
}

export function nonNegativeAmount(errors: FieldErrors, path: string, value: string): void {
  if (value.startsWith('-') && amountOf(value).nanos < 0n) errors.invalid(path, value, 'must be greater than or equal to 0')
}
export function positiveAmount(errors: FieldErrors, path: string, value: string): void {
  if (amountOf(value).nanos <= 0n) errors.invalid(path, value, 'must be greater than zero')
}

/** The quantity must be a multiple of the page size in the name, as in "hugepages-2Mi". */
function validateHugePage(errors: FieldErrors, path: string, name: string, value: string): void {
  const size = amountOf(name.slice(hugePages.length)).nanos
  if (size <= 0n || size % nanosPerUnit !== 0n || amountOf(value).nanos % size !== 0n)
    errors.invalid(path, value, `is not positive integer multiple of ${name.slice(hugePages.length)}`)
}

export type NameRule = (errors: FieldErrors, path: string, name: string) => void

export interface RequirementOptions {
  readonly claimNames?: ReadonlySet<string>
  readonly podLevel?: boolean
}

export function validateRequirements(
  errors: FieldErrors,
  path: string,
  requirements: ResourceRequirements | undefined,
  { claimNames, podLevel = false }: RequirementOptions = {},
): void {
  if (!requirements) return
  const { limits, requests, claims } = requirements
  const nameRule = podLevel ? validatePodResourceName : validateContainerResourceName
  let hasHugePages = false
  let hasCompute = false
  for (const name in limits) {
    const at = `${path}.limits[${name}]`
    const value = limits[name] ?? ''
    nameRule(errors, at, name)
    validateAmount(errors, at, name, value)
    if (podLevel && name === 'pids') errors.forbidden(at, 'requires the PerPodPIDLimit feature gate')
    if (isHugePages(name)) {
      hasHugePages = true
      validateHugePage(errors, at, name, value)
    } else if (podResources.has(name)) hasCompute = true
  }
  for (const name in requests) {
    const at = `${path}.requests[${name}]`
    const value = requests[name] ?? ''
    nameRule(errors, at, name)
    validateAmount(errors, at, name, value)
    if (podLevel && name === 'pids') errors.forbidden(at, 'pids may only be specified in limits, not requests')
    if (!isLimitOnly(name)) requestWithinLimit(errors, path, name, value, limits)
    if (isHugePages(name)) {
      hasHugePages = true
      validateHugePage(errors, at, name, value)
    } else if (podResources.has(name)) hasCompute = true
  }
  if (hasHugePages && !hasCompute) errors.forbidden(path, 'HugePages require cpu or memory')
  if (claims) validateClaim(errors, `${path}.claims`, claims, claimNames ?? new Set())
}

function requestWithinLimit(errors: FieldErrors, path: string, name: string, value: string, limits: Amounts | undefined): void {
  const limit = limits?.[name]
  if (limit === undefined) {
    if (!mayOvercommit(name)) errors.required(`${path}.limits`, 'Limit must be set for non overcommitable resources')
    return
  }
  if (limit === value) return
  const [asked, most] = [amountOf(value).nanos, amountOf(limit).nanos]
  if (asked !== most && !mayOvercommit(name)) errors.invalid(`${path}.requests`, value, `must be equal to ${name} limit of ${limit}`)
  else if (asked > most) errors.invalid(`${path}.requests`, value, `must be less than or equal to ${name} limit of ${limit}`)
}

function validateClaim(
  errors: FieldErrors,
  path: string,
  claims: readonly { readonly name?: string; readonly request?: string }[],
  known: ReadonlySet<string>,
): void {
  const seen = new Set<string>()
  const seenNames = new Set<string>()
  for (const [i, { name = '', request = '' }] of claims.entries()) {
    const at = `${path}[${i}]`
    if (name === '') errors.required(at)
    else {
      const key = request ? `${name}/${request}` : name
      // Referring to both a whole claim and one of its requests is a duplicate.
      if (seen.has(key) || seen.has(name)) errors.duplicate(at, key)
      else if (request === '' && seenNames.has(name)) errors.duplicate(at, key)
      if (request && !seen.has(name) && !isLabel(request)) errors.invalid(`${at}.request`, request, 'must be a DNS label')
      if (!known.has(name)) errors.notFound(at, name)
      if (!seen.has(name)) seen.add(key)
      seenNames.add(key.split('/', 1)[0] ?? '')
    }
  }
}
