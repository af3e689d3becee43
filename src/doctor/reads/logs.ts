/** Reads the logs of containers. It records each log that should exist but cannot be read, and waits only briefly for a silent kubelet. */
import { keyOf } from '../../api/object.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { Turns } from '../../base/turns.js'
import type { TransportResponse } from '../../client/client.js'
import { isOutOfReach, notRecordedStatus } from './out-of-reach.js'
import { errorOf, inFlightMax, type Reader } from './reader.js'

export interface TimedLine {
  /** The time at which the line was written, or 0 if it is unknown. */
  readonly ms: number
  readonly text: string
}

export interface LogWindow {
  /** Selects the previous run of the container. */
  readonly previous: boolean
  /** Selects more than the last `tailLines` lines. */
  readonly wider?: { readonly tailLines: number; readonly limitBytes: number; readonly sinceTime?: string }
}

type Query = Readonly<Record<string, string | number | boolean | undefined>>

/** The number of lines in the first read of a log. */
export const tailLines = 50
/** The number of lines in the first read of a log whose lines are long. */
export const longTailLines = 10
/** limitBytes cuts off the newest lines, so a tail that reaches it is read again with fewer lines. */
const tails = [
  { tailLines, limitBytes: 128 * 1024 },
  { tailLines: longTailLines, limitBytes: 1024 * 1024 },
] as const
/** Matches the time that a kubelet puts before a line. A bundle keeps the match unredacted, so it must stay exact. */
export const kubeletTime = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)(?: |$)/
/** The pod is not scheduled, the container has not run, the pod is gone, or the cluster serves no logs. */
const noLogCodes: ReadonlySet<number> = new Set([204, 400, 404, 405])
/** A kubelet counts as silent after this many requests, because a single one can be the fault of its container. */
const silencesMax = 2

interface Contact {
  hasResponded: boolean
  /** The number of requests without a response since the last response. */
  silences: number
}

export interface LogScope {
  readonly namespace: string | undefined
  nodes(): Promise<readonly Node[]>
}

export class Logs {
  readonly #reader: Reader
  readonly #scope: LogScope
  readonly #kubelets = new Map<string, Contact>()
  readonly #anyKubelet: Contact = { hasResponded: false, silences: 0 }
  readonly #turns = new Turns()

  constructor(reader: Reader, scope: LogScope) {
    this.#reader = reader
    this.#scope = scope
  }

  /** Returns no lines if the log is unavailable. */
  async read(pod: Pod, container: string, { previous, wider }: LogWindow): Promise<readonly TimedLine[]> {
    if (wider) {
      const response = await this.#request(pod, { container, previous, ...wider, timestamps: true })
      return response?.status === notRecordedStatus.code ? [] : timedLinesOf(await this.#textOf(pod, response))
    }
    for (const { tailLines, limitBytes } of tails) {
      const query = { container, tailLines, previous, limitBytes }
      let response = await this.#request(pod, { ...query, timestamps: true })
      // The bundles of earlier releases have the same lines under one of these requests.
      const timed = [tailLines, 500].map((count) => ({ container, tailLines: count, previous, timestamps: true }))
      for (const earlier of [...timed, query]) if (response?.status === notRecordedStatus.code) response = await this.#request(pod, earlier)
      const log = await this.#textOf(pod, response)
      if (Buffer.byteLength(log) < limitBytes) return timedLinesOf(log)
    }
    this.#record(pod, 413, new Error('the last lines are too long'))
    return []
  }

  async #textOf(pod: Pod, response: TransportResponse | undefined): Promise<string> {
    const node = pod.spec?.nodeName ?? ''
    if (response?.status === 200) return new TextDecoder().decode(response.body)
    if ((response && noLogCodes.has(response.status)) || (await this.#lacksKubelet(node))) return ''
    this.#record(pod, response?.status ?? 504, response ? errorOf(response) : new Error(`no response from the kubelet of Node ${node}`))
    return ''
  }

  /** A kubelet gets one request at a time until it responds, so that a silent one occupies only one of the reader's slots. */
  async #request({ metadata, spec }: Pod, query: Query): Promise<TransportResponse | undefined> {
    const parameters = Object.entries(query).flatMap(([key, value]) => (value ? `${key}=${encodeURIComponent(value)}` : []))
    const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/log?${parameters.join('&')}`
    const node = spec?.nodeName ?? ''
    const kubelet = this.#kubelets.get(node) ?? { hasResponded: false, silences: 0 }
    this.#kubelets.set(node, kubelet)
    const first = await this.#turns.take(node, async () =>
      kubelet.hasResponded ? undefined : { response: await this.#send(kubelet, path) },
    )
    return first ? first.response : this.#send(kubelet, path)
  }

  async #send(kubelet: Contact, path: string): Promise<TransportResponse | undefined> {
    const any = this.#anyKubelet
    const isFutile = (): boolean => kubelet.silences >= silencesMax || (!any.hasResponded && any.silences >= silencesMax * inFlightMax)
    if (isFutile()) return undefined
    const response = await this.#reader.forward(path, isFutile)
    for (const contact of [kubelet, any]) {
      contact.hasResponded ||= response !== undefined
      contact.silences = response ? 0 : contact.silences + 1
    }
    return response
  }

  /** The nodes of kwok and of test clusters are only API objects, so their pods have no logs. */
  async #lacksKubelet(name: string): Promise<boolean> {
    const node = (await this.#scope.nodes()).find(({ metadata }) => metadata.name === name)
    if (!node) return false
    return !node.status?.daemonEndpoints?.kubeletEndpoint?.Port || node.metadata.annotations?.['kwok.x-k8s.io/node'] !== undefined
  }

  /** Records a failed read. It excuses a log outside the selected namespace, which can explain a failure inside but not reveal one. */
  #record(pod: Pod, code: number, error: Error): void {
    const { namespace = pod.metadata.namespace } = this.#scope
    const isExcused = isOutOfReach(error) || namespace !== pod.metadata.namespace
    this.#reader.failures.push({ source: 'logs', target: keyOf(pod), code, message: error.message, isExcused })
  }
}

function timedLinesOf(log: string): readonly TimedLine[] {
  // The kubelet responds with 200 and this text if the runtime has removed the container.
  if (log.slice(0, 100).includes('unable to retrieve container logs for ')) return []
  return (log.match(/[^\n]+/g) ?? []).map((line) => {
    const time = kubeletTime.exec(line)?.[0] ?? ''
    return { ms: Date.parse(time.trim()) || 0, text: line.slice(time.length).trimEnd() }
  })
}
