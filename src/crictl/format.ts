/** Formats the runtime's objects with crictl's columns and JSON keys. */
import { table } from '../base/table.js'
import type { CriContainer, CriContainerStats, CriImage, PodSandbox } from '../kubelet/runtimes/cri/api/types.js'
import { label } from '../kubelet/runtimes/cri/names.js'

/** The states by their value in the CRI. */
const containerStates = ['Created', 'Running', 'Exited', 'Unknown']
const podStates = ['Ready', 'NotReady']

export interface TableOptions {
  readonly nowMs: number
  /** Whether to shorten IDs. */
  readonly trunc: boolean
}

export function containerStateName({ state = 0 }: Pick<CriContainer, 'state'>): string {
  return containerStates[state] ?? 'Unknown'
}

export function podStateName({ state = 0 }: Pick<PodSandbox, 'state'>): string {
  return podStates[state] ?? 'NotReady'
}

export function containerTable(containers: readonly CriContainer[], { nowMs, trunc }: TableOptions): string {
  const rows = containers.map((each) => [
    idText(each.id, trunc),
    each.image?.image.startsWith('sha256:') ? idText(each.image.image, trunc) : (each.image?.image ?? ''),
    age(each.createdAt, nowMs),
    containerStateName(each),
    each.metadata?.name ?? '',
    String(each.metadata?.attempt ?? 0),
    idText(each.podSandboxId ?? '', trunc),
    each.labels?.[label.podName] ?? 'unknown',
    each.labels?.[label.podNamespace] ?? 'unknown',
  ])
  return table([['CONTAINER', 'IMAGE', 'CREATED', 'STATE', 'NAME', 'ATTEMPT', 'POD ID', 'POD', 'NAMESPACE'], ...rows])
}

export function podTable(pods: readonly PodSandbox[], { nowMs, trunc }: TableOptions): string {
  const rows = pods.map((each) => [
    idText(each.id, trunc),
    age(each.createdAt, nowMs),
    podStateName(each),
    each.metadata?.name ?? '',
    each.metadata?.namespace ?? '',
    String(each.metadata?.attempt ?? 0),
    each.runtimeHandler || '(default)',
  ])
  return table([['POD ID', 'CREATED', 'STATE', 'NAME', 'NAMESPACE', 'ATTEMPT', 'RUNTIME'], ...rows])
}

/** An image has one row for each of its tags. */
export function imageTable(images: readonly CriImage[], { trunc }: Pick<TableOptions, 'trunc'>): string {
  const rows = images.flatMap(({ id, repoTags = [], repoDigests = [], size = 0 }) => {
    const names = repoTags.length > 0 ? repoTags : [`${repoDigests[0]?.split('@')[0] ?? '<none>'}:<none>`]
    return names.map((name) => [
      name.slice(0, name.lastIndexOf(':')),
      name.slice(name.lastIndexOf(':') + 1),
      idText(id, trunc),
      sizeText(size),
    ])
  })
  return table([['IMAGE', 'TAG', 'IMAGE ID', 'SIZE'], ...rows])
}

/** CPU use is the mean since the earlier sample, in percent of one core. */
export function statsTable(stats: readonly CriContainerStats[], earlier: readonly CriContainerStats[]): string {
  const earlierCpu = new Map(earlier.map(({ attributes, cpu }) => [attributes?.id, cpu]))
  const rows = stats.map(({ attributes, cpu, memory, writableLayer }) => [
    idText(attributes?.id ?? '', true),
    attributes?.metadata?.name ?? '',
    cpuPercent(earlierCpu.get(attributes?.id), cpu).toFixed(2),
    sizeText(memory?.workingSetBytes?.value ?? 0),
    sizeText(writableLayer?.usedBytes?.value ?? 0),
    String(writableLayer?.inodesUsed?.value ?? 0),
  ])
  return table([['CONTAINER', 'NAME', 'CPU %', 'MEM', 'DISK', 'INODES'], ...rows])
}

function cpuPercent(before: CriContainerStats['cpu'], after: CriContainerStats['cpu']): number {
  if (!before?.timestamp || !after?.timestamp || after.timestamp <= before.timestamp) return 0
  const usedNs = (after.usageCoreNanoSeconds?.value ?? 0) - (before.usageCoreNanoSeconds?.value ?? 0)
  return (100 * Math.max(0, usedNs)) / (after.timestamp - before.timestamp)
}

function idText(id: string, trunc: boolean): string {
  return trunc ? id.replace(/^sha256:/, '').slice(0, 13) : id
}

function sizeText(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB']
  const power = Math.max(
    0,
    units.findLastIndex((_, at) => bytes >= 1000 ** at),
  )
  return `${Number((bytes / 1000 ** power).toPrecision(3))}${units[power]}`
}

const secondsIn = { day: 86_400, hour: 3600, minute: 60, second: 1 }

function age(createdNs = 0, nowMs: number): string {
  const seconds = (nowMs - createdNs / 1e6) / 1000
  const [unit, length] = Object.entries(secondsIn).find(([, each]) => seconds >= each) ?? []
  if (length === undefined) return 'Less than a second ago'
  const count = Math.floor(seconds / length)
  return `${count} ${unit}${count === 1 ? '' : 's'} ago`
}

/** In protobuf's JSON form, an enum is a name and a 64-bit integer is a string. */
export function containerJson(container: CriContainer): object {
  return {
    ...container,
    metadata: { attempt: 0, ...container.metadata },
    state: `CONTAINER_${containerStateName(container).toUpperCase()}`,
    createdAt: String(container.createdAt ?? 0),
  }
}

export function podJson(pod: PodSandbox): object {
  return {
    ...pod,
    metadata: { attempt: 0, ...pod.metadata },
    state: `SANDBOX_${podStateName(pod).toUpperCase()}`,
    createdAt: String(pod.createdAt ?? 0),
  }
}

export function imageJson(image: CriImage): object {
  const uid = image.uid && { value: String(image.uid.value ?? 0) }
  return { repoTags: [], repoDigests: [], username: '', pinned: false, ...image, size: String(image.size ?? 0), uid }
}

export function statsJson({ attributes, cpu, memory, writableLayer }: CriContainerStats): object {
  return { attributes, cpu: integersJson(cpu), memory: integersJson(memory), writableLayer: integersJson(writableLayer) }
}

/** All numbers of a usage message have 64 bits. A wrapped zero is decoded as an empty object. */
function integersJson(value: unknown): unknown {
  if (typeof value === 'number') return String(value)
  if (typeof value !== 'object' || value === null) return value
  const fields = Object.entries(value)
  return fields.length === 0 ? { value: '0' } : Object.fromEntries(fields.map(([key, field]) => [key, integersJson(field)]))
}

export function printJson(value: unknown): void {
  console.log(JSON.stringify(value, undefined, 2))
}
