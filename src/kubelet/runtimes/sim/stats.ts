/** Computes a simulated container's usage from the time alone, so that no sampling is needed. The usage never exceeds a limit. */
import { quantityMilliValue, quantityValue } from '../../../api/quantity.js'
import type { Container, Pod, ResourceRequirements } from '../../../api/types/core-v1.js'
import { isSidecar } from '../../pods/containers.js'
import type { ContainerStats } from '../../runtime.js'
import { type ScriptedUsage, scriptedUsageOf } from './script.js'

export interface Usage {
  readonly cpuMillis: number
  readonly memoryBytes: number
}

export interface Metered {
  readonly name: string
  readonly id: string
  readonly startedAtMs?: number
  readonly script: ScriptedUsage
  /** The most that the container can use. */
  readonly ceiling: Usage
  /** The CPU time that the container had used when its ceiling last changed. */
  readonly resized?: { readonly atMs: number; readonly cpuCoreNanoSeconds: number }
}

/** The default usage of a container, which varies slightly over time. */
const idle: Usage = { cpuMillis: 2, memoryBytes: 12 * 2 ** 20 }
const unlimited: Usage = { cpuMillis: Number.POSITIVE_INFINITY, memoryBytes: Number.POSITIVE_INFINITY }

/** A limit of 0 means no limit. */
function limitsOf({ limits }: ResourceRequirements = {}): Usage {
  if (!limits) return unlimited
  return {
    cpuMillis: quantityMilliValue(limits.cpu) || unlimited.cpuMillis,
    memoryBytes: quantityValue(limits.memory) || unlimited.memoryBytes,
  }
}

/** Returns the container's own limits, or its share of the pod's if that is less. Containers share in proportion to their demand. */
export function ceilingOf(pod: Pod, container: Container): Usage {
  const own = limitsOf(container.resources)
  if (!pod.spec?.resources?.limits) return own
  const whole = limitsOf(pod.spec.resources)
  const lasting = [...pod.spec.containers, ...(pod.spec.initContainers ?? []).filter(isSidecar)]
  const sharing = [container, ...lasting.filter(({ name }) => name !== container.name)]
  const ceiling = (key: keyof Usage): number => {
    const demands = sharing.map((each) => Math.min(scriptedUsageOf(pod, each)[key] ?? idle[key], limitsOf(each.resources)[key]))
    const [demand = 0] = demands
    return demand === 0 ? own[key] : Math.min(own[key], (whole[key] * demand) / demands.reduce((sum, each) => sum + each))
  }
  return { cpuMillis: ceiling('cpuMillis'), memoryBytes: ceiling('memoryBytes') }
}

export function statsOf({ name, id, startedAtMs: started, script, ceiling, resized }: Metered, nowMs: number): ContainerStats {
  const startedAtMs = started ?? nowMs
  const phase = id.charCodeAt(id.length - 1) + id.charCodeAt(id.length - 2)
  const wave = 1 + 0.1 * Math.sin(nowMs / 60_000 + phase)
  const usage = (key: keyof Usage, factor: number): number => Math.min(script[key] ?? idle[key] * factor, ceiling[key])
  const seconds = Math.max(0, nowMs - (resized?.atMs ?? startedAtMs)) / 1000
  return {
    name,
    startedAtMs,
    cpuNanoCores: Math.round(usage('cpuMillis', wave) * 1e6),
    cpuCoreNanoSeconds: (resized?.cpuCoreNanoSeconds ?? 0) + Math.round(usage('cpuMillis', 1) * 1e6 * seconds),
    memoryBytes: Math.floor(usage('memoryBytes', wave)),
    logBytes: 4096,
  }
}
