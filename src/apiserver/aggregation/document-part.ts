/**
 * Merges one group version from an aggregated server's OpenAPI v2 document into the local document. A definition that conflicts with an
 * existing one gets a numbered name, such as NAME_v2.
 */
import { sameJson } from '../../api/same-json.js'
import type { JsonSchema } from '../../api/openapi/type-schemas.js'

type Named = Readonly<Record<string, unknown>>

export interface DocumentPart {
  readonly paths: Named
  readonly definitions: Named
}

const definition = '#/definitions/'
const parameter = '#/parameters/'

/** Extracts the paths under /apis/GROUP/VERSION/ and the definitions that they reference. */
export function partOf(document: JsonSchema, { group, version }: { group: string; version: string }): DocumentPart {
  const { paths = {}, definitions = {}, parameters = {} } = document as Readonly<Record<string, Named>>
  const own = Object.entries(paths).filter(([path]) => path.startsWith(`/apis/${group}/${version}/`))
  const used = new Map<string, unknown>()
  const take = (value: unknown): unknown =>
    mapObjects(value, (object) => {
      const { $ref } = object
      if (typeof $ref !== 'string') return object
      // Inline shared parameters, as the local documents do.
      if ($ref.startsWith(parameter)) return take(parameters[$ref.slice(parameter.length)]) as Named
      const name = $ref.slice(definition.length)
      if ($ref.startsWith(definition) && Object.hasOwn(definitions, name) && !used.has(name)) {
        used.set(name, undefined)
        used.set(name, take(definitions[name]))
      }
      return object
    })
  return { paths: Object.fromEntries(own.map(([path, item]) => [path, take(item)])), definitions: Object.fromEntries(used) }
}

/** Returns the document with `part` merged in. Existing paths take precedence. */
export function withPart(document: JsonSchema, part: DocumentPart): JsonSchema {
  const { paths, definitions } = document as Readonly<Record<string, Named>>
  const renamed = new Map<string, string>()
  for (const [name, value] of Object.entries(part.definitions)) {
    const free = freeName(name, value, definitions ?? {})
    if (free !== name) renamed.set(definition + name, definition + free)
  }
  const rename = (value: unknown) =>
    mapObjects(value, (object) => {
      const name = renamed.get(String(object['$ref']))
      return name ? { ...object, $ref: name } : object
    })
  const added = Object.entries(part.definitions).map(([name, value]) => {
    const now = renamed.get(definition + name)?.slice(definition.length)
    return [now ?? name, rename(value)]
  })
  return {
    ...document,
    paths: { ...paths, ...(rename(part.paths) as Named), ...paths },
    definitions: { ...definitions, ...Object.fromEntries(added) },
  }
}

function freeName(name: string, value: unknown, taken: Named): string {
  let free = name
  for (let number = 2; Object.hasOwn(taken, free) && !sameJson(taken[free], value); number++) free = `${name}_v${number}`
  return free
}

/** Returns a deep copy with `change` applied to every object, including those nested in its results. */
function mapObjects(value: unknown, change: (object: Named) => Named): unknown {
  if (Array.isArray(value)) return value.map((item) => mapObjects(item, change))
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(change(value as Named)).map(([name, member]) => [name, mapObjects(member, change)]))
}
