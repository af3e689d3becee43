/** Recognizes the changes that happen all the time and do not alter what an application does: labels, notes, log levels and scaling. */
import { isRecord } from '../../base/record.js'
import { type Difference, type DifferenceTest, leavesOf, pathText, stepName } from '../findings/differences.js'

const rolloutSetting = /^spec\.(?:revisionHistoryLimit|progressDeadlineSeconds|\w+JobsHistoryLimit)$/
const logSetting = /^(?:(?:[\w.-]+[_.-])?log(?:ging)?[_.-]?(?:level[\w.-]*|format)|(?:\w+_)?(?:verbose|verbosity|debug)|rust_log|v)$/i
/** Webhooks, runtimes and network add-ons act on the labels and annotations with these words. */
const activeKey = /inject|sidecar|istio|linkerd|vault|dapr|apparmor|seccomp|cni|bandwidth|identity|\biam\b|^sim\.quorate\.dev\//

/** Returns whether a workload was scaled, but not to zero. An autoscaler does that all the time. */
export function isScaling({ path, after }: Difference): boolean {
  return pathText(path) === 'spec.replicas' && typeof after === 'number' && after > 0
}

/** Returns the test for a routine difference in a namespace that has these members. A label matters if a selector uses its key. */
export function routineTest(members: readonly { readonly object: object }[]): DifferenceTest {
  const selected = new Set(members.flatMap(({ object }) => selectorKeys('spec' in object ? object.spec : undefined)))
  const isRoutine = (leaf: Difference): boolean => {
    const names = leaf.path.map(stepName)
    const [owner, map = '', key = ''] = ['', '', ...names].slice(-3)
    if (owner === 'metadata') return !activeKey.test(key) && !(map === 'labels' && selected.has(key))
    if (owner === 'env') return logSetting.test(map)
    if (map === 'data') return logSetting.test(key)
    if (map === 'args' || map === 'command') return [leaf.before, leaf.after].every((flag) => flag === undefined || isLogFlag(flag))
    return isScaling(leaf) || rolloutSetting.test(pathText(leaf.path))
  }
  return (difference) => leavesOf(difference).every(isRoutine)
}

const isLogFlag = (flag: unknown): boolean => typeof flag === 'string' && logSetting.test(/^--?([^=\s]+)\S*$/.exec(flag)?.[1] ?? '')

function selectorKeys(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([field, inner]) => {
    if (field === 'key') return typeof inner === 'string' ? [inner] : []
    return [...((field === 'selector' || field === 'matchLabels') && isRecord(inner) ? Object.keys(inner) : []), ...selectorKeys(inner)]
  })
}
