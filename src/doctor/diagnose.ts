/**
 * Runs checks and separates root causes from their effects. `examine` collects the findings of a set of checks. `diagnose` links each
 * finding to the findings that explain it, by matching its `because` objects with their `about` objects, and reports the roots.
 */
import { StatusError } from '../api/status.js'
import { messageOf, QuorateError } from '../base/errors.js'
import { ConnectionError } from '../client/client.js'
import { changeText, hidesValues, type ReportedChange } from './changes/change.js'
import type { Area, Check, Finding, Found } from './check.js'
import type { NotChecked } from './cluster-view.js'
import { evidenceText } from './evidence.js'
import { headline } from './headline.js'
import type { Fallback } from './host/host.js'
import { joinCauses, type Rooted } from './joint-causes.js'
import { aimedAt, type KubectlTarget } from './kubectl.js'
import { isOutOfReach } from './out-of-reach.js'
import { PartlyChecked } from './partly-checked.js'
import { remedyLine } from './remedy-line.js'
import { rootCauses } from './root-causes.js'
import { isInfrastructure, subjectText } from './subject.js'
import { andMore, clipped } from './text.js'
import type { YoungObject } from './too-young.js'

/** The result of `quorate doctor`. `-o json` prints it as it is, so its keys are a public interface. */
export interface Diagnosis {
  /** "inconclusive" means that no failure was found, but essential checks could not run or an error is too recent. Risks do not affect the verdict. */
  readonly verdict: 'healthy' | 'unhealthy' | 'inconclusive'
  /** The root causes. Failures precede risks. In each group, cluster infrastructure comes first, and confidence and harm rank the rest. */
  readonly causes: readonly Cause[]
  /** Errors and warnings with no second sign of harm. They do not affect the verdict. */
  readonly observations: readonly Cause[]
  readonly notChecked: readonly NotChecked[]
  /** The objects that are not healthy yet and that no finding covers. One that is failing makes the verdict inconclusive. */
  readonly tooYoung: readonly YoungObject[]
  /** The changes of the last hour in the selected namespace, if it has no failure. */
  readonly recentChanges: readonly string[]
  /** Set if the report omits values that --show-values would print. */
  readonly hidesValues?: true
  /** The number of checks that ran to completion. */
  readonly checked: number
  /** True if `--probe` has sent traffic between pods. Otherwise, the verdict says nothing about whether traffic flows. */
  readonly trafficTried: boolean
  /** The API server that the doctor used because the endpoint did not respond. */
  readonly fallback?: Fallback
}

/** The fields of a finding that only the analysis reads. */
type InternalField = 'container' | 'isGuess' | 'summary' | 'mentions' | 'onNode' | 'isFirst'

/** A finding that no other finding explains. */
export interface Cause
  extends Omit<Finding, InternalField | 'message' | 'hint' | 'evidence' | 'changes' | 'culprit' | 'origin' | 'sharedWith'> {
  /** The ID of the check that reported the finding. */
  readonly check: string
  readonly area: Area
  readonly evidence: readonly string[]
  /** The next step without its commands. `remedy` has both in one line, with the first change and its rollback. */
  readonly advice: string
  readonly commands: readonly string[]
  /** The commands that end the back-offs of this finding and its effects after the fix. */
  readonly retry: readonly string[]
  readonly changes: readonly string[]
  readonly rollback: readonly string[]
  /** Set if the rollback undoes a whole Helm release. */
  readonly rollbackScope?: 'release'
  /** The `cause` text of every finding that follows from this one, in causal order. */
  readonly leadsTo: readonly string[]
}

/** The findings of a set of checks, before root causes are separated from effects. */
export interface Examination {
  readonly found: readonly Found[]
  readonly notChecked: readonly NotChecked[]
  readonly checked: number
  /** True if essential checks could not run, so that a lack of findings proves nothing. */
  readonly isIncomplete: boolean
  readonly young?: readonly YoungObject[]
  readonly changes?: readonly ReportedChange[]
  readonly isTrafficTried?: boolean
  readonly fallback?: Fallback | undefined
}

/**
 * Runs the checks concurrently and collects their findings in the order of the checks. A check that fails is listed in `notChecked`, even
 * if it has a bug.
 */
export async function examine<C>(checks: readonly Check<C>[], context: C): Promise<Examination> {
  return combined(await Promise.all(checks.map((check) => examineOne(check, context))))
}

/** Returns the findings, gaps and counts of several examinations as one. */
export function combined(results: readonly Examination[]): Examination {
  return {
    found: results.flatMap(({ found }) => found),
    notChecked: results.flatMap(({ notChecked }) => notChecked),
    checked: results.reduce((sum, { checked }) => sum + checked, 0),
    isIncomplete: results.some(({ isIncomplete }) => isIncomplete),
  }
}

async function examineOne<C>({ id, area, run }: Check<C>, context: C): Promise<Examination> {
  const labeled = (findings: readonly Finding[]) => findings.map((finding) => ({ ...finding, check: id, area }))
  try {
    return { found: labeled(await run(context)), notChecked: [], checked: 1, isIncomplete: false }
  } catch (error) {
    const { why, isIncomplete } = failureOf(error)
    const found = error instanceof PartlyChecked ? labeled(error.findings) : []
    return { found, notChecked: [{ check: id, why: clipped(why) }], checked: 0, isIncomplete }
  }
}

/** Treats every error or bug as one that may hide a failure, except a missing permission and a read that an older bundle lacks. */
function failureOf(error: unknown): { readonly why: string; readonly isIncomplete: boolean } {
  if (error instanceof StatusError) return { why: whyNot(error), isIncomplete: !isOutOfReach(error) }
  if (error instanceof ConnectionError) return { why: error.message, isIncomplete: true }
  if (error instanceof QuorateError && (error.code === 'EtcdUnreachable' || error.code === 'HostUnreadable'))
    return { why: error.message, isIncomplete: error instanceof PartlyChecked && error.isIncomplete }
  return { why: `the check failed unexpectedly: ${messageOf(error)}`, isIncomplete: true }
}

function whyNot({ message, reason, status }: StatusError): string {
  return reason === 'Forbidden' && status.details?.kind ? `no permission to read ${status.details.kind}` : message
}

/** Reduces the findings to their root causes. */
export function diagnose(examinations: readonly Examination[], namespace?: string, target: KubectlTarget = {}): Diagnosis {
  return analyze(examinations, namespace, target).diagnosis
}

/** A diagnosis, with the findings from which its causes were rendered. */
export interface Analysis {
  readonly diagnosis: Diagnosis
  readonly roots: readonly Found[]
}

export function analyze(examinations: readonly Examination[], namespace?: string, target: KubectlTarget = {}): Analysis {
  const { found: all, notChecked, checked, isIncomplete } = combined(examinations)
  const found = withoutNeedlessFallbacks(all.filter(({ isObservation }) => !isObservation))
  const roots = rankedRoots(found, namespace)
  const causes = roots.map(([finding, effects]) => causeOf(finding, effects, target))
  const covered = mentionedIn(found)
  const young = examinations.flatMap((each) => each.young ?? []).filter((each) => namespace === undefined || each.namespace === namespace)
  const failing = young.filter(({ isFailing }) => isFailing)
  const verdict = verdictOf(causes, failing.length > 0 || isIncomplete)
  const recent = verdict === 'unhealthy' ? [] : examinations.flatMap(({ changes = [] }) => changes)
  const fallback = examinations.find((each) => each.fallback)?.fallback
  const diagnosis: Diagnosis = {
    verdict,
    causes,
    observations: all.filter((each) => each.isObservation && isIn(namespace, each)).map((each) => causeOf(each, [], target)),
    tooYoung: young.filter((object) => !covered.has(subjectText(object))),
    recentChanges: recent.map(changeText),
    ...([...recent, ...roots.flatMap(([{ changes = [] }]) => changes)].some(hidesValues) ? { hidesValues: true } : {}),
    notChecked: [...(verdict === 'inconclusive' ? tooRecent(failing) : []), ...notChecked],
    checked,
    trafficTried: examinations.some(({ isTrafficTried }) => isTrafficTried),
    ...(fallback ? { fallback } : {}),
  }
  return { diagnosis, roots: roots.map(([finding]) => finding) }
}

function mentionedIn(found: readonly Found[]): ReadonlySet<string> {
  const reported = found.filter(({ isLatent }) => !isLatent)
  return new Set(reported.flatMap(({ about, because = [] }) => [...about, ...because]).map(subjectText))
}

function withoutNeedlessFallbacks(found: readonly Found[]): readonly Found[] {
  // A risk can explain the warnings of its own object, but never a pod that is stuck.
  const explains = ({ isFallback, isRisk, about }: Found): boolean => !isFallback && !(isRisk && about.some(({ kind }) => kind === 'Pod'))
  const covered = mentionedIn(found.filter(explains))
  return found.filter(({ isFallback, about }) => !isFallback || !about.some((subject) => covered.has(subjectText(subject))))
}

function verdictOf(causes: readonly Cause[], isInDoubt: boolean): Diagnosis['verdict'] {
  if (causes.some(({ isRisk }) => !isRisk)) return 'unhealthy'
  return isInDoubt ? 'inconclusive' : 'healthy'
}

function tooRecent(failing: readonly YoungObject[]): readonly NotChecked[] {
  if (!failing[0]) return []
  const why = `it is too early to tell whether ${subjectText(failing[0])}${andMore(failing)} will recover`
  return [{ check: 'too-young', why, remedy: 'Run the doctor again in a few minutes.' }]
}

function isIn(namespace: string | undefined, { isClusterWide, about }: Found): boolean {
  return namespace === undefined || isClusterWide || about.some((subject) => subject.namespace === namespace)
}

function rankedRoots(found: readonly Found[], namespace: string | undefined): readonly Rooted[] {
  const roots = joinCauses([...rootCauses(found)])
  const explained = new Set(roots.flatMap(([finding, effects]) => (finding.isLatent || finding.confidence === 'likely' ? [] : effects)))
  // Drop a guess if a certain cause explains the same effects.
  const isNeeded = ({ confidence }: Found, effect: Found) => confidence !== 'likely' || !explained.has(effect)
  return roots
    .filter(([finding, effects]) => !finding.isLatent || effects.some((effect) => isNeeded(finding, effect)))
    .filter(([finding, effects]) => [finding, ...effects].some((each) => isIn(namespace, each)))
    .map(([finding, effects]): Rooted => [withChangesOfEffects(finding, effects), effects])
    .sort(byRank)
}

/** A cause that does not fail itself, such as a Service, gets the changes that came before its effects. */
function withChangesOfEffects(root: Found, effects: readonly Found[]): Found {
  const failsItself = root.about.some((subject) => isInfrastructure(subject) || subject.kind === 'Pod') && !root.isLatent
  const source = failsItself ? root : ([root, ...effects].find(({ changes }) => changes?.[0]?.isRelated) ?? root)
  if (source === root) return root
  // Name no culprit for a certain cause, because the rollout of a client may only have revealed it.
  return { ...root, changes: source.changes, rollback: source.rollback, culprit: root.confidence === 'likely' ? source.culprit : undefined }
}

const retriesMax = 3

const isSymptom = ({ isGuess, isLatent, isRisk }: Found): boolean => !isGuess && !isLatent && !isRisk

function causeOf(found: Found, effects: readonly Found[], target: KubectlTarget): Cause {
  const { because: _, isLogged, container: _container, isGuess, summary: _summary, mentions: _mentions, onNode: _onNode, ...shown } = found
  const { message, hint, culprit, origin, sharedWith, isFirst: _isFirst, ...finding } = shown
  const { changes = [], rollback = [], remedy } = found
  const aimed = (commands: Finding['commands'] = []) => commands.map((command) => aimedAt(target, command))
  const offered = isGuess && !effects.some(isSymptom) ? [] : finding.commands
  const commands = aimed(offered)
  const retries = new Set([finding, ...effects].flatMap(({ retry = [] }) => retry))
  const rollbackScope = rollback.length > 0 ? changes[0]?.rollbackScope : undefined
  const { sentence, remarks } = headline({ cause: finding.cause, message, culprit, origin, sharedWith })
  const advice = [remedy, hint, ...remarks].filter(Boolean).join(' ')
  const evidence = finding.evidence.map(evidenceText)
  // Show a message that the headline has shortened, unless a quoted log has it.
  const isShown = !message || [sentence, ...evidence].some((line) => line.includes(clipped(message))) || isLogged
  return {
    ...finding,
    cause: sentence,
    evidence: [...new Set(isShown ? evidence : [...evidence, clipped(message)])],
    remedy: remedyLine({ remedy: advice, changes, rollback, commands: offered }, target),
    changes: changes.map(changeText),
    rollback: aimed(rollback),
    ...(rollbackScope ? { rollbackScope } : {}),
    advice,
    commands,
    retry: aimed([...retries].slice(0, retriesMax)).filter((command) => !commands.includes(command)),
    leadsTo: effects.map(({ cause, message }) => headline({ cause, message }).sentence),
  }
}

/** Returns the criteria by which causes are ranked, most important first. A higher number ranks first. */
function rankOf([root, effects]: Rooted): readonly number[] {
  const isCertain = ({ confidence }: Found): boolean => confidence !== 'likely'
  // Rank an infrastructure problem higher, because its effects may not be visible yet.
  const isFoundation = root.about.some(isInfrastructure) && !root.isLogged
  const isProven = [root, ...effects].some(isCertain)
  const isTraced = root.culprit !== undefined || root.origin !== undefined
  const isCorroborated = isProven || effects.length > 0 || isTraced
  const failures = [root, ...effects].filter(({ isLogged, isRisk }) => !isLogged && !isRisk)
  return [
    !root.isRisk,
    [root, ...effects].some(({ isFirst }) => isFirst),
    isFoundation && isCorroborated,
    isProven,
    isCorroborated,
    isFoundation,
    failures.length,
    isTraced,
    effects.length,
    root.culprit?.weight ?? 0,
    isCertain(root),
  ].map(Number)
}

function byRank(a: Rooted, b: Rooted): number {
  const [first, second] = [rankOf(a), rankOf(b)]
  return second.map((value, at) => value - (first[at] ?? 0)).find(Boolean) ?? compare(a[0].cause, b[0].cause)
}

const compare = (a: string, b: string) => (a < b ? -1 : a > b ? 1 : 0)
