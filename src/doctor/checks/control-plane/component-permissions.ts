/** Finds control plane components that have lost their default RBAC permissions. It tests only the essential ones. */
import type { Pod } from '../../../api/types/core-v1.js'
import type { ClusterRole, ClusterRoleBinding, PolicyRule } from '../../../api/types/rbac-v1.js'
import { uncovered } from '../../../apiserver/authz/rbac/covers.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../findings/check.js'
import { controllerManagerSubjects, schedulerSubjects, subjectOf } from '../../objects/subject.js'
import { flagsOf, staticPods } from './components.js'

interface Need {
  readonly component: 'kube-scheduler' | 'kube-controller-manager'
  /** The ServiceAccount in kube-system that one controller uses. Absent for the component's own user. */
  readonly account?: string
  /** The name of the default ClusterRole and of its ClusterRoleBinding. */
  readonly role: string
  readonly rules: readonly PolicyRule[]
  /** The first release that needs the rules by default (the feature gates VolumeScheduling and EndpointSliceProxying). */
  readonly since?: string
}

export const watch = (group: string, ...names: string[]): PolicyRule => ({ apiGroups: [group], resources: names, verbs: ['list', 'watch'] })
const create = (group: string, name: string): PolicyRule => ({ apiGroups: [group], resources: [name], verbs: ['create'] })
const controller = (account: string, rule: PolicyRule): Need => ({
  component: 'kube-controller-manager',
  account,
  role: `system:controller:${account}`,
  rules: [rule],
})

const needs: readonly Need[] = [
  { component: 'kube-scheduler', role: 'system:kube-scheduler', rules: [watch('', 'pods', 'nodes'), create('', 'pods/binding')] },
  { component: 'kube-scheduler', role: 'system:volume-scheduler', rules: [watch('storage.k8s.io', 'storageclasses')], since: '1.10' },
  { component: 'kube-controller-manager', role: 'system:kube-controller-manager', rules: [watch('', 'pods', 'nodes')] },
  controller('deployment-controller', create('apps', 'replicasets')),
  { ...controller('endpointslice-controller', create('discovery.k8s.io', 'endpointslices')), since: '1.19' },
  controller('cronjob-controller', create('batch', 'jobs')),
  ...['replicaset', 'statefulset', 'daemon-set', 'job'].map((name) => controller(`${name}-controller`, create('', 'pods'))),
]

/** A component without its permissions stays ready and can keep its Lease, so this check reads RBAC. */
export const componentPermissions: Check = {
  id: 'component-permissions',
  area: 'control-plane',
  title: 'a scheduler or controller manager without its default RBAC permissions',
  explanation: {
    reads: 'ClusterRoles, ClusterRoleBindings and the mirror pods of the control plane.',
    manually: 'Check that the scheduler and the controller manager still have their default bindings.',
    commands: ['kubectl auth can-i list pods -A --as system:kube-scheduler', 'kubectl get clusterrolebindings'],
  },
  async run(cluster) {
    const hasFlag = (component: string, name: string, value: RegExp): boolean =>
      staticPods(cluster, component).some((pod) => value.test(flagsOf(pod).get(name) ?? ''))
    // Skip clusters with another authorizer, because it could allow the requests.
    if (!hasFlag('kube-apiserver', 'authorization-mode', /^(Node,RBAC|RBAC,Node|RBAC)$/)) return []
    const [bindings, roles] = await Promise.all([cluster.list(resources.clusterRoleBindings), cluster.list(resources.clusterRoles)])
    // Skip an export that has only the RBAC objects of an application, which say nothing about the default ones.
    if (![bindings, roles].every((list) => list.some(({ metadata }) => metadata.name?.startsWith('system:')))) return []
    const usesAccounts = hasFlag('kube-controller-manager', 'use-service-account-credentials', /^true$/)
    return needs.flatMap((need) => {
      const instances = staticPods(cluster, need.component).filter(({ spec }) => !predates(spec?.containers[0]?.image, need.since))
      return instances.length > 0 && (usesAccounts || !need.account) ? (denial(need, instances, bindings, roles) ?? []) : []
    })
  },
}

/** Returns whether the tag of an upstream image is a release before `version`. */
export function predates(image = '', version = '0'): boolean {
  const [, release] = /^(?!quorate\/).*:v?(\d+\.\d+\.\d+)/.exec(image) ?? []
  return release !== undefined && release.localeCompare(version, 'en', { numeric: true }) < 0
}

function appliesTo({ subjects = [] }: ClusterRoleBinding, { component, account }: Need): boolean {
  const user = account ? `system:serviceaccount:kube-system:${account}` : `system:${component}`
  const groups = ['system:authenticated', ...(account ? ['system:serviceaccounts', 'system:serviceaccounts:kube-system'] : [])]
  return subjects.some(({ kind, name, namespace }) =>
    kind === 'Group' ? groups.includes(name) : user === (kind === 'User' ? name : `system:serviceaccount:${namespace}:${name}`),
  )
}

function denial(
  need: Need,
  pods: readonly Pod[],
  bindings: readonly ClusterRoleBinding[],
  roles: readonly ClusterRole[],
): Finding | undefined {
  const { component, account, role } = need
  const bound = new Set(bindings.filter((binding) => appliesTo(binding, need)).map(({ roleRef }) => roleRef.name))
  const granted = roles.flatMap(({ metadata, rules = [] }) => (bound.has(metadata.name ?? '') ? rules : []))
  const [missing] = uncovered(granted, need.rules)
  if (!missing) return undefined
  const hasRole = roles.some(({ metadata }) => metadata.name === role)
  const hasBinding = bindings.some(({ metadata }) => metadata.name === role)
  const identity = account ? `ServiceAccount kube-system/${account}` : `user system:${component}`
  const why = bound.has(role)
    ? `ClusterRole ${role} ${hasRole ? 'lacks that permission' : 'does not exist'}`
    : `ClusterRoleBinding ${role} ${hasBinding ? 'no longer grants it the role' : 'does not exist'}`
  const holder = account ? sh`--serviceaccount=kube-system:${account}` : sh`--user=system:${component}`
  const isUnbound = hasRole && !hasBinding
  const subjects = component === 'kube-scheduler' ? schedulerSubjects : controllerManagerSubjects
  return {
    cause: `${component} cannot ${missing.verbs[0]} ${missing.resources?.[0]}: ${why}`,
    about: [...subjects, ...pods.map((pod) => subjectOf('Pod', pod))],
    evidence: [`no ClusterRoleBinding grants this permission to ${identity}`],
    remedy: isUnbound
      ? 'Create the binding again.'
      : 'Restart kube-apiserver. It restores default roles and bindings, unless they have the annotation rbac.authorization.kubernetes.io/autoupdate: "false".',
    commands: isUnbound ? [sh`kubectl create clusterrolebinding ${role} --clusterrole=${role} ` + holder] : [],
    confidence: 'likely',
    symptom: 'setting',
    isClusterWide: true,
  }
}
