/** Parses field selectors such as "spec.nodeName=cp-1,status.phase!=Running". Each kind's strategy defines the supported fields. */
import { badRequest, StatusError } from '../status.js'
import { pathSegmentErrors } from '../validation/name-errors.js'

export interface FieldRequirement {
  readonly field: string
  readonly value: string
  /** False for `!=`. */
  readonly equal: boolean
}

/** Throws StatusError BadRequest. A backslash escapes a comma, an equals sign or a backslash in a value. */
export function parseFieldSelector(text: string): FieldRequirement[] {
  return (
    terms(text)
      .filter((term) => term !== '')
      .map((term) => {
        const sign = term.indexOf('=')
        if (sign < 0) throw badRequest(`invalid selector: '${text}'; can't understand '${term}'`)
        const equal = term[sign - 1] !== '!'
        const value = term.slice(equal && term[sign + 1] === '=' ? sign + 2 : sign + 1)
        return { field: term.slice(0, equal ? sign : sign - 1), equal, value: unescape(value) }
      })
      // Ignore an empty term such as "=".
      .filter(({ field, value }) => field !== '' || value !== '')
  )
}

/**
 * Returns the one object name that a field selector restricts a list or watch to, for authorization. Returns '' if the selector is
 * malformed, requires no name, or requires a name that no object can have.
 */
export function selectedName(text: string | null): string {
  if (!text?.includes('metadata.name')) return ''
  try {
    const name = parseFieldSelector(text).find(({ field, equal }) => equal && field === 'metadata.name')?.value ?? ''
    return pathSegmentErrors(name).length === 0 ? name : ''
  } catch (error) {
    if (error instanceof StatusError) return ''
    throw error
  }
}

function terms(text: string): string[] {
  const found: string[] = []
  let start = 0
  for (let i = 0; i < text.length; i++) {
    if (text[i] === '\\') i++
    else if (text[i] === ',') {
      found.push(text.slice(start, i))
      start = i + 1
    }
  }
  found.push(text.slice(start))
  return found
}

function unescape(value: string): string {
  return value.replace(/\\(.?)|=/gs, (found, char: string | undefined) => {
    if (char === '\\' || char === ',' || char === '=') return char
    const why = char === undefined ? `unescaped character in value: ${found.charCodeAt(0)}` : `invalid escape sequence: ${found}`
    throw badRequest(`invalid field selector: ${why}`)
  })
}
