/** Separates root causes from their effects, and builds the diagnosis. */
import { changeText, hidesValues } from '../findings/change.js'
import type { Area, Finding, Found } from '../findings/check.js'
import type { NotChecked } from '../reads/cluster-view.js'
import type { ClusterExamination } from '../context/cluster-examination.js'
import { combined } from '../findings/examination.js'
import { evidenceText } from '../logs/evidence.js'
import { headline } from './headline.js'
import type { Fallback } from '../host/host.js'
import { joinCauses } from './joint-causes.js'
import { aimedAt, type KubectlTarget } from '../objects/kubectl.js'
import { remedyLine } from './remedy-line.js'
import { rootCauses } from '../findings/root-causes.js'
import { accountFor, type EvidenceList } from '../signs/account.js'
import { isInfrastructure, subjectText } from '../objects/subject.js'
import { type Trouble, unaccounted } from '../signs/troubles.js'
import { andMore, clipped } from '../objects/text.js'
import type { YoungObject } from '../signs/too-young.js'
import { Judged, symptomOf, type Verdict, verdictOf } from '../findings/verdict.js'

/** The result of `quorate doctor`. `-o json` prints it as it is, so its keys are a public interface. */
export interface Diagnosis {
  /** "inconclusive" means that no failure was found, but essential checks could not run or an error is too recent. Risks do not affect the verdict. */
  readonly verdict: Verdict
  /** The root causes. Failures precede risks. In each group, cluster infrastructure comes first, and confidence and harm rank the rest. */
  readonly causes: readonly Cause[]
  /** Errors and warnings with no second sign of harm. They do not affect the verdict. */
  readonly observations: readonly Cause[]
  /** Every distinct error, Warning event and unready status, explained or not, as far as they fit into a budget. */
  readonly evidence: EvidenceList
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

/** The fields of a finding that the output has as they are. */
const publicFields = ['confidence', 'isRisk', 'isObservation', 'isDecisive', 'isClusterWide', 'isLatent', 'isFallback', 'isJoint'] as const
type PublicFields = Pick<Finding, (typeof publicFields)[number]>

/** A finding that no other finding explains. */
export interface Cause extends Pick<Finding, 'cause' | 'about' | 'remedy'>, PublicFields {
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
  /** The `cause` text of every finding that follows from this one, in causal order and without repetitions. */
  readonly leadsTo: readonly string[]
}

/** Reduces the findings to their root causes. */
export function diagnose(examinations: readonly ClusterExamination[], namespace?: string, target: KubectlTarget = {}): Diagnosis {
  return analyze(examinations, namespace, target).diagnosis
}

/** A diagnosis, with the findings from which its causes were rendered. */
export interface Analysis {
  readonly diagnosis: Diagnosis
  readonly roots: readonly Found[]
}

export function analyze(examinations: readonly ClusterExamination[], namespace?: string, target: KubectlTarget = {}): Analysis {
  const { found: all, notChecked, checked, isIncomplete } = combined(examinations)
  const found = withoutNeedlessFallbacks(all.filter(({ isObservation }) => !isObservation))
  const roots = rankedRoots(found, namespace)
  const covered = mentionedIn(found)
  const young = examinations.flatMap((each) => each.young ?? []).filter((each) => namespace === undefined || each.namespace === namespace)
  const failing = young.filter(({ isFailing }) => isFailing)
  const tooYoung = young.filter((object) => !covered.has(subjectText(object)))
  // The signs have the errors that a working container logs.
  const observed = all.filter((each) => each.isObservation && !each.isLogged && isIn(namespace, each))
  const troubles = examinations.flatMap((each) => each.troubles ?? []).filter(({ finding }) => isIn(namespace, finding))
  const unexplained = unaccounted(troubles, roots, observed, young)
  const doubts = [...tooRecent(failing), ...withoutReason(unexplained), ...withoutState(unexplained)]
  const verdict = verdictOf(roots, doubts.length > 0 || isIncomplete)
  const recent = verdict === 'unhealthy' ? [] : examinations.flatMap(({ changes = [] }) => changes)
  const fallback = examinations.find((each) => each.fallback)?.fallback
  const remarks = [...unexplained.map(({ finding }) => finding), ...observed]
  const signs = examinations.flatMap((each) => each.signs ?? [])
  const account = accountFor(signs, { causes: roots, remarks, young, namespace })
  const rest: Omit<Diagnosis, 'evidence'> = {
    verdict,
    causes: roots.map(({ root, effects }) => causeOf(root, effects, target)),
    observations: [...remarks, ...account.unexplained].map((each) => causeOf(each, [], target)),
    tooYoung,
    recentChanges: recent.map(changeText),
    ...([...recent, ...roots.flatMap(({ root }) => root.changes ?? [])].some(hidesValues) ? { hidesValues: true } : {}),
    notChecked: [...(verdict === 'inconclusive' ? doubts : []), ...notChecked],
    checked,
    trafficTried: examinations.some(({ isTrafficTried }) => isTrafficTried),
    ...(fallback ? { fallback } : {}),
  }
  return { diagnosis: { ...rest, evidence: account.evidenceBeside(rest) }, roots: roots.map(({ root }) => root) }
}

function mentionedIn(found: readonly Found[]): ReadonlySet<string> {
  const reported = found.filter(({ isLatent }) => !isLatent)
  return new Set(reported.flatMap(({ about, because = [] }) => [...about, ...because]).map(subjectText))
}

function withoutNeedlessFallbacks(found: readonly Found[]): readonly Found[] {
  const specific = found.filter(({ isFallback }) => !isFallback)
  const isUnproven = (finding: Found): boolean => !finding.isRisk && !symptomOf(finding)
  // A risk can explain the warnings of its own object, but never a pod that is stuck.
  const explains = (finding: Found): boolean =>
    !isUnproven(finding) && !(finding.isRisk && finding.about.some(({ kind }) => kind === 'Pod'))
  const [covered, suspected] = [mentionedIn(specific.filter(explains)), mentionedIn(specific.filter(isUnproven))]
  return found.flatMap((finding) => {
    const { isFallback, about, because = [] } = finding
    if (!isFallback) return finding
    if (about.some((subject) => covered.has(subjectText(subject)))) return []
    // A guess cannot replace the symptom on which it rests, so the symptom becomes its effect.
    return { ...finding, because: [...because, ...about.filter((subject) => suspected.has(subjectText(subject)))] }
  })
}

function withoutReason(unexplained: readonly Trouble[]): readonly NotChecked[] {
  const current = unexplained.filter(({ doubt }) => doubt === 'not ready')
  if (!current[0]) return []
  const why = `no check explains why ${subjectText(current[0].subject)}${andMore(current)} ${current.length > 1 ? 'are' : 'is'} not ready`
  return [{ check: 'unexplained', why, remedy: 'Describe the objects that are not ready, and read their events.' }]
}

function withoutState(unexplained: readonly Trouble[]): readonly NotChecked[] {
  const unseen = unexplained.filter(({ doubt }) => doubt === 'unseen')
  if (!unseen[0]) return []
  const why = `warnings repeat for ${subjectText(unseen[0].subject)}${andMore(unseen)}, whose state is unknown`
  return [{ check: 'unexplained', why, remedy: 'Describe the objects that get the warnings.' }]
}

function tooRecent(failing: readonly YoungObject[]): readonly NotChecked[] {
  if (!failing[0]) return []
  const why = `it is too early to tell whether ${subjectText(failing[0])}${andMore(failing)} will recover`
  return [{ check: 'too-young', why, remedy: 'Run the doctor again in a few minutes.' }]
}

function isIn(namespace: string | undefined, { isClusterWide, about }: Found): boolean {
  return namespace === undefined || isClusterWide || about.some((subject) => subject.namespace === namespace)
}

function rankedRoots(found: readonly Found[], namespace: string | undefined): readonly Judged[] {
  const roots = joinCauses([...rootCauses(found)])
  const explained = new Set(roots.flatMap(([finding, effects]) => (finding.isLatent || finding.confidence === 'likely' ? [] : effects)))
  // Drop a guess if a certain cause explains the same effects.
  const isNeeded = ({ confidence }: Found, effect: Found) => confidence !== 'likely' || !explained.has(effect)
  return roots
    .filter(([finding, effects]) => !finding.isLatent || effects.some((effect) => isNeeded(finding, effect)))
    .filter(([finding, effects]) => [finding, ...effects].some((each) => isIn(namespace, each)))
    .map(([finding, effects]) => Judged.of(withChangesOfEffects(finding, effects), effects))
    .sort(byRank)
}

/** A cause that does not fail itself, such as a Service, gets the changes that came before its effects. */
function withChangesOfEffects(root: Found, effects: readonly Found[]): Found {
  const failsItself = root.about.some((subject) => isInfrastructure(subject) || subject.kind === 'Pod') && !root.isLatent
  const source = failsItself ? root : ([root, ...effects].find(({ changes }) => changes?.length) ?? root)
  if (source === root) return root
  // Name no culprit for a certain cause, because the rollout of a client may only have revealed it.
  return { ...root, changes: source.changes, rollback: source.rollback, culprit: root.confidence === 'likely' ? source.culprit : undefined }
}

const retriesMax = 3

function publicFieldsOf(finding: Finding): PublicFields {
  return Object.fromEntries(publicFields.flatMap((field) => (finding[field] === undefined ? [] : [[field, finding[field]]])))
}

function causeOf(finding: Found, effects: readonly Found[], target: KubectlTarget): Cause {
  const { check, area, about, message, hint, culprit, origin, sharedWith, isLogged, isGuess } = finding
  const { changes = [], rollback = [], remedy, explanation } = finding
  const aimed = (commands: Finding['commands'] = []) => commands.map((command) => aimedAt(target, command))
  const offered = isGuess && !effects.some(symptomOf) ? [] : finding.commands
  const commands = aimed(offered)
  const retries = new Set([finding, ...effects].flatMap(({ retry = [] }) => retry))
  const rollbackScope = rollback.length > 0 ? changes[0]?.rollbackScope : undefined
  const { sentence, remarks } = headline({ cause: finding.cause, message, culprit, origin, sharedWith })
  const advice = [explanation, remedy, hint, ...remarks].filter(Boolean).join(' ')
  const evidence = finding.evidence.map(evidenceText)
  // Show a message that the headline has shortened, unless a quoted log has it.
  const isShown = !message || [sentence, ...evidence].some((line) => line.includes(clipped(message))) || isLogged
  return {
    cause: sentence,
    about,
    check,
    area,
    ...publicFieldsOf(finding),
    evidence: [...new Set(isShown ? evidence : [...evidence, clipped(message)])],
    remedy: remedyLine({ remedy: advice, changes, rollback, commands: offered }, target),
    changes: changes.map(changeText),
    rollback: aimed(rollback),
    ...(rollbackScope ? { rollbackScope } : {}),
    advice,
    commands,
    retry: aimed([...retries].slice(0, retriesMax)).filter((command) => !commands.includes(command)),
    leadsTo: [...new Set(effects.map(({ cause, message }) => headline({ cause, message }).sentence))],
  }
}

/** Returns the criteria by which causes are ranked, most important first. A higher number ranks first. */
function rankOf({ root, effects }: Judged): readonly number[] {
  const isCertain = ({ confidence }: Found): boolean => confidence !== 'likely'
  // Rank an infrastructure problem higher, because its effects may not be visible yet.
  const isFoundation = root.about.some(isInfrastructure) && !root.isLogged
  const isProven = [root, ...effects].some(isCertain)
  const isTraced = root.culprit !== undefined || root.origin !== undefined
  const isCorroborated = isProven || effects.length > 0 || isTraced
  const hasReason = isTraced || Boolean(root.message) || !(root.isBare || root.isFallback)
  const failures = [root, ...effects].filter(({ isLogged, isRisk }) => !isLogged && !isRisk)
  return [
    !root.isRisk,
    [root, ...effects].some(({ isFirst }) => isFirst),
    isFoundation && isCorroborated,
    isProven,
    isCorroborated,
    isFoundation,
    hasReason,
    failures.length,
    isTraced,
    effects.length,
    isCertain(root),
    root.precedence ?? 0,
  ].map(Number)
}

function byRank(a: Judged, b: Judged): number {
  const [first, second] = [rankOf(a), rankOf(b)]
  return second.map((value, at) => value - (first[at] ?? 0)).find(Boolean) ?? compare(a.root.cause, b.root.cause)
}

const compare = (a: string, b: string) => (a < b ? -1 : a > b ? 1 : 0)
