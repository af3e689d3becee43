/** Selects the blocked drains and outages that a report shows first. */
import { upgradeSubject } from '../gate/risks.js'
import type { Finding } from './findings.js'

export interface Urgent {
  readonly blocked: readonly Finding[]
  /** The outages that clients would see. If nothing else explains a failure, the results that cause it follow. */
  readonly outages: readonly Finding[]
  /** Sentences about those results. */
  readonly advice: readonly string[]
}

const unexposedAdvice =
  'The source shows no Service, Ingress, webhook or caller for the interrupted workloads, so clients may not notice. To accept them, ' +
  'save them with --write-baseline FILE, and pass that file with --baseline. --fail-on down tolerates every interruption.'

const unfixedAdvice = 'To accept a risk that you cannot fix, save it with --write-baseline, and pass --baseline.'

export function urgentOf(findings: readonly Finding[]): Urgent {
  const open = findings.filter(({ status }) => status !== 'accepted')
  const failing = open.filter(({ status, topic }) => status === 'new' && topic !== 'omitted')
  const causes = failing.every(({ topic }) => topic === 'other') ? failing : []
  const blocked = open.filter(({ topic }) => topic === 'blocked')
  // The summary of an upgrade already says where it stops.
  const withReasons = blocked.filter(({ risks }) => risks.some(({ subject }) => subject !== upgradeSubject))
  return {
    blocked: withReasons.length > 0 ? withReasons : blocked,
    outages: [...open.filter(({ topic }) => topic === 'outage'), ...causes],
    advice: causes.some(({ outcome }) => outcome === 'interrupted') ? [unexposedAdvice] : failing.some(isLoneMember) ? [unfixedAdvice] : [],
  }
}

/** No patch adds a replica to a StatefulSet. */
function isLoneMember({ risks }: Finding): boolean {
  return risks.some(
    ({ subject, replicas, fixId }) => subject.startsWith('StatefulSet ') && replicas?.total === 1 && !replicas.service && !fixId,
  )
}
