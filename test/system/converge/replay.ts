/** Runs a recorded scenario on a cluster and reports the differences. */
import { Agent, request as httpsRequest } from 'node:https'
import type { Node, Pod } from '../../../src/api/types/core-v1.js'
import type { Case, Play, RequestStep, Settled, Step, Until } from './case.js'
import type { ConvergeCluster } from './cluster.js'
import { isSame, readField, readFields } from './fields.js'
import { handNode, heartbeat, playedStatus, scenarioNodes } from './hand-node.js'

const pollMs = 200
/** A state counts as settled once it has not changed for this long. */
const holdMs = 500
const defaultTimeoutMs = 60_000
const heartbeatMs = 8_000

interface ApiResponse {
  readonly code: number
  readonly object: unknown
}
type Kept = Readonly<Record<string, string>> | undefined
const pause = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms))

export class Replayer {
  readonly #agent = new Agent({ keepAlive: true, rejectUnauthorized: false })
  readonly #cluster: ConvergeCluster
  #heart: NodeJS.Timeout | undefined

  constructor(cluster: ConvergeCluster) {
    this.#cluster = cluster
  }

  /** Creates the scenarios' nodes, and sends heartbeats for the one that is not simulated. */
  async start(): Promise<void> {
    for (const node of scenarioNodes()) await this.send('POST', '/api/v1/nodes', node)
    const beat = () => this.send('PATCH', `/api/v1/nodes/${handNode}/status`, heartbeat(), 'application/strategic-merge-patch+json')
    await beat()
    this.#heart = setInterval(() => void beat().catch(() => undefined), heartbeatMs)
    const isReady = (node: Node) => node.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True')
    for (let ready = 0; ready < scenarioNodes().length; await pause(pollMs)) {
      const { items } = (await this.send('GET', '/api/v1/nodes')).object as { items: Node[] }
      ready = items.filter((node) => isReady(node) && !node.spec?.taints?.some(({ key }) => key.startsWith('node.'))).length
    }
  }

  /** Returns one message for each difference from the recording. */
  async run({ area, name, steps }: Case): Promise<string[]> {
    const namespace = `own-${area}-${name}`.slice(0, 50).replace(/-$/, '')
    const variables = new Map([['ns', namespace]])
    await this.send('POST', '/api/v1/namespaces', { metadata: { name: namespace } })
    await this.#until(
      { do: `GET /api/v1/namespaces/${namespace}/serviceaccounts/default`, path: 'metadata.name', equals: 'default' },
      variables,
    )
    for (const [index, step] of steps.entries()) {
      const found = await this.#step(step, variables).catch((error: unknown) => String(error))
      if (found !== undefined) return [`${area}/${name} step ${index}: ${found}`]
    }
    await this.send('DELETE', `/api/v1/namespaces/${namespace}`)
    return []
  }

  async #step(given: Step, variables: Map<string, string>): Promise<string | undefined> {
    if ('pause' in given) return void (await pause(given.pause))
    const step = filled(given, variables)
    if ('play' in step) return void (await this.#play(step.play, variables.get('ns') ?? ''))
    if ('until' in step) return void (await this.#until(step.until, variables, 'keep' in given ? given.keep : undefined))
    if ('settled' in step) return this.#settled(step.settled, step.expect, variables)
    return this.#request(step, variables)
  }

  async #request({ do: what, body, type, fields, keep, expect }: RequestStep, variables: Map<string, string>): Promise<string | undefined> {
    const [method = '', path = ''] = what.split(' ')
    let answer = await this.send(method, path, body, type)
    // Retry after a conflict with the object's controller.
    while (answer.code === 409 && method !== 'POST') answer = await this.send(method, path, body, type)
    const { code, object } = answer
    const reason = code >= 400 ? { reason: readField(object, 'reason') } : {}
    const seen = { code, ...reason, ...(fields ? { fields: hidden(readFields(object, fields), variables) } : {}) }
    remember(object, keep, variables)
    return isSame(expect, seen) ? undefined : difference(what, expect, seen)
  }

  async #until({ do: what, path = '', equals, gone, timeoutMs }: Until, variables: Map<string, string>, keep?: Kept): Promise<void> {
    const endMs = performance.now() + (timeoutMs ?? defaultTimeoutMs)
    for (;;) {
      const { code, object } = await this.send('GET', what.slice('GET '.length))
      const value = code === 200 ? readField(object, path) : `code ${code}`
      if (gone ? code === 404 : code === 200 && isSame(equals, value)) return remember(object, keep, variables)
      if (performance.now() > endMs) throw new Error(difference(`until ${what} ${path}`, gone ? 'gone' : equals, value))
      await pause(pollMs)
    }
  }

  async #settled({ do: what, fields, timeoutMs }: Settled, expect: unknown, variables: Map<string, string>): Promise<string | undefined> {
    const endMs = performance.now() + (timeoutMs ?? defaultTimeoutMs)
    let sinceMs: number | undefined
    for (;;) {
      const { code, object } = await this.send('GET', what.slice('GET '.length))
      const seen = { code, fields: hidden(readFields(object, fields), variables) }
      const nowMs = performance.now()
      sinceMs = isSame(expect, seen) ? (sinceMs ?? nowMs) : undefined
      if (sinceMs !== undefined && nowMs - sinceMs >= holdMs) return undefined
      if (nowMs > endMs) return difference(what, expect, seen)
      await pause(pollMs)
    }
  }

  async #play(play: Play, namespace: string): Promise<void> {
    const pods = `/api/v1/namespaces/${namespace}/pods`
    const wantsEnding = play.status === 'gone' || play.ending === true
    const fits = ({ metadata, spec, status }: Pod) =>
      spec?.nodeName === handNode &&
      (metadata.deletionTimestamp !== undefined) === wantsEnding &&
      (play.status === 'gone' || !['Succeeded', 'Failed'].includes(status?.phase ?? ''))
    const endMs = performance.now() + defaultTimeoutMs
    let chosen: Pod[] = []
    while (chosen.length !== play.count) {
      if (performance.now() > endMs) throw new Error(`${play.count} pods of ${play.select} to play, got ${chosen.length}`)
      const { object } = await this.send('GET', `${pods}?labelSelector=${encodeURIComponent(play.select)}`)
      chosen = (object as { items: Pod[] }).items.filter(fits)
      if (chosen.length !== play.count) await pause(pollMs)
    }
    chosen.sort((a, b) => ((a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1))
    for (const pod of chosen.slice(0, play.first)) {
      const path = `${pods}/${pod.metadata.name}`
      if (play.status === 'gone') await this.send('DELETE', path, { gracePeriodSeconds: 0 })
      else await this.send('PATCH', `${path}/status`, { status: playedStatus(pod, play.status) }, 'application/merge-patch+json')
    }
  }

  send(method: string, path: string, body?: unknown, type = 'application/json'): Promise<ApiResponse> {
    const headers = { authorization: `Bearer ${this.#cluster.token}`, accept: 'application/json', 'content-type': type }
    return new Promise((resolve, reject) => {
      const sent = httpsRequest(new URL(path, this.#cluster.url), { method, headers, agent: this.#agent }, (message) => {
        const chunks: Buffer[] = []
        message.on('data', (chunk: Buffer) => chunks.push(chunk))
        message.once('end', () =>
          resolve({ code: message.statusCode ?? 0, object: JSON.parse(Buffer.concat(chunks).toString()) as unknown }),
        )
      })
      sent.once('error', reject).end(body === undefined ? undefined : JSON.stringify(body))
    })
  }

  close(): void {
    clearInterval(this.#heart)
    this.#agent.destroy()
  }
}

const difference = (what: string, wanted: unknown, seen: unknown) =>
  `${what}\n  want ${JSON.stringify(wanted)}\n  got  ${JSON.stringify(seen)}`

function remember(object: unknown, keep: Kept, variables: Map<string, string>): void {
  for (const [name, path] of Object.entries(keep ?? {})) variables.set(name, String(readField(object, path)))
}

/** Substitutes the {name} variables in a step, except in its expectation. */
function filled<T extends object>(step: T, variables: ReadonlyMap<string, string>): T {
  const { expect, keep, ...rest } = step as T & { expect?: unknown; keep?: unknown }
  const text = JSON.stringify(rest).replace(/\{(\w+)\}/g, (all, name: string) => variables.get(name) ?? all)
  return { ...(JSON.parse(text) as T), ...(expect === undefined ? {} : { expect }), ...(keep === undefined ? {} : { keep }) }
}

const hidden = (fields: unknown, variables: ReadonlyMap<string, string>): unknown =>
  JSON.parse(JSON.stringify(fields).replaceAll(variables.get('ns') ?? '', '{ns}'))
