/** Finds the binding or rule that comes closest to allowing a denied request. */
import type { ClusterRole, PolicyRule, RoleBinding } from '../../../api/types/rbac-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Advice } from '../../findings/check.js'
import { guard, jsonPatch, type PatchOperation } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { accountOf, type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { named } from '../../objects/lookups.js'
import type { Denial } from '../../logs/access-denial.js'

/** The reason for a denial, and its fix. */
export interface Gap extends Conclusion {
  /** Set if no binding or rule comes close. */
  readonly hasNoNearMatch?: true
}

/** A binding with the rules of its role. */
export interface Grant {
  readonly binding: Subject
  readonly role: Subject
  readonly subjects: readonly Subject[]
  /** Undefined if the role does not exist. */
  readonly rules: readonly PolicyRule[] | undefined
  readonly isBuiltInRole: boolean
  /** The role of the other kind that has the name in roleRef. */
  readonly namesake: Subject | undefined
}

/** The RBAC objects of a cluster. The sets hold the `subjectText` of ServiceAccounts. */
export interface Policy {
  readonly grants: readonly Grant[]
  readonly accounts: ReadonlySet<string>
  readonly accountsInUse: ReadonlySet<string>
}

/** Returns every binding with the rules of its role. */
export async function readPolicy(cluster: Snapshot): Promise<Policy> {
  const [roles, clusterRoles, bindings, clusterBindings, accounts] = await Promise.all([
    cluster.list(resources.roles),
    cluster.list(resources.clusterRoles),
    cluster.list(resources.roleBindings),
    cluster.list(resources.clusterRoleBindings),
    cluster.list(resources.serviceAccounts),
  ])
  const roleAt = ({ kind, name, namespace }: Subject): ClusterRole | undefined =>
    named(kind === 'Role' ? roles : clusterRoles, name, namespace)
  const grantOf = (object: RoleBinding): Grant => {
    const binding = subjectOf(object.metadata.namespace ? 'RoleBinding' : 'ClusterRoleBinding', object)
    const { roleRef, subjects = [] } = object
    const role = { kind: roleRef.kind, name: roleRef.name, namespace: roleRef.kind === 'Role' ? binding.namespace : '' }
    const found = roleAt(role)
    const other = role.namespace ? { ...role, kind: 'ClusterRole', namespace: '' } : { ...role, kind: 'Role', namespace: binding.namespace }
    return {
      binding,
      namesake: roleAt(other) && other,
      role,
      subjects: subjects.map((each) => ({ ...each, namespace: each.kind === 'ServiceAccount' ? each.namespace || binding.namespace : '' })),
      rules: found && (found.rules ?? []),
      isBuiltInRole: found?.metadata.labels?.['kubernetes.io/bootstrapping'] !== undefined,
    }
  }
  return {
    grants: [...bindings, ...clusterBindings].map(grantOf),
    accounts: new Set(accounts.map((account) => subjectText(subjectOf('ServiceAccount', account)))),
    accountsInUse: new Set(cluster.pods.map((pod) => subjectText(accountOf(pod)))),
  }
}

/** Returns why the policy denies the request, or undefined if it allows the request now. */
export function gapOf(denial: Denial, policy: Policy, owner = 'the pod'): Gap | undefined {
  const applies = ({ binding }: Grant) => binding.namespace === '' || binding.namespace === denial.namespace
  const allowing = policy.grants.filter(({ rules }) => rules?.some((rule) => mismatches(rule, denial).length === 0))
  if (allowing.some((grant) => applies(grant) && (namesAccount(grant, denial) || namesGroup(grant, denial)))) return undefined
  const own = policy.grants.filter((grant) => applies(grant) && namesAccount(grant, denial))
  const misplaced = allowing.find((grant) => namesAccount(grant, denial))
  const dangling = own.find(({ rules }) => !rules)
  if (misplaced)
    return {
      why: `${subjectText(misplaced.binding)} grants this only in namespace ${misplaced.binding.namespace}`,
      ...grantAdvice(
        denial,
        `The request needs ${denial.namespace ? `a RoleBinding in namespace ${denial.namespace}` : 'a ClusterRoleBinding'}. `,
      ),
    }
  if (dangling) return danglingRole(dangling)
  const ownRole = own[0]?.role
  return (
    wrongSubject(denial, allowing.filter(applies), policy, owner) ??
    wrongRule(denial, own, policy) ?? {
      why: `no binding grants this permission${ownRole ? `, and the rules of its ${subjectText(ownRole)} do not come close` : ''}`,
      hasNoNearMatch: true,
      ...grantAdvice(denial),
    }
  )
}

/** Describes a binding whose role does not exist. */
export function danglingRole({ binding, role, namesake }: Grant): Gap {
  if (namesake)
    return {
      why: `the roleRef of ${subjectText(binding)} has kind ${role.kind}, but ${role.name} is a ${namesake.kind}`,
      remedy: `Recreate the binding with roleRef.kind ${namesake.kind}. The field cannot be edited.`,
    }
  return {
    why: `${subjectText(binding)} refers to ${subjectText(role)}, which does not exist`,
    remedy: `Create the ${role.kind}, or recreate the binding with the correct roleRef, which cannot be edited.`,
  }
}

/** Returns the advice to replace a subject of a binding with a ServiceAccount. */
export function subjectAdvice(binding: Subject, index: number, old: Subject, { name, namespace }: Subject): Advice {
  const path = `/subjects/${index}`
  // A subject can omit the namespace of its binding.
  const stated = [binding.namespace, ''].includes(old.namespace) ? undefined : old.namespace
  const unchanged = guard(path, { kind: old.kind, name: old.name, namespace: stated })
  return {
    remedy: `Set the subject to kind ServiceAccount, name ${name} and namespace ${namespace}.`,
    commands: [jsonPatch(binding, ...unchanged, { op: 'replace', path, value: { kind: 'ServiceAccount', name, namespace } })],
  }
}

function namesAccount({ subjects }: Grant, { account }: Denial): boolean {
  const user = `User system:serviceaccount:${account.namespace}:${account.name}`
  return subjects.map(subjectText).some((text) => text === user || text === subjectText(account))
}

function namesGroup({ subjects }: Grant, { account }: Denial): boolean {
  const groups = ['system:authenticated', 'system:serviceaccounts', `system:serviceaccounts:${account.namespace}`]
  return subjects.some(({ kind, name }) => kind === 'Group' && groups.includes(name))
}

/** The fields of a rule, starting with the one whose mismatch is most likely to be a mistake. */
const fields = ['resourceNames', 'apiGroups', 'verbs', 'resources'] as const
type Field = (typeof fields)[number]

function requested({ objectName, group, verb, resource }: Denial): Record<Field, string> {
  return { resourceNames: objectName, apiGroups: group, verbs: verb, resources: resource }
}

function mismatches(rule: PolicyRule, denial: Denial): readonly Field[] {
  const wanted = requested(denial)
  return fields.filter((field) => {
    const values = rule[field] ?? []
    if (values.includes(wanted[field])) return false
    if (field === 'resourceNames') return values.length > 0
    return !values.includes('*') && !(field === 'resources' && values.includes(denial.resource.replace(/^.*\//, '*/')))
  })
}

function wrongSubject({ account }: Denial, allowing: readonly Grant[], policy: Policy, owner: string): Gap | undefined {
  const candidates = allowing
    .filter(({ binding }) => !binding.name.startsWith('system:'))
    .flatMap(({ binding, subjects }) => subjects.map((subject, index) => ({ binding, subject, index, text: subjectText(subject) })))
    // Skip a binding for a ServiceAccount that pods use, because it belongs to another application.
    .filter(({ text }) => !policy.accountsInUse.has(text))
  const neighbors = candidates.filter(({ subject }) => subject.namespace === account.namespace)
  const mistyped =
    candidates.find(({ subject, binding }) => subject.name === account.name && (account.name !== 'default' || binding.namespace)) ??
    neighbors.find(({ text }) => !policy.accounts.has(text))
  if (mistyped)
    return {
      why: `${subjectText(mistyped.binding)} grants this to ${mistyped.text} instead`,
      ...subjectAdvice(mistyped.binding, mistyped.index, mistyped.subject, account),
    }
  const [unused] = neighbors
  if (unused)
    return {
      why: `${subjectText(unused.binding)} grants this to ${unused.text}, which is not the serviceAccountName of ${owner}`,
      remedy: sh`Set serviceAccountName: ${unused.subject.name} in the pod template, or add the pod's ServiceAccount to the binding.`,
    }
  const empty = allowing.find(({ binding, subjects }) => binding.namespace === account.namespace && subjects.length === 0)
  if (!empty) return undefined
  return { why: `${subjectText(empty.binding)} would grant this, but has no subjects`, remedy: 'Add the ServiceAccount to its subjects.' }
}

function wrongRule(denial: Denial, own: readonly Grant[], { grants }: Policy): Gap | undefined {
  const isShared = (role: Subject): boolean =>
    grants.filter((each) => subjectText(each.role) === subjectText(role)).flatMap(({ subjects }) => subjects).length > 1
  const rules = own
    .filter(({ isBuiltInRole }) => !isBuiltInRole)
    .flatMap((grant) => (grant.rules ?? []).map((rule, index) => ({ ...grant, rule, index })))
  for (const field of fields) {
    const near = rules.find(({ rule }) => mismatches(rule, denial).join() === field)
    if (!near) continue
    const value = requested(denial)[field]
    const values = field === 'verbs' ? verbsFor(denial).filter((verb) => !near.rule.verbs.includes(verb)) : [value]
    const path = `/rules/${near.index}/${field}`
    const isRemoval = field === 'resourceNames' && !value
    const edit: PatchOperation = isRemoval ? { op: 'remove', path } : { op: 'add', path, value: [...(near.rule[field] ?? []), ...values] }
    const change = isRemoval
      ? 'Remove resourceNames from the rule'
      : `Add ${values.map((each) => `"${each}"`).join(', ')} to ${field} in the rule`
    return {
      why: `the closest rule of ${subjectText(near.role)} (bound by ${subjectText(near.binding)}) has ${field} ${JSON.stringify(near.rule[field] ?? [])}`,
      remedy: `${change}.${isShared(near.role) ? ` That also affects the other subjects that are bound to the ${near.role.kind}.` : ''}`,
      commands: [jsonPatch(near.role, ...guard('/rules', { [near.index]: near.rule }), edit)],
    }
  }
  return undefined
}

/** Returns the verbs to grant. Leader election needs three, although a log shows only the first request that is denied. */
function verbsFor({ verb, resource, group }: Denial): readonly string[] {
  const election = ['get', 'create', 'update']
  return group === 'coordination.k8s.io' && resource === 'leases' && election.includes(verb) ? election : [verb]
}

function grantAdvice(denial: Denial, note = ''): Advice {
  const { account, resource, group, namespace } = denial
  const verbs = verbsFor(denial)
  const name = `${account.name}-${verbs.join('-')}-${resource.replace('/', '-')}`
  const qualified = group ? resource.replace(/^[^/]+/, `$&.${group}`) : resource
  const holder = `${account.namespace}:${account.name}`
  const [role, scope] = namespace ? ['role', sh` -n ${namespace}`] : ['clusterrole', '']
  const commands = [
    sh`kubectl create ${role} ${name}` + scope + sh` --verb=${verbs.join()} --resource=${qualified}`,
    sh`kubectl create ${role}binding ${name}` + scope + sh` --${role}=${name} --serviceaccount=${holder}`,
  ]
  return { remedy: `${note}If the application needs this permission, grant it.`, commands }
}
