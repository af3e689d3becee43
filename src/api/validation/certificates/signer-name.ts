import type { FieldErrors } from '../field-errors.js'
import { isLabel, isSubdomain, utf8Length } from '../names.js'

const domainLengthMax = 253
/** Allows a domain, a slash, and a namespace-qualified object name. */
const lengthMax = 571

/** Validates a name such as "example.com/signer-name" (KEP-1513). It reports the first invalid part of the domain and of the path. */
export function validateSignerName(errors: FieldErrors, path: string, name: string): void {
  if (name === '') return errors.required(path)
  const [domain = '', rest, ...more] = name.split('/')
  if (rest === undefined || more.length > 0)
    return errors.invalid(path, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'")
  if (utf8Length(domain) > domainLengthMax) errors.tooLong(path, domainLengthMax)
  const labels = domain.split('.')
  const badLabel = labels.find((label) => !isLabel(label))
  if (badLabel !== undefined) errors.invalid(path, domain, `${JSON.stringify(badLabel)} is not a lowercase RFC 1123 label`)
  if (labels.length < 2) errors.invalid(path, domain, 'should be a domain with at least two segments separated by dots')
  const badPart = rest.split('.').find((part) => !isSubdomain(part))
  if (badPart !== undefined) errors.invalid(path, rest, `${JSON.stringify(badPart)} is not a lowercase RFC 1123 subdomain`)
  if (utf8Length(name) > lengthMax) errors.tooLong(path, lengthMax)
}
