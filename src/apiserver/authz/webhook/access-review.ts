/** Builds the SubjectAccessReview spec that webhooks receive and that match conditions see as `request`. */
import { compileExpression } from '../../../api/cel/kubernetes/admission.js'
import { kubernetesEnvironment } from '../../../api/cel/kubernetes/environment.js'
import { type SchemaType, schemaType } from '../../../api/cel/kubernetes/schema-type.js'
import { boolType } from '../../../api/cel/types.js'
import { CelError } from '../../../api/cel/values.js'
import type { SubjectAccessReviewSpec } from '../../../api/types/authorization-v1.js'
import type { JSONSchemaProps } from '../../../api/types/apiextensions-v1.js'
import { lazily } from '../../../base/lazily.js'
import type { Attributes } from '../authorizer.js'
import { fieldAttributes, labelAttributes } from '../selectors.js'

export function reviewSpec({ user, verb, resource, path }: Attributes): SubjectAccessReviewSpec {
  const who = {
    user: user.name,
    ...(user.uid ? { uid: user.uid } : {}),
    ...(user.groups.length > 0 ? { groups: [...user.groups] } : {}),
    ...(user.extra ? { extra: Object.fromEntries(Object.entries(user.extra).map(([key, values]) => [key, [...values]])) } : {}),
  }
  if (!resource) return { ...who, nonResourceAttributes: { path: path ?? '', verb } }
  const { fieldSelector, labelSelector, ...names } = resource
  const [fields, labels] = [fieldAttributes(fieldSelector), labelAttributes(labelSelector)]
  const given = Object.fromEntries(Object.entries(names).filter(([, value]) => value !== ''))
  return {
    ...who,
    resourceAttributes: { ...given, verb, ...(fields ? { fieldSelector: fields } : {}), ...(labels ? { labelSelector: labels } : {}) },
  }
}

const text: JSONSchemaProps = { type: 'string' }
const texts: JSONSchemaProps = { type: 'array', items: text }
const object = (properties: Readonly<Record<string, JSONSchemaProps>>): JSONSchemaProps => ({ type: 'object', properties })
const selector = object({ rawSelector: text, requirements: { type: 'array', items: object({ key: text, operator: text, values: texts }) } })
/** Built lazily to keep startup fast, because most servers have no match conditions. */
const compiler = lazily(() => {
  const specSchema = schemaType(
    object({
      resourceAttributes: object({
        namespace: text,
        verb: text,
        group: text,
        version: text,
        resource: text,
        subresource: text,
        name: text,
        fieldSelector: selector,
        labelSelector: selector,
      }),
      nonResourceAttributes: object({ path: text, verb: text }),
      user: text,
      groups: texts,
      uid: text,
      extra: { type: 'object', additionalProperties: texts },
    }),
    'kubernetes.SubjectAccessReviewSpec',
  ) as SchemaType
  return { specSchema, environment: kubernetesEnvironment().extend({ variables: { request: specSchema.type } }) }
})

/** A compiled match condition. */
export type Condition = (spec: SubjectAccessReviewSpec) => boolean | CelError

const costLimit = 1_000_000

export function compileCondition(expression: string): { readonly condition: Condition } | { readonly error: string } {
  const { specSchema, environment } = compiler()
  const compiled = compileExpression(environment, expression, [boolType])
  if ('error' in compiled) return compiled
  return {
    condition(spec) {
      const { value } = compiled.program.evaluate({ request: specSchema.adapt(spec) }, costLimit)
      return typeof value === 'boolean' || value instanceof CelError ? value : new CelError('the result is not a bool')
    },
  }
}
