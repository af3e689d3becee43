/**
 * The CRD controller. It accepts names, writes status, registers and removes served resources, and deletes the objects of a terminating
 * CRD. Every API server runs it, which is safe because each step is idempotent.
 */
import { apiVersionOf, type KubeObject } from '../../api/object.js'
import { hasReason } from '../../api/status.js'
import type { PatternCompiler } from '../../api/structural/scalar-checks.js'
import type { CustomResourceDefinition, CustomResourceDefinitionNames } from '../../api/types/apiextensions-v1.js'
import { messageOf } from '../../base/errors.js'
import { fingerprint } from '../../base/fingerprint.js'
import type { Logger } from '../../base/logger.js'
import type { QueueObserver } from '../../client/work-queue/work-queue.js'
import type { ServerLister } from '../access.js'
import type { PostStartHook } from '../bootstrap/post-start-hook.js'
import type { CacherDeps } from '../builtin-resources.js'
import { cleanupFinalizer } from '../registry/apiextensions/custom-resource-definition.js'
import type { ServedResource } from '../registry/resource.js'
import { sameJson } from '../../api/same-json.js'
import type { Resources } from '../resources.js'
import type { WebhookDeps } from '../webhooks/call-webhook.js'
import { conversionWebhook } from './conversion-webhook.js'
import { isTrue, wantedStatus, withCondition } from './conditions.js'
import { LocalApiServices } from './local-api-services.js'
import { servedVersions } from './served-versions.js'
import { retried, warning } from '../../base/warning.js'

type Definition = CustomResourceDefinition

export const definitions = { group: 'apiextensions.k8s.io', version: 'v1', resource: 'customresourcedefinitions' }
/** The retry delay after a failure, and while finalizers on custom resources block a CRD's deletion. */
const retryMs = 500

export interface CustomResourcesDeps extends WebhookDeps {
  readonly resources: Resources
  readonly cacherDeps: CacherDeps
  readonly logger: Logger
  readonly observeQueue: (name: string, queue: { working(): Iterable<number> }) => QueueObserver
}

interface Serving {
  /** A hash of the CRD fields that affect serving. */
  readonly fingerprint: string
  readonly versions: readonly ServedResource[]
}

/** A CRD's names, cached so that a conflict check does not have to parse every other CRD. */
interface Named {
  readonly group: string
  readonly names: CustomResourceDefinitionNames | undefined
  readonly areAccepted: boolean
}

export class CustomResources {
  readonly #deps: CustomResourcesDeps
  readonly #lister: ServerLister<Definition>
  readonly #apiServices: LocalApiServices
  readonly #serving = new Map<string, Serving>()
  readonly #named = new Map<string, Named>()
  /** The CRDs that wait for a sync and those in one, each with the monotonic time at which that began. */
  readonly #dirty = new Map<string, number>()
  readonly #syncing = new Map<string, number>()
  readonly #observer: QueueObserver
  readonly #busy = new Map<string, Promise<void>>()
  #patterns: PatternCompiler | undefined
  #stopped = false

  constructor(deps: CustomResourcesDeps) {
    this.#deps = deps
    this.#lister = deps.access.lister<Definition>(definitions)
    this.#apiServices = new LocalApiServices(deps)
    this.#observer = deps.observeQueue('crd_controller', { working: () => this.#syncing.values() })
  }

  /** Returns the post-start hook, which completes when all existing CRDs are served. */
  hook(): PostStartHook {
    return {
      name: 'crd-informer-synced',
      start: async (signal) => {
        signal.addEventListener('abort', () => {
          this.#stopped = true
          this.#apiServices.stop()
        })
        const end = this.#lister.onChange((name, definition) => {
          void this.#enqueue(name)
          // Another CRD may be waiting for a name that this change released.
          const before = this.#named.get(name)
          const now = this.#remember(name, definition)
          if (now && sameJson(now.names, before?.names)) return
          for (const [other, { areAccepted }] of this.#inGroup((now ?? before)?.group)) if (!areAccepted) void this.#enqueue(other)
        })
        signal.addEventListener('abort', end)
        await this.#lister.synced()
        const all = this.#lister.list()
        for (const definition of all) this.#remember(definition.metadata.name ?? '', definition)
        // A CRD that fails is retried later and does not block startup.
        await Promise.all(all.map(({ metadata }) => this.#enqueue(metadata.name ?? '')))
        await this.#apiServices.start(signal)
      },
    }
  }

  /** Serves the CRDs as the cache has them. It does not wait for their syncs, which can be stuck in a write or a finalizer. */
  async serveCached(): Promise<void> {
    // The sync of a CRD reports its errors.
    await Promise.allSettled([...this.#busy.keys()].map((name) => this.#updateServing(name)))
  }

  #remember(name: string, definition: Definition | undefined): Named | undefined {
    if (!definition) {
      this.#named.delete(name)
      return undefined
    }
    const { spec, status } = definition
    const named = { group: spec.group, names: status?.acceptedNames, areAccepted: isTrue(definition, 'NamesAccepted') }
    this.#named.set(name, named)
    return named
  }

  #inGroup(wanted: string | undefined): readonly (readonly [name: string, named: Named])[] {
    return [...this.#named].filter(([, { group }]) => group === wanted)
  }

  /** Queues a CRD and resolves after an attempt to sync it. */
  #enqueue(name: string): Promise<void> {
    if (!this.#dirty.has(name)) {
      this.#dirty.set(name, this.#deps.clock.monotonic())
      this.#observer.added(this.#dirty.size)
    }
    const running = this.#busy.get(name)
    if (running) return running
    const work = this.#work(name)
    this.#busy.set(name, work)
    return work
  }

  async #work(name: string): Promise<void> {
    while (this.#dirty.has(name) && !this.#stopped) {
      const done = this.#take(name)
      try {
        if (await this.#sync(name)) continue
        this.#retry(name)
      } catch (error) {
        if (hasReason(error, 'Conflict') || hasReason(error, 'NotFound')) continue
        this.#deps.logger.warn(warning('Failed to reconcile the CustomResourceDefinition', retried), { name, error: messageOf(error) })
        this.#retry(name)
      } finally {
        done()
      }
    }
    this.#busy.delete(name)
  }

  /** Takes a CRD from the queue, and returns a function to call after its sync. */
  #take(name: string): () => void {
    const { clock } = this.#deps
    const startMs = clock.monotonic()
    const waitedMs = startMs - (this.#dirty.get(name) ?? startMs)
    this.#dirty.delete(name)
    this.#syncing.set(name, startMs)
    this.#observer.taken(waitedMs, this.#dirty.size)
    return () => {
      this.#syncing.delete(name)
      this.#observer.done(clock.monotonic() - startMs)
    }
  }

  #retry(name: string): void {
    this.#observer.retried()
    this.#deps.clock.timer(retryMs, () => {
      if (!this.#stopped) void this.#enqueue(name)
    })
  }

  /** Syncs one CRD. Returns false if it must be synced again later. */
  async #sync(name: string): Promise<boolean> {
    await this.#updateServing(name)
    const definition = this.#lister.get(name)
    if (!definition) return true
    if (definition.metadata.deletionTimestamp) return this.#finalize(definition)
    await this.#writeStatus(definition)
    return true
  }

  async #writeStatus(definition: Definition): Promise<void> {
    const others = this.#inGroup(definition.spec.group).filter(([name]) => name !== definition.metadata.name)
    const taken = others.flatMap(([, { names }]) => names ?? [])
    const status = wantedStatus(definition, taken, this.#deps.clock.now())
    if (sameJson(status, definition.status)) return
    // Reserve the names before the write, because a conflicting CRD may be synced next.
    this.#remember(definition.metadata.name ?? '', { ...definition, status })
    await this.#deps.access.client.resource<Definition>(definitions).updateStatus({ ...definition, status })
  }

  /** Reads the CRD and serves it in one step, so that concurrent calls cannot bring back an older state. */
  async #updateServing(name: string): Promise<void> {
    const definition = this.#lister.get(name)
    if (!definition || !isTrue(definition, 'Established')) return this.#withdraw(name)
    if (this.#patterns) return this.#serve(name, definition, this.#patterns)
    this.#patterns = await loadPatterns()
    return this.#updateServing(name)
  }

  #serve(name: string, definition: Definition, patterns: PatternCompiler): void {
    const { status, metadata } = definition
    // The generation covers all changes to the spec.
    const deciding = [metadata.uid, metadata.generation, status?.acceptedNames, metadata.deletionTimestamp !== undefined]
    const hash = fingerprint(JSON.stringify(deciding))
    if (this.#serving.get(name)?.fingerprint === hash) return
    const { group, names, versions: defined } = definition.spec
    const storage = defined.find((version) => version.storage)?.name ?? ''
    const versionHash = storageVersionHash(`${group}/${storage}/${names.kind}`)
    const before = this.#serving.get(name)
    const versions = servedVersions(definition, {
      fingerprint: hash,
      storageVersionHash: versionHash,
      cacherDeps: this.#deps.cacherDeps,
      patterns,
      converter: (webhook) => conversionWebhook(webhook, this.#deps),
    })
    this.#serving.set(name, { fingerprint: hash, versions })
    this.#replace(before?.versions ?? [], versions)
  }

  #withdraw(name: string): void {
    const serving = this.#serving.get(name)
    if (!serving) return
    this.#serving.delete(name)
    this.#replace(serving.versions, [])
  }

  #replace(before: readonly ServedResource[], after: readonly ServedResource[]): void {
    const { resources } = this.#deps
    // A CRD can neither replace nor remove a built-in resource.
    const isCustom = ({ info }: ServedResource): boolean => (resources.find(info)?.info ?? info).typeId === 'custom'
    resources.replace(before.filter(isCustom), after.filter(isCustom))
    for (const { stored } of before) stored.cacher.stop()
    for (const { info } of [...before, ...after]) this.#apiServices.update(info)
  }

  /** Deletes the objects of a terminating CRD and then removes its finalizer. Returns false while objects remain. */
  async #finalize(definition: Definition): Promise<boolean> {
    const { metadata } = definition
    if (!metadata.finalizers?.includes(cleanupFinalizer)) return true
    await this.#setTerminating(metadata.name ?? '', {
      status: 'True',
      reason: 'InstanceDeletionInProgress',
      message: 'the custom resources are being deleted',
    })
    // Prefer the storage version, which needs no conversion webhook.
    const versions = this.#serving.get(metadata.name ?? '')?.versions ?? []
    const storage = definition.spec.versions.find((version) => version.storage)?.name
    const served = versions.find(({ info }) => info.version === storage) ?? versions[0]
    if (served && (await this.#deleteObjects(served)) > 0) return false
    const done = { status: 'False', reason: 'InstanceDeletionCompleted', message: 'removed all instances' }
    await this.#setTerminating(metadata.name ?? '', done, cleanupFinalizer)
    return true
  }

  /**
   * Sets the Terminating condition and removes `finalizer`. It uses the status subresource, so that an invalid spec cannot block deletion.
   */
  async #setTerminating(name: string, condition: { status: string; reason: string; message: string }, finalizer?: string): Promise<void> {
    const client = this.#deps.access.client.resource<Definition>(definitions)
    const { metadata, ...current } = await client.get('', name)
    const before = current.status?.conditions ?? []
    const conditions = withCondition(before, { type: 'Terminating', ...condition }, this.#deps.clock.now())
    if (!finalizer && sameJson(before, conditions)) return
    const finalizers = (metadata.finalizers ?? []).filter((each) => each !== finalizer)
    await client.updateStatus({
      ...current,
      metadata: { ...metadata, finalizers },
      status: { ...current.status, conditions },
    } as Definition)
  }

  /** Deletes all objects and returns the number that remain. */
  async #deleteObjects({ info }: ServedResource): Promise<number> {
    const client = this.#deps.access.client.resource<KubeObject>(info)
    const { items } = await client.list()
    const namespaces = new Set(items.map(({ metadata }) => metadata.namespace ?? ''))
    await Promise.all([...namespaces].map((namespace) => client.deleteCollection({ namespace })))
    if (items.length === 0) return 0
    const left = (await client.list()).items.length
    if (left > 0)
      this.#deps.logger.info('Waiting for the finalizers of custom resources', { resource: `${info.resource}.${apiVersionOf(info)}`, left })
    return left
  }
}

/** Computes the hash that storage version migrators compare (KEP-2339). */
function storageVersionHash(kind: string): () => string | undefined {
  let found: string | undefined
  // The digest is asynchronous, and serving does not wait for it.
  void crypto.subtle.digest('SHA-256', new TextEncoder().encode(kind)).then((digest) => {
    found = btoa(String.fromCharCode(...new Uint8Array(digest, 0, 8)))
  })
  return () => found
}

/** Loads RE2 on first use. CRD authors supply the patterns, so matching must take linear time. */
async function loadPatterns(): Promise<PatternCompiler> {
  const { RE2JS } = await import('re2js')
  return (pattern) => {
    const compiled = RE2JS.compile(pattern)
    return (text) => compiled.matcher(text).find()
  }
}
