/** Diagnoses descriptions, tables and events with the checks of a cluster. The verdict is never "healthy". */
import type { UnknownObject } from '../../../api/object.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { objectsOfKind } from '../../../copy/copy.js'
import { identityOf } from '../../../copy/read/kinds.js'
import type { Ledger } from '../../../copy/read/ledger.js'
import { type SavedLogs, unmatchedLog } from '../../../copy/read/logs.js'
import { examineLogs } from '../plain-logs/examine-logs.js'
import type { SavedTexts } from '../plain-logs/saved-texts.js'
import type { Cause, Diagnosis } from '../../verdict/diagnose.js'
import { type ExamineOptions, examineCluster } from '../../run/doctor.js'
import { exportTarget, lackPrefix } from '../export-client.js'
import { exportTime } from '../export-time.js'
import { LogUse } from '../log-use.js'
import { type Built, build, printedAtMs } from './api-objects.js'
import { asLogOf, crashedWithLog, withReplicasLinked } from './crashes.js'
import { inventoryOf } from './inventory.js'
import { withLeftovers } from './leftovers.js'
import { isKubectlError, ownerOfLog } from './printed-logs.js'
import type { PrintedTexts } from './printed-texts.js'
import type { Part } from './text/parts.js'
import { hasWholeNamespaces, partialKinds, usableChecks } from './usable-checks.js'
import { wholeKinds, withoutDeleted } from './whole-lists.js'
import { withoutPlaceholders } from './wording.js'

export interface PrintedInput {
  readonly printed: PrintedTexts
  /** The objects that were pasted as YAML or JSON between the printed ones. They replace their descriptions and rows. */
  readonly exported: readonly UnknownObject[]
  readonly logs: SavedLogs
  readonly texts: SavedTexts
  readonly ledger: Ledger
}

const lacksFields = {
  check: 'files',
  why: 'the output of "kubectl get" and "kubectl describe" leaves out most objects and fields, so most checks could not run',
  remedy:
    'Run the doctor on the cluster. Or export the cluster with "kubectl cluster-info dump -A --output-directory dump", and pass that directory.',
}

export async function examinePrinted(input: PrintedInput, options: Pick<ExamineOptions, 'namespace' | 'showsValues'>): Promise<Diagnosis> {
  const { printed, exported, logs, texts } = input
  const { parts } = printed
  const namespace = options.namespace ?? exported.find(({ metadata }) => metadata.namespace)?.metadata.namespace
  const entries = withoutDeleted(parts, inventoryOf(parts, namespace))
  const printedMs = Math.max(printedAtMs(entries) ?? 0, exportTime(exported, new Map())) || Date.now()
  const built = entries.map((entry) => build(entry, printedMs))
  const identities = new Set(exported.map(identityOf))
  const partial = built.flatMap(({ object, events }) => [...(object && !identities.has(identityOf(object)) ? [object] : []), ...events])
  const objects = [...exported, ...partial]

  const usedLogs = attachLogs(input, objectsOfKind<Pod>(objects, 'v1', 'Pod'))
  for (const rest of printed.rests(usedLogs)) texts.read(rest)
  const nowMs = Math.max(printedMs, exportTime(objects, logs.texts))
  const whole = wholeKinds(parts, entries)
  const target = exportTarget({
    objects: objects.filter(({ kind = '' }) => partialKinds.has(kind) || whole.has(kind)),
    listedKinds: new Set(['Pod', 'Event', ...whole]),
    failedQueries: [],
    partialKinds: new Set([...partialKinds].filter((kind) => !whole.has(kind))),
    logs,
    logUse: new LogUse(),
    nowMs,
  })
  const checks = usableChecks(objects, whole)
  const crashes = entries.filter(({ kind, problem = '' }) => kind === 'Pod' && /CrashLoopBackOff|\bError$/.test(problem))
  const isNextToCrash = usedLogs.size === 0 && crashes.length > 0
  const ofLogs = await examineLogs(
    texts.streams.map((stream) => ({ ...stream, isNextToCrash })),
    objectsOfKind<Node>(objects, 'v1', 'Node').filter(({ status }) => status?.conditions),
  )
  // A Service without endpoints is harmless unless a client uses it, which the checks can tell in a whole namespace.
  const isDecided = ({ entry, history }: Built): boolean => ['Service', 'Endpoints'].includes(entry.kind) && history.warnings.length === 0
  const open = hasWholeNamespaces(whole) ? built.filter((each) => !isDecided(each)) : built
  const diagnosis = await examineCluster(target, {
    ...options,
    nowMs,
    isComplete: true,
    deniedPrefix: lackPrefix,
    checks,
    besides: isNextToCrash ? asLogOf(ofLogs, crashedWithLog(crashes, logs)) : ofLogs,
    complete: (found) => withReplicasLinked(withLeftovers(found, open, nowMs)),
  })
  return withoutPlaceholders({
    ...diagnosis,
    verdict: diagnosis.verdict === 'healthy' ? 'inconclusive' : diagnosis.verdict,
    causes: diagnosis.causes.toSorted((a, b) => lateness(a) - lateness(b)),
    observations: shownObservations(diagnosis),
    recentChanges: [],
    checked: checks.length,
    notChecked: [lacksFields, ...diagnosis.notChecked.filter(({ why }) => why.startsWith('the check failed'))],
  })
}

/** Without a cause, the report shows one observation in full: the decisive line of a log, or else the first. */
function shownObservations({ causes, observations }: Diagnosis): readonly Cause[] {
  // A pod without the condition Ready counts as not ready, although the text may only lack it.
  const shown = observations.filter(({ check, cause }) => check !== 'unexplained' || !cause.endsWith(' is not ready'))
  const first = shown.find(({ isDecisive }) => isDecisive) ?? shown[0]
  if (!first || causes.length > 0) return shown
  return [{ ...first, isDecisive: true }, ...shown.filter((each) => each !== first)]
}

/** A cause that only restates a status follows the others, even if it is about the control plane. */
const lateness = ({ isRisk, isFallback }: Cause): number => (isRisk ? 2 : Number(isFallback ?? false))

/** Adds the logs under `kubectl logs` to their pods, and returns those that a check is sure to report. */
function attachLogs({ printed, logs, ledger }: PrintedInput, pods: readonly Pod[]): ReadonlySet<Part> {
  const used = new Set<Part>()
  for (const { file, part, text } of printed.logs) {
    if (isKubectlError(text)) continue
    const owner = ownerOfLog(part.command, pods)
    if (!owner && !file.isNamed) ledger.record('log', file.source, unmatchedLog)
    if (!owner || logs.has(owner.key)) continue
    logs.texts.set(owner.key, text)
    if (owner.isCrashing) used.add(part)
  }
  return used
}
