/** Reads the logs of containers. It records each log that should exist but cannot be read, and waits only briefly for a silent kubelet. */
import { keyOf } from '../../api/object.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { Turns } from '../../base/turns.js'
import type { TransportResponse } from '../../client/client.js'
import { isOutOfReach } from '../out-of-reach.js'
import { errorOf, inFlightMax, type Reader } from './reader.js'

/** Enough for the exception above a stack trace. */
export const logLines = 50
/** limitBytes cuts off the newest lines, so a tail that reaches it is read again with fewer lines. */
const tails = [
  { tailLines: logLines, limitBytes: 128 * 1024 },
  { tailLines: 10, limitBytes: 1024 * 1024 },
] as const
/** The pod is not scheduled, the container has not run, the pod is gone, or the cluster serves no logs. */
const noLogCodes: ReadonlySet<number> = new Set([204, 400, 404, 405])
/** One silent request can be the fault of its container. */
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

  /** Returns the end of a log, or undefined if it is unavailable. */
  async tail(pod: Pod, container: string, previous: boolean): Promise<string | undefined> {
    for (const { tailLines, limitBytes } of tails) {
      const log = await this.read(pod, { container, tailLines, ...(previous ? { previous } : {}), limitBytes })
      if (log === undefined || Buffer.byteLength(log) < limitBytes) return log
    }
    this.#record(pod, 413, new Error('the last lines are too long'))
    return undefined
  }

  /** Returns the part of a log that the PodLogOptions select, or undefined if it is unavailable. */
  async read(pod: Pod, options: Readonly<Record<string, string | number | boolean>>): Promise<string | undefined> {
    const { namespace, name } = pod.metadata
    const node = pod.spec?.nodeName ?? ''
    const query = Object.entries(options).map(([key, value]) => `${key}=${encodeURIComponent(value)}`)
    const response = await this.#request(node, `/api/v1/namespaces/${namespace}/pods/${name}/log?${query.join('&')}`)
    if (response?.status === 200) return new TextDecoder().decode(response.body)
    if ((response && noLogCodes.has(response.status)) || (await this.#lacksKubelet(node))) return undefined
    this.#record(pod, response?.status ?? 504, response ? errorOf(response) : new Error(`no response from the kubelet of Node ${node}`))
    return undefined
  }

  /** A kubelet gets one request at a time until it responds, so that a silent one occupies only one of the reader's slots. */
  async #request(node: string, path: string): Promise<TransportResponse | undefined> {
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

  /** A log outside the selected namespace can explain a failure inside it, but cannot reveal one. */
  #record(pod: Pod, code: number, error: Error): void {
    const { namespace = pod.metadata.namespace } = this.#scope
    const isExcused = isOutOfReach(error) || namespace !== pod.metadata.namespace
    this.#reader.failures.push({ source: 'logs', target: keyOf(pod), code, message: error.message, isExcused })
  }
}
