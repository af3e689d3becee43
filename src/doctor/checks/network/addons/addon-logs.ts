/** Inspects an add-on's configuration, and matches the logs of its pods against known errors. */
import { isReady } from '../../../../api/conditions.js'
import type { Pod } from '../../../../api/types/core-v1.js'
import { messageOf } from '../../../../base/errors.js'
import type { Finding } from '../../../findings/check.js'
import type { Values } from '../../../logs/patterns.js'
import { isMessage, matchOf, type MessageId, messages } from '../../../errors/components/messages.js'
import { statementOf } from '../../../errors/components/statement.js'
import { digestOf } from '../../../logs/digest.js'
import { isOutOfReach } from '../../../reads/out-of-reach.js'
import { PartlyChecked } from '../../../findings/partly-checked.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { subjectText } from '../../../objects/subject.js'
import { clipped } from '../../../objects/text.js'
import { grouped, lastRunOf, podsText, statusOf } from '../../../objects/workloads.js'
import { containerEvents, failingLog } from '../../application/containers.js'
import type { Mistake } from '../../../findings/conclusion.js'
import { type Addon, affectedBy } from './addons.js'

const failingPodsMax = 5
const readyPodsMax = 50
/** The add-ons retry at least every 30 seconds, so an older error is no longer current. */
const recentSeconds = 60

/** A known message of an add-on, with the parts of its finding that depend on the cluster's objects. */
export interface LogRule extends Partial<Omit<Finding, 'about' | 'evidence'>> {
  readonly id: MessageId
  /** Takes the values in the message. It returns the parts that depend on them, or undefined if the message does not apply. */
  readonly refine?: (values: Values) => Partial<Pick<Finding, 'cause'>> | undefined
}

/** The knowledge about one add-on. */
interface Inspection {
  /** Returns the first mistake in the configuration. `lines` are the logs of all pods. */
  mistake(lines: readonly string[]): Promise<Mistake | undefined>
  errors(pod: Pod): readonly LogRule[]
}

/** Prefers a mistake in the configuration, because that shows the present state. The logs explain the failures that remain. */
export async function inspectAddon(cluster: Snapshot, addon: Addon, inspection: Inspection): Promise<readonly Finding[]> {
  const logs = await addonLogs(cluster, addon)
  const matches = logs.flatMap(({ pods, lines }) => firstMatch(addon, pods, lines, inspection.errors(pods[0])) ?? [])
  const logged = grouped(matches, ({ id }) => id).map((group): Finding => {
    const [{ finding, line }] = group
    const pods = group.flatMap((each) => each.pods)
    const evidence = [`${podsText([group[0].pods[0], ...pods.slice(1)])}: ${clipped(line)}`]
    const because = group.flatMap((each) => each.finding.because ?? [])
    return { ...finding, because, about: affectedBy(addon, pods), evidence, symptom: 'log' }
  })
  const mistake = await inspection.mistake(logs.flatMap(({ lines }) => lines)).catch((error: unknown) => {
    // Report the errors in the logs even if the configuration cannot be read.
    throw logged.length > 0 && isOutOfReach(error) ? new PartlyChecked(messageOf(error), logged) : error
  })
  if (!mistake || (mistake.isLatent && logged.length > 0)) return logged
  return [{ ...mistake, about: affectedBy(addon) }, ...(mistake.isRisk ? logged : [])]
}

/** The pod whose log was read, and the failing pods that it stands for. */
type Sampled = readonly [Pod, ...Pod[]]

function firstMatch(addon: Addon, pods: Sampled, lines: readonly string[], rules: readonly LogRule[]) {
  for (const { id, refine = () => ({}), ...rule } of rules) {
    const row = messages[id]
    const matching = lines.filter((line) => isMessage(line, id))
    const line = matching.at(-1)
    if (line === undefined || (isReady(pods[0]) && matching.length < (row.repeats ?? Number.POSITIVE_INFINITY))) continue
    const values = matchOf(id, line) ?? {}
    const refined = refine(values)
    if (!refined) continue
    const { cause, message, remedy } = statementOf({ row, values }, { who: subjectText(addon.subject), node: pods[0].spec?.nodeName })
    const confidence = row.isLikely && ({ confidence: 'likely' } as const)
    return { pods, id, line, finding: { cause, message, remedy, ...confidence, ...rule, ...refined } }
  }
  return undefined
}

/** Returns the logs of a few failing pods, with the errors of their runtime and probes, and the recent lines of ready pods. */
function addonLogs(cluster: Snapshot, addon: Addon): Promise<readonly { pods: Sampled; lines: readonly string[] }[]> {
  const running = addon.pods.filter(({ spec }) => spec?.nodeName)
  const failing = running.filter((pod) => !isReady(pod))
  const ready = running.filter(isReady).slice(0, cluster.isComplete ? undefined : readyPodsMax)
  if (failing.length + ready.length < running.length)
    cluster.skipped.push({ check: 'logs', why: `only --complete checks more than ${readyPodsMax} ready pods of ${addon.container.name}` })
  const logs = [...failing.slice(0, failingPodsMax), ...ready].map(async (pod, at) => ({
    pods: [pod, ...(at === 0 ? failing.slice(failingPodsMax) : [])] as const,
    lines: await (isReady(pod) ? recentLines : failureLines)(cluster, addon, pod),
  }))
  return Promise.all(logs)
}

async function failureLines(cluster: Snapshot, { container }: Addon, pod: Pod): Promise<readonly string[]> {
  const status = statusOf(pod, container.name)
  const probe = containerEvents(cluster, { pod, container, status }).find(({ reason }) => reason === 'Unhealthy')
  return [probe?.message ?? [], lastRunOf(status)?.message ?? [], await failingLog(cluster, pod)].flat()
}

/** Makes one small request instead of calling `logOf`, which can read an hour of the log on each node. Existing bundles have this request. */
async function recentLines(cluster: Snapshot, { container }: Addon, { metadata }: Pod): Promise<readonly string[]> {
  const query = new URLSearchParams({ container: container.name, sinceSeconds: `${recentSeconds}`, tailLines: '50' })
  const response = await cluster.forwarded(`/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/log?${query}`)
  if (response?.status !== 200) return []
  return digestOf(response.body.split('\n').map((text) => ({ ms: 0, text }))).lines
}
