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
    validate: (value, faults) => validate(value, faults, ownIssuers),
  }
  return readConfigFile(textOfFile, source, kind)
}

function validate({ jwt, anonymous }: AuthenticationConfiguration, faults: FieldErrors, ownIssuers: readonly string[]): void {
  if (jwt.length > issuersMax) return faults.tooMany('jwt', jwt.length, issuersMax)
  const urls = new Unique(faults)
  const discoveryUrls = new Unique(faults)
  for (const [index, one] of jwt.entries()) {
    const at = `jwt[${index}]`
    issuerFaults(faults, `${at}.issuer`, one.issuer, ownIssuers)
    urls.add(`${at}.issuer.url`, one.issuer.url)
    discoveryUrls.add(`${at}.issuer.discoveryURL`, one.issuer.discoveryURL)
    claimRuleFaults(faults, `${at}.claimValidationRules`, one.claimValidationRules)
    validateClaimMappings(faults, `${at}.claimMappings`, one)
    const expressions = new Unique(faults)
    for (const [place, { expression }] of one.userValidationRules.entries()) {
      const path = `${at}.userValidationRules[${place}].expression`
      if (expression === '') faults.required(path)
      else if (expressions.add(path, expression)) compiled(faults, path, expression, compileUserRule)
    }
  }
  if (anonymous && !anonymous.enabled && anonymous.conditions.length > 0)
    faults.invalid('anonymous.conditions', anonymous.conditions, 'enabled should be set to true when conditions are defined')
}

/** Reports duplicate strings, except empty ones. */
class Unique {
  readonly #faults: FieldErrors
  readonly #seen = new Set<string>()
  constructor(faults: FieldErrors) {
    this.#faults = faults
  }
  add(path: string, value: string): boolean {
    if (value === '') return true
    if (this.#seen.has(value)) {
      this.#faults.duplicate(path, value)
      return false
    }
    this.#seen.add(value)
    return true
  }
}

function issuerFaults(faults: FieldErrors, path: string, issuer: JwtConfiguration['issuer'], ownIssuers: readonly string[]): void {
  const { url, discoveryURL, audiences, audienceMatchPolicy, certificateAuthority, egressSelectorType } = issuer
  if (url === '') faults.required(`${path}.url`)
  else urlFaults(faults, `${path}.url`, url)
  if (ownIssuers.includes(url)) faults.invalid(`${path}.url`, url, `URL must not overlap with disallowed issuers: ${ownIssuers.join(', ')}`)
  if (discoveryURL !== '') {
    urlFaults(faults, `${path}.discoveryURL`, discoveryURL)
    if (discoveryURL.replace(/\/+$/, '') === url.replace(/\/+$/, ''))
      faults.invalid(`${path}.discoveryURL`, discoveryURL, 'discoveryURL must be different from URL')
  }
  if (audiences.length === 0) faults.required(`${path}.audiences`, 'at least one audience is required')
  const unique = new Unique(faults)
  for (const [index, audience] of audiences.entries()) {
    if (audience === '') faults.required(`${path}.audiences[${index}]`)
    unique.add(`${path}.audiences[${index}]`, audience)
  }
  if (audiences.length > 1 && audienceMatchPolicy !== 'MatchAny')
    faults.invalid(`${path}.audienceMatchPolicy`, audienceMatchPolicy, 'audienceMatchPolicy must be MatchAny for multiple audiences')
  if (audiences.length <= 1 && audienceMatchPolicy !== '' && audienceMatchPolicy !== 'MatchAny')
    faults.invalid(`${path}.audienceMatchPolicy`, audienceMatchPolicy, 'audienceMatchPolicy must be empty or MatchAny for single audience')
  if (certificateAuthority !== '' && !certificateAuthority.includes('-----BEGIN CERTIFICATE-----'))
    faults.invalid(`${path}.certificateAuthority`, '<omitted>', 'must contain PEM-encoded certificates')
  if (egressSelectorType !== '') faults.forbidden(`${path}.egressSelectorType`, 'egress selectors are not implemented by Quorate')
}

function urlFaults(faults: FieldErrors, path: string, value: string): void {
  if (!URL.canParse(value)) return faults.invalid(path, value, 'must be a URL')
  const { protocol, username, password, search, hash } = new URL(value)
  if (protocol !== 'https:') faults.invalid(path, value, 'URL scheme must be https')
  if (username !== '' || password !== '') faults.invalid(path, '<omitted>', 'URL must not contain a username or password')
  if (search !== '') faults.invalid(path, value, 'URL must not contain a query')
  if (hash !== '') faults.invalid(path, value, 'URL must not contain a fragment')
}

function claimRuleFaults(faults: FieldErrors, path: string, rules: JwtConfiguration['claimValidationRules']): void {
  const claims = new Unique(faults)
  const expressions = new Unique(faults)
  for (const [index, { claim, requiredValue, expression, message }] of rules.entries()) {
    const at = `${path}[${index}]`
    if (claim !== '' && expression !== '') faults.invalid(at, claim, "claim and expression can't both be set")
    else if (claim === '' && expression === '') faults.required(at, 'claim or expression is required')
    else if (claim !== '') {
      if (message !== '') faults.invalid(`${at}.message`, message, 'may not be specified when claim is set')
      claims.add(`${at}.claim`, claim)
    } else {
      if (requiredValue !== '') faults.invalid(`${at}.requiredValue`, requiredValue, 'may not be specified when expression is set')
      if (expressions.add(`${at}.expression`, expression)) compiled(faults, `${at}.expression`, expression, compileClaimRule)
    }
  }
}

function validateClaimMappings(faults: FieldErrors, path: string, { claimMappings, claimValidationRules }: JwtConfiguration): void {
  const { username, groups, uid, extra } = claimMappings
  if (username.claim === '' && username.expression === '') faults.required(`${path}.username`, 'claim or expression is required')
  for (const [name, mapping] of Object.entries({ username, groups })) validateClaimOrExpression(faults, `${path}.${name}`, mapping)
  if (uid.claim !== '' && uid.expression !== '') faults.invalid(`${path}.uid`, '', "claim and expression can't both be set")
  else if (uid.expression !== '') compiled(faults, `${path}.uid.expression`, uid.expression, compileMapping)
  const keys = new Unique(faults)
  for (const [index, { key, valueExpression }] of extra.entries()) {
    const at = `${path}.extra[${index}]`
    extraKeyFaults(faults, `${at}.key`, key)
    keys.add(`${at}.key`, key)
    if (valueExpression === '') faults.required(`${at}.valueExpression`)
    else compiled(faults, `${at}.valueExpression`, valueExpression, compileMapping)
  }
  // An unverified email address must not become a username, so an expression must check email_verified.
  const others = [username.expression, ...extra.map((one) => one.valueExpression), ...claimValidationRules.map((rule) => rule.expression)]
  if (
    /\bclaims\s*\.\s*\??\s*email\b(?!_)/.test(username.expression) &&
    !others.some((one) => /\bclaims\s*\.\s*\??\s*email_verified\b/.test(one))
  )
    faults.invalid(
      `${path}.username.expression`,
      username.expression,
      'claims.email_verified must be used in claimMappings.username.expression or claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when claims.email is used in claimMappings.username.expression',
    )
}

function validateClaimOrExpression(faults: FieldErrors, path: string, { claim, prefix, expression }: Mapping): void {
  if (claim !== '' && expression !== '') return faults.invalid(path, '', "claim and expression can't both be set")
  if (claim !== '' && prefix === undefined)
    faults.required(`${path}.prefix`, 'prefix is required when claim is set. It can be set to an empty string to disable prefixing')
  if (expression === '') return
  if (prefix !== undefined) faults.invalid(`${path}.prefix`, prefix, 'may not be specified when expression is set')
  compiled(faults, `${path}.expression`, expression, compileMapping)
}

function extraKeyFaults(faults: FieldErrors, path: string, key: string): void {
  const slash = key.indexOf('/')
  const domain = key.slice(0, Math.max(slash, 0))
  if (slash < 1 || !isSubdomain(domain) || !/^[\w.~!$&'()*+,;=:@%/-]+$/.test(key.slice(slash + 1)))
    faults.invalid(path, key, 'must be a domain-prefixed path (such as "acme.io/foo")')
  if (key !== key.toLowerCase()) faults.invalid(path, key, 'must be lowercase')
  if (/(^|\.)(kubernetes|k8s)\.io$/.test(domain))
    faults.invalid(path, key, 'k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use')
}

function compiled(faults: FieldErrors, path: string, expression: string, compile: (source: string) => object): void {
  const outcome = compile(expression)
  if ('fault' in outcome) faults.invalid(path, expression, String(outcome.fault))
}
