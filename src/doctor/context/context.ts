/**
 * Adds to each failure of an application what no single check knows: the source of the names in its errors, the changes that came just
 * before it, and the tool that would undo a fix. The advice is only ever extended, so that a bundle without the values still agrees with it.
 */
import { keyOf } from '../../api/object.js'
import { StatusError } from '../../api/status.js'
import type { Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { ConnectionError } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { changeText } from '../changes/change.js'
import { historyOf } from '../changes/history.js'
import { rollbackOf } from '../changes/rollback.js'
import { type Symptom, suspectsOf } from '../changes/suspects.js'
import type { Finding, Found } from '../check.js'
import type { ClusterView } from '../cluster-view.js'
import type { Examination } from '../diagnose.js'
import { evidenceText, quotedFrom } from '../evidence.js'
import { isErrorLine } from '../log-lines.js'
import { type Subject, subjectText } from '../subject.js'
import { clipped } from '../text.js'
import { workloadOf } from '../workloads.js'
import { missingInApi } from './error-kinds.js'
import { settingIn } from './error-settings.js'
import { linked, type Ranked } from './incidents.js'
import { managerAdvice } from './managers.js'

/** These kinds of subjects stand for a pod, or for an aspect of it. */
const podKinds: ReadonlySet<string> = new Set(['Pod', 'PodSpec', 'Connections', 'Permissions', 'Lookups'])
/** A cluster in which everything fails has thousands of findings, and only the first ones are read. */
const findingsMax = 100
const podsMax = 10
const recentMs = 60 * 60_000
const recentMax = 5

/** The findings stand without their context, so an object that cannot be evaluated must not stop the diagnosis. */
export async function withContext(cluster: ClusterView, examination: Examination): Promise<Examination> {
  try {
    const found = await extendAll(cluster, examination.found, examination.young ?? [])
    return { ...examination, found, changes: await recentChanges(cluster) }
  } catch (error) {
    if (error instanceof ConnectionError) throw error
    // The checks that need the same lists report their failure.
    if (error instanceof StatusError) return examination
    const why = clipped(`cannot evaluate the changes before the failures: ${messageOf(error)}`)
    return { ...examination, notChecked: [...examination.notChecked, { check: 'changes', why }] }
  }
}

async function extendAll(cluster: ClusterView, found: readonly Found[], young: readonly Subject[]): Promise<readonly Found[]> {
  const failures = found.filter(({ isRisk, isObservation, about }) => !isRisk && !isObservation && about.some(({ namespace }) => namespace))
  if (failures.length === 0) return found
  if (failures.length > findingsMax)
    cluster.skipped.push({ check: 'changes', why: `only ${findingsMax} of ${failures.length} findings were compared with recent changes` })
  const isSelected = ({ about }: Found): boolean => about.some(({ namespace }) => namespace === cluster.namespace)
  const chosen = new Set(failures.toSorted((a, b) => Number(isSelected(b)) - Number(isSelected(a))).slice(0, findingsMax))
  const symptomOf = await symptoms(cluster)
  const ranked = found.map(async (finding) =>
    chosen.has(finding) ? extended(cluster, finding, symptomOf(finding)) : { finding, distance: 0, reach: 0 },
  )
  return linked(await Promise.all(ranked), young)
}

/** A failure that only clients outside the cluster see leaves no other trace, so a healthy namespace is reported with its changes. */
async function recentChanges(cluster: ClusterView): Promise<readonly string[]> {
  if (cluster.namespace === undefined) return []
  const { changes, disclosureOf } = await historyOf(cluster, cluster.namespace)
  return changes
    .filter(({ verb, atMs = 0 }) => verb !== 'created' && cluster.nowMs - atMs < recentMs)
    .sort((a, b) => (b.atMs ?? 0) - (a.atMs ?? 0))
    .slice(0, recentMax)
    .map((change) => changeText(change, cluster.nowMs, disclosureOf(change.subject)))
}

async function symptoms(cluster: ClusterView): Promise<(finding: Finding) => Symptom> {
  const workload = await workloadOf(cluster)
  const pods = new Map((await cluster.list(resources.pods)).map((pod) => [keyOf(pod), pod]))
  return ({ about, because = [], cause, evidence }) => {
    const namespace = about.find((each) => each.namespace)?.namespace ?? ''
    const here = [...about, ...because].filter((each) => each.namespace === namespace)
    const own = new Set(here.flatMap(({ kind, name }) => (podKinds.has(kind) && pods.get(`${namespace}/${name}`)) || []))
    const failing = [...own].slice(0, podsMax)
    const objects = about.filter(({ kind }) => !podKinds.has(kind))
    return {
      namespace,
      pods: failing,
      subjects: [...objects, ...failing.map(workload)],
      text: [cause, ...evidence.map(evidenceText)].join('\n'),
    }
  }
}

async function extended(cluster: ClusterView, finding: Found, symptom: Symptom): Promise<Ranked> {
  const { changes, distance, reach } = await suspectsOf(cluster, symptom)
  const { disclosureOf } = await historyOf(cluster, symptom.namespace)
  const [suspect] = Number.isFinite(distance) ? changes : []
  const [pod] = symptom.pods
  const origin = pod && (await originOf(cluster, pod, finding))
  const manager = await managerOf(cluster, symptom.namespace, [...(suspect ? [suspect.subject] : []), ...symptom.subjects])
  const context = {
    remedy: [finding.remedy, origin, manager].filter(Boolean).join(' '),
    changes: changes.map((change) => changeText(change, cluster.nowMs, disclosureOf(change.subject))),
    rollback: suspect ? await rollbackOf(cluster, suspect) : [],
  }
  return { finding: { ...finding, ...context }, distance, reach }
}

/** Says where a name in the logged errors comes from, starting with the last error. */
async function originOf(cluster: ClusterView, pod: Pod, { evidence }: Finding): Promise<string | undefined> {
  const { namespace = '' } = pod.metadata
  const { configMaps } = await historyOf(cluster, namespace)
  const logged = quotedFrom('log', evidence)
  // Some programs print the location of an error on the lines before it.
  for (const line of logged.some(isErrorLine) ? [...logged.filter(isErrorLine).reverse(), ...logged] : []) {
    const missing = await missingInApi(cluster, namespace, line)
    if (missing) return `The error is about the Kubernetes API, where ${missing}.`
    for (const container of [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? [])]) {
      const setting = settingIn({ pod, container, configMaps }, line)
      if (setting) return setting
    }
  }
  return undefined
}

async function managerOf(cluster: ClusterView, namespace: string, subjects: readonly Subject[]): Promise<string | undefined> {
  const { objects } = await historyOf(cluster, namespace)
  const advice = subjects.map((subject) => {
    const object = objects.get(subjectText(subject))
    return object && managerAdvice(subject, object)
  })
  return advice.find(Boolean)
}
