/** Lists the fields of any object, without a schema. */
import type { JsonValue, KubeObject } from '../../api/object.js'
import { isObject } from '../../api/patch/json.js'
import type { Path } from './mutation.js'

export interface Field {
  readonly path: Path
  /** The path for people, in which a list item appears under its name or value. */
  readonly text: string
  readonly value: JsonValue
  /** The map or list that contains the field. */
  readonly parent: JsonValue
  /** Fields of the same sort can hold each other's values, such as all ports or all images. */
  readonly sort: string
}

/** Returns all map entries and list items at any depth, except for the object's identity and status. */
export function fieldsOf(object: KubeObject): Field[] {
  return [...walk(object as unknown as JsonValue, [], '')].filter(({ path: [first, second] }) =>
    first === 'metadata' ? second === 'labels' || second === 'annotations' : !['apiVersion', 'kind', 'status'].includes(`${first}`),
  )
}

function* walk(parent: JsonValue, above: Path, textAbove: string): Generator<Field> {
  const entries = Array.isArray(parent) ? [...parent.entries()] : isObject(parent) ? Object.entries(parent) : []
  for (const [step, value] of entries) {
    const path = [...above, step]
    const text = typeof step === 'number' ? `${textAbove}[${labelOf(value) ?? step}]` : `${textAbove}${textAbove && '.'}${step}`
    yield { path, text, value, parent, sort: sortOf(path) }
    yield* walk(value, path, text)
  }
}

function labelOf(item: JsonValue): string | undefined {
  const label = isObject(item) ? item.name : item
  return typeof label === 'string' && /^\S{1,63}$/.test(label) ? label : undefined
}

function sortOf(path: Path): string {
  const [key = '', parentKey = ''] = path.filter((step) => typeof step === 'string').reverse()
  if (path[0] === 'data' && path.length === 2) return 'data'
  if (/^port$|Port$/.test(key)) return 'port'
  return key === 'name' ? `${parentKey}.name` : key
}
