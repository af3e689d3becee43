/**
 * Parses an AuthenticationConfiguration (KEP-3331), which lists the trusted JWT issuers and maps their claims to users. Validation also
 * compiles the CEL expressions.
 */
import type { FieldErrors } from '../../../api/validation/field-errors.js'
import { isSubdomain } from '../../../api/validation/names.js'
import { type ConfigKind, readConfigFile } from '../../config-file/config-file.js'
import { flag, list, object, optional, text, type ValueOf } from '../../config-file/shape.js'
import { compileClaimRule, compileMapping, compileUserRule } from './expressions.js'

const claimOrExpression = object({ claim: text, prefix: optional(text), expression: text })

const shape = object({
  jwt: list(
    object({
      issuer: object({
        url: text,
        discoveryURL: text,
        certificateAuthority: text,
        audiences: list(text),
        audienceMatchPolicy: text,
        egressSelectorType: text,
      }),
      claimValidationRules: list(object({ claim: text, requiredValue: text, expression: text, message: text })),
      claimMappings: object({
        username: claimOrExpression,
        groups: claimOrExpression,
        uid: object({ claim: text, expression: text }),
        extra: list(object({ key: text, valueExpression: text })),
      }),
      userValidationRules: list(object({ expression: text, message: text })),
    }),
  ),
  anonymous: optional(object({ enabled: flag, conditions: list(object({ path: text })) })),
})

export type AuthenticationConfiguration = ValueOf<typeof shape>
export type JwtConfiguration = AuthenticationConfiguration['jwt'][number]
type Mapping = JwtConfiguration['claimMappings']['username']

const issuersMax = 64

/** `ownIssuers` lists the ServiceAccount issuers, which the file must not use because their authenticator runs first. */
export function readAuthenticationConfiguration(
  textOfFile: string,
  source: string,
  ownIssuers: readonly string[],
): AuthenticationConfiguration {
  const kind: ConfigKind<AuthenticationConfiguration> = {
    apiVersions: ['apiserver.config.k8s.io/v1', 'apiserver.config.k8s.io/v1beta1'],
    kind: 'AuthenticationConfiguration',
    read: shape,
    validate: (value, errors) => validate(value, errors, ownIssuers),
  }
  return readConfigFile(textOfFile, source, kind)
}

function validate({ jwt, anonymous }: AuthenticationConfiguration, errors: FieldErrors, ownIssuers: readonly string[]): void {
  if (jwt.length > issuersMax) return errors.tooMany('jwt', jwt.length, issuersMax)
  const urls = new Unique(errors)
  const discoveryUrls = new Unique(errors)
  for (const [index, one] of jwt.entries()) {
    const at = `jwt[${index}]`
    validateIssuer(errors, `${at}.issuer`, one.issuer, ownIssuers)
    urls.add(`${at}.issuer.url`, one.issuer.url)
    discoveryUrls.add(`${at}.issuer.discoveryURL`, one.issuer.discoveryURL)
    validateClaimRule(errors, `${at}.claimValidationRules`, one.claimValidationRules)
    validateClaimMappings(errors, `${at}.claimMappings`, one)
    const expressions = new Unique(errors)
    for (const [place, { expression }] of one.userValidationRules.entries()) {
      const path = `${at}.userValidationRules[${place}].expression`
      if (expression === '') errors.required(path)
      else if (expressions.add(path, expression)) compiled(errors, path, expression, compileUserRule)
    }
  }
  if (anonymous && !anonymous.enabled && anonymous.conditions.length > 0)
    errors.invalid('anonymous.conditions', anonymous.conditions, 'enabled should be set to true when conditions are defined')
}

/** Reports duplicate strings, except empty ones. */
class Unique {
  readonly #errors: FieldErrors
  readonly #seen = new Set<string>()
  constructor(errors: FieldErrors) {
    this.#errors = errors
  }
  add(path: string, value: string): boolean {
    if (value === '') return true
    if (this.#seen.has(value)) {
      this.#errors.duplicate(path, value)
      return false
    }
    this.#seen.add(value)
    return true
  }
}

function validateIssuer(errors: FieldErrors, path: string, issuer: JwtConfiguration['issuer'], ownIssuers: readonly string[]): void {
  const { url, discoveryURL, audiences, audienceMatchPolicy, certificateAuthority, egressSelectorType } = issuer
  if (url === '') errors.required(`${path}.url`)
  else validateUrl(errors, `${path}.url`, url)
  if (ownIssuers.includes(url)) errors.invalid(`${path}.url`, url, `URL must not overlap with disallowed issuers: ${ownIssuers.join(', ')}`)
  if (discoveryURL !== '') {
    validateUrl(errors, `${path}.discoveryURL`, discoveryURL)
    if (discoveryURL.replace(/\/+$/, '') === url.replace(/\/+$/, ''))
      errors.invalid(`${path}.discoveryURL`, discoveryURL, 'discoveryURL must be different from URL')
  }
  if (audiences.length === 0) errors.required(`${path}.audiences`, 'at least one audience is required')
  const unique = new Unique(errors)
  for (const [index, audience] of audiences.entries()) {
    if (audience === '') errors.required(`${path}.audiences[${index}]`)
    unique.add(`${path}.audiences[${index}]`, audience)
  }
  if (audiences.length > 1 && audienceMatchPolicy !== 'MatchAny')
    errors.invalid(`${path}.audienceMatchPolicy`, audienceMatchPolicy, 'audienceMatchPolicy must be MatchAny for multiple audiences')
  if (audiences.length <= 1 && audienceMatchPolicy !== '' && audienceMatchPolicy !== 'MatchAny')
    errors.invalid(`${path}.audienceMatchPolicy`, audienceMatchPolicy, 'audienceMatchPolicy must be empty or MatchAny for single audience')
  if (certificateAuthority !== '' && !certificateAuthority.includes('-----BEGIN CERTIFICATE-----'))
    errors.invalid(`${path}.certificateAuthority`, '<omitted>', 'must contain PEM-encoded certificates')
  if (egressSelectorType !== '') errors.forbidden(`${path}.egressSelectorType`, 'egress selectors are not implemented by Quorate')
}

function validateUrl(errors: FieldErrors, path: string, value: string): void {
  if (!URL.canParse(value)) return errors.invalid(path, value, 'must be a URL')
  const { protocol, username, password, search, hash } = new URL(value)
  if (protocol !== 'https:') errors.invalid(path, value, 'URL scheme must be https')
  if (username !== '' || password !== '') errors.invalid(path, '<omitted>', 'URL must not contain a username or password')
  if (search !== '') errors.invalid(path, value, 'URL must not contain a query')
  if (hash !== '') errors.invalid(path, value, 'URL must not contain a fragment')
}

function validateClaimRule(errors: FieldErrors, path: string, rules: JwtConfiguration['claimValidationRules']): void {
  const claims = new Unique(errors)
  const expressions = new Unique(errors)
  for (const [index, { claim, requiredValue, expression, message }] of rules.entries()) {
    const at = `${path}[${index}]`
    if (claim !== '' && expression !== '') errors.invalid(at, claim, "claim and expression can't both be set")
    else if (claim === '' && expression === '') errors.required(at, 'claim or expression is required')
    else if (claim !== '') {
      if (message !== '') errors.invalid(`${at}.message`, message, 'may not be specified when claim is set')
      claims.add(`${at}.claim`, claim)
    } else {
      if (requiredValue !== '') errors.invalid(`${at}.requiredValue`, requiredValue, 'may not be specified when expression is set')
      if (expressions.add(`${at}.expression`, expression)) compiled(errors, `${at}.expression`, expression, compileClaimRule)
    }
  }
}

function validateClaimMappings(errors: FieldErrors, path: string, { claimMappings, claimValidationRules }: JwtConfiguration): void {
  const { username, groups, uid, extra } = claimMappings
  if (username.claim === '' && username.expression === '') errors.required(`${path}.username`, 'claim or expression is required')
  for (const [name, mapping] of Object.entries({ username, groups })) validateClaimOrExpression(errors, `${path}.${name}`, mapping)
  if (uid.claim !== '' && uid.expression !== '') errors.invalid(`${path}.uid`, '', "claim and expression can't both be set")
  else if (uid.expression !== '') compiled(errors, `${path}.uid.expression`, uid.expression, compileMapping)
  const keys = new Unique(errors)
  for (const [index, { key, valueExpression }] of extra.entries()) {
    const at = `${path}.extra[${index}]`
    validateExtraKey(errors, `${at}.key`, key)
    keys.add(`${at}.key`, key)
    if (valueExpression === '') errors.required(`${at}.valueExpression`)
    else compiled(errors, `${at}.valueExpression`, valueExpression, compileMapping)
  }
  // An unverified email address must not become a username, so an expression must check email_verified.
  const others = [username.expression, ...extra.map((one) => one.valueExpression), ...claimValidationRules.map((rule) => rule.expression)]
  if (
    /\bclaims\s*\.\s*\??\s*email\b(?!_)/.test(username.expression) &&
    !others.some((one) => /\bclaims\s*\.\s*\??\s*email_verified\b/.test(one))
  )
    errors.invalid(
      `${path}.username.expression`,
      username.expression,
      'claims.email_verified must be used in claimMappings.username.expression or claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when claims.email is used in claimMappings.username.expression',
    )
}

function validateClaimOrExpression(errors: FieldErrors, path: string, { claim, prefix, expression }: Mapping): void {
  if (claim !== '' && expression !== '') return errors.invalid(path, '', "claim and expression can't both be set")
  if (claim !== '' && prefix === undefined)
    errors.required(`${path}.prefix`, 'prefix is required when claim is set. It can be set to an empty string to disable prefixing')
  if (expression === '') return
  if (prefix !== undefined) errors.invalid(`${path}.prefix`, prefix, 'may not be specified when expression is set')
  compiled(errors, `${path}.expression`, expression, compileMapping)
}

function validateExtraKey(errors: FieldErrors, path: string, key: string): void {
  const slash = key.indexOf('/')
  const domain = key.slice(0, Math.max(slash, 0))
  if (slash < 1 || !isSubdomain(domain) || !/^[\w.~!$&'()*+,;=:@%/-]+$/.test(key.slice(slash + 1)))
    errors.invalid(path, key, 'must be a domain-prefixed path (such as "acme.io/foo")')
  if (key !== key.toLowerCase()) errors.invalid(path, key, 'must be lowercase')
  if (/(^|\.)(kubernetes|k8s)\.io$/.test(domain))
    errors.invalid(path, key, 'k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use')
}

function compiled(errors: FieldErrors, path: string, expression: string, compile: (source: string) => object): void {
  const outcome = compile(expression)
  if ('error' in outcome) errors.invalid(path, expression, String(outcome.error))
}
