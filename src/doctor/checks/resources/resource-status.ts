import type { KubeObject } from '../../../api/object.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../check.js'
import type { ClusterView } from '../../cluster-view.js'
import { kubectlOn } from '../../kubectl.js'
import { PartlyChecked } from '../../partly-checked.js'
import { type Subject, subjectOf, subjectText } from '../../subject.js'
import { clipped } from '../../text.js'
import { visible } from '../../visible.js'
import { grouped } from '../../workloads.js'
import { stoppedOwner } from '../control-plane/finalizer-owner.js'
import { type BrokenReference, brokenReference } from './broken-reference.js'
import { type CustomObject, type CustomObjects, customObjects, qualifiedName, qualifiedSubject } from './custom-objects.js'
import { fieldsOf, itemsOf, textOf } from './fields.js'
import { isReportedReady, type Problem, problemOf } from './health.js'
import { createdSecret, type Reference, referencesOf } from './references.js'

interface Failing extends CustomObject {
  readonly problem: Problem
  readonly references: readonly Reference[]
  readonly broken: BrokenReference | undefined
}

/** An object that another one owns. */
interface Dependent {
  readonly subject: Subject
  readonly object: KubeObject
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
    const ready = new Set(all.objects.filter(isReportedReady).map(({ object }) => object.metadata.uid))
    const problems = all.objects.flatMap((each) => {
      const problem = problemOf(each, cluster.nowMs)
      // An owner that works has replaced its failed attempt, as a Certificate replaces a CertificateRequest.
      return problem && !ownersOf(each).some((uid) => ready.has(uid)) ? [{ ...each, problem }] : []
    })
    const failing = await Promise.all(
      problems.filter(({ problem }) => problem.state === 'failing').map((each) => traced(cluster, all, each)),
    )
    const dependents = failing.length > 0 ? [...failing, ...(await workloads(cluster))] : []
    const waiting = grouped(
      problems.filter(({ problem }) => problem.state !== 'failing'),
      ({ of, subject, problem }) => `${qualifiedName(of)} ${subject.namespace} ${problem.state}`,
    )
    const findings = [
      ...failing.map((each) => failureFinding(each, failing, dependents)),
      ...(await Promise.all(waiting.map((group) => controllerFindings(cluster, group)))).flat(),
    ]
    const gap = all.gaps.find(({ isFailure }) => isFailure) ?? all.gaps[0]
    if (!gap) return findings
    throw new PartlyChecked(`${gap.why}${all.gaps.length > 1 ? ` (and ${all.gaps.length - 1} more)` : ''}`, findings, gap.isFailure)
  },
}

const ownersOf = ({ object }: Dependent): readonly string[] => (object.metadata.ownerReferences ?? []).map(({ uid }) => uid)
const owns = (owner: Dependent, dependent: Dependent): boolean => ownersOf(dependent).includes(owner.object.metadata.uid ?? '')

async function traced(cluster: ClusterView, all: CustomObjects, from: CustomObject & { readonly problem: Problem }): Promise<Failing> {
  const references = referencesOf(from, all.kinds)
  return { ...from, references, broken: await brokenReference(cluster, all, from, references, from.problem.message) }
}

async function workloads(cluster: ClusterView): Promise<readonly Dependent[]> {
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

function failureFinding(failing: Failing, others: readonly Failing[], dependents: readonly Dependent[]): Finding {
  const { subject, object, problem, references, broken } = failing
  const reported = clipped(problem.message ? `${problem.sign}: ${problem.message}` : problem.sign)
  const secret = createdSecret(failing)
  // An error that names the Secret is about an input.
  const about = secret && !problem.message.includes(`"${secret.name}" not found`) ? [subject, secret] : [subject]
  if (broken) {
    const { target, why, ...advice } = broken
    // A controller copies references from an owner to its dependents, so the owner is the place to fix them.
    const sources = others.filter((other) => owns(other, failing) && other.broken?.target.name === target.name)
    const because = [target, ...sources.map((source) => source.subject)]
    return { cause: `${subjectText(subject)} is failing: ${why}`, about, because, evidence: [reported], ...advice }
  }
  // Argo CD lists the objects of an application instead of owning them.
  const listed = itemsOf(fieldsOf(object.status).resources).map(({ kind, namespace, name }) => ({
    kind: textOf(kind),
    namespace: textOf(namespace),
    name: textOf(name),
  }))
  const owned = dependents.filter((each) => owns(failing, each)).map((each) => each.subject)
  return {
    cause: `${subjectText(subject)} is failing: ${clipped(problem.message) || problem.sign}`,
    about,
    because: [...references.map(({ target }) => target), ...owned, ...listed],
    evidence: [reported],
    remedy: 'Fix the error that its controller reports. Its events may have details.',
    commands: [kubectlOn('describe', qualifiedSubject(failing))],
  }
}

/** Many kinds never get a status, so a missing one counts only together with a controller that is down. */
async function controllerFindings(
  cluster: ClusterView,
  [first, ...others]: readonly [CustomObject & { readonly problem: Problem }, ...CustomObject[]],
): Promise<readonly Finding[]> {
  const controller = await stoppedOwner(cluster, [first.of.group])
  if (!controller && first.problem.state === 'unanswered') return []
  const waits = `no controller has processed ${subjectText(first.subject)}${others.length > 0 ? ` and ${others.length} more` : ''}`
  const finding = { about: [first, ...others].map(({ subject }) => subject), evidence: [first.problem.sign], confidence: 'likely' as const }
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
