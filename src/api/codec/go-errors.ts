/** Reproduces the error messages of Go's decoders, because clients display them and some match on them. */
import type { Schema, StructSchema } from '../schema/schema.js'

/** The path of a value, as field names, map keys and list indexes such as "[0]". */
export type Steps = readonly string[]

/** Returns a location such as "struct field Container.spec.containers.image", which is the innermost struct plus the field path. */
export function goPlace(root: StructSchema | undefined, steps: Steps): string {
  let at: Schema | undefined = root
  let owner = ''
  const names: string[] = []
  for (const step of steps) {
    if (at?.kind === 'struct') {
      owner = nameOf(at)
      const field = at.byName.get(step)
      // Go includes the name of an embedded struct.
      if (field && field.tag.length > 1) names.push(embedded[owner] ?? 'LocalObjectReference')
      names.push(step)
      at = field?.schema
    } else if (at?.kind === 'list' || at?.kind === 'map') at = at.element
    else if (!step.startsWith('[')) names.push(step)
  }
  return names.length === 0 ? 'value' : `struct field ${owner}.${names.join('.')}`
}

/** The struct that each type embeds. All other embedding types embed LocalObjectReference. */
const embedded: Readonly<Record<string, string>> = {
  Volume: 'VolumeSource',
  PersistentVolumeSpec: 'PersistentVolumeSource',
  Probe: 'ProbeHandler',
  EphemeralContainer: 'EphemeralContainerCommon',
  RuleWithOperations: 'Rule',
  NamedRuleWithOperations: 'RuleWithOperations',
}

const nameOf = ({ id }: StructSchema) => id.slice(id.lastIndexOf('.') + 1)

/** Returns the Go type name, such as "map[string]string" or "[]v1.Container". */
export function goType(schema: Schema): string {
  if (schema.kind === 'struct') return schema.id.split('.').slice(-2).join('.')
  if (schema.kind === 'list') return `[]${goType(schema.element)}`
  if (schema.kind === 'map') {
    const isAmounts = schema.element.kind === 'scalar' && schema.element.scalar === 'quantity'
    return isAmounts ? 'v1.ResourceList' : `map[string]${goType(schema.element)}`
  }
  if (schema.scalar === 'bytes') return '[]uint8'
  if (schema.scalar === 'quantity') return 'resource.Quantity'
  return schema.scalar === 'intOrString' ? 'intstr.IntOrString' : schema.scalar
}

/** The category of a Go type. */
export type GoForm = 'struct' | 'map' | 'slice' | 'scalar'

/** Returns the type error for an object built in memory, as by a strategic merge patch. This message names Go kinds and has no path. */
export function conversionErrorMessage(value: unknown, wanted: string, form: GoForm): string {
  const [kind, type] = goKind(value)
  if (form === 'struct') return `cannot restore struct from: ${kind}`
  if (form !== 'scalar') return `cannot restore ${form} from ${kind}`
  // Go can convert between numeric types, and from an integer to a string.
  const isConvertible = (kind === 'int64' || kind === 'float64') && wanted !== 'bool' && !(kind === 'float64' && wanted === 'string')
  return isConvertible ? `cannot convert ${type} to ${wanted}` : `unrecognized type: ${wanted}`
}

function goKind(value: unknown): readonly [kind: string, type: string] {
  if (Array.isArray(value)) return ['slice', '[]interface {}']
  if (typeof value === 'object') return ['map', 'map[string]interface {}']
  if (typeof value === 'boolean') return ['bool', 'bool']
  if (typeof value === 'string') return ['string', 'string']
  return Number.isInteger(value) || typeof value === 'bigint' ? ['int64', 'int64'] : ['float64', 'float64']
}

/** Returns the offset at which encoding/base64 fails, or undefined if the text is valid. */
export function invalidBase64Offset(text: string): number | undefined {
  const isBreak = (at: number) => text[at] === '\n' || text[at] === '\r'
  const next = (at: number) => {
    while (isBreak(at)) at++
    return at
  }
  let digits = 0
  for (let at = next(0); at < text.length; at = next(at + 1)) {
    if (/[A-Za-z0-9+/]/.test(text[at] ?? '')) {
      digits++
      continue
    }
    const missing = 4 - (digits % 4)
    if (text[at] !== '=' || missing > 2) return at
    // Only padding may follow.
    const second = missing === 2 ? next(at + 1) : at
    if (second >= text.length) return text.length
    if (text[second] !== '=') return at
    const after = next(second + 1)
    return after < text.length ? after : undefined
  }
  return digits % 4 === 0 ? undefined : text.length - (digits % 4)
}

const timeLayout = '2006-01-02T15:04:05Z07:00'
/** The elements of Go's RFC 3339 layout, with their valid ranges. */
const timeParts: readonly (readonly [part: string, form: RegExp, range?: readonly [name: string, first: number, last: number]])[] = [
  ['2006', /^\d{4}/],
  ['-', /^-/],
  ['01', /^\d\d/, ['month', 1, 12]],
  ['-', /^-/],
  ['02', /^\d\d/, ['day', 1, 31]],
  ['T', /^T/],
  ['15', /^\d\d/, ['hour', 0, 23]],
  [':', /^:/],
  ['04', /^\d\d/, ['minute', 0, 59]],
  [':', /^:/],
  ['05', /^\d\d(?:[.,]\d+)?/, ['second', 0, 59]],
  ['Z07:00', /^(?:Z|[+-]\d\d:\d\d)/],
]

/** Returns Go's error message for an invalid time. */
export function timeError(text: string): string {
  const quoted = JSON.stringify(text)
  let rest = text
  for (const [part, form, range] of timeParts) {
    const [found] = form.exec(rest) ?? []
    if (found === undefined) return `parsing time ${quoted} as "${timeLayout}": cannot parse ${JSON.stringify(rest)} as "${part}"`
    if (range && !(Number.parseInt(found) >= range[1] && Number.parseInt(found) <= range[2]))
      return `parsing time ${quoted}: ${range[0]} out of range`
    rest = rest.slice(found.length)
  }
  return rest === '' ? `parsing time ${quoted}: day out of range` : `parsing time ${quoted}: extra text: ${JSON.stringify(rest)}`
}
