/** FlowSchemas and PriorityLevelConfigurations (flowcontrol.apiserver.k8s.io/v1, KEP-1040). */
import { repeatedIndexes } from '../../lists.js'
import type {
  FlowSchema,
  FlowSchemaSpec,
  LimitedPriorityLevelConfiguration,
  PolicyRulesWithSubjects,
  PriorityLevelConfiguration,
  PriorityLevelConfigurationSpec,
  Subject,
} from '../../types/flowcontrol-v1.js'
import { sameJson } from '../../same-json.js'
import type { FieldErrors } from '../field-errors.js'
import { type KindRules, sameRules } from '../kind-rules.js'
import { mustBeLabel, mustBeSubdomain } from '../names.js'

const distinguishers = new Set(['ByNamespace', 'ByUser'])
const subjectKinds = new Set(['Group', 'ServiceAccount', 'User'])
const verbs = new Set(['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'proxy', 'update', 'watch'])
const precedenceMax = 10_000
const queuesMax = 10_000_000
/** The maximum number of hash bits that shuffle sharding may need. */
const entropyBitsMax = 60

function allUsers(): Subject[] {
  return ['system:unauthenticated', 'system:authenticated'].map((name) => ({ kind: 'Group', group: { name } }))
}
const everything: PolicyRulesWithSubjects = {
  subjects: allUsers(),
  resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'], clusterScope: true, namespaces: ['*'] }],
  nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['*'] }],
}
/** The mandatory objects, whose specs are fixed. */
const mandatorySchemas: Readonly<Record<string, FlowSchemaSpec>> = {
  exempt: {
    priorityLevelConfiguration: { name: 'exempt' },
    matchingPrecedence: 1,
    rules: [{ ...everything, subjects: [{ kind: 'Group', group: { name: 'system:masters' } }] }],
  },
  'catch-all': {
    priorityLevelConfiguration: { name: 'catch-all' },
    matchingPrecedence: precedenceMax,
    distinguisherMethod: { type: 'ByUser' },
    rules: [everything],
  },
}
const catchAllLevel: PriorityLevelConfigurationSpec = {
  type: 'Limited',
  limited: { nominalConcurrencyShares: 5, limitResponse: { type: 'Reject' }, lendablePercent: 0 },
}

function validateSchema(errors: FieldErrors, { metadata, spec }: FlowSchema): void {
  const name = metadata.name ?? ''
  const { priorityLevelConfiguration, matchingPrecedence = 0, distinguisherMethod, rules } = spec ?? {}
  const mandatory = Object.hasOwn(mandatorySchemas, name) ? mandatorySchemas[name] : undefined
  if (mandatory && !sameJson(spec, mandatory)) errors.invalid('spec', spec, `spec of '${name}' must equal the fixed value`)
  if (matchingPrecedence <= 0) errors.invalid('spec.matchingPrecedence', matchingPrecedence, 'must be a positive value')
  else if (matchingPrecedence > precedenceMax)
    errors.invalid('spec.matchingPrecedence', matchingPrecedence, `must not be greater than ${precedenceMax}`)
  else if (matchingPrecedence === 1 && name !== 'exempt')
    errors.invalid('spec.matchingPrecedence', matchingPrecedence, "only the schema named 'exempt' may have matchingPrecedence 1")
  if (distinguisherMethod && !distinguishers.has(distinguisherMethod.type))
    errors.notSupported('spec.distinguisherMethod.type', distinguisherMethod.type, distinguishers)
  if (priorityLevelConfiguration?.name) mustBeSubdomain(errors, 'spec.priorityLevelConfiguration.name', priorityLevelConfiguration.name)
  else errors.required('spec.priorityLevelConfiguration.name', 'must reference a priority level')
  for (const [i, rule] of (rules ?? []).entries()) validateRule(errors, `spec.rules[${i}]`, rule)
}

function validateRule(
  errors: FieldErrors,
  path: string,
  { subjects, resourceRules = [], nonResourceRules = [] }: PolicyRulesWithSubjects,
): void {
  if (!subjects?.length) errors.required(`${path}.subjects`, 'subjects must contain at least one value')
  for (const [i, subject] of (subjects ?? []).entries()) validateSubject(errors, `${path}.subjects[${i}]`, subject)
  if (resourceRules.length === 0 && nonResourceRules.length === 0)
    errors.required(path, 'at least one of resourceRules and nonResourceRules has to be non-empty')
  for (const [i, rule] of resourceRules.entries()) {
    const at = `${path}.resourceRules[${i}]`
    validateVerbs(errors, `${at}.verbs`, rule.verbs)
    validateList(errors, `${at}.apiGroups`, rule.apiGroups, 'resource rules must supply at least one api group', 'api groups')
    validateList(errors, `${at}.resources`, rule.resources, 'resource rules must supply at least one resource', 'resources')
    if (!rule.namespaces?.length) {
      if (!rule.clusterScope)
        errors.required(`${at}.namespaces`, 'resource rules that are not cluster scoped must supply at least one namespace')
    } else if (!rule.namespaces.includes('*'))
      for (const [j, namespace] of rule.namespaces.entries()) mustBeLabel(errors, `${at}.namespaces[${j}]`, namespace)
    else if (rule.namespaces.length > 1)
      errors.invalid(`${at}.namespaces`, rule.namespaces, "if '*' is present, must not specify other namespaces")
  }
  for (const [i, rule] of nonResourceRules.entries()) {
    const at = `${path}.nonResourceRules[${i}]`
    const urls = rule.nonResourceURLs
    validateVerbs(errors, `${at}.verbs`, rule.verbs)
    validateList(errors, `${at}.nonResourceURLs`, urls, 'nonResourceURLs must contain at least one value', 'non-resource URLs')
    if (urls?.includes('*')) continue
    for (const [j, url] of (urls ?? []).entries()) {
      const error = urlError(url)
      if (error) errors.invalid(`${at}.nonResourceURLs[${j}]`, url, error)
    }
  }
}

/** Requires a non-empty list in which '*' can appear only alone. */
function validateList(errors: FieldErrors, path: string, list: readonly string[] | undefined, whenNone: string, others: string): void {
  if (!list?.length) errors.required(path, whenNone)
  else if (list.length > 1 && list.includes('*')) errors.invalid(path, list, `if '*' is present, must not specify other ${others}`)
}

function validateVerbs(errors: FieldErrors, path: string, list: readonly string[] | undefined): void {
  validateList(errors, path, list, 'verbs must contain at least one value', 'verbs')
  if (list && !list.includes('*') && list.some((verb) => !verbs.has(verb))) errors.notSupported(path, list, verbs)
}

function urlError(url: string): string | undefined {
  if (url === '') return 'must not be empty'
  if (!url.startsWith('/')) return 'must start with slash'
  if (url.includes(' ')) return 'must not contain white-space'
  if (url.includes('//')) return 'must not contain double slash'
  return /\*./.test(url) || /[^/]\*$/.test(url) ? 'wildcard can only do suffix matching' : undefined
}

function validateSubject(errors: FieldErrors, path: string, { kind, user, group, serviceAccount }: Subject): void {
  if (!subjectKinds.has(kind)) return errors.notSupported(`${path}.kind`, kind, subjectKinds)
  const given = { Group: group, User: user, ServiceAccount: serviceAccount }
  const names = { Group: 'group', User: 'user', ServiceAccount: 'serviceAccount' } as const
  for (const each of ['Group', 'User', 'ServiceAccount'] as const) {
    if (each === kind && !given[each])
      errors.required(`${path}.${names[each]}`, `${names[each]} is required when subject kind is '${each}'`)
    if (each !== kind && given[each])
      errors.forbidden(`${path}.${names[each]}`, `${names[each]} is forbidden when subject kind is not '${each}'`)
  }
  if (kind === 'User' && user) errors.text(`${path}.user.name`, user.name)
  if (kind === 'Group' && group) errors.text(`${path}.group.name`, group.name)
  if (kind !== 'ServiceAccount' || !serviceAccount) return
  const { name, namespace } = serviceAccount
  if (!name) errors.required(`${path}.serviceAccount.name`)
  else if (name !== '*') mustBeSubdomain(errors, `${path}.serviceAccount.name`, name)
  if (namespace) mustBeLabel(errors, `${path}.serviceAccount.namespace`, namespace)
  else errors.required(`${path}.serviceAccount.namespace`, 'must specify namespace for service account')
}

function validateConditions(errors: FieldErrors, { status }: FlowSchema | PriorityLevelConfiguration): void {
  const types = (status?.conditions ?? []).map(({ type = '' }) => type)
  const repeated = repeatedIndexes(types)
  for (const [i, type] of types.entries()) {
    if (repeated.has(i)) errors.duplicate(`status.conditions[${i}].type`, type)
    if (type === '') errors.required(`status.conditions[${i}].type`)
  }
}

export const flowSchemaRules: KindRules<FlowSchema> = { ...sameRules(validateSchema), status: validateConditions }

function validateLevel(errors: FieldErrors, { metadata, spec }: PriorityLevelConfiguration): void {
  const name = metadata.name ?? ''
  const { type, limited, exempt } = spec ?? { type: '' }
  if (name === 'catch-all' && !sameJson(spec, catchAllLevel)) errors.invalid('spec', spec, "spec of 'catch-all' must equal the fixed value")
  // In the exempt priority level, only spec.exempt may change.
  if (name === 'exempt' && (type !== 'Exempt' || limited))
    errors.invalid('spec', spec, "spec of 'exempt' except the 'spec.exempt' field must equal the fixed value")
  if ((name === 'exempt') !== (type === 'Exempt')) errors.invalid('spec.type', type, "must be 'Exempt' if and only if `name` is 'exempt'")
  if (limited && type !== 'Limited') errors.forbidden('spec.limited', 'must be nil if the type is not Limited')
  if (exempt && type !== 'Exempt') errors.forbidden('spec.exempt', 'must be nil if the type is Limited')
  if (type === 'Exempt') {
    errors.nonNegative('spec.exempt.nominalConcurrencyShares', exempt?.nominalConcurrencyShares)
    errors.between('spec.exempt.lendablePercent', exempt?.lendablePercent, 0, 100)
  } else if (type === 'Limited') {
    if (limited) validateLimited(errors, 'spec.limited', limited)
    else errors.required('spec.limited', 'must not be empty when type is Limited')
  } else errors.word('spec.type', type, new Set(['Exempt', 'Limited']))
}

function validateLimited(errors: FieldErrors, path: string, limited: LimitedPriorityLevelConfiguration): void {
  const { nominalConcurrencyShares, limitResponse, lendablePercent, borrowingLimitPercent } = limited
  errors.nonNegative(`${path}.nominalConcurrencyShares`, nominalConcurrencyShares)
  const at = `${path}.limitResponse`
  const queuing = limitResponse?.queuing
  errors.word(`${at}.type`, limitResponse?.type, new Set(['Queue', 'Reject']))
  if (limitResponse?.type !== 'Queue') {
    if (queuing) errors.forbidden(`${at}.queuing`, 'must be nil if limited.limitResponse.type is not Limited')
  } else if (!queuing) errors.required(`${at}.queuing`, 'must not be empty if limited.limitResponse.type is Limited')
  else {
    const { queueLengthLimit = 0, queues = 0, handSize = 0 } = queuing
    for (const [member, value] of Object.entries({ queueLengthLimit, queues, handSize }))
      if (value <= 0) errors.invalid(`${at}.queuing.${member}`, value, 'must be positive')
    if (queues > queuesMax) errors.invalid(`${at}.queuing.queues`, queues, `must not be greater than ${queuesMax}`)
    if (handSize > queues) errors.invalid(`${at}.queuing.handSize`, handSize, 'should not be greater than queues')
    else if (entropyBits(queues, handSize) > entropyBitsMax)
      errors.invalid(
        `${at}.queuing.handSize`,
        handSize,
        `required entropy bits of deckSize ${queues} and handSize ${handSize} should not be greater than ${entropyBitsMax}`,
      )
  }
  errors.between(`${path}.lendablePercent`, lendablePercent, 0, 100)
  errors.nonNegative(`${path}.borrowingLimitPercent`, borrowingLimitPercent)
}

/** Returns the number of hash bits that shuffle sharding needs to deal one hand. */
function entropyBits(deck: number, hand: number): number {
  return Math.ceil(Math.log2(deck) * hand)
}

export const priorityLevelRules: KindRules<PriorityLevelConfiguration> = { ...sameRules(validateLevel), status: validateConditions }
