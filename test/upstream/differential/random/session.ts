/** Sends the steps of one sequence to one server, and then deletes the objects that they created. */
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { parseJson, stringifyJson } from '../../../../src/api/codec/exact-json.js'
import type { JsonObject, JsonValue } from '../../../../src/api/object.js'
import { mergePatch } from '../../../../src/api/patch/merge-patch.js'
import type { ObjectMeta, Status } from '../../../../src/api/types/meta-v1.js'
import type { ControlPlane } from '../../../support/kubernetes/control-plane.js'
import { type Call, open } from '../client.js'
import { hasServerStatus, type Outcome } from './compare.js'
import { patchTypes, runLabel, runMark, type Step } from './step.js'
import { jsonKey } from '../../../../src/api/same-json.js'

const metadataOf = ({ body }: Outcome): ObjectMeta & { continue?: string } => (body as { metadata?: ObjectMeta } | null)?.metadata ?? {}
const contentOf = ({ body }: Outcome): string => jsonKey(body).replace(/"(resourceVersion|time)":"[^"]*"/g, '')
const settleAttempts = 40

/** Returns the name that the server chose for a new object. An error has it too. */
function generatedName(step: Step, outcome: Outcome): string | undefined {
  const { name, generateName } = (step.body as { metadata?: ObjectMeta | null } | undefined)?.metadata ?? {}
  if (step.method !== 'POST' || name || !generateName) return undefined
  return metadataOf(outcome).name ?? (outcome.body as Status | null)?.details?.name
}

/** Hides the random end of a generated name wherever a response has it. */
function withoutSuffix(outcome: Outcome, name: string): Outcome {
  return parseJson(stringifyJson(outcome).replaceAll(name, name.replace(/\w{5}$/, '<suffix>'))) as Outcome
}

export class Session {
  readonly #plane: ControlPlane
  readonly #id: string
  readonly #created = new Set<string>()
  /** The last resourceVersion and content of each object, by its UID. */
  readonly #written = new Map<string, { resourceVersion: string; content: string; type: string }>()
  readonly #generatedNames: string[] = []
  #firstVersion: string | undefined

  /** `id` replaces the run mark in every request. */
  constructor(plane: ControlPlane, id: string) {
    this.#plane = plane
    this.#id = id
  }

  async send(marked: Step): Promise<Outcome> {
    const step = parseJson(stringifyJson(marked).replaceAll(runMark, this.#id)) as Step
    const outcome = await this.#perform(step)
    const name = generatedName(step, outcome)
    if (name) this.#generatedNames.push(name)
    return this.#generatedNames.reduce(withoutSuffix, outcome)
  }

  async #perform(step: Step): Promise<Outcome> {
    const query = { ...step.query }
    // This selector is not part of the step, so that no shrunk or edited step can delete the server's own objects.
    if (['list', 'watch', 'deletecollection'].includes(step.verb))
      query['labelSelector'] = [`${runLabel}=${this.#id}`, query['labelSelector']].filter(Boolean).join(',')
    if (step.verb === 'watch') return this.#watch(step, query)
    if (step.verb === 'list') return this.#list(step, query)
    const outcome = await (step.readFirst ? this.#readAndUpdate(step, query) : this.#call(step, query))
    return ['create', 'update', 'patch'].includes(step.verb) && !query['dryRun'] ? this.#recordWrite(step, outcome) : outcome
  }

  async close(): Promise<void> {
    for (const path of this.#created) {
      const deleted = await this.#call({ method: 'DELETE', path, body: { gracePeriodSeconds: 0, propagationPolicy: 'Background' } })
      const { name, finalizers } = metadataOf(deleted)
      if (finalizers) await this.#call({ method: 'PATCH', path, contentType: patchTypes.merge, body: { metadata: { finalizers: null } } })
      if (path === `/api/v1/namespaces/${name}`) await this.#call({ method: 'PUT', path: `${path}/finalize`, body: { metadata: { name } } })
    }
  }

  async #call(call: Call, query: Record<string, string> = {}): Promise<Outcome> {
    const response = await open(this.#plane, { ...call, path: `${call.path}?${new URLSearchParams(query)}` }).catch(() => undefined)
    if (!response) {
      // kube-apiserver closes the connection if a handler panics.
      this.#plane.checkRunning()
      return { code: 0, warnings: [], body: null }
    }
    const content = await text(response)
    const body = response.headers['content-type']?.includes('json') ? (parseJson(content) as JsonValue) : content
    return { code: response.statusCode ?? 0, warnings: response.headersDistinct['warning'] ?? [], body }
  }

  async #readAndUpdate(step: Step, query: Record<string, string>): Promise<Outcome> {
    const current = await this.#call({ method: 'GET', path: step.path.replace(/\/finalize$/, '') })
    return current.code === 200 ? this.#call({ ...step, body: mergePatch(current.body, step.body ?? {}) }, query) : current
  }

  async #recordWrite(step: Step, outcome: Outcome): Promise<Outcome> {
    const { name, uid, resourceVersion } = metadataOf(outcome)
    if (!uid || !resourceVersion || outcome.code >= 300) return outcome
    this.#firstVersion ??= resourceVersion
    const path = step.method === 'POST' ? `${step.path}/${name}` : step.path
    if (outcome.code === 201) this.#created.add(path)
    if (hasServerStatus(step.resource)) return this.#untilSettled(path, outcome)
    const { apiVersion, kind } = outcome.body as JsonObject
    const [last, content, type] = [this.#written.get(uid), contentOf(outcome), `${apiVersion}/${kind}`]
    this.#written.set(uid, { resourceVersion, content, type })
    const version = last?.resourceVersion === resourceVersion ? 'same' : 'new'
    const change = last && last.type !== type ? 'unknown' : last?.content === content ? 'same' : 'new'
    return { ...outcome, effect: `${version} version of ${change} content` }
  }

  /** Waits until the API server's own controller has written or restored the status, so that later steps rarely race with it. */
  async #untilSettled(path: string, outcome: Outcome): Promise<Outcome> {
    for (let attempt = 0; attempt < settleAttempts; attempt++) {
      const { code, body } = await this.#call({ method: 'GET', path })
      if (code !== 200) break
      if (/"(Established|Available|Dangling)"/.test(stringifyJson(body)) && !stringifyJson(body).includes('"Installing"')) break
      await setTimeout(25)
    }
    return outcome
  }

  /** Returns all pages. A server may end with an empty page, so those are left out. */
  async #list(step: Step, query: Record<string, string>): Promise<Outcome> {
    const first = await this.#call(step, query)
    if (first.code !== 200) return first
    const pages: JsonObject[] = []
    for (let page = first; ; ) {
      const { metadata: _, ...content } = page.body as JsonObject
      if (pages.length === 0 || page.code !== 200 || ((content['items'] ?? content['rows']) as JsonValue[] | null)?.length)
        pages.push(content)
      const token = metadataOf(page).continue
      if (!token) return { ...first, body: { pages } }
      page = await this.#call(step, { ...query, continue: token })
    }
  }

  /** Returns the initial events up to their bookmark, or the events since the first write of the sequence. */
  async #watch(step: Step, query: Record<string, string>): Promise<Outcome> {
    const options: Record<string, string> = query['sendInitialEvents']
      ? { resourceVersionMatch: 'NotOlderThan', allowWatchBookmarks: 'true', timeoutSeconds: '20' }
      : { resourceVersion: (!hasServerStatus(step.resource) && this.#firstVersion) || '', timeoutSeconds: '1' }
    const response = await open(this.#plane, {
      ...step,
      path: `${step.path}?${new URLSearchParams({ ...query, ...options, watch: 'true' })}`,
    })
    const outcome = { code: response.statusCode ?? 0, warnings: response.headersDistinct['warning'] ?? [] }
    if (outcome.code !== 200) return { ...outcome, body: parseJson(await text(response)) as JsonValue }
    const events: JsonObject[] = []
    for await (const line of createInterface({ input: response })) {
      const event = parseJson(line) as { type: string; object: JsonObject }
      // Kubernetes fills the other fields of a bookmark with Go's zero values and their defaults.
      const { apiVersion = null, kind = null, metadata } = event.object
      const isEnd = (metadata as ObjectMeta | undefined)?.annotations?.['k8s.io/initial-events-end'] ?? null
      events.push(event.type === 'BOOKMARK' ? { ...event, object: { apiVersion, kind, isEnd } } : event)
      if (event.type === 'BOOKMARK') break
    }
    response.destroy()
    return { ...outcome, body: { events } }
  }
}
