/** Links the findings that have one cause although no single check can know that: by their error or their change. */
import { groupBy } from '../../api/lists.js'
import { isSameChange, type Suspect } from '../findings/change.js'
import { isReached, type Reach } from '../changes/reach.js'
import { failureKindOf } from '../errors/kinds/classify.js'
import type { Found } from '../findings/check.js'
import { quotedFrom } from '../logs/evidence.js'
import { factOf, isFailedCall } from '../logs/facts.js'
import { rootCauses } from '../findings/root-causes.js'
import { type Subject, subjectText } from '../objects/subject.js'

/** A finding with the facts that can connect it to others. */
export interface Incident {
  readonly finding: Found
  /** The objects that fail, with the workloads of its pods last. */
  readonly subjects: readonly Subject[]
  readonly suspects: readonly Suspect[]
  readonly reach: Reach
  readonly errorKey?: string | undefined
}

const workloadText = ({ subjects }: Incident): string => subjects.slice(-1).map(subjectText).join()

/** Drops each suspected change if another workload has the same error without it, and without a change of its own. */
export function remainingSuspects(incident: Incident, all: readonly Incident[]): readonly Suspect[] {
  const peers = all
    .filter((each) => each.errorKey && each.errorKey === incident.errorKey && workloadText(each) !== workloadText(incident))
    .filter((each) => !each.suspects.some(({ isOwn }) => isOwn))
  return incident.suspects.filter((suspect) => peers.every((each) => each.suspects.some((other) => isSameChange(other, suspect))))
}

/** Returns the incidents' findings, linked. `starting` has the objects that are not healthy yet, and the workloads of such pods. */
export function linked(incidents: readonly Incident[], others: readonly Found[], starting: readonly Subject[]): readonly Found[] {
  const all = [...incidents.map(({ finding }) => finding), ...others]
  const roots = rootCauses(all)
  const ordered = incidents.filter(({ finding }) => !finding.isLatent).sort(failuresFirst)
  const leaders = new Map<Incident, Incident>()
  for (const [at, incident] of ordered.entries()) {
    const effects = roots.get(incident.finding)
    const candidates = ordered.slice(0, at).filter(({ finding }) => !effects?.includes(finding))
    const leader =
      (effects && candidates.find((each) => roots.has(each.finding) && hasSameError(incident, each))) ??
      candidates.find((each) => incident.finding.isLogged && isBrokenBy(incident, each))
    if (leader) leaders.set(incident, leader)
  }
  const followers = groupBy([...leaders.keys()], (each) => leaders.get(each))
  const isWaiting = (incident: Incident): boolean => {
    const leader = leaders.get(incident)
    return leader ? isWaiting(leader) : roots.has(incident.finding) && waitsForStart(incident, starting)
  }
  const otherFaults = all.flatMap((finding) => specsOfOtherFaults(finding, all))
  return incidents.map((incident): Found => {
    const { finding } = incident
    if (isWaiting(incident)) return { ...finding, isObservation: true, changes: [], rollback: [], culprit: undefined }
    const peers = (followers.get(incident) ?? []).filter((each) => hasSameError(incident, each))
    const blamed = (finding.because ?? []).filter((subject) => !otherFaults.includes(subject))
    const because = [...blamed, ...(leaders.get(incident)?.finding.about ?? [])]
    // The container fails, so the error that the finding quotes is a symptom of its own.
    const isLatent = otherFaults.some((spec) => isAbout(finding, spec)) ? undefined : finding.isLatent
    return { ...finding, because, isLatent, sharedWith: peers.flatMap(({ subjects }) => subjects.slice(-1)) }
  })
}

const failuresFirst = (a: Incident, b: Incident): number => Number(a.finding.isLogged ?? false) - Number(b.finding.isLogged ?? false)

/** Keeps apart the workloads that different changes broke, because they need different rollbacks. */
function hasOtherCulprit({ finding: { culprit } }: Incident, leader: Incident): boolean {
  return culprit !== undefined && !leader.suspects.some((each) => isSameChange(each, culprit))
}

function hasSameError(incident: Incident, other: Incident): boolean {
  const isSame = incident.errorKey !== undefined && incident.errorKey === other.errorKey
  return isSame && workloadText(incident) !== workloadText(other) && !hasOtherCulprit(incident, other)
}

/** Returns whether the other failure is that of the very object whose change is to blame, and the error points to that object. */
function isBrokenBy({ finding: { culprit } }: Incident, { suspects: [other] }: Incident): boolean {
  return (culprit?.isOwn === true || culprit?.isNeeded === true) && other?.isOwn === true && isSameChange(culprit, other)
}

/** Returns the ID of the specific kind of failure in the last line that a finding quotes. */
function quotedKindOf({ evidence }: Found): string | undefined {
  const kind = failureKindOf(quotedFrom('log', evidence).at(-1) ?? '', { writer: 'application' })
  return kind?.isGeneral ? undefined : kind?.id
}

/** A container can have two faults. Returns the pod specs whose findings are all about another kind of error than this one. */
function specsOfOtherFaults(finding: Found, all: readonly Found[]): readonly Subject[] {
  const { because = [], isLogged, evidence } = finding
  const own = isLogged && !isFailedCall(factOf(quotedFrom('log', evidence).at(-1) ?? '')) && quotedKindOf(finding)
  if (!own) return []
  const mayExplain = (spec: Subject): boolean => all.some((each) => isAbout(each, spec) && (quotedKindOf(each) ?? own) === own)
  return because.filter((subject) => subject.kind === 'PodSpec' && !mayExplain(subject))
}

const isAbout = ({ about }: Found, subject: Subject): boolean => about.map(subjectText).includes(subjectText(subject))

/** Returns whether a client only fails to call a server that starts, and no change is to blame. */
function waitsForStart(incident: Incident, starting: readonly Subject[]): boolean {
  const { isLogged, culprit, evidence } = incident.finding
  const servers = starting.filter((subject) => subjectText(subject) !== workloadText(incident))
  const isChanged = culprit !== undefined || Boolean(incident.suspects[0]?.rollback.length)
  const failsCall = quotedFrom('log', evidence).some((line) => isFailedCall(factOf(line)))
  return isLogged === true && !isChanged && failsCall && servers.some((subject) => isReached(incident.reach, subject))
}
