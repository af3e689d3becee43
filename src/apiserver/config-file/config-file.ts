/** Strictly parses the API server's YAML or JSON configuration files, such as --audit-policy-file. */
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import { describeFieldError } from '../../api/status.js'
import { FieldErrors } from '../../api/validation/field-errors.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { type Reader, validateShape } from './shape.js'

export interface ConfigKind<T> {
  /** The current version, followed by older versions with the same shape. */
  readonly apiVersions: readonly string[]
  readonly kind: string
  /** Reads all fields except apiVersion and kind. */
  readonly read: Reader<T>
  /** Runs additional checks, but only if the shape is valid. */
  readonly validate?: (value: T, errors: FieldErrors) => void
}

/**
 * Parses and validates a file. Throws a BadConfiguration QuorateError that lists every field error. `source` names the file and its flag.
 * Type errors omit the value, because a file can hold secret keys.
 */
export function readConfigFile<T>(textOfFile: string, source: string, { apiVersions, kind, read, validate }: ConfigKind<T>): T {
  const remedy = `Correct the file. It must contain a valid ${kind} with apiVersion ${apiVersions[0]}.`
  const fail = (what: string) => new QuorateError('BadConfiguration', `${source}: ${what}`, { remedy })
  let document: unknown
  try {
    document = parseYamlFile(textOfFile, source)
  } catch (error) {
    throw new QuorateError('BadConfiguration', messageOf(error), { remedy })
  }
  if (typeof document !== 'object' || document === null || Array.isArray(document)) throw fail('the file does not contain an object')
  const { apiVersion, kind: given, ...members } = document as Readonly<Record<string, unknown>>
  if (given !== kind || !apiVersions.includes(String(apiVersion)))
    throw fail(`no kind ${JSON.stringify(given ?? '')} is registered for version ${JSON.stringify(apiVersion ?? '')}`)
  const errors = new FieldErrors()
  errors.addAll(validateShape(read, members))
  const value = read.decode(members)
  if (errors.count === 0) validate?.(value, errors)
  if (errors.count > 0) throw fail(errors.list.map((error) => describeFieldError(error, true)).join('; '))
  return value
}
