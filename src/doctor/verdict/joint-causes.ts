/** Merges failures that are harmless alone but stop the cluster together, such as two of three etcd members being down. */
import { type Found, withReason } from '../findings/check.js'
import { type Evidence, evidenceText } from '../logs/evidence.js'
import { headline } from './headline.js'
import { hostOf } from '../objects/subject.js'

/** A root cause with the findings that follow from it. */
export type Rooted = readonly [root: Found, consequences: readonly Found[]]

/** Replaces the root causes of each finding that is marked `isJoint` with one finding that names them all. */
export function joinCauses(roots: readonly Rooted[]): readonly Rooted[] {
  const joint = roots.flatMap(([, consequences]) => consequences).find(({ isJoint }) => isJoint)
  if (!joint) return roots
  const parts = roots.filter(([, consequences]) => consequences.includes(joint)).sort(([a], [b]) => a.cause.localeCompare(b.cause))
  const findings = parts.map(([root]) => root)
  const merged: Found = {
    ...joint,
    isJoint: undefined,
    isFirst: findings.find(({ isFirst }) => isFirst)?.isFirst,
    ...withReason(joint.cause, findings.map(({ cause, message }) => headline({ cause, message }).sentence).join('; ')),
    // Leave out the values, which are part of the reason now. Only a summary may reveal a misspelled word to a bundle.
    mentions: findings.flatMap(({ mentions = [] }) => mentions.filter(({ role }) => role !== 'value')),
    about: [joint, ...findings].flatMap(({ about }) => about),
    evidence: [...joint.evidence, ...findings.flatMap(evidenceWithHost)],
    remedy: [...new Set([...findings, joint].map(({ remedy }) => remedy))].join(' '),
    commands: [...new Set(findings.flatMap(({ commands = [] }) => commands))],
  }
  const effects = new Set(parts.flatMap(([, consequences]) => consequences).filter((finding) => finding !== joint))
  return [[merged, [...effects]], ...roots.filter((root) => !parts.includes(root))]
}

/** Names the host in each line, because the merged evidence is about several hosts. */
function evidenceWithHost({ about, evidence }: Found): readonly Evidence[] {
  const hosts = [...new Set(about.flatMap(hostOf))].join(', ')
  return evidence.map((each) => (evidenceText(each).includes(hosts) ? each : `${hosts}: ${evidenceText(each)}`))
}
