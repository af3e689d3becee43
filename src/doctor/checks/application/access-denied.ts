import type { RoleBinding } from '../../../api/types/rbac-v1.js'
import type { Check, Finding } from '../../check.js'
import type { ClusterView } from '../../cluster-view.js'
import { readObject } from '../../read-object.js'
import { subjectOf, subjectText } from '../../subject.js'
import { podsText } from '../../workloads.js'
import { unlessForbidden } from '../workload/unless-forbidden.js'
import { type Denial, denialsIn, permissionsSubject } from './access-denial.js'
import { gapOf, readPolicy } from './access-gap.js'
import { currentLines, type WorkloadLog, workloadLogs } from './workload-logs.js'

/** A denial counts as current only if it is within this many lines of the end of the log. */
const recentLines = 10

/** Finds denials in logs that the current RBAC objects would repeat. Controllers stay ready while they are denied, so ready pods count too. */
export const accessDenied: Check = {
  id: 'access-denied',
  area: 'application',
  title: 'pods whose ServiceAccount is denied a request by RBAC',
  explanation: {
    reads: 'Pods, their logs, ServiceAccounts, roles and bindings.',
    manually: "Find the forbidden request in the log, and list the permissions of the pod's ServiceAccount.",
    commands: ['kubectl auth can-i --list -n NAMESPACE --as=system:serviceaccount:NAMESPACE:NAME'],
  },
  async run(cluster) {
    const logs = (await workloadLogs(cluster)).map(async (each) => ({ ...each, denials: await denialsOf(cluster, each) }))
    const denied = (await Promise.all(logs)).filter(({ denials }) => denials.length > 0)
    if (denied.length === 0) return []
    const policy = await readPolicy(cluster)
    return denied.flatMap(({ pods, owner, denials, isReady }): Finding[] => {
      for (const denial of denials) {
        const gap = gapOf(denial, policy)
        // A ready pod that is denied once, with no similar rule or binding, may only be testing for an optional feature.
        if (!gap || (isReady && gap.hasNoNearMatch && denials.length === 1)) continue
        const finding: Finding = {
          cause: `${subjectText(denial.account)} cannot ${requestText(denial)}: ${gap.why}`,
          about: pods.flatMap((pod) => [subjectOf('Pod', pod), permissionsSubject(pod)]),
          because: [denial.account],
          evidence: [`${podsText(pods)} of ${owner}: the log shows that the request is forbidden`],
          remedy: gap.remedy,
          commands: gap.commands,
          ...(isReady ? {} : { isLatent: true }),
          // A view of one namespace lacks the RoleBindings of the others.
          confidence: isReady || (denial.namespace && denial.namespace !== pods[0].metadata.namespace) ? 'likely' : 'certain',
        }
        return [finding]
      }
      return []
    })
  },
}

async function denialsOf(cluster: ClusterView, workload: WorkloadLog): Promise<readonly Denial[]> {
  const denials = denialsIn(currentLines(workload, recentLines))
  if (!workload.isReady) return denials
  const isLocal = ({ namespace }: Denial) => namespace === '' || namespace === workload.pods[0].metadata.namespace
  const isCurrent = await Promise.all(denials.map(async (denial) => isLocal(denial) || isUnbound(cluster, denial)))
  return denials.filter((_, index) => isCurrent[index])
}

/** A view of one namespace lacks the RoleBindings that may have granted a request in another since, so they are read here. */
async function isUnbound(cluster: ClusterView, { namespace, account }: Denial): Promise<boolean> {
  const path = `/apis/rbac.authorization.k8s.io/v1/namespaces/${encodeURIComponent(namespace)}/rolebindings`
  const bindings = await unlessForbidden(readObject<{ readonly items?: readonly RoleBinding[] }>(cluster, path))
  const subjects = bindings?.items?.flatMap((binding) => binding.subjects ?? [])
  return subjects?.every(({ name }) => name !== account.name && !/^system:(?:serviceaccount|authenticated)/.test(name)) ?? false
}

function requestText({ verb, resource, group, namespace }: Denial): string {
  return `${verb} ${resource}${group ? ` in API group ${group}` : ''} ${namespace ? `in namespace ${namespace}` : 'at the cluster scope'}`
}
