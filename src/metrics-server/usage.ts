/**
 * Computes node and pod usage from the kubelets' /metrics/resource pages (KEP-727). Memory is the latest value, and CPU is the rate between
 * the last two samples.
 */
import { timestamp } from '../base/clock.js'
import { goDuration } from '../base/duration.js'

interface Sample {
  atMs: number
  cpuSeconds?: number
  memoryBytes?: number
  startedSeconds?: number
}

/** The samples of one scrape, keyed by "NAMESPACE/POD/CONTAINER", or by "" for the node. */
export type Page = ReadonlyMap<string, Readonly<Sample>>

const line =
  /^(node|container)_(cpu_usage_seconds_total|memory_working_set_bytes|start_time_seconds)(?:\{([^}]*)\})? ([0-9.eE+-]+)(?: (\d+))?$/
const fields = {
  cpu_usage_seconds_total: 'cpuSeconds',
  memory_working_set_bytes: 'memoryBytes',
  start_time_seconds: 'startedSeconds',
} as const

/** `nowMs` is the time of samples that have no timestamp. */
export function readPage(text: string, nowMs: number): Page {
  const page = new Map<string, Sample>()
  for (const each of text.split('\n')) {
    const [, kind, family, labels = '', value, at] = line.exec(each) ?? []
    if (!family) continue
    const label = (name: string) => new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(labels)?.[1] ?? ''
    const key = kind === 'node' ? '' : `${label('namespace')}/${label('pod')}/${label('container')}`
    const sample = page.get(key) ?? { atMs: at ? Number(at) : nowMs }
    sample[fields[family as keyof typeof fields]] = Number(value)
    page.set(key, sample)
  }
  return page
}

export interface Usage {
  readonly timestamp: string
  readonly window: string
  readonly usage: { readonly cpu: string; readonly memory: string }
}

export interface PodUsage {
  readonly namespace: string
  readonly name: string
  readonly timestamp: string
  readonly window: string
  readonly containers: readonly { readonly name: string; readonly usage: Usage['usage'] }[]
}

/** Returns undefined unless there are two samples without a restart between them. */
function usageOf(before: Sample | undefined, now: Sample | undefined): Usage | undefined {
  if (!before || !now || before.startedSeconds !== now.startedSeconds || now.atMs <= before.atMs) return undefined
  const { cpuSeconds = 0, memoryBytes = 0, atMs } = now
  const spent = cpuSeconds - (before.cpuSeconds ?? 0)
  if (spent < 0) return undefined
  return {
    timestamp: timestamp(atMs),
    window: goDuration(atMs - before.atMs),
    usage: { cpu: `${Math.round((spent * 1e12) / (atMs - before.atMs))}n`, memory: `${Math.floor(memoryBytes / 1024)}Ki` },
  }
}

/** Returns whether two pages give a CPU rate for the node and for every container in the later page. */
export function coversAll(before: Page | undefined, now: Page): boolean {
  return [...now].every(([key, sample]) => usageOf(before?.get(key), sample) !== undefined)
}

/** The usage that the metrics API reports. */
export type UsageSource = Pick<UsageStore, 'nodes' | 'node' | 'pods'>

export class UsageStore {
  readonly #nodes = new Map<string, { readonly before: Page | undefined; readonly now: Page }>()

  /** Ignores a page with the same timestamp as the previous one, because the kubelet refreshes it only every few seconds. */
  record(node: string, page: Page): void {
    const known = this.#nodes.get(node)
    if (known?.now.get('')?.atMs === page.get('')?.atMs && known) return
    this.#nodes.set(node, { before: known?.now, now: page })
  }

  /** Drops all nodes except these. */
  keep(nodes: ReadonlySet<string>): void {
    for (const name of this.#nodes.keys()) if (!nodes.has(name)) this.#nodes.delete(name)
  }

  get ready(): boolean {
    return [...this.#nodes.values()].some(({ before }) => before !== undefined)
  }

  node(name: string): Usage | undefined {
    const pages = this.#nodes.get(name)
    return usageOf(pages?.before?.get(''), pages?.now.get(''))
  }

  nodes(): string[] {
    return [...this.#nodes.keys()].sort()
  }

  pods(): PodUsage[] {
    const pods = new Map<string, PodUsage & { containers: { name: string; usage: Usage['usage'] }[] }>()
    for (const { before, now } of this.#nodes.values())
      for (const [key, sample] of now) {
        const usage = key === '' ? undefined : usageOf(before?.get(key), sample)
        if (!usage) continue
        const [namespace = '', name = '', container = ''] = key.split('/')
        const pod = pods.get(`${namespace}/${name}`) ?? {
          namespace,
          name,
          timestamp: usage.timestamp,
          window: usage.window,
          containers: [],
        }
        pod.containers.push({ name: container, usage: usage.usage })
        pods.set(`${namespace}/${name}`, pod)
      }
    return [...pods.entries()].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, pod]) => pod)
  }
}
