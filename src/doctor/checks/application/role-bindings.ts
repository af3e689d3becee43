import { isPodActive } from '../../../api/pods/pod-state.js'
import { ageMs, startMs } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { accountOf, permissionsSubject, type Subject, subjectText } from '../../objects/subject.js'
import { grouped, podsText } from '../../objects/workloads.js'
import { concluded } from '../../findings/conclusion.js'
import { danglingRole, type Gap, type Policy, readPolicy, subjectAdvice } from './access-gap.js'

/** Finds broken bindings from the objects alone, for applications that do not log their denials. Unused bindings are harmless. */
export const roleBindings: Check = {
  id: 'role-bindings',
  area: 'application',
  title: 'bindings that grant a running pod nothing because their role or subject does not exist',
  explanation: {
    reads: 'Pods, ServiceAccounts, roles and bindings.',
    manually: 'Check that the role and the subjects of each binding exist in the right namespace.',
    commands: ['kubectl get rolebindings,roles,serviceaccounts -n NAMESPACE -o wide'],
  },
  async run(cluster) {
    const pods = cluster.pods.filter((pod) => isPodActive(pod) && accountOf(pod).name !== 'default' && ageMs(cluster.nowMs, pod) > startMs)
    if (pods.length === 0) return []
    const policy = await readPolicy(cluster)
    return grouped(pods, (pod) => subjectText(accountOf(pod))).flatMap((group): Finding | [] => {
      const account = accountOf(group[0])
      const gap = brokenGrant(account, policy)
      if (!gap) return []
      return {
        ...concluded(`${subjectText(account)} has no permissions of its own`, gap),
        about: [account],
        because: group.map(permissionsSubject),
        evidence: [`${podsText(group)}: uses this ServiceAccount`],
        confidence: 'likely',
        isRisk: true,
      }
    })
  },
}

function brokenGrant(account: Subject, { grants, accounts }: Policy): Gap | undefined {
  const isNamesake = ({ kind, name }: Subject) => kind === account.kind && name === account.name
  const named = grants.filter(({ subjects }) => subjects.some(isNamesake))
  const own = named.filter(({ subjects }) => subjects.some((each) => isNamesake(each) && each.namespace === account.namespace))
  if (own[0]) return own.some(({ rules }) => rules) ? undefined : danglingRole(own[0])
  for (const { binding, subjects } of named.filter((grant) => [account.namespace, ''].includes(grant.binding.namespace))) {
    const index = subjects.findIndex(isNamesake)
    const namespace = subjects[index]?.namespace ?? ''
    if (!accounts.has(subjectText({ ...account, namespace })))
      return {
        why: `${subjectText(binding)} names it in namespace ${namespace}, where it does not exist`,
        ...subjectAdvice(binding, index, { ...account, namespace }, account),
      }
  }
  return undefined
}
