/** Maps the claims of a verified token to a user. */
import type { Program } from '../../../api/cel/environment.js'
import { CelError } from '../../../api/cel/values.js'
import type { UserInfo } from '../authenticator.js'
import type { JwtConfiguration } from './configuration.js'
import {
  type Claims,
  compileClaimRule,
  compileMapping,
  compileUserRule,
  evaluateClaims,
  evaluateUser,
  textOf,
  textsOf,
} from './expressions.js'

/** Throws an Error that says which rule or mapping the claims do not meet. */
export type ClaimsToUser = (claims: Claims) => UserInfo

export function claimsToUser({ claimMappings, claimValidationRules, userValidationRules }: JwtConfiguration): ClaimsToUser {
  const username = textMapping('username', claimMappings.username)
  const uid = claimMappings.uid.claim || claimMappings.uid.expression ? textMapping('uid', claimMappings.uid) : undefined
  const groups = groupsMapping(claimMappings.groups)
  const extra = claimMappings.extra.map(({ key, valueExpression }) => ({ key, program: programOf(compileMapping(valueExpression)) }))
  const checkClaims = claimValidationRules.map(claimRule)
  const checkUser = userValidationRules.map(({ expression, message }) => {
    const program = programOf(compileUserRule(expression))
    return (user: UserInfo) => assertRulePassed(evaluateUser(program, user), expression, message)
  })
  return (claims) => {
    const id = uid?.(claims)
    const notes = extra.flatMap(({ key, program }) => {
      const values = textsOf(evaluateClaims(program, claims), `the value of extra ${key}`)
      return values.length > 0 ? [[key, values] as const] : []
    })
    const user: UserInfo = {
      name: username(claims),
      groups: groups(claims),
      ...(id ? { uid: id } : {}),
      ...(notes.length > 0 ? { extra: Object.fromEntries(notes) } : {}),
    }
    for (const check of checkClaims) check(claims)
    for (const check of checkUser) check(user)
    if (user.name === '') throw new Error('the token maps to an empty username')
    return user
  }
}

function textMapping(what: string, { claim, prefix = '', expression }: { claim: string; prefix?: string | undefined; expression: string }) {
  if (expression !== '') {
    const program = programOf(compileMapping(expression))
    return (claims: Claims) => textOf(evaluateClaims(program, claims), `the ${what} expression`)
  }
  return (claims: Claims) => {
    const value = Object.hasOwn(claims, claim) ? claims[claim] : undefined
    if (typeof value !== 'string') throw new Error(`parse ${what} claims ${JSON.stringify(claim)}: the claim is missing or is not a string`)
    // An unverified email address must not become a username (OpenID Connect Core 1.0, section 5.1).
    if (what === 'username' && claim === 'email' && Object.hasOwn(claims, 'email_verified') && claims['email_verified'] !== true)
      throw new Error('email not verified')
    return prefix + value
  }
}

function groupsMapping({ claim, prefix = '', expression }: JwtConfiguration['claimMappings']['groups']): (claims: Claims) => string[] {
  if (expression !== '') {
    const program = programOf(compileMapping(expression))
    return (claims) => textsOf(evaluateClaims(program, claims), 'the groups expression')
  }
  return (claims) => {
    const value = claim !== '' && Object.hasOwn(claims, claim) ? claims[claim] : []
    const groups = Array.isArray(value) ? (value as unknown[]) : [value]
    if (!groups.every((group) => typeof group === 'string'))
      throw new Error(`parse groups claim ${JSON.stringify(claim)}: the claim is not a string or a list of strings`)
    return groups.map((group) => prefix + group)
  }
}

function claimRule({
  claim,
  requiredValue,
  expression,
  message,
}: JwtConfiguration['claimValidationRules'][number]): (claims: Claims) => void {
  if (expression !== '') {
    const program = programOf(compileClaimRule(expression))
    return (claims) => assertRulePassed(evaluateClaims(program, claims), expression, message)
  }
  return (claims) => {
    if (!Object.hasOwn(claims, claim)) throw new Error(`required claim ${claim} not present in ID token`)
    if (claims[claim] !== requiredValue) throw new Error(`required claim ${claim} value does not match`)
  }
}

function assertRulePassed(value: unknown, expression: string, message: string): void {
  if (value === true) return
  const why = value instanceof CelError ? value.message : message || 'the expression did not evaluate to true'
  throw new Error(`validation expression '${expression}' failed: ${why}`)
}

/** The configuration is already validated, so compilation cannot have failed. */
function programOf(compiled: ReturnType<typeof compileMapping>): Program {
  if ('error' in compiled) throw new Error(`assertion failed: ${compiled.error}`)
  return compiled.program
}
