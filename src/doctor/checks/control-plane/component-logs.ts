/** Reads the logs of control plane pods that are ready. Their probes pass even if every request that they send is rejected. */
import { isReady } from '../../../api/conditions.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { counted } from '../../../base/counted.js'
import { sh } from '../../../base/shell-word.js'
import type { Check, Finding } from '../../findings/check.js'
import { type Component, componentNamed } from '../../errors/components/component.js'
import { type Match, matchesIn } from '../../errors/components/matches.js'
import { isProgress } from '../../logs/milestones.js'
import { statementOf } from '../../errors/components/statement.js'
import { logQuote } from '../../logs/evidence.js'
import type { TimedLine } from '../../reads/logs.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { componentSubject, processSubject, subjectOf } from '../../objects/subject.js'
import { staticPods } from './components.js'
import { storeOf } from './static-pods.js'

/** A component that starts, or whose API server starts, logs errors for a few seconds. */
const lastingMs = 30_000
/** The next error is overdue after this multiple of the average interval, or after `minMs`. */
const overdue = { factor: 3, minMs: 10_000 }

export const componentLogs: Check = {
  id: 'component-logs',
  area: 'control-plane',
  title: 'control plane pods that are ready, but keep logging a known error such as Unauthorized',
  explanation: {
    reads: 'The logs of the static pods of the control plane.',
    manually: 'Read the last lines of each log, and look for an error that repeats.',
    commands: ['kubectl logs -n kube-system -l tier=control-plane --prefix --tail 20'],
  },
  async run(cluster) {
    const findings = staticPods(cluster)
      .filter(isReady)
      .flatMap((pod) => (pod.spec?.containers ?? []).map(({ name }) => inspect(cluster, pod, name)))
    return (await Promise.all(findings)).flat()
  },
}

async function inspect(cluster: Snapshot, pod: Pod, container: string): Promise<readonly Finding[]> {
  const component = componentNamed(container)
  if (!component) return []
  const { entries } = await cluster.logOf(pod, container)
  const log = entries.slice(entries.findLastIndex(({ text }) => isProgress(text)) + 1)
  const match = matchesIn(log, component).find((each) => continues(each, cluster.nowMs))
  if (!match) return []

  const node = pod.spec?.nodeName ?? ''
  const { cause, message, remedy, script } = statementOf(match, { who: `${component} on ${node}`, node })
  const finding: Finding = {
    cause,
    message,
    about: [subjectOf('Pod', pod)],
    because: [
      componentSubject(component, node),
      { kind: 'Component', namespace: '', name: component },
      ...storeOf(component, node),
      ...(isStoreFull(match) ? [processSubject('store')] : []),
    ],
    evidence: [`pod ${pod.metadata.name} is ready, but has logged ${counted(match.lines.length, 'such line')}`, logQuote(match.line.text)],
    remedy: script ? `${remedy} To confirm the cause, run "${script}" as root on ${node}.` : remedy,
    commands: [sh`kubectl logs -n kube-system ${pod.metadata.name} --tail 20`],
    isClusterWide: true,
  }
  return [isStoreFull(match) || stopsWork(component, match, log) ? finding : { ...finding, isObservation: true }]
}

/** A full store stops every component that writes, however much else the component logs. */
const isStoreFull = ({ id }: Match): boolean => id === 'etcdQuota'

function continues({ row, lines }: Match, nowMs: number): boolean {
  const [firstMs, lastMs] = [lines[0]?.ms ?? 0, lines.at(-1)?.ms ?? 0]
  if (row.repeats === undefined || lines.length < row.repeats || lastMs - firstMs < lastingMs) return false
  return nowMs - lastMs <= Math.max((overdue.factor * (lastMs - firstMs)) / (lines.length - 1), overdue.minMs)
}

/** A ready API server or etcd member serves its clients, so its errors are about one client or backend, unless they are about the store. */
function stopsWork(component: Component, { row, lines }: Match, log: readonly TimedLine[]): boolean {
  if (component === 'kube-apiserver' || component === 'etcd') return row.blames?.includes('etcd') === true
  return lines.length * 2 >= log.filter(({ ms }) => ms >= (lines[0]?.ms ?? 0)).length
}
