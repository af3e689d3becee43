/** Finds the root causes in the graph of findings. A finding follows from every finding that is about an object in its `because`. */
import type { Finding } from './check.js'
import { subjectText } from '../objects/subject.js'

type Links<T> = ReadonlyMap<T, ReadonlySet<T>>

/**
 * Returns each root cause with all its effects in causal order: an effect comes after the effects that explain it. Findings that explain
 * each other, and that nothing else explains, are all root causes.
 */
export function rootCauses<T extends Finding>(findings: readonly T[]): ReadonlyMap<T, readonly T[]> {
  const reasons = reasonsOf(findings)
  const effects = reversed(reasons)
  const depths = depthsOf(reasons, effects)
  const depthOf = (finding: T) => depths.get(finding) ?? findings.length
  const inCausalOrder = (root: T) => [...reachable(root, effects)].slice(1).sort((a, b) => depthOf(a) - depthOf(b))
  return new Map(rootsOf(findings, reasons, effects).map((root) => [root, inCausalOrder(root)]))
}

function reasonsOf<T extends Finding>(findings: readonly T[]): Links<T> {
  const about = new Map<string, Set<T>>()
  for (const finding of findings)
    for (const key of finding.about.map(subjectText)) about.set(key, (about.get(key) ?? new Set<T>()).add(finding))
  // A risk has not caused a failure yet, so it explains only other risks.
  const explains = (reason: T, finding: T) => reason !== finding && (!reason.isRisk || finding.isRisk)
  const candidates = ({ because = [] }: T) => because.flatMap((subject) => [...(about.get(subjectText(subject)) ?? [])])
  return new Map(findings.map((finding) => [finding, new Set(candidates(finding).filter((reason) => explains(reason, finding)))]))
}

function reversed<T>(links: Links<T>): Links<T> {
  const result = new Map([...links.keys()].map((each) => [each, new Set<T>()]))
  for (const [from, targets] of links) for (const target of targets) result.get(target)?.add(from)
  return result
}

/** Returns `start` and everything that it links to, nearest first. Iterating over a Set also visits the items added on the way. */
function reachable<T>(start: T, links: Links<T>): ReadonlySet<T> {
  const seen = new Set([start])
  for (const each of seen) for (const next of links.get(each) ?? []) seen.add(next)
  return seen
}

/** Returns the length of the longest chain of reasons behind each finding. Findings in a cycle, or behind one, have no entry. */
function depthsOf<T>(reasons: Links<T>, effects: Links<T>): ReadonlyMap<T, number> {
  const waiting = new Map([...reasons].map(([finding, { size }]) => [finding, size]))
  const depths = new Map([...waiting].filter(([, size]) => size === 0))
  for (const [finding, depth] of depths)
    for (const effect of effects.get(finding) ?? []) {
      const left = (waiting.get(effect) ?? 0) - 1
      waiting.set(effect, left)
      if (left === 0) depths.set(effect, depth + 1)
    }
  return depths
}

/** Picks findings until all are explained. A later pick replaces the picks that it explains, which leaves one in each first cycle. */
function rootsOf<T>(findings: readonly T[], reasons: Links<T>, effects: Links<T>): readonly T[] {
  const picks = new Set<T>()
  const explained = new Set<T>()
  for (const finding of [...findings.filter((each) => reasons.get(each)?.size === 0), ...findings]) {
    if (explained.has(finding)) continue
    for (const effect of reachable(finding, effects)) {
      explained.add(effect)
      picks.delete(effect)
    }
    picks.add(finding)
  }
  return [...picks].flatMap((pick) => [...reachable(pick, reasons)])
}
