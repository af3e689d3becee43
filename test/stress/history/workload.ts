/** The clients of one round. They write, read, list and watch a few objects and record everything that they see. */
import { setMaxListeners } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Random, seededRandom } from '../../../src/base/random.js'
import type { Api, Body, Response } from './api.js'
import { pick } from './faults.js'
import type { Change, History, Operation, Outcome, Version, Watch } from './history.js'
import type { Resource } from './resources.js'

const clientsPerServer = 3
const objectCount = 4

type Request = Pick<Operation, 'kind' | 'name' | 'expect' | 'value'>

/** The state of one watching client. */
interface Follower {
  /** Undefined until the client has read a state, and after a 410. */
  revision: number | undefined
  /** Stays on one server, or moves to the next one with every request. */
  readonly roams: boolean
  readonly usesInitialEvents: boolean
}

export class Workload {
  readonly history: History
  /** Acknowledged writes, by server. */
  readonly acknowledged: number[]
  readonly #apis: readonly Api[]
  readonly #resource: Resource
  readonly #round: string
  readonly #followers: Follower[] = []
  /** The latest resourceVersion that a client has seen of each object. */
  readonly #revisions = new Map<string, number>()
  readonly #stopWatching = new AbortController()
  readonly #clients: Promise<void>[] = []
  readonly #watchers: Promise<void>[] = []
  #isWriting = true
  #sequence = 0

  constructor(apis: readonly Api[], resource: Resource, round: string, random: Random) {
    this.#apis = apis
    this.#resource = resource
    this.#round = round
    this.acknowledged = apis.map(() => 0)
    const names = Array.from({ length: objectCount }, (_, i) => `${round}-${i}`)
    this.history = { names, operations: [], snapshots: [], watches: [], log: [], faults: [] }
    setMaxListeners(0, this.#stopWatching.signal)
    for (const server of apis.keys()) {
      for (let i = 0; i < clientsPerServer; i++) this.#clients.push(this.#runClient(server, seededRandom(random.next() * 2 ** 32)))
      for (const roams of [false, true]) {
        const follower = { revision: undefined, roams, usesInitialEvents: server % 2 === Number(roams) }
        this.#followers.push(follower)
        this.#watchers.push(this.#runWatcher(server, follower))
      }
    }
  }

  /** The revision up to which every watching client has received events. */
  get watchedRevision(): number {
    return Math.min(...this.#followers.map(({ revision = 0 }) => revision))
  }

  noteFault(name: string): void {
    this.history.faults.push({ name, at: ++this.#sequence })
  }

  async stopClients(): Promise<void> {
    this.#isWriting = false
    await Promise.all(this.#clients)
  }

  async stop(): Promise<void> {
    this.#stopWatching.abort()
    await Promise.all([this.stopClients(), ...this.#watchers])
  }

  /** Records a consistent list and returns its revision, or undefined if the request failed. */
  async list(server: number): Promise<number | undefined> {
    const call = ++this.#sequence
    const { status, body } = await this.#api(server).send('GET', this.#collection)
    if (status !== 200 || !body) return undefined
    const revision = Number(body.metadata.resourceVersion)
    this.history.snapshots.push({ server, call, return: ++this.#sequence, revision, items: body.items.map(versionOf) })
    return revision
  }

  get #collection(): string {
    return `${this.#resource.path}?labelSelector=round%3D${this.#round}`
  }

  #api(server: number): Api {
    return this.#apis[server] as Api
  }

  async #runClient(server: number, random: Random): Promise<void> {
    while (this.#isWriting) {
      const succeeded =
        random.next() < 0.1 ? (await this.list(server)) !== undefined : (await this.#perform(server, this.#choose(random))) !== 'Unknown'
      await sleep(succeeded ? random.next() * 20 : 100)
    }
  }

  #choose(random: Random): Request {
    const name = pick(random, this.history.names)
    const expect = this.#revisions.get(name)
    const value = `v${++this.#sequence}`
    const update: Request = { kind: 'update', name, value, expect }
    const patch: Request = { kind: 'patch', name, value }
    const get: Request = { kind: 'get', name }
    const create: Request = { kind: 'create', name, value }
    if (expect === undefined) return pick(random, [create, create, get, patch])
    const overwrite: Request = this.#resource.allowsUnconditionalUpdate ? { kind: 'update', name, value } : update
    const remove: Request = { kind: 'delete', name, expect: pick(random, [expect, undefined]) }
    return pick(random, [get, get, get, update, update, update, update, patch, patch, overwrite, create, remove])
  }

  async #perform(server: number, request: Request): Promise<Outcome> {
    const { kind, name } = request
    const call = ++this.#sequence
    const response = await this.#send(this.#api(server), request)
    const outcome = outcomeOf(response)
    const body = outcome === 'Ok' ? response.body : undefined
    const version = body && kind !== 'delete' ? versionOf(body) : undefined
    const uid = kind === 'delete' ? (body?.details?.uid ?? body?.metadata.uid) : undefined
    const value = request.value ?? version?.value
    this.history.operations.push({ ...request, server, call, return: ++this.#sequence, outcome, value, revision: version?.revision, uid })
    if (version) this.#revisions.set(name, version.revision)
    else if (body || outcome === 'NotFound') this.#revisions.delete(name)
    if (body && kind !== 'get') this.acknowledged[server] = (this.acknowledged[server] ?? 0) + 1
    return outcome
  }

  #send(api: Api, { kind, name, value, expect }: Request): Promise<Response> {
    const { apiVersion, kind: objectKind, path } = this.#resource
    const resourceVersion = expect?.toString()
    const object = { apiVersion, kind: objectKind, metadata: { name, resourceVersion, labels: { round: this.#round } }, data: { value } }
    if (kind === 'create') return api.send('POST', path, object)
    if (kind === 'get') return api.send('GET', `${path}/${name}`)
    if (kind === 'update') return api.send('PUT', `${path}/${name}`, object)
    if (kind === 'delete') return api.send('DELETE', `${path}/${name}`, { preconditions: { resourceVersion } })
    // Not idempotent: applied twice, it leaves its own value as the previous one.
    return api.send('PATCH', `${path}/${name}`, [
      { op: 'copy', from: '/data/value', path: '/data/previous' },
      { op: 'replace', path: '/data/value', value },
    ])
  }

  /** Behaves as an informer does: it resumes from the last event, and reads the state again only after a 410. */
  async #runWatcher(first: number, follower: Follower): Promise<void> {
    for (let server = first; !this.#stopWatching.signal.aborted; server = follower.roams ? (server + 1) % this.#apis.length : server) {
      if (follower.revision === undefined && !follower.usesInitialEvents) follower.revision = await this.list(server)
      // A broken connection ends a watch like any other cause.
      if (follower.revision !== undefined || follower.usesInitialEvents) await this.#watch(server, follower).catch(() => undefined)
      await sleep(50)
    }
  }

  async #watch(server: number, follower: Follower): Promise<void> {
    const start =
      follower.revision === undefined ? 'sendInitialEvents=true&resourceVersionMatch=NotOlderThan' : `resourceVersion=${follower.revision}`
    const path = `${this.#collection}&watch=1&allowWatchBookmarks=true&timeoutSeconds=${follower.roams ? 1 : 600}&${start}`
    const call = ++this.#sequence
    const response = await this.#api(server).open('GET', path, this.#stopWatching.signal)
    if (response.statusCode !== 200) return void response.destroy()
    const begin = (from: number): Watch => {
      const begun = { server, from, events: [] }
      this.history.watches.push(begun)
      return begun
    }
    let watch = follower.revision === undefined ? undefined : begin(follower.revision)
    const items: Version[] = []
    for await (const line of createInterface({ input: response })) {
      const { type, object } = JSON.parse(line) as { type: Change['type'] | 'BOOKMARK' | 'ERROR'; object: Body }
      if (type === 'ERROR') {
        if (object.code !== 410) continue
        if (watch) watch.expired = true
        follower.revision = undefined
        continue
      }
      const revision = Number(object.metadata.resourceVersion)
      if (watch) watch.events.push(type === 'BOOKMARK' ? { type, revision } : { type, ...versionOf(object) })
      else if (type !== 'BOOKMARK') items.push(versionOf(object))
      else {
        this.history.snapshots.push({ server, call, return: ++this.#sequence, revision, items })
        watch = begin(revision)
      }
      if (watch) follower.revision = revision
    }
  }
}

function versionOf({ metadata, data }: Body): Version {
  return { name: metadata.name, revision: Number(metadata.resourceVersion), value: data.value }
}

function outcomeOf({ status, body }: Response): Outcome {
  if (!body || status >= 500) return 'Unknown'
  if (status < 300) return 'Ok'
  const { reason } = body
  return reason === 'NotFound' || reason === 'AlreadyExists' || reason === 'Conflict' ? reason : 'Rejected'
}
