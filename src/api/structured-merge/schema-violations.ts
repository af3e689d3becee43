/** Reports the schema violations in an applied configuration, with structured-merge-diff's messages. */
import { errorsMax } from '../error-limits.js'
import { append } from '../lists.js'
import { elementText, isInvalidElement, isMap, itemElement, type Members } from './elements.js'
import { goSyntax, goText, goType } from './go-values.js'
import type { ListType, MapType, MergeType, ScalarType } from './merge-type.js'

export function fits(scalar: ScalarType, value: unknown): boolean {
  return scalar === 'any' || typeof value === scalar || (scalar === 'number' && typeof value === 'bigint')
}

/** Returns one message for each violation, such as ".spec.replicas: expected numeric (int or float), got string". */
export function schemaViolations(type: MergeType, object: Members, mayRepeat = false): string[] {
  return valueViolations(type, object, '', mayRepeat)
}

/** `mayRepeat` allows duplicate list keys. */
function valueViolations(type: MergeType, value: unknown, path: string, mayRepeat: boolean): string[] {
  const { map, list, scalar } = type
  if (value === null) return []
  if (Array.isArray(value) && list) return listViolations(list, value, path, mayRepeat)
  if (isMap(value) && map) return mapViolations(map, value, path, mayRepeat)
  if (typeof value !== 'object' && scalar && fits(scalar, value)) return []
  return [
    `${path}: expected ${map ? `map, got &{${goText(value)}}` : scalar ? scalarViolation(scalar, value) : `list, got &{${goText(value)}}`}`,
  ]
}

function scalarViolation(scalar: ScalarType, value: unknown): string {
  if (scalar === 'number') return `numeric (int or float), got ${goType(value)}`
  if (scalar === 'string') return `string, got &value.valueUnstructured{Value:${goSyntax(value)}}`
  return `${scalar === 'boolean' ? 'boolean' : 'any scalar'}, got &{${goText(value)}}`
}

function listViolations(list: ListType, items: readonly unknown[], path: string, mayRepeat: boolean): string[] {
  const found: string[] = []
  const seen = new Set<string>()
  for (const [index, item] of items.entries()) {
    if (found.length >= errorsMax) break
    const element = list.relation === 'atomic' ? `i:${index}` : itemElement(list, item)
    // An item without a valid key stops the validation of the list.
    if (isInvalidElement(element)) return [...found, `${path}: element ${index}: ${element.slice(1)}`]
    const text = elementText(element)
    if (!mayRepeat && seen.has(element)) found.push(`${path}: duplicate entries for key ${text}`)
    seen.add(element)
    append(found, valueViolations(list.item(), item, path + text, mayRepeat))
  }
  return found
}

function mapViolations(map: MapType, members: Members, path: string, mayRepeat: boolean): string[] {
  const found: string[] = []
  for (const name in members) {
    if (found.length >= errorsMax) break
    const type = map.declared(name) ?? map.others()
    // An unknown field stops the validation of its siblings.
    if (!type) return [...found, `${path}.${name}: field not declared in schema`]
    append(found, valueViolations(type, members[name], `${path}.${name}`, mayRepeat))
  }
  return found
}
