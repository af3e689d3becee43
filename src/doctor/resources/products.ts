/** Finds the objects that a custom resource is meant to create, and explains why one is missing. */
import { type Finding, withReason } from '../findings/check.js'
import { jsonPatch, kubectlOn } from '../objects/kubectl.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { type Subject, subjectText } from '../objects/subject.js'
import { currentWarnings } from '../snapshot/warnings.js'
import { type Conclusion, quoted } from '../findings/conclusion.js'
import type { Catalog } from './catalog.js'
import { stoppedController } from './controller.js'
import type { CustomObject } from './custom-objects.js'
import { fieldsOf, itemsOf, textOf } from '../objects/fields.js'
import { failureOf, holdFields, isOnHold, isUnanswered } from './health.js'
import { kindNamed } from './references.js'

type Product = Required<Subject>

/** Returns the objects that the status lists as applied, in the form of Argo CD or in that of Flux and kstatus. */
export function inventoryOf(status: unknown): readonly Product[] {
  const { resources, inventory } = fieldsOf(status)
  // Skip hooks, which are deleted after they have run.
  const listed = itemsOf(resources)
    .filter(({ hook, requiresPruning }) => !hook && !requiresPruning)
    .map(({ namespace, name, group, kind }) => [namespace, name, group, kind].map(textOf))
  const encoded = itemsOf(fieldsOf(inventory).entries).map(({ id }) =>
    textOf(id)
      .replaceAll(/(?<=[^_])__(?=[^_]+_[^_]*_)/g, ':')
      .split('_'),
  )
  return [...listed, ...encoded].flatMap(([namespace = '', name, group = '', kind]) =>
    name && kind ? [{ group, kind, namespace, name }] : [],
  )
}

/** Returns the objects that the spec describes, such as the Secret of a Certificate, an ExternalSecret or a database. */
export function describedBy({ of, subject, object }: CustomObject): readonly Product[] {
  const spec = fieldsOf(object.spec)
  const core = (kind: string, name: unknown, namespace?: unknown): readonly Product[] =>
    textOf(name) ? [{ group: '', kind, namespace: textOf(namespace) || subject.namespace, name: textOf(name) }] : []
  const [, wrapped] = /^(?!Push).+(Secret|ConfigMap|ServiceAccount)$/.exec(of.kind) ?? []
  const connection = fieldsOf(spec.writeConnectionSecretToRef)
  return [
    ...(wrapped ? core(wrapped, fieldsOf(spec.target).name ?? fieldsOf(spec.destination).name ?? subject.name) : []),
    // For most other kinds, this field names an input.
    ...(of.kind.endsWith('Certificate') ? core('Secret', spec.secretName) : []),
    ...core('Secret', connection.name, connection.namespace),
  ]
}

/** Returns the objects that the custom resource should have created, as far as the user can see that they do not exist. */
export async function missingProducts(catalog: Catalog, creator: CustomObject): Promise<readonly Subject[]> {
  if (creator.object.metadata.deletionTimestamp) return []
  const missing: Subject[] = []
  for (const { group, ...product } of [...describedBy(creator), ...inventoryOf(creator.object.status)]) {
    const of = kindNamed(product.kind, group, creator.of, catalog.kinds)
    if (of && (await catalog.entriesOf(of))?.has(subjectText(product)) === false) missing.push(product)
  }
  return missing
}

/** Returns a finding for each missing object. It is reported only in place of another finding's advice to create that object. */
export function productFindings(cluster: Snapshot, creator: CustomObject, missing: readonly Subject[]): readonly Finding[] {
  if (missing.length === 0) return []
  const { why, remedy, ...details } = delayOf(cluster, creator)
  return missing.map((product) => ({
    ...details,
    ...withReason(`${subjectText(product)} does not exist`, `${subjectText(creator.subject)} should create it, but ${why}`),
    about: [product],
    evidence: details.message ? [details.message] : [],
    remedy: `Do not create the ${product.kind} by hand. ${remedy}`,
    isLatent: true,
  }))
}

function delayOf(cluster: Snapshot, creator: CustomObject): Conclusion {
  const { of, object } = creator
  const describe = [kubectlOn('describe', creator.subject)]
  if (isOnHold(creator)) {
    const field = Object.keys(holdFields).find((each) => each !== 'running' && fieldsOf(object.spec)[each] === true)
    const commands = field ? [jsonPatch(creator.subject, { op: 'add', path: `/spec/${field}`, value: false })] : describe
    return { why: 'is suspended', remedy: `Resume the ${of.kind}, which also applies its other pending changes.`, commands }
  }
  const stopped = stoppedController(cluster, of)
  if (stopped) return stopped
  const failure = failureOf(creator, cluster.nowMs)
  const [warning] = currentWarnings(cluster, creator.subject, object)
  const state = isUnanswered(object.status) ? 'no controller has processed it yet' : 'has not done so'
  return {
    why: failure ? 'is not ready' : state,
    message: quoted(failure?.message || warning?.message || failure?.sign),
    remedy: `If the ${of.kind} is new, wait for its controller. Otherwise, have it reconciled again.`,
    commands: describe,
  }
}
