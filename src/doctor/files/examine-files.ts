/** Diagnoses exported objects as of the time of the export. Unlike a copy, it keeps their values, Events, custom resources and logs. */
import { deepCopyBytes } from '../../api/codec/heap-size.js'
import { keyOf, type UnknownObject } from '../../api/object.js'
import type { Node, Pod, Secret } from '../../api/types/core-v1.js'
import { QuorateError } from '../../base/errors.js'
import type { InputAccount } from '../../base/input-account.js'
import { type Gap, objectsOfKind } from '../../copy/copy.js'
import { asStored, takeEach } from '../../copy/read/decode.js'
import { withOriginOf, withoutDuplicates } from '../../copy/read/duplicates.js'
import type { Gaps } from '../../copy/read/gaps.js'
import type { Query } from '../../copy/read/layouts/layout.js'
import { irrelevant, Ledger, unread } from '../../copy/read/ledger.js'
import { SavedLogs, unmatchedLog } from '../../copy/read/logs.js'
import { uncollectedKind } from '../../copy/read/pod-coverage.js'
import { unquoteNulls } from '../../copy/read/quoted-nulls.js'
import type { SavedFiles } from '../../copy/read/reading.js'
import { readSavedFiles } from '../../copy/read/saved-files.js'
import type { Found } from '../findings/check.js'
import { diagnoseLogs, examineLogs } from './plain-logs/examine-logs.js'
import { SavedTexts } from './plain-logs/saved-texts.js'
import type { Diagnosis } from '../verdict/diagnose.js'
import { examineCluster } from '../run/doctor.js'
import { examinePrinted } from './printed/examine-printed.js'
import { PrintedTexts } from './printed/printed-texts.js'
import { subjectText } from '../objects/subject.js'
import { successorState } from '../signs/too-young.js'
import { exportTarget, lackPrefix, namespacesOf } from './export-client.js'
import { exportTime } from './export-time.js'
import { LogUse } from './log-use.js'

const remedy = 'Export the cluster with "kubectl cluster-info dump -A --output-directory dump", and pass that directory.'
const doubtRemedy = 'Complete the files, or run the doctor on the cluster.'
const besideExport = unread('The descriptions and tables in these files were not read next to an export', 'Pass them alone.', {})
/** These checks query the API server itself, and report nothing if it does not respond. */
const serverChecks = ['api-health', 'version-skew']
/** Many checks use these kinds, so the report names those that the files lack in one line. */
const contextKinds =
  'Deployment ReplicaSet StatefulSet DaemonSet ReplicationController Job CronJob Ingress NetworkPolicy Lease Event'.split(' ')
/** These kinds are served even if a part of them was not collected, because the failures in the other parts would go unreported. */
const partlyUsefulKinds: ReadonlySet<string> = new Set(['Pod', 'Service', 'Node', ...contextKinds])

const notUnderstood = unread('These texts have no log, table or object that the doctor recognizes', 'Pass the whole output of a command.')

export interface FilesDiagnosis extends Diagnosis {
  readonly input: InputAccount
}

export interface FilesOptions {
  readonly namespace?: string
  readonly readSecrets?: boolean
  readonly showValues?: boolean
}

export interface FilesResult {
  /** The display name of the files. */
  readonly name: string
  readonly diagnosis: FilesDiagnosis
  /** The time of the export. Logs alone often do not show it. */
  readonly nowMs?: number
}

/** Throws QuorateError if the files have neither an exported object nor any other text. */
export async function examineFiles(paths: readonly string[], options: FilesOptions): Promise<FilesResult> {
  const ledger = new Ledger()
  const logs = new SavedLogs(ledger)
  const texts = new SavedTexts()
  const printed = new PrintedTexts(options.namespace)
  const files = await readSavedFiles(paths, ledger, logs, (file) => texts.read(file) || file.isNamed, printed)
  const { source, objects, origins } = files
  for (const object of objects.filter((each) => !hasState(each)))
    ledger.record('object', `${object.kind} ${keyOf(object)}`, irrelevant('These objects have no state to diagnose'))
  const withInput = (diagnosis: Diagnosis): FilesResult => {
    const unusable = ledger.gaps.list().map(({ message }) => ({ check: 'files', why: message }))
    return { name: source, diagnosis: { ...diagnosis, notChecked: [...diagnosis.notChecked, ...unusable], input: ledger.account() } }
  }

  const { sources } = printed
  const isPasted = (object: UnknownObject): boolean => !hasState(object) || sources.has(origins.get(object)?.source ?? '')
  if (sources.size > 0 && objects.every(isPasted)) {
    const exported = objects.filter(hasState).flatMap((object) => asStored(object, ledger) ?? [])
    const { namespace, showValues: showsValues } = options
    return withInput(await examinePrinted({ printed, exported, logs, texts, ledger }, { namespace, showsValues }))
  }
  for (const each of sources) ledger.record('list', each, besideExport)
  for (const rest of printed.rests(new Set()))
    if (!texts.read(rest) && !sources.has(rest.source)) ledger.record('log', rest.source, unmatchedLog)
  if (objects.some(hasState)) return examineExport(files, { ledger, logs, texts }, options)

  if (objects.length > 0 && texts.streams.length === 0)
    throw new QuorateError('BadSource', `${source} has only manifests, which have no state to diagnose`, { remedy })
  for (const each of texts.unrecognized) ledger.record('log section', each, notUnderstood)
  return withInput(await diagnoseLogs(texts.streams))
}

async function examineExport(
  { source, objects: saved, origins, listedKinds, failedQueries, coverage, budget }: SavedFiles,
  { ledger, logs, texts }: { readonly ledger: Ledger; readonly logs: SavedLogs; readonly texts: SavedTexts },
  { namespace, readSecrets, showValues }: FilesOptions,
): Promise<FilesResult> {
  const { gaps } = ledger
  const exported = saved.filter(hasState)
  unquoteNulls(exported)
  // This list would keep the objects that `takeEach` releases.
  saved.length = 0
  // The checks get their own copy of every pod. If that cannot fit, the user need not wait for them.
  budget.memory.reserve(deepCopyBytes(objectsOfKind(exported, 'v1', 'Pod')))
  const stored = Array.from(takeEach(exported, budget.memory), (object) => {
    const converted = asStored(object, ledger)
    return converted ? withOriginOf(object, converted, origins) : []
  })
  const objects = withoutDuplicates(stored.flat(), origins, ledger)
  if (namespace !== undefined && !namespacesOf(objects).has(namespace))
    throw new QuorateError('TargetUnknown', `${source} has no object in namespace ${namespace}`, { remedy })
  const absent = contextKinds.filter((kind) => !listedKinds.has(kind) && !objects.some((object) => object.kind === kind))
  const pods = objectsOfKind<Pod>(objects, 'v1', 'Pod')
  if (namespace !== undefined && !coverage.has(namespace) && !namespacesOf(pods).has(namespace))
    ledger.record('namespace', namespace, unread('The files have no pods in the selected namespace', 'Export its pods.', {}))
  const secrets = objectsOfKind<Secret>(objects, 'v1', 'Secret')
  const lacksSecrets = readSecrets && secrets.some(isRedacted)
  if (lacksSecrets) gaps.add('Secret', '--read-secrets has no effect on redacted Secrets', source, 'Run the doctor on the cluster.')

  const nowMs = exportTime(objects, logs.texts)
  const logUse = new LogUse()
  const target = exportTarget({
    objects,
    listedKinds,
    failedQueries: failedQueries.filter(({ kind }) => !partlyUsefulKinds.has(kind)),
    logs,
    logUse,
    nowMs,
  })
  const diagnosis = await examineCluster(target, {
    nowMs,
    namespace,
    readsSecrets: readSecrets && !lacksSecrets,
    secrets,
    showsValues: showValues,
    isComplete: true,
    deniedPrefix: lackPrefix,
    besides: await examineLogs(texts.streams, objectsOfKind<Node>(objects, 'v1', 'Node')),
    review: (found) => withoutUnproven(found, objects, failedQueries, gaps),
  })
  if (diagnosis.verdict !== 'unhealthy') addUnready(diagnosis, gaps)
  logUse.account(logs.texts, pods, ledger)
  return { name: source, diagnosis: inTermsOfFiles(diagnosis, ledger, namespace, absent), nowMs }
}

/** Generators write a status of zero values into manifests. The API server computes a ComponentStatus, and gives it no metadata. */
function hasState({ kind, metadata, status }: UnknownObject): boolean {
  const hasValue = (value: unknown): boolean => (typeof value === 'object' ? Object.values(value ?? {}).some(hasValue) : Boolean(value))
  return kind !== 'ComponentStatus' && (Boolean(metadata.uid || metadata.creationTimestamp) || hasValue(status))
}

/** must-gather replaces each confidential value with its length. */
function isRedacted({ data }: Secret): boolean {
  return Object.values(data ?? {}).some((value) => /^\d+ bytes long$/.test(Buffer.from(value ?? '', 'base64').toString()))
}

/** Returns the findings without those about a Service whose namespace may have been exported without all its pods or its Services. */
function withoutUnproven(found: readonly Found[], objects: readonly UnknownObject[], failed: readonly Query[], gaps: Gaps): Found[] {
  const covered = ['Pod', 'Service'].map((kind) => {
    const partial = new Set(failed.filter((query) => query.kind === kind).map(({ namespace }) => namespace))
    return new Set([...namespacesOf(objectsOfKind(objects, 'v1', kind))].filter((namespace) => !partial.has(namespace)))
  })
  return found.filter(({ area, about }) => {
    const service = about.find(({ kind, namespace }) => kind === 'Service' && !covered.every((each) => each.has(namespace)))
    if (area !== 'network' || !service) return true
    gaps.add('Service', 'The files have no pods or no Services in these namespaces', service.namespace, 'Run the doctor on the cluster.')
    return false
  })
}

/** A live cluster can be examined again when these are older. Files cannot show whether they became ready. */
function addUnready({ tooYoung }: Diagnosis, gaps: Gaps): void {
  for (const object of tooYoung.filter(({ kind, state }) => ['Pod', 'Node'].includes(kind) && state !== successorState))
    gaps.add(object.kind, 'The files do not show why these objects are not ready', subjectText(object), 'Run the doctor on the cluster.')
}

/**
 * Returns the diagnosis with everything that the files lack under `notChecked`. A gap can hide a failure, unless it is an unknown field or
 * a namespace that was not selected.
 */
function inTermsOfFiles(diagnosis: Diagnosis, ledger: Ledger, namespace: string | undefined, absent: readonly string[]): FilesDiagnosis {
  const isElsewhere = ({ kind, omitted = [] }: Gap): boolean =>
    kind === uncollectedKind && namespace !== undefined && !omitted.some((part) => part.namespace === namespace)
  const doubts = ledger.gaps.list().filter((gap) => gap.kind !== 'Field' && !isElsewhere(gap))
  return {
    ...diagnosis,
    verdict: diagnosis.verdict === 'healthy' && doubts.length > 0 ? 'inconclusive' : diagnosis.verdict,
    checked: diagnosis.checked - serverChecks.length,
    notChecked: [
      ...doubts.map(({ message }) => ({ check: 'files', why: message, remedy: doubtRemedy })),
      ...ledger.notes.list().map(({ kind, message }) => ({ check: kind === 'Log' ? 'logs' : 'files', why: message })),
      ...(absent.length > 0 ? [{ check: 'files', why: `${lackPrefix}any ${absent.join(', ')}` }] : []),
      ...diagnosis.notChecked.map((each) => (each.remedy ? { ...each, remedy } : each)),
      ...serverChecks.map((check) => ({ check, why: `${lackPrefix}the responses of running components` })),
    ],
    input: ledger.account(),
  }
}
