/**
 * Device selector expressions (KEP-4381). The `device` variable has the driver, and attributes and capacity grouped by domain. An
 * unqualified name belongs to the driver's domain.
 */
import type { Device, DeviceAttribute } from '../../types/resource-v1.js'
import type { Range } from '../cost.js'
import type { Environment, Program } from '../environment.js'
import { bindingsLibrary } from '../library/two-variables.js'
import { boolType, dynType, mapOf, objectType, stringType, typeText } from '../types.js'
import { ArrayList, CelError, type CelMap, type CelValue, KeyedMap } from '../values.js'
import { compileExpression, type CompiledExpression } from './admission.js'
import { compatibleMinor, kubernetesEnvironment, perCallCostLimit } from './environment.js'
import { quantityOf, quantityType } from './quantity.js'
import { semverOf } from './semver.js'

const device = objectType('kubernetes.DRADevice', {
  driver: stringType,
  attributes: mapOf(stringType, mapOf(stringType, dynType)),
  capacity: mapOf(stringType, mapOf(stringType, quantityType)),
  allowMultipleAllocations: boolType,
})

let environment: Environment | undefined

export function compileDeviceExpression(expression: string): CompiledExpression {
  environment ??= kubernetesEnvironment(compatibleMinor).extend({ libraries: [bindingsLibrary], variables: { device } })
  const compiled = compileExpression(environment, expression)
  if ('error' in compiled) return compiled
  // Accept dyn, because the type of an attribute is known only at run time.
  const { type } = compiled.program
  return type.kind === 'bool' || type.kind === 'dyn'
    ? compiled
    : { error: `must evaluate to bool or the unknown type, not ${typeText(type)}` }
}

/** The largest sizes that a ResourceSlice allows, by the path under `device`. */
const sizesMax: readonly (readonly [RegExp, number])[] = [
  [/^(driver|(attributes|capacity)\/@keys)$/, 63],
  [/^(attributes|capacity)(\/@values(\/@keys)?)?$/, 32],
  [/^attributes\/@values\/[^/]+$/, 64],
  [/^capacity\/@values\/@values$/, 0],
]

function sizeAt([variable, ...path]: readonly string[]): Range | undefined {
  const found = variable === 'device' ? sizesMax.find(([pattern]) => pattern.test(path.join('/'))) : undefined
  return found && { min: 0, max: found[1] }
}

/** Returns true if the expression could exceed its cost limit on the largest possible device. */
export function isTooCostly(program: Program): boolean {
  return program.estimate(sizeAt).max > perCallCostLimit
}

/** Throws if the expression fails on this device, for example because an attribute is missing. */
export function deviceMatches(program: Program, driver: string, of: Device): boolean {
  const variable = new KeyedMap()
  variable.set('driver', driver)
  variable.set('allowMultipleAllocations', of.allowMultipleAllocations ?? false)
  variable.set('attributes', byDomain(driver, of.attributes, attributeValue))
  variable.set(
    'capacity',
    byDomain(driver, of.capacity, ({ value }) => quantityOf(value)),
  )
  const { value } = program.evaluate({ device: variable }, perCallCostLimit)
  if (value instanceof CelError) throw new Error(value.message)
  return value === true
}

const empty = new KeyedMap()

/** Returns an empty map instead of an error for an unknown domain. */
class Domains extends KeyedMap {
  override get(key: CelValue): CelValue {
    return super.get(key) ?? empty
  }
}

function byDomain<T>(driver: string, members: Readonly<Record<string, T>> = {}, adapt: (member: T) => CelValue): CelMap {
  const domains = new Domains()
  for (const [name, member] of Object.entries(members)) {
    const slash = name.indexOf('/')
    const domain = slash < 0 ? driver : name.slice(0, slash)
    const found = domains.has(domain) ? (domains.get(domain) as KeyedMap) : new KeyedMap()
    found.set(name.slice(slash + 1), adapt(member))
    domains.set(domain, found)
  }
  return domains
}

function attributeValue({ bool, int, string, version, bools, ints, strings, versions }: DeviceAttribute): CelValue {
  const list = bools ?? ints ?? strings
  if (list) return new ArrayList([...list])
  if (versions) return new ArrayList(versions.map(semverOf))
  return version === undefined ? (bool ?? int ?? string ?? new CelError('unsupported attribute value')) : semverOf(version)
}
