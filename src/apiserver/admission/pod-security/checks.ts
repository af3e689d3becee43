/** Checks a pod against the Pod Security Standards (KEP-2579). */
import { allContainers } from '../../../api/pods/containers.js'
import type { Container, Pod } from '../../../api/types/core-v1.js'
import { baselineChecks } from './baseline.js'
import type { Check, PodView } from './pod-view.js'
import { restrictedChecks } from './restricted.js'
import { kubernetesMinor } from '../../../api/version.js'

export type Level = 'privileged' | 'baseline' | 'restricted'

const latestMinor = kubernetesMinor

/** Returns each violation as `title (details)`. `wanted` is the minor version of the standards, and defaults to the latest. */
export function violations(level: Level, pod: Pick<Pod, 'metadata' | 'spec'>, wanted?: number): string[] {
  if (level === 'privileged' || !pod.spec) return []
  const { spec } = pod
  const minor = Math.min(wanted ?? latestMinor, latestMinor)
  const view: PodView = {
    spec,
    annotations: pod.metadata?.annotations ?? {},
    containers: allContainers(spec) as Container[],
    windows: spec.os?.name === 'windows' && minor >= 25,
    inUserNamespace: spec.hostUsers === false && minor >= 35,
    minor,
  }
  return checksOf(level, minor).flatMap((check) => check.run(view) ?? [])
}

function checksOf(level: Level, minor: number): readonly Check[] {
  const isKnown = ({ since = 0 }: Check) => minor >= since
  const baseline = baselineChecks.filter(isKnown)
  if (level === 'baseline') return baseline
  return [...baseline.filter(({ stricterSince = Infinity }) => minor < stricterSince), ...restrictedChecks.filter(isKnown)]
}
