import type { PolicyRule } from '../../../../api/types/rbac-v1.js'
import { describeRules, uncovered } from '../../../../apiserver/authz/rbac/covers.js'
import { sh } from '../../../../base/shell-word.js'
import { resources } from '../../../../client/resources.js'
import type { Check, Finding } from '../../../findings/check.js'
import { unlessUnknown } from '../../../findings/partly-checked.js'
import { subjectText } from '../../../objects/subject.js'
import { gapOf, type Policy, readPolicy } from '../../application/access-gap.js'
import { predates, watch } from '../../control-plane/component-permissions.js'
import { named } from '../../../objects/lookups.js'
import { type Addon, addonsAmong, affectedBy, needsAddons, productOf } from './addons.js'
import { restartCommand } from './repairs.js'

interface Needs {
  /** The ClusterRole that installers bind. */
  readonly role: string
  readonly rules: readonly PolicyRule[]
}

function needsOf(addon: Addon): Needs | undefined {
  // Skip an add-on without a ServiceAccount of its own, which authenticates with a file on the host.
  if (!addon.spec.serviceAccountName) return undefined
  // Earlier releases watch Endpoints, and their roles do not allow more.
  const isOld = predates(addon.container.image, addon.role === 'dns' ? '1.8.1' : '1.19')
  const endpoints = isOld ? watch('', 'endpoints') : watch('discovery.k8s.io', 'endpointslices')
  if (addon.role === 'dns') return { role: 'system:coredns', rules: [watch('', 'services', 'namespaces'), endpoints] }
  if (addon.role === 'proxy') return { role: 'system:node-proxier', rules: [watch('', 'services', ...(isOld ? [] : ['nodes'])), endpoints] }
  if (productOf(addon) !== 'quorate') return undefined
  return {
    role: 'system:quorate-network',
    rules: [watch('', 'nodes', 'pods', 'namespaces'), watch('networking.k8s.io', 'networkpolicies')],
  }
}

/** An add-on that has lost a permission stays ready and serves stale data until it restarts, so this check reads RBAC, not logs. */
export const addonPermissions: Check = {
  id: 'addon-permissions',
  area: 'network',
  title: 'CoreDNS, kube-proxy or the pod network without its ServiceAccount or RBAC permissions',
  explanation: {
    reads: 'The pods of the network add-ons, ServiceAccounts, roles and bindings.',
    manually: "List the permissions of the add-on's ServiceAccount.",
    commands: ['kubectl auth can-i --list --as=system:serviceaccount:kube-system:NAME'],
  },
  async run(cluster) {
    const { deployments, daemonSets } = cluster.known
    const addons = addonsAmong(cluster, cluster.known)
    if (addons.length === 0 || !cluster.nodes.some(needsAddons)) return unlessUnknown([], { deployments, daemonSets })
    const [policy, roles] = await Promise.all([readPolicy(cluster), cluster.list(resources.clusterRoles)])
    // Without any default role, the cluster does not use RBAC, or an export has only the roles of an application.
    if (policy.grants.length === 0 || !roles.some(({ metadata }) => metadata.name?.startsWith('system:'))) return []
    const findings = addons.flatMap((addon) => {
      const needs = needsOf(addon)
      return (needs && missingAccess(addon, needs, policy, named(roles, needs.role)?.rules ?? [])) ?? []
    })
    return unlessUnknown(findings, { deployments, daemonSets })
  },
}

function missingAccess(addon: Addon, needs: Needs, policy: Policy, roleRules: readonly PolicyRule[]): Finding | undefined {
  const account = { kind: 'ServiceAccount', namespace: addon.subject.namespace, name: addon.spec.serviceAccountName ?? '' }
  const about = [account, ...affectedBy(addon)]
  if (!policy.accounts.has(subjectText(account)))
    return {
      cause: `${subjectText(addon.subject)} runs as ${subjectText(account)}, which does not exist`,
      about,
      evidence: ['the tokens of running pods are invalid, and new pods cannot be created'],
      remedy: 'Create the ServiceAccount, and restart the pods.',
      commands: [sh`kubectl create serviceaccount ${account.name} -n ${account.namespace}`, restartCommand(addon)],
    }
  const [denied] = uncovered([], needs.rules).flatMap(
    ({ verbs: [verb = ''], resources: [resource = ''] = [], apiGroups: [group = ''] = [] }) => {
      const gap = gapOf({ account, verb, resource, group, namespace: '', objectName: '' }, policy)
      return gap ? [{ request: `${verb} ${resource}`, why: gap.why }] : []
    },
  )
  if (!denied) return undefined
  const isBound = policy.grants.some(
    ({ binding, role, subjects }) =>
      binding.kind === 'ClusterRoleBinding' && role.name === needs.role && subjects.map(subjectText).includes(subjectText(account)),
  )
  const holder = `${account.namespace}:${account.name}`
  const rules = [...roleRules, ...needs.rules.filter((rule) => uncovered(roleRules, [rule]).length > 0)]
  const role = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name: needs.role }, rules }
  return {
    cause: `${subjectText(account)} of ${subjectText(addon.subject)} cannot ${denied.request}: ${isBound ? denied.why : `no ClusterRoleBinding binds it to ClusterRole ${needs.role}`}`,
    about,
    evidence: [`it needs ${describeRules(needs.rules).replaceAll('\n', ', ')}`],
    remedy: `Grant the permissions through ClusterRole ${needs.role}, and restart the pods.`,
    commands: [
      ...(rules.length > roleRules.length ? [sh`echo ${JSON.stringify(role)} | kubectl auth reconcile -f -`] : []),
      ...(isBound ? [] : [sh`kubectl create clusterrolebinding ${holder} --clusterrole=${needs.role} --serviceaccount=${holder}`]),
      restartCommand(addon),
    ],
  }
}
