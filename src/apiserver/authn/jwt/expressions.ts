/** The CEL environments for authentication, with a token's `claims` or the mapped `user`. */
import { type CompiledExpression, compileExpression } from '../../../api/cel/kubernetes/admission.js'
import { kubernetesEnvironment } from '../../../api/cel/kubernetes/environment.js'
import { dynamicValue } from '../../../api/cel/kubernetes/json-values.js'
import { type SchemaType, schemaType } from '../../../api/cel/kubernetes/schema-type.js'
import type { Program } from '../../../api/cel/environment.js'
import { boolType, dynType, mapOf, stringType } from '../../../api/cel/types.js'
import { CelError, CelList, type CelValue } from '../../../api/cel/values.js'
import { lazily } from '../../../base/lazily.js'
import type { UserInfo } from '../authenticator.js'
import { wireUser } from '../wire-user.js'

const text = { type: 'string' }
const texts = { type: 'array', items: text }

/** Built lazily to keep startup fast, because most servers have no such expressions. */
const environments = lazily(() => {
  const properties = { username: text, uid: text, groups: texts, extra: { type: 'object', additionalProperties: texts } }
  const userSchema = schemaType({ type: 'object', properties }, 'kubernetes.UserInfo') as SchemaType
  const environment = kubernetesEnvironment()
  return {
    userSchema,
    ofClaims: environment.extend({ variables: { claims: mapOf(stringType, dynType) } }),
    ofUser: environment.extend({ variables: { user: userSchema.type } }),
  }
})

export const compileMapping = (source: string): CompiledExpression => compileExpression(environments().ofClaims, source)
export const compileClaimRule = (source: string): CompiledExpression => compileExpression(environments().ofClaims, source, [boolType])
export const compileUserRule = (source: string): CompiledExpression => compileExpression(environments().ofUser, source, [boolType])

export type Claims = Readonly<Record<string, unknown>>

const costLimit = 1_000_000

export const evaluateClaims = (program: Program, claims: Claims): CelValue =>
  program.evaluate({ claims: dynamicValue(claims) }, costLimit).value

export const evaluateUser = (program: Program, user: UserInfo): CelValue =>
  program.evaluate({ user: environments().userSchema.adapt(wireUser(user)) }, costLimit).value

/** Throws unless the value is a string. */
export function textOf(value: CelValue, what: string): string {
  if (typeof value === 'string') return value
  throw new Error(`${what} must be a string${value instanceof CelError ? `: ${value.message}` : ''}`)
}

/** Converts a string or a list of strings to its non-empty strings. Throws for any other value except null. */
export function textsOf(value: CelValue, what: string): string[] {
  if (value === null) return []
  const all = value instanceof CelList ? value.values() : [value]
  return all.map((one) => textOf(one, what)).filter((one) => one !== '')
}
