import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../check.js'
import type { ClusterView } from '../../cluster-view.js'
import { kubectlOn } from '../../kubectl.js'
import { PartlyChecked } from '../../partly-checked.js'
import { type Subject, subjectOf, subjectText } from '../../subject.js'
import { clipped } from '../../text.js'
import { visible } from '../../visible.js'
import { grouped } from '../../workloads.js'
import { type BrokenReference, brokenReference } from './broken-reference.js'
import { Catalog, type Entry } from './catalog.js'
import { stoppedController } from './controller.js'
import { type CustomObject, customObjects, qualifiedName } from './custom-objects.js'
import { type Problem, problemOf, withoutSuperseded, youngFailureOf } from './health.js'
import { describedBy, inventoryOf, missingProducts, productFindings } from './products.js'
import { type Reference, referencesOf } from './references.js'
import type { Failure } from './status.js'

interface Failing extends CustomObject {
  readonly failure: Failure
  readonly references: readonly Reference[]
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
    reads: 'The conditions, phases and references of the custom resources of every kind.',
    manually: "Read the object's conditions. Then check the objects that its spec refers to, and those that it owns.",
    commands: ['kubectl api-resources', 'kubectl describe KIND NAME -n NAMESPACE'],
  },
  async run(cluster) {
    const all = await customObjects(cluster)
    const catalog = new Catalog(cluster, all)
    const current = withoutSuperseded(all.objects, cluster.nowMs)
    const failing = (await Promise.all(current.map((each) => traced(catalog, each)))).flat()
    const dependents =
      failing.length > 0 ? [...failing, ...(await workloads(cluster))].filter(({ object }) => object.metadata.ownerReferences) : []
    const explained = new Set(failing.flatMap(({ withheld }) => withheld.map(subjectText)))
    const unexplained = async (creator: CustomObject): Promise<readonly Finding[]> => {
      const missing = (await missingProducts(catalog, creator)).filter((product) => !explained.has(subjectText(product)))
      return productFindings(catalog, creator, missing)
    }
    const waiting = grouped(
      current.flatMap((each) => {
        const problem = problemOf(each, cluster.nowMs)
        return problem && problem.state !== 'failing' ? [{ ...each, problem }] : []
      }),
      ({ of, subject, problem }) => `${qualifiedName(of)} ${subject.namespace} ${problem.state}`,
    )
    const waits = (await Promise.all(waiting.map((group) => controllerFindings(catalog, group)))).flat()
    for (const { about } of waits) for (const subject of about) explained.add(subjectText(subject))
    const findings = [
      ...failing.map((each) => failureFinding(each, failing, dependents)),
      ...waits,
      ...(await Promise.all(all.objects.map(unexplained))).flat(),
    ]
    const gap = all.gaps.find(({ isFailure }) => isFailure) ?? all.gaps[0]
    if (!gap) return findings
    throw new PartlyChecked(`${gap.why}${all.gaps.length > 1 ? ` (and ${all.gaps.length - 1} more)` : ''}`, findings, gap.isFailure)
  },
}

const owns = ({ object: { metadata } }: Entry, { object }: Entry): boolean =>
  object.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid) ?? false

/** Returns the object if it fails. More time does not repair a reference, so a young object counts if it certainly has a broken one. */
async function traced(catalog: Catalog, from: CustomObject): Promise<readonly Failing[]> {
  const { nowMs } = catalog.cluster
  const problem = problemOf(from, nowMs)
  const failure = problem?.state === 'failing' ? problem : youngFailureOf(from, nowMs)
  if (!failure) return []
  const references = referencesOf(from, catalog.kinds)
  const broken = await brokenReference(catalog, from, references, failure.message)
  if (!problem && (!broken || broken.confidence)) return []
  // A failed health check is the effect of a missing part, not its cause.
  const missing = /health/i.test(failure.sign) ? [] : await missingProducts(catalog, from)
  return [{ ...from, failure, references, broken, withheld: missing }]
}

async function workloads(cluster: ClusterView): Promise<readonly Entry[]> {
  const lists = {
    Deployment: visible(cluster, resources.deployments),
    StatefulSet: visible(cluster, resources.statefulSets),
    Pod: visible(cluster, resources.pods),
  }
  const dependents = Object.entries(lists).map(async ([kind, list]) =>
    (await list).map((object) => ({ object, subject: subjectOf(kind, object) })),
  )
  return (await Promise.all(dependents)).flat()
}

function failureFinding(failing: Failing, others: readonly Failing[], dependents: readonly Entry[]): Finding {
  const { subject, object, failure, references, broken, withheld } = failing
  const evidence = [clipped(failure.message ? `${failure.sign}: ${failure.message}` : failure.sign)]
  // A Secret that exists can be outdated or incomplete.
  const outputs = [...describedBy(failing).map(({ group: _, ...output }) => output), ...withheld]
  const about = [subject, ...new Map(outputs.map((output) => [subjectText(output), output])).values()]
  if (broken) {
    const { target, why, ...advice } = broken
    // A controller copies references from an owner to its dependents, so the owner is the place to fix them.
    const sources = others.filter((other) => owns(other, failing) && other.broken && other.broken.target?.name === target?.name)
    const because = [...(target ? [target] : []), ...sources.map((source) => source.subject)]
    return { cause: `${subjectText(subject)} is failing: ${why}`, about, because, evidence, ...advice }
  }
  const owned = dependents.filter((each) => owns(failing, each)).map((each) => each.subject)
  // The parts that exist may fail for lack of the others.
  const parts = withheld.length > 0 ? [] : inventoryOf(object.status)
  return {
    cause: `${subjectText(subject)} is failing: ${clipped(failure.message) || failure.sign}`,
    about,
    because: [...references.map(({ target }) => target), ...owned, ...parts],
    evidence,
    remedy: 'Fix the error that its controller reports. Its events may have details.',
    commands: [kubectlOn('describe', failing.subject)],
  }
}

/** Many kinds never get a status, so a missing one counts only together with a controller that is down. */
async function controllerFindings(
  catalog: Catalog,
  [first, ...others]: readonly [CustomObject & { readonly problem: Problem }, ...CustomObject[]],
): Promise<readonly Finding[]> {
  const controller = await stoppedController(catalog.cluster, first.of)
  if (!controller && first.problem.state === 'unanswered') return []
  const waits = `no controller has processed ${subjectText(first.subject)}${others.length > 0 ? ` and ${others.length} more` : ''}`
  const about = await Promise.all([first, ...others].map(async (each) => [each.subject, ...(await missingProducts(catalog, each))]))
  const finding = { about: about.flat(), evidence: [first.problem.sign], confidence: 'likely' as const }
  if (!controller)
    return [{ ...finding, cause: waits, remedy: `Check that the controller for ${first.of.group} is running, and read its log.` }]
  const { subject, state, commands } = controller
  return [
    {
      ...finding,
      cause: `${waits}: ${subjectText(subject)}, which seems to be its controller, ${state}`,
      because: [subject],
      remedy: 'Start that controller.',
      commands,
    },
  ]
}
