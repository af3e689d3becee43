import type { UnknownObject } from '../../api/object.js'
import { badRequest, invalid, StatusError } from '../../api/status.js'
import type {
  FieldSelectorAttributes,
  LabelSelectorAttributes,
  ResourceAttributes,
  SubjectAccessReviewSpec,
  SubjectAccessReviewStatus,
} from '../../api/types/authorization-v1.js'
import { FieldErrors } from '../../api/validation/field-errors.js'
import { validateLabelRequirement, validateOperator } from '../../api/validation/selectors.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { Attributes, Authorizer } from '../authz/authorizer.js'
import { fieldSelectorText, labelSelectorText, type SelectorText } from '../authz/selectors.js'
import type { VirtualContext, VirtualResource } from './virtual-resource.js'

const group = 'authorization.k8s.io'

/** Returns the authorization.k8s.io reviews, which `kubectl auth can-i`, extension API servers and kubelets use. */
export function accessReviews(authorizer: Authorizer): VirtualResource[] {
  const review = async (spec: SubjectAccessReviewSpec, user: UserInfo): Promise<SubjectAccessReviewStatus> => {
    const { outcome, reason, error } = await authorizer.authorize(attributesOf(spec, user))
    const errors = [...(error === undefined ? [] : [error]), ...selectorErrors(spec.resourceAttributes)]
    return {
      allowed: outcome === 'allow',
      ...(outcome === 'deny' ? { denied: true } : {}),
      ...(reason ? { reason } : {}),
      ...(errors.length > 0 ? { evaluationError: errors.join('; ') } : {}),
    }
  }
  const of = (resource: string, create: (object: UnknownObject, context: VirtualContext) => Promise<UnknownObject>): VirtualResource => ({
    resource: { group, version: 'v1', resource },
    subresource: '',
    create,
  })
  const specOf = (object: UnknownObject): SubjectAccessReviewSpec => {
    // The ConditionalAuthorization gate is off, so every decision is unconditional.
    const { authorizationOptions: _, ...spec } = (object['spec'] ?? {}) as SubjectAccessReviewSpec
    return spec
  }
  return [
    of('subjectaccessreviews', async (object) => {
      const spec = specOf(object)
      throwIfInvalid((errors) => {
        validateAttribute(errors, spec)
        validateSubject(errors, spec)
        validateMetadata(errors, object)
      })
      return { ...object, spec, status: await review(spec, subjectOf(spec)) }
    }),
    of('selfsubjectaccessreviews', async (object, { user }) => {
      const spec = specOf(object)
      throwIfInvalid((errors) => {
        validateAttribute(errors, spec)
        validateMetadata(errors, object)
      })
      return { ...object, spec, status: await review(spec, user) }
    }),
    of('localsubjectaccessreviews', async (object, { namespace }) => {
      const spec = specOf(object)
      throwIfInvalid((errors) => {
        validateAttribute(errors, spec)
        validateSubject(errors, spec)
        validateMetadata(errors, object, true)
        validateLocal(errors, spec, namespace)
      })
      return { ...object, spec, status: await review(spec, subjectOf(spec)) }
    }),
    of('selfsubjectrulesreviews', async (object, { user }) => {
      const { namespace } = (object['spec'] ?? {}) as { namespace?: string }
      if (!namespace) throw badRequest('no namespace on request')
      const rules = authorizer.rulesFor?.(user, namespace) ?? { resourceRules: [], nonResourceRules: [], incomplete: true }
      // The response has an empty spec and metadata.
      return Promise.resolve({ kind: object.kind, apiVersion: object.apiVersion, metadata: {}, spec: {}, status: { ...rules } })
    }),
  ]
}

function subjectOf({ user, uid, groups, extra }: SubjectAccessReviewSpec): UserInfo {
  return { name: user ?? '', groups: groups ?? [], ...(uid ? { uid } : {}), ...(extra ? { extra } : {}) }
}

function attributesOf(spec: SubjectAccessReviewSpec, user: UserInfo): Attributes {
  const { resourceAttributes: of, nonResourceAttributes } = spec
  if (!of) return { user, verb: nonResourceAttributes?.verb ?? '', path: nonResourceAttributes?.path ?? '' }
  return {
    user,
    verb: of.verb ?? '',
    resource: {
      group: of.group ?? '',
      version: of.version || '*',
      resource: of.resource ?? '',
      subresource: of.subresource ?? '',
      namespace: of.namespace ?? '',
      name: of.name ?? '',
      ...selectorsOf(of),
    },
  }
}

/** Converts the selectors to strings. */
function selectorsOf({ fieldSelector, labelSelector }: ResourceAttributes) {
  const field = fieldSelector && fieldSelectorText(fieldSelector)
  const label = labelSelector && labelSelectorText(labelSelector)
  return { ...(field?.text ? { fieldSelector: field.text } : {}), ...(label?.text ? { labelSelector: label.text } : {}) }
}

/** Returns an evaluation error for each selector that was fully or partly ignored. Ignoring one can only broaden the request. */
function selectorErrors({ fieldSelector, labelSelector }: ResourceAttributes = {}): string[] {
  const error = (name: string, read: SelectorText | undefined) =>
    read && !read.isWhole ? [`spec.resourceAttributes.${name} ${read.text === '' ? '' : 'partially '}ignored due to parse error`] : []
  return [
    ...error('fieldSelector', fieldSelector && fieldSelectorText(fieldSelector)),
    ...error('labelSelector', labelSelector && labelSelectorText(labelSelector)),
  ]
}

/** Throws if validation finds errors. As upstream, the error has no kind or name. */
function throwIfInvalid(validate: (errors: FieldErrors) => void): void {
  const errors = new FieldErrors()
  validate(errors)
  if (errors.count === 0) return
  const { status } = invalid({ group, kind: '' }, '', errors.list)
  const { kind: _, name: __, ...details } = status.details ?? {}
  throw new StatusError({ ...status, details })
}

/** A review must have empty metadata, except for the namespace of a local review. */
function validateMetadata(errors: FieldErrors, { metadata }: UnknownObject, inNamespace = false): void {
  const { managedFields: _, namespace, ...rest } = metadata
  const others = Object.values({ ...rest, ...(inNamespace ? {} : { namespace }) }).some((value) => value !== undefined)
  if (others) errors.invalid('metadata', metadata, inNamespace ? 'must be empty except for namespace' : 'must be empty')
}

function validateSubject(errors: FieldErrors, { user, groups }: SubjectAccessReviewSpec): void {
  if (!user && !groups?.length) errors.invalid('spec.user', user ?? '', 'at least one of user or group must be specified')
}

function validateAttribute(errors: FieldErrors, { resourceAttributes, nonResourceAttributes }: SubjectAccessReviewSpec): void {
  const path = 'spec.resourceAttributes'
  const members = '`resourceAttributes`, `nonResourceAttributes`'
  if (!resourceAttributes && !nonResourceAttributes) errors.invalid('spec', '', `must specify one of: ${members}`)
  if (resourceAttributes && nonResourceAttributes)
    errors.invalid('spec', '{resourceAttributes, nonResourceAttributes}', `must specify exactly one of: ${members}`)
  const { fieldSelector, labelSelector } = resourceAttributes ?? {}
  validateSelector(
    errors,
    `${path}.fieldSelector`,
    fieldSelector,
    (at, { key }) => key || errors.required(`${at}.key`, 'must be specified'),
  )
  validateSelector(errors, `${path}.labelSelector`, labelSelector, (at, requirement) => validateLabelRequirement(errors, at, requirement))
}

type SelectorAttributes = FieldSelectorAttributes | LabelSelectorAttributes
type Requirement = NonNullable<SelectorAttributes['requirements']>[number]

/** Validates a selector. Unknown operators are allowed for forward compatibility (KEP-4601). */
function validateSelector(
  errors: FieldErrors,
  path: string,
  selector: SelectorAttributes | undefined,
  validate: (path: string, requirement: Requirement) => unknown,
): void {
  if (!selector) return
  const { rawSelector, requirements = [] } = selector
  if (rawSelector && requirements.length > 0)
    errors.invalid(`${path}.rawSelector`, rawSelector, 'may not specified at the same time as requirements')
  if (!rawSelector && requirements.length === 0)
    errors.required(`${path}.requirements`, `when ${path} is specified, requirements or rawSelector is required`)
  for (const [i, requirement] of requirements.entries()) {
    validateOperator(errors, `${path}.requirements[${i}]`, requirement)
    validate(`${path}.requirements[${i}]`, requirement)
  }
}

function validateLocal(
  errors: FieldErrors,
  { resourceAttributes, nonResourceAttributes }: SubjectAccessReviewSpec,
  namespace: string,
): void {
  if (resourceAttributes && resourceAttributes.namespace !== namespace)
    errors.invalid('spec.resourceAttributes.namespace', resourceAttributes.namespace ?? '', 'must match metadata.namespace')
  if (nonResourceAttributes) errors.invalid('spec.nonResourceAttributes', nonResourceAttributes, 'disallowed on this kind of request')
}
