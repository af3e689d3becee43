/** Formats JSON values as Go's fmt does, to reproduce upstream's messages. */
import { isMap } from './elements.js'

/** Formats like Go's %v. */
export function goText(value: unknown): string {
  if (value === null) return '<nil>'
  if (Array.isArray(value)) return `[${value.map(goText).join(' ')}]`
  if (isMap(value)) {
    const members = Object.keys(value).sort()
    return `map[${members.map((name) => `${name}:${goText(value[name])}`).join(' ')}]`
  }
  return String(value)
}

/** Formats like Go's %#v. */
export function goSyntax(value: unknown): string {
  if (value === null) return 'interface {}(nil)'
  if (Array.isArray(value)) return `[]interface {}{${value.map(goSyntax).join(', ')}}`
  if (isMap(value)) {
    const members = Object.keys(value).sort()
    return `map[string]interface {}{${members.map((name) => `${JSON.stringify(name)}:${goSyntax(value[name])}`).join(', ')}}`
  }
  return typeof value === 'string' ? JSON.stringify(value) : String(value)
}

/** Formats like Go's %T. */
export function goType(value: unknown): string {
  if (Array.isArray(value)) return '[]interface {}'
  if (isMap(value)) return 'map[string]interface {}'
  if (typeof value === 'number') return Number.isSafeInteger(value) ? 'int64' : 'float64'
  if (value === null) return '<nil>'
  return { boolean: 'bool', bigint: 'int64' }[typeof value as string] ?? typeof value
}
