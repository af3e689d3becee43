import { type Check, type Finding, withReason } from '../../findings/check.js'
import { seenAt } from '../../reads/cluster-view.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { isOutOfReach } from '../../reads/out-of-reach.js'
import { PartlyChecked } from '../../findings/partly-checked.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Subject, subjectText } from '../../objects/subject.js'
import { currentWarnings } from '../../snapshot/warnings.js'
import { distinctBy, grouped } from '../../objects/workloads.js'
import { remedyFor } from '../application/logged-kind.js'
import { quoted } from '../../findings/conclusion.js'
import { entriesIn, entriesText, type Entry } from '../../objects/lookups.js'
import { brokenReference, type BrokenReference } from './broken-reference.js'
import { Catalog } from '../../resources/catalog.js'
import { loggedAbout, namesIn, stoppedController } from '../../resources/controller.js'
import { type CustomObject, customObjects, qualifiedName } from '../../resources/custom-objects.js'
import { fieldsOf } from '../../objects/fields.js'
import { failureOf, pastRuns, type Problem, problemOf, withoutSuperseded, youngFailureOf } from '../../resources/health.js'
import { describedBy, inventoryOf, missingProducts, productFindings } from '../../resources/products.js'
import { referencesOf } from '../../resources/references.js'
import { type Failure, isOnlyDegraded, mostSpecific, nestedFailureIn, reportsWorking } from '../../resources/status.js'

const evidenceMax = 4

interface Failing extends CustomObject {
  readonly failure: Failure
  readonly broken: BrokenReference | undefined
  /** The missing objects that its failure explains. */
  readonly withheld: readonly Subject[]
}

/** Reads the status of every custom resource, and follows its references and dependents to the object where the trouble starts. */
export const resourceStatus: Check = {
  id: 'resource-status',
  area: 'application',
  title: 'custom resources that report a failure, refer to a missing object or have no controller',
  explanation: {
    reads: 'The status, references and events of the custom resources of every kind, and the logs of their operators.',
    manually: "Read the object's conditions. Then check the objects that its spec refers to, and those that it owns.",
    commands: ['kubectl api-resources', 'kubectl describe KIND NAME -n NAMESPACE'],
  },
  async run(cluster) {
    const all = await customObjects(cluster)
    const catalog = new Catalog(cluster, all)
    const current = withoutSuperseded(all.objects, cluster.nowMs)
    const failing = (await Promise.all(current.map((each) => traced(catalog, each)))).flat()
    const owned = failing.length > 0 ? ownedObjects(cluster, failing) : []
    const failures = await Promise.all(failing.map((each) => failureFinding(catalog, each, failing, owned)))

    const reported = new Set(failing.map(({ object }) => object))
    const others = current.filter(({ object }) => !reported.has(object))
    const waits = (await Promise.all(byProblem(cluster, others).map((group) => controllerFindings(catalog, group)))).flat()

    const explained = new Set([...failing.flatMap(({ withheld }) => withheld), ...waits.flatMap(({ about }) => about)].map(subjectText))
    const products = all.objects.map(async (creator) => {
      const missing = (await missingProducts(catalog, creator)).filter((product) => !explained.has(subjectText(product)))
      return productFindings(cluster, creator, missing)
    })

    const findings = [...failures, ...pastRunFindings(cluster, all.objects), ...waits, ...(await Promise.all(products)).flat()]
    const failed = all.gaps.find(({ error }) => !isOutOfReach(error))
    const gap = failed ?? all.gaps[0]
    if (!gap) return findings
    throw new PartlyChecked(`${gap.why}${all.gaps.length > 1 ? ` (and ${all.gaps.length - 1} more)` : ''}`, findings, gap === failed)
  },
}

const owns = ({ object: { metadata } }: Entry, { object }: Entry): boolean =>
  object.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid) ?? false

/** Returns the object if it fails. More time does not repair a reference, so a young object counts if it certainly has a broken one. */
async function traced(catalog: Catalog, from: CustomObject): Promise<readonly Failing[]> {
  const { nowMs } = catalog.cluster
  const problem = problemOf(from, nowMs)
  // An operator that fails early writes no status, so read its log.
  const isSilent = problem && problem.state !== 'failing'
  const failure = isSilent ? await loggedAbout(catalog.cluster, from) : (problem ?? youngFailureOf(from, nowMs))
  if (!failure) return []
  const broken = await brokenReference(catalog, from, failure.message)
  if (!problem && (!broken || broken.confidence)) return []
  // A failed health check is the effect of a missing part, not its cause.
  return [{ ...from, failure, broken, withheld: failure.isHealthCheck ? [] : await missingProducts(catalog, from) }]
}

/** Returns the objects that can make their owner fail. */
function ownedObjects({ known }: Snapshot, failing: readonly Failing[]): readonly Entry[] {
  const workloads = { Deployment: known.deployments, StatefulSet: known.statefulSets, DaemonSet: known.daemonSets, Job: known.jobs }
  const builtin = entriesIn({ ...workloads, Pod: known.pods, PersistentVolumeClaim: known.persistentVolumeClaims })
  return [...failing, ...builtin].filter(({ object }) => object.metadata.ownerReferences)
}

const lineOf = ({ sign, message }: Failure): string => (message ? `${sign}: ${quoted(message)}` : sign)

type ProblemGroup = readonly [CustomObject & { readonly problem: Problem }, ...CustomObject[]]

/** Groups the objects that have a problem by kind, namespace and state. */
function byProblem({ nowMs }: Snapshot, objects: readonly CustomObject[]): readonly ProblemGroup[] {
  const unhealthy = objects.flatMap((each) => {
    const problem = problemOf(each, nowMs)
    return problem ? { ...each, problem } : []
  })
  return grouped(unhealthy, ({ of, subject, problem }) => `${qualifiedName(of)} ${subject.namespace} ${problem.state}`)
}

function pastRunFindings(cluster: Snapshot, objects: readonly CustomObject[]): readonly Finding[] {
  return byProblem(cluster, pastRuns(objects, cluster.nowMs)).map((group) => ({
    cause: `${entriesText(group)} failed earlier`,
    about: group.map(({ subject }) => subject),
    evidence: [lineOf(group[0].problem)],
    remedy: 'Repeat the run if you still need its result.',
    isObservation: true,
  }))
}

/**
 * Returns the failure and its details: its nested status, and the latest warnings of the object, of each dependent that has made no
 * progress since, and of each owner that names it. The operator's log is the least certain source, so it is read only if there is no other.
 */
async function reportsOf({ cluster, custom }: Catalog, failing: Failing, dependents: readonly Entry[]): Promise<readonly Failure[]> {
  const owners: readonly Entry[] = custom.objects.filter((owner) => owns(owner, failing))
  const unready = dependents.filter(({ object }) => !reportsWorking(fieldsOf(fieldsOf(object).status)))
  const reports = [failing.failure, nestedFailureIn(fieldsOf(failing.object.status)) ?? []].flat()
  for (const entry of [failing, ...unready, ...owners]) {
    const progress = unready.includes(entry) && cluster.eventsOf(entry.subject).find(({ type }) => type === 'Normal')
    for (const warning of currentWarnings(cluster, entry.subject, entry.object).slice(0, 2)) {
      const { reason = '', message = '' } = warning
      if (progress && seenAt(progress) >= seenAt(warning)) continue
      if (owners.includes(entry) && !namesIn(message).includes(failing.subject.name)) continue
      reports.push({ sign: `event ${reason} of ${subjectText(entry.subject)}`, message })
    }
  }
  const distinct = distinctBy(reports, ({ message }) => message)
  const logged = distinct.length === 1 && (await loggedAbout(cluster, failing))
  return logged && logged.message !== failing.failure.message ? [...distinct, logged] : distinct.slice(0, evidenceMax)
}

async function failureFinding(catalog: Catalog, failing: Failing, others: readonly Failing[], owned: readonly Entry[]): Promise<Finding> {
  const { subject, object, failure, broken, withheld } = failing
  const dependents = owned.filter((each) => owns(failing, each))
  const reports = await reportsOf(catalog, failing, dependents)
  const evidence = reports.map(lineOf)
  // Include the outputs that exist, because a Secret can be outdated or incomplete.
  const outputs = [...describedBy(failing).map(({ group: _, ...output }) => output), ...withheld]
  const about = [subject, ...distinctBy(outputs, subjectText)]
  if (broken) {
    const { target, why, ...advice } = broken
    // A controller copies references from an owner to its dependents, so the owner is the place to fix them.
    const sources = others.filter((other) => owns(other, failing) && other.broken && other.broken.target?.name === target?.name)
    const because = [...(target ? [target] : []), ...sources.map((source) => source.subject)]
    return { ...withReason(`${subjectText(subject)} is failing`, why), about, because, evidence, ...advice }
  }
  // Do not blame the parts that exist while others are missing, because they may fail for that reason.
  const parts = withheld.length > 0 ? [] : inventoryOf(object.status)
  // A message that already wraps an error needs no other.
  const detail = failure.message.includes(': ') ? '' : mostSpecific(reports.slice(1).map(({ message }) => message))
  const messages = detail.includes(failure.message) ? [detail] : [failure.message, detail]
  return {
    cause: `${subjectText(subject)} is failing`,
    message: messages.filter(Boolean).map(quoted).join(': ') || failure.sign,
    about,
    because: [...referencesOf(failing, catalog.kinds).map(({ target }) => target), ...dependents.map((each) => each.subject), ...parts],
    evidence,
    remedy: remedyFor(messages.join(': ')) ?? 'Fix the error that its controller reports.',
    commands: [kubectlOn('describe', subject)],
    ...(isTolerated(catalog, failing) ? { isRisk: true } : {}),
  }
}

/** Returns whether the object is a degraded part that still works, and whose owner reports no failure. */
function isTolerated({ cluster: { nowMs }, custom }: Catalog, failing: Failing): boolean {
  if (!isOnlyDegraded(fieldsOf(failing.object.status), nowMs)) return false
  const owners = custom.objects.filter((owner) => owns(owner, failing))
  return owners.length > 0 && !owners.some((owner) => failureOf(owner, nowMs))
}

/** Many kinds never get a status, so a missing one counts only together with a controller that is down. */
async function controllerFindings(catalog: Catalog, group: ProblemGroup): Promise<readonly Finding[]> {
  const [{ of, problem }] = group
  const remedy = `Check that the controller for ${of.group} is running, and read its log.`
  const { why, ...advice } = stoppedController(catalog.cluster, of) ?? { why: '', remedy }
  if (!why && problem.state !== 'outdated') return []
  const cause = `no controller has processed ${entriesText(group)}${why && `, and ${why}`}`
  const about = await Promise.all(group.map(async (each) => [each.subject, ...(await missingProducts(catalog, each))]))
  return [{ ...advice, cause, about: about.flat(), evidence: [problem.sign], confidence: 'likely', symptom: 'status' }]
}
