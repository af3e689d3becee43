/** The library of named Kubernetes and OpenAPI formats, as in `format.dns1123Label().validate(text)`. */
import { stringFormats } from '../../structural/formats.js'
import { type CallCost, fixedCost, scaled, traversalFactor, unknownSize } from '../cost.js'
import { fn, global, type Library, member } from '../functions.js'
import { listOf, opaqueType, optionalOf, stringType } from '../types.js'
import { ArrayList, CelOptional, type CelValue, noOptional, sizeOf } from '../values.js'
import { Compared } from './opaque.js'
import { isRequestUri, parseRequestUri } from '../../request-uri.js'
import { label1035Errors, labelErrors, labelValueErrors, qualifiedErrors, subdomainErrors } from '../../validation/name-errors.js'

const formatType = opaqueType('kubernetes.NamedFormat')

class Format extends Compared<string> {
  readonly type = formatType
  constructor(
    readonly identity: string,
    readonly errors: (text: string) => string[],
    /** The assumed size of the format's regular expression, used to compute the cost. */
    readonly patternSize: number,
  ) {
    super()
  }
}

/** A name prefix may end in a dash. */
const prefixOf = (errors: (text: string) => string[]) => (text: string) => errors(text.length > 1 ? text.replace(/.-$/, 'a') : text)
const always = (name: string, rule: string) => (text: string) => (stringFormats[name]?.(text) ? [] : [rule])

function validateUri(text: string): string[] {
  const url = isRequestUri(text) ? undefined : parseRequestUri(text)
  return url && 'error' in url ? [url.error] : []
}

const formats: Readonly<Record<string, Format>> = {
  dns1123Label: new Format('DNS1123Label', labelErrors, 30),
  dns1123Subdomain: new Format('DNS1123Subdomain', subdomainErrors, 60),
  dns1035Label: new Format('DNS1035Label', label1035Errors, 30),
  qualifiedName: new Format('QualifiedName', qualifiedErrors, 60),
  dns1123LabelPrefix: new Format('DNS1123LabelPrefix', prefixOf(labelErrors), 30),
  dns1123SubdomainPrefix: new Format('DNS1123SubdomainPrefix', prefixOf(subdomainErrors), 60),
  dns1035LabelPrefix: new Format('DNS1035LabelPrefix', prefixOf(label1035Errors), 30),
  labelValue: new Format('LabelValue', labelValueErrors, 40),
  uri: new Format('URI', validateUri, 1103),
  uuid: new Format('uuid', always('uuid', 'does not match the UUID format'), 79),
  byte: new Format('byte', always('byte', 'invalid base64'), 84),
  date: new Format('date', always('date', 'invalid date'), 131),
  datetime: new Format('datetime', always('datetime', 'invalid datetime'), 131),
}

const patternFactor = 0.25
/** The pattern size that cost estimates assume. */
const patternSizeMax = 128

const validationCost: CallCost = {
  actual: ([format, text]) =>
    Math.ceil((1 + sizeOf(text as CelValue)) * traversalFactor) * Math.ceil((format as Format).patternSize * patternFactor),
  estimate: (args) => ({ cost: scaled(scaled(args[1]?.size ?? unknownSize, traversalFactor), patternSizeMax * patternFactor) }),
}

function validate({ errors }: Format, text: string): CelValue {
  const found = errors(text)
  return found.length === 0 ? noOptional : new CelOptional(new ArrayList(found))
}

export const formatLibrary: Library = {
  types: { 'kubernetes.NamedFormat': formatType },
  functions: [
    ...Object.entries(formats).map(([name, format]) =>
      fn(
        `format.${name}`,
        global(`format.${name}`, [], formatType, () => format),
      ),
    ),
    fn(
      'format.named',
      global(
        'format-named',
        [stringType],
        optionalOf(formatType),
        (name: string) => (Object.hasOwn(formats, name) ? new CelOptional(formats[name] as Format) : noOptional),
        fixedCost(1),
      ),
    ),
    fn('validate', member('format-validate', [formatType, stringType], optionalOf(listOf(stringType)), validate, validationCost)),
  ],
}
