import type { Check, Finding } from '../../findings/check.js'
import { unresolvedEntries } from '../../logs/digest.js'
import { permissionsSubject, subjectOf, subjectText } from '../../objects/subject.js'
import { podsText } from '../../objects/workloads.js'
import { fullOrBrief } from '../../findings/conclusion.js'
import { type Denial, denialsIn } from '../../logs/access-denial.js'
import { gapOf, readPolicy } from './access-gap.js'
import { isWorking } from './log-verdict.js'
import { linesOf, type WorkloadLog, workloadLogs } from './workload-logs.js'

/** A denial counts as current only if it recurs, or is within this many lines of the end of the log. */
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
    const workloads = (await workloadLogs(cluster)).map((each) => ({ ...each, denials: denialsIn(currentLines(each), each.pods[0]) }))
    const denied = workloads.filter(({ denials }) => denials.length > 0)
    if (denied.length === 0) return []
    const policy = await readPolicy(cluster)
    return denied.flatMap(({ pods, owner, denials, isReady, digests }): Finding[] => {
      for (const denial of denials) {
        const gap = gapOf(denial, policy, owner)
        // Skip a ready pod that is denied once, with no similar rule or binding, because it may only be testing for an optional feature.
        if (!gap || (isReady && gap.hasNoNearMatch && denials.length === 1)) continue
        const start = `${subjectText(denial.account)} cannot`
        const finding: Finding = {
          cause: fullOrBrief(`${start} ${requestText(denial)}: ${gap.why}`, `${start} ${denial.verb} ${denial.resource}: ${gap.why}`),
          summary: `${start} ${requestText(denial)}`,
          about: pods.flatMap((pod) => [subjectOf('Pod', pod), permissionsSubject(pod)]),
          because: [denial.account],
          evidence: [`${podsText(pods)} of ${owner}: the log shows that the request to ${requestText(denial)} is forbidden`],
          remedy: gap.remedy,
          commands: gap.commands,
          ...(isReady ? {} : { isLatent: true }),
          ...(isReady && gap.hasNoNearMatch && isWorking(digests.flatMap(({ entries }) => entries)) ? { isObservation: true } : {}),
          confidence: isReady ? 'likely' : 'certain',
          symptom: 'log',
        }
        return [finding]
      }
      return []
    })
  },
}

function currentLines(workload: WorkloadLog): readonly string[] {
  if (!workload.isReady) return linesOf(workload)
  const last = workload.digests.flatMap((digest) => unresolvedEntries(digest, recentLines))
  return [...new Set([...workload.current, ...last])].map(({ text }) => text)
}

function requestText({ verb, resource, group, namespace }: Denial): string {
  return `${verb} ${resource}${group ? ` in API group ${group}` : ''} ${namespace ? `in namespace ${namespace}` : 'at the cluster scope'}`
}
