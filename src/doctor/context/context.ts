/**
 * Adds to each failure of an application what no single check knows: the source of the names in its errors, the changes that came just
 * before it, and the tool that would undo a fix. The advice is only ever extended, so that a bundle without the values still agrees with it.
 */
import type { ClusterExamination } from './cluster-examination.js'
import { StatusError } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import type { ReportedChange, Suspect } from '../findings/change.js'
import { historyOf } from '../changes/history.js'
import { rollbackOf } from '../changes/rollback.js'
import { culpritOf, suspectsOf, type Symptom } from '../changes/suspects.js'
import type { Found } from '../findings/check.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { type Subject, subjectOf, subjectText } from '../objects/subject.js'
import { clipped } from '../objects/text.js'
import { clauseText, mentionsOf } from '../findings/clause.js'
import { originOf } from './error-origin.js'
import { isClearedByExpiry } from './expiry.js'
import { type Incident, linked, remainingSuspects } from './incidents.js'
import { managerAdvice } from './managers.js'
import { errorKeyOf } from './shared-errors.js'
import { symptomOf } from './symptoms.js'

/** Limits the work in a cluster in which everything fails. */
const findingsMax = 100
const changesMax = 3
const recentMs = 60 * 60_000
const recentMax = 5

/** Extends the findings. They stand without their context, so an object that cannot be evaluated does not stop the diagnosis. */
export async function withContext(cluster: Snapshot, examination: ClusterExamination): Promise<ClusterExamination> {
  try {
    const found = await extendAll(cluster, examination.found, examination.young ?? [])
    return { ...examination, found, changes: await recentChanges(cluster) }
  } catch (error) {
    // The checks that need the same lists report their failure.
    if (error instanceof StatusError) return examination
    const why = clipped(`cannot evaluate the changes before the failures: ${messageOf(error)}`)
    return { ...examination, notChecked: [...examination.notChecked, { check: 'changes', why }] }
  }
}

async function extendAll(cluster: Snapshot, found: readonly Found[], young: readonly Subject[]): Promise<readonly Found[]> {
  const failures = found.filter(({ isRisk, isObservation, about }) => !isRisk && !isObservation && about.some(({ namespace }) => namespace))
  if (failures.length === 0) return found
  if (failures.length > findingsMax)
    cluster.skipped.push({ check: 'changes', why: `only ${findingsMax} of ${failures.length} findings were compared with recent changes` })
  const isSelected = ({ about }: Found): boolean => about.some(({ namespace }) => namespace === cluster.namespace)
  const chosen = failures.toSorted((a, b) => Number(isSelected(b)) - Number(isSelected(a))).slice(0, findingsMax)
  const incidentOf = async (finding: Found): Promise<Incident & { readonly symptom: Symptom }> => {
    const symptom = await symptomOf(cluster, finding)
    const { changes, reach } = await suspectsOf(cluster, symptom)
    const suspects = changes.filter((change) => !isClearedByExpiry(change, symptom.text))
    return { finding, symptom, subjects: symptom.subjects, suspects, reach, errorKey: errorKeyOf(finding, symptom.pods[0]) }
  }
  const examined = await Promise.all(chosen.map(incidentOf))
  // Include the workloads that survive the same error, because they can clear a change of suspicion.
  const errors = new Set(examined.map(({ errorKey }) => errorKey).filter(Boolean))
  const survivors = found.filter((finding) => finding.isObservation && errors.has(errorKeyOf(finding))).slice(0, findingsMax)
  const compared = [...examined, ...(await Promise.all(survivors.map(incidentOf)))]
  const incidents = examined.map(async (each) => {
    const suspects = remainingSuspects(each, compared)
    return { ...each, suspects, finding: await extended(cluster, each.finding, each.symptom, suspects) }
  })
  const others = found.filter((finding) => !chosen.includes(finding) && !finding.isObservation)
  const results = linked(await Promise.all(incidents), others, withWorkloads(cluster, young))
  return found.map((finding) => results[chosen.indexOf(finding)] ?? finding)
}

function withWorkloads(cluster: Snapshot, subjects: readonly Subject[]): readonly Subject[] {
  const names = new Set(subjects.map(subjectText))
  const pods = cluster.pods.filter((pod) => names.has(subjectText(subjectOf('Pod', pod))))
  return [...subjects, ...pods.map(cluster.workloadOf)]
}

/** A failure that only clients outside the cluster see leaves no other trace, so a healthy namespace is reported with its changes. */
async function recentChanges(cluster: Snapshot): Promise<readonly ReportedChange[]> {
  if (cluster.namespace === undefined) return []
  const { changes } = await historyOf(cluster, cluster.namespace)
  return changes
    .filter(({ verb, atMs = 0 }) => verb !== 'created' && cluster.nowMs - atMs < recentMs)
    .sort((a, b) => (b.atMs ?? 0) - (a.atMs ?? 0))
    .slice(0, recentMax)
}

async function extended(cluster: Snapshot, finding: Found, symptom: Symptom, suspects: readonly Suspect[]): Promise<Found> {
  const [suspect] = suspects
  const [pod] = symptom.pods
  const culprit = culpritOf(suspects)
  const origin = pod && (await originOf(cluster, pod, finding))
  const manager = await managerOf(cluster, symptom.namespace, [...(suspect ? [suspect.subject] : []), ...symptom.subjects])
  return {
    ...finding,
    origin: clauseText(origin),
    mentions: [...(finding.mentions ?? []), ...mentionsOf(origin)],
    remedy: [finding.remedy, manager].filter(Boolean).join(' '),
    changes: suspects.slice(0, changesMax),
    culprit,
    rollback: suspect ? rollbackOf(cluster, suspect, evidenceOf(finding, symptom)) : [],
  }
}

/** Returns the errors of a failure, and the sentence of a certain finding without the names that only say where it fails. */
function evidenceOf({ cause, confidence, container }: Found, { text, subjects }: Symptom): string {
  if (confidence === 'likely') return text
  const places = [...subjects.map(subjectText), ...(container ? [`container ${container} of`] : [])]
  return `${text}\n${places.reduce((rest, place) => rest.replaceAll(place, ''), cause)}`
}

async function managerOf(cluster: Snapshot, namespace: string, subjects: readonly Subject[]): Promise<string | undefined> {
  for (const subject of subjects) {
    const object = (await historyOf(cluster, subject.namespace || namespace)).objects.get(subjectText(subject))
    const advice = object && managerAdvice(subject, object)
    if (advice) return advice
  }
  return undefined
}
