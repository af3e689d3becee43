/**
 * The error messages for invalid names. They match apimachinery's, because clients display them and other projects' tests look for them.
 * Each function returns one message for each violated rule. `names.ts` calls them after its faster check has failed.
 */
const labelForm = '[a-z0-9]([-a-z0-9]*[a-z0-9])?'
const subdomainForm = `${labelForm}(\\.${labelForm})*`
const underscoredForm = '_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?'
const underscoredSubdomainForm = `${underscoredForm}(\\.${underscoredForm})*`
const label1035Form = '[a-z]([-a-z0-9]*[a-z0-9])?'
const keyForm = '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]'
const configKeyForm = '[-._a-zA-Z0-9]+'
const headerForm = '[-A-Za-z0-9]+'
const pathForm = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+"

const whole = (form: string) => new RegExp(`^${form}$`)
const [label, subdomain, underscoredSubdomain, label1035] = [labelForm, subdomainForm, underscoredSubdomainForm, label1035Form].map(
  whole,
) as [...[RegExp, RegExp, RegExp, RegExp]]
const [key, keyOrNone, configKey, httpPath] = [keyForm, `(${keyForm})?`, configKeyForm, pathForm].map(whole) as [
  RegExp,
  RegExp,
  RegExp,
  RegExp,
]

const ends = 'and must start and end with an alphanumeric character'
const keyDetail = formDetail(`must consist of alphanumeric characters, '-', '_' or '.', ${ends}`, keyForm, ['MyName', 'my.name', '123-abc'])

/** Longer strings are rejected without running a pattern on them. */
const patternLengthMax = 4096

/** Formats a pattern mismatch, with valid examples and the pattern. */
export function formDetail(detail: string, form: string, examples: readonly string[] = []): string {
  const shown = examples.map((example) => `'${example}', `).join(' or ')
  return `${detail} (${shown ? `e.g. ${shown}` : ''}regex used for validation is '${form}')`
}

const matches = (pattern: RegExp, text: string) => text.length <= patternLengthMax && pattern.test(text)
const charactersMax = (max: number) => `must be no more than ${max} characters`
const bytesMax = (max: number) => `must be no more than ${max} bytes`

export function labelErrors(text: string): string[] {
  const errors = text.length > 63 ? [charactersMax(63)] : []
  if (matches(label, text)) return errors
  const detail = `a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', ${ends}`
  return [...errors, matches(subdomain, text) ? 'must not contain dots' : formDetail(detail, labelForm, ['my-name', '123-abc'])]
}

export function label1035Errors(text: string): string[] {
  const errors = text.length > 63 ? [charactersMax(63)] : []
  if (matches(label1035, text)) return errors
  const detail =
    "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character"
  return [...errors, formDetail(detail, label1035Form, ['my-name', 'abc-123'])]
}

const subdomainDetail = formDetail(
  `a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', ${ends}`,
  subdomainForm,
  ['example.com'],
)
const domainErrors = (text: string, tooLong: string) => [
  ...(text.length > 253 ? [tooLong] : []),
  ...(matches(subdomain, text) ? [] : [subdomainDetail]),
]

export const subdomainErrors = (text: string): string[] => domainErrors(text, charactersMax(253))

export function underscoredSubdomainErrors(text: string): string[] {
  const errors = text.length > 253 ? [charactersMax(253)] : []
  if (matches(underscoredSubdomain, text)) return errors
  const detail = `a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', ${ends}`
  return [...errors, formDetail(detail, underscoredSubdomainForm, ['example.com'])]
}

/** Validates a qualified name, such as a label or annotation key. */
export function qualifiedErrors(text: string): string[] {
  const [first = '', second, ...more] = text.split('/')
  if (more.length > 0) return [`a valid label key ${keyDetail} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`]
  const name = second ?? first
  const errors: string[] = []
  if (second !== undefined) {
    if (first === '') errors.push('prefix part must be non-empty')
    else errors.push(...domainErrors(first, bytesMax(253)).map((error) => `prefix part ${error}`))
  }
  if (name === '') errors.push('name part must be non-empty')
  else if (name.length > 63) errors.push(`name part ${bytesMax(63)}`)
  if (!matches(key, name)) errors.push(`name part ${keyDetail}`)
  return errors
}

export function labelValueErrors(text: string): string[] {
  const errors = text.length > 63 ? [bytesMax(63)] : []
  if (matches(keyOrNone, text)) return errors
  const detail = `a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', ${ends}`
  return [...errors, formDetail(detail, `(${keyForm})?`, ['MyValue', 'my_value', '12345'])]
}

export function portNameErrors(text: string): string[] {
  const errors = text.length > 15 ? [charactersMax(15)] : []
  if (!/^[-a-z0-9]+$/.test(text)) errors.push('must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)')
  if (!/[a-z]/.test(text)) errors.push('must contain at least one letter (a-z)')
  if (text.includes('--')) errors.push('must not contain consecutive hyphens')
  if (text.startsWith('-') || text.endsWith('-')) errors.push('must not begin or end with a hyphen')
  return errors
}

/** Keys of ConfigMaps and Secrets, which become names of files. */
export function configKeyErrors(text: string): string[] {
  const errors = text.length > 253 ? [charactersMax(253)] : []
  const detail = "a valid config key must consist of alphanumeric characters, '-', '_' or '.'"
  if (!matches(configKey, text)) errors.push(formDetail(detail, configKeyForm, ['key.name', 'KEY_NAME', 'key-name']))
  if (text === '.' || text === '..') errors.push(`must not be '${text}'`)
  else if (text.startsWith('..')) errors.push("must not start with '..'")
  return errors
}

export const envNameDetail = "a valid environment variable name must consist only of printable ASCII characters other than '='"
export const headerNameDetail = formDetail("a valid HTTP header must consist of alphanumeric characters or '-'", headerForm, [
  'X-Header-Name',
])

/** Returns each invalid part of a path such as "acme.io/foo", with the reason. */
export function domainPrefixedPathErrors(text: string): { value: string; detail: string }[] {
  const slash = text.indexOf('/')
  const [domain, path] = [text.slice(0, Math.max(slash, 0)), text.slice(slash + 1)]
  if (domain === '' || path === '') return [{ value: text, detail: 'must be a domain-prefixed path (such as "acme.io/foo")' }]
  const errors = subdomainErrors(domain).map((detail) => ({ value: domain, detail }))
  return matches(httpPath, path) ? errors : [...errors, { value: path, detail: formDetail('Invalid path', pathForm) }]
}

export function pathSegmentErrors(text: string, isPrefix = false): string[] {
  if (!isPrefix && (text === '.' || text === '..')) return [`may not be '${text}'`]
  if (!text.includes('/') && !text.includes('%')) return []
  return ['/', '%'].filter((mark) => text.includes(mark)).map((mark) => `may not contain '${mark}'`)
}
