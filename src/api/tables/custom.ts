/** The columns of a custom resource's Table, from its additionalPrinterColumns. */
import { timeOf } from '../codec/decode.js'
import { stringifyJson } from '../codec/exact-json.js'
import { type JsonPath, parseJsonPath } from '../json-path.js'
import type { Column } from '../kinds.js'
import type { UnknownObject } from '../object.js'
import { sortedMembers } from '../sorted-members.js'
import type { CustomResourceColumnDefinition } from '../types/apiextensions-v1.js'
import { ageOf } from './human-duration.js'

const standard: readonly CustomResourceColumnDefinition[] = [
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp', description: 'Time since the object was created.' },
]

export interface CustomPrinter {
  readonly columns: readonly Column[]
  readonly print: (object: UnknownObject) => unknown[]
}

export function customPrinter(definitions: readonly CustomResourceColumnDefinition[] | undefined): CustomPrinter {
  const chosen = definitions?.length ? definitions : standard
  let paths: (JsonPath | undefined)[] | undefined
  return {
    columns: chosen.map(({ name, type, format = '', priority = 0, description, jsonPath }) => ({
      name,
      type,
      format,
      priority,
      description: description || `Custom resource definition column (in JSONPath format): ${jsonPath}`,
    })),
    print(object) {
      paths ??= chosen.map(({ jsonPath }) => pathOf(jsonPath))
      return [object.metadata.name ?? '', ...chosen.map(({ type }, i) => cell(type, paths?.[i]?.find(object)[0]))]
    },
  }
}

/** An invalid path yields empty cells. It can come from a rejected CRD or from a server with weaker validation. */
function pathOf(text: string): JsonPath | undefined {
  try {
    return parseJsonPath(text)
  } catch {
    return undefined
  }
}

function cell(type: string, value: unknown): unknown {
  if (value === undefined) return null
  if (value === null) return type === 'string' ? '<no value>' : null
  switch (type) {
    case 'string':
      return typeof value === 'object' ? stringifyJson(sortedMembers(value)) : scalarText(value as string | number | bigint | boolean)
    case 'integer':
      return typeof value === 'number' ? wholePart(value) : typeof value === 'bigint' ? value : null
    case 'number':
      return typeof value === 'number' || typeof value === 'bigint' ? Number(value) : null
    case 'boolean':
      return typeof value === 'boolean' ? value : null
    case 'date':
      if (typeof value !== 'string') return null
      return value !== '' && Number.isNaN(timeOf(value)) ? '<invalid>' : ageOf(value)
    default:
      return null
  }
}

/** Formats a scalar as Go does, with a two-digit exponent for small numbers. */
function scalarText(value: string | number | bigint | boolean): string {
  const isSmall = typeof value === 'number' && value !== 0 && Math.abs(value) < 1e-4
  return isSmall ? value.toExponential().replace(/e-(\d)$/, 'e-0$1') : String(value)
}

/** A value that overflows int64 becomes the minimum int64. */
function wholePart(value: number): number | bigint {
  return Math.abs(value) < 2 ** 63 ? Math.trunc(value) : -(2n ** 63n)
}
