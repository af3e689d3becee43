/** Reports the schema violations in an applied configuration, with structured-merge-diff's messages. */
import { errorsMax } from '../error-limits.js'
import { elementText, isInvalidElement, isMap, itemElement, type Members } from './elements.js'
import { goSyntax, goText, goType } from './go-values.js'
import type { ListType, MapType, MergeType, ScalarType } from './merge-type.js'

export function fits(scalar: ScalarType, value: unknown): boolean {
  return scalar === 'any' || typeof value === scalar || (scalar === 'number' && typeof value === 'bigint')
}

/** Returns one message for each violation, such as ".spec.replicas: expected numeric (int or float), got string". */
export function schemaViolations(type: MergeType, object: Members, mayRepeat = false): string[] {
  return [...valueViolations(type, object, mayRepeat)]
}

const none: readonly string[] = []

/** Each caller adds its part of the path, so that a valid object builds no paths. `mayRepeat` allows duplicate list keys. */
function valueViolations(type: MergeType, value: unknown, mayRepeat: boolean): readonly string[] {
  const { map, list, scalar } = type
  if (value === null) return none
  if (Array.isArray(value) && list) return listViolations(list, value, mayRepeat)
  if (isMap(value) && map) return mapViolations(map, value, mayRepeat)
  if (typeof value !== 'object' && scalar && fits(scalar, value)) return none
  return [`: expected ${map ? `map, got &{${goText(value)}}` : scalar ? scalarViolation(scalar, value) : `list, got &{${goText(value)}}`}`]
}

function scalarViolation(scalar: ScalarType, value: unknown): string {
  if (scalar === 'number') return `numeric (int or float), got ${goType(value)}`
  if (scalar === 'string') return `string, got &value.valueUnstructured{Value:${goSyntax(value)}}`
  return `${scalar === 'boolean' ? 'boolean' : 'any scalar'}, got &{${goText(value)}}`
}

function listViolations(list: ListType, items: readonly unknown[], mayRepeat: boolean): string[] {
  const found: string[] = []
  const seen = mayRepeat ? undefined : new Set<string>()
  const itemType = list.item()
  for (let index = 0; index < items.length && found.length < errorsMax; index++) {
    const element = list.relation === 'atomic' ? `i:${index}` : itemElement(list, items[index])
    // An item without a valid key stops the validation of the list.
    if (isInvalidElement(element)) return [...found, `: element ${index}: ${element.slice(1)}`]
    if (seen?.has(element)) found.push(`: duplicate entries for key ${elementText(element)}`)
    seen?.add(element)
    const inner = valueViolations(itemType, items[index], mayRepeat)
    if (inner.length > 0) addUnder(elementText(element), inner, found)
  }
  return found
}

function mapViolations(map: MapType, members: Members, mayRepeat: boolean): string[] {
  const found: string[] = []
  for (const name in members) {
    if (found.length >= errorsMax) break
    const type = map.declared(name) ?? map.others()
    // An unknown field stops the validation of its siblings.
    if (!type) return [...found, `.${name}: field not declared in schema`]
    const inner = valueViolations(type, members[name], mayRepeat)
    if (inner.length > 0) addUnder(`.${name}`, inner, found)
  }
  return found
}

function addUnder(path: string, messages: readonly string[], found: string[]): void {
  for (const message of messages) found.push(path + message)
}
