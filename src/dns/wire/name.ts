/**
 * DNS names in presentation format. Names are absolute ("a.b."), and the root is ".". Special bytes are escaped as in RFC 1035 (\. \\
 * \DDD). Names are compared by their key, the lowercase form that `keyOfName` returns.
 */

/** A message that does not follow RFC 1035. */
export class WireError extends Error {
  override readonly name = 'WireError'
}

export const nameBytesMax = 255
const labelBytesMax = 63

export function keyOfName(name: string): string {
  return name.toLowerCase()
}

/** Adds a trailing dot if the name has none. */
export function absolute(name: string): string {
  return name.endsWith('.') ? name : `${name}.`
}

/** Returns whether `key` is `zone` or a subdomain of it. Both must be normalized with keyOfName. */
export function isWithin(key: string, zone: string): boolean {
  if (zone === '.') return true
  if (!key.endsWith(zone)) return false
  const dot = key.length - zone.length - 1
  return dot < 0 || (key.charCodeAt(dot) === 46 && !isEscaped(key, dot))
}

/** Returns the index of the first dot at or after `from` that is not escaped, or the name's length if there is none. */
export function labelEnd(name: string, from: number): number {
  let dot = name.indexOf('.', from)
  while (dot >= 0 && isEscaped(name, dot)) dot = name.indexOf('.', dot + 1)
  return dot < 0 ? name.length : dot
}

function isEscaped(name: string, at: number): boolean {
  let before = at
  while (name.charCodeAt(before - 1) === 92) before--
  return (at - before) % 2 === 1
}

/** The longest of `zones` that holds `key`. */
export function zoneOf(zones: readonly string[], key: string): string | undefined {
  let best: string | undefined
  for (const zone of zones) if (isWithin(key, zone) && (best === undefined || zone.length > best.length)) best = zone
  return best
}

/** The bytes of one label as text. */
export function labelText(bytes: Uint8Array, from: number, to: number): string {
  let text = ''
  for (let at = from; at < to; at++) {
    const byte = bytes[at] as number
    if (byte === 46 || byte === 92) text += `\\${String.fromCharCode(byte)}`
    else if (byte <= 32 || byte >= 127) text += `\\${String(byte).padStart(3, '0')}`
    else text += String.fromCharCode(byte)
  }
  return text
}

/** Returns the labels of a name as bytes, or undefined if the name is invalid. */
export function labelsOf(name: string): Uint8Array[] | undefined {
  if (name === '.') return []
  const labels: Uint8Array[] = []
  let label: number[] = []
  let total = 1
  const end = () => {
    if (label.length === 0 || label.length > labelBytesMax) return false
    labels.push(Uint8Array.from(label))
    total += label.length + 1
    label = []
    return total <= nameBytesMax
  }
  for (let at = 0; at < name.length; at++) {
    const code = name.charCodeAt(at)
    if (code === 46) {
      if (!end()) return undefined
    } else if (code === 92) {
      const digits = /^\d{3}/.exec(name.slice(at + 1))?.[0]
      if (digits !== undefined && Number(digits) > 255) return undefined
      if (digits === undefined && at + 1 >= name.length) return undefined
      label.push(digits === undefined ? name.charCodeAt(at + 1) : Number(digits))
      at += digits === undefined ? 1 : 3
    } else if (code > 255) return undefined
    else label.push(code)
  }
  return label.length === 0 || end() ? labels : undefined
}

export function isName(name: string): boolean {
  return name !== '' && labelsOf(name) !== undefined
}
