/** Applies the FaultRules of a cluster to its requests, after authorization and before their handlers. */
import type { KubeObject } from '../../api/object.js'
import { expired, ignoreNotFound } from '../../api/status.js'
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import type { ResourceClient } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import type { PostStartHook } from '../bootstrap/post-start-hook.js'
import { isFromKubernetes, testHelperUser, requestUserAgent } from '../control-plane-users.js'
import type { Responder } from '../handler.js'
import type { ServedResource } from '../registry/resource.js'
import type { Resources } from '../resources.js'
import { parseBody } from '../rest/body.js'
import type { RestRequest } from '../rest/context.js'
import { deletionOptions } from '../rest/deletion-options.js'
import { negotiate } from '../rest/negotiation.js'
import { watchForm } from '../rest/watch-forms.js'
import { ActiveRule } from './active-rule.js'
import type { ClientAs } from './competing-write.js'
import { faultRuleDefinition } from './definition.js'
import { applyEffect } from './effects.js'
import { type FaultRule, faultRules } from './fault-rule.js'
import { FaultyWatch } from './faulty-watch.js'
import { endsOnlyOpenWatches, type FaultTarget, matches } from './selection.js'

export interface InjectorDeps extends ComponentDeps {
  readonly access: ServerAccess
  readonly resources: Resources
  readonly clientAs: ClientAs
}

export type Serve = (rest: RestRequest) => Promise<void>

/** The API server needs its own requests to apply the rules, and a test needs its helpers to observe their effects. */
const exemptUsers = new Set(['system:apiserver', testHelperUser])

const retryMs = 1_000

const noAuthor = 'the rule is inactive, because an earlier release stored it without its author. Delete the rule and create it again.'

const isForWatches = ({ spec }: ActiveRule): boolean => spec.effect.endsWith('Watch')

export class FaultInjector {
  readonly #deps: InjectorDeps
  /** The rules by UID, in the order in which they apply. */
  readonly #rules = new Map<string, ActiveRule>()
  readonly #watches = new Map<FaultyWatch, FaultTarget>()
  #loading: Promise<void> = Promise.resolve()

  constructor(deps: InjectorDeps) {
    this.#deps = deps
  }

  hook(): PostStartHook {
    return { name: 'start-fault-injection', start: (signal) => this.#start(signal) }
  }

  /** Resolves when this server applies exactly the rules that exist now. */
  reload(): Promise<void> {
    const loaded = this.#loading.then(() => this.#load())
    this.#loading = loaded.catch((error: unknown) => this.#deps.logger.error('Failed to load the FaultRules', { error: messageOf(error) }))
    return loaded
  }

  /** Lets every held request and event continue. */
  clear(): void {
    for (const rule of this.#rules.values()) rule.remove()
    this.#rules.clear()
  }

  serve(rest: RestRequest, serve: Serve): Promise<void> {
    const { request, info, user } = rest
    if (request.isNested) return serve(rest)
    if (user.name !== 'system:apiserver' && info.group === faultRules.group) return this.#serveRules(rest, serve)
    if (exemptUsers.has(user.name) || (this.#rules.size === 0 && info.verb !== 'watch')) return serve(rest)
    return this.#serveWithRules(rest, serve)
  }

  get #client(): ResourceClient<FaultRule> {
    return this.#deps.access.client.resource(faultRules)
  }

  async #start(signal: AbortSignal): Promise<void> {
    const { access, resources: served } = this.#deps
    const patch = { type: 'apply', body: faultRuleDefinition, force: true } as const
    const { metadata } = await access.client
      .resource(resources.customResourceDefinitions)
      .patch('', faultRuleDefinition.metadata.name ?? '', patch, { fieldManager: 'kube-apiserver' })
    // The schema that an earlier release stored would prune the newer fields of a rule.
    await new Promise<void>((resolve) => {
      const check = (): void => {
        if ((served.find(faultRules)?.generation ?? 0) >= (metadata.generation ?? 1)) resolve()
      }
      served.onChange(check)
      check()
    })
    this.#followRules(signal)
    signal.addEventListener('abort', () => this.clear())
    await this.reload()
  }

  /** Reloads when a rule is created or deleted. Each change to the CRD replaces the cache that reports this. */
  #followRules(signal: AbortSignal): void {
    // Without a retry, a test would pass although its fault was never injected.
    const retry = (): Promise<void> => this.#deps.clock.sleep(retryMs, signal).then(reload, () => undefined)
    const reload = (): void => void this.reload().catch(retry)
    let followed: ServedResource | undefined
    const follow = (): void => {
      const served = this.#deps.resources.find(faultRules)
      if (served === followed || signal.aborted) return
      followed = served
      served?.stored.cacher.onChange((_, rule, old) => {
        if (rule?.metadata.uid !== old?.metadata.uid) reload()
      })
      reload()
    }
    this.#deps.resources.onChange(follow)
    follow()
  }

  async #reportInactive(rule: ActiveRule): Promise<void> {
    const { logger } = this.#deps
    logger.error('Ignoring a FaultRule', { name: rule.name, reason: noAuthor })
    await rule
      .recordWriteError(noAuthor)
      .catch((error: unknown) => logger.error('Failed to update the FaultRule status', { name: rule.name, error: messageOf(error) }))
  }

  async #load(): Promise<void> {
    // A user may have deleted the CRD.
    const items = (await ignoreNotFound(this.#client.list()))?.items ?? []
    const existing = new Set(items.map(({ metadata }) => metadata.uid))
    for (const [uid, rule] of this.#rules) {
      if (existing.has(uid)) continue
      this.#rules.delete(uid)
      rule.remove()
    }
    for (const item of items.filter(({ metadata }) => !this.#rules.has(metadata.uid ?? ''))) {
      const rule = new ActiveRule(item, this.#client)
      this.#rules.set(item.metadata.uid ?? '', rule)
      if (rule.lacksAuthor) await this.#reportInactive(rule)
      if (!isForWatches(rule)) continue
      for (const [watch, target] of [...this.#watches]) if (matches(rule.spec, target) && (await rule.take())) watch.apply(rule)
    }
  }

  /** A rule is in effect by the time its client gets the response. No rule applies to these requests, so none can lock a user out. */
  async #serveRules(rest: RestRequest, serve: Serve): Promise<void> {
    const { request, responder, info, warnings } = rest
    if (request.method === 'GET') return serve(rest)
    if (request.method === 'DELETE')
      for (const { metadata, status } of (await this.#client.list()).items) {
        if (info.name !== '' && info.name !== metadata.name) continue
        if (!status?.fired) warnings.push(`FaultRule ${metadata.name} never fired`)
        if (status?.writeError) warnings.push(`a write of FaultRule ${metadata.name} failed: ${status.writeError}`)
      }
    let respond = (): void => undefined
    const waiting: Responder = {
      respond: (...response) => void (respond = () => responder.respond(...response)),
      stream: (status, headers) => responder.stream(status, headers),
    }
    await serve({ ...rest, responder: waiting })
    await this.reload()
    respond()
  }

  async #serveWithRules(original: RestRequest, serve: Serve): Promise<void> {
    const target = await this.#targetOf(original)
    const forWatch: ActiveRule[] = []
    let rest = original
    for (const rule of [...this.#rules.values()]) {
      if (!matches(rule.spec, target) || endsOnlyOpenWatches(rule.spec) || !(await rule.take())) continue
      if (isForWatches(rule)) forWatch.push(rule)
      else rest = await applyEffect(rule, rest, this.#deps)
    }
    return serve(target.verb === 'watch' ? { ...rest, responder: this.#watchResponder(rest, target, forWatch) } : rest)
  }

  async #targetOf({ request, info, user, served }: RestRequest): Promise<FaultTarget> {
    const target = {
      ...info,
      user: user.name,
      userAgent: requestUserAgent(request),
      isFromKubernetes: isFromKubernetes(user, request),
      // A deletion can have its options in the body. The body of a proxy request is not for this server.
      isDryRun: info.verb === 'delete' && info.subresource === '' ? (await deletionOptions(request)).dryRun : request.query.has('dryRun'),
    }
    if (info.verb !== 'create' || info.name !== '' || ![...this.#rules.values()].some(({ spec }) => spec.name)) return target
    // The name of a new object is only in the body.
    const object = parseBody(await request.body(), request.credentials.header('content-type'), { kind: served.info.kind })
    return { ...target, name: (object as Partial<KubeObject> | null)?.metadata?.name ?? '' }
  }

  #watchResponder({ request, responder, served }: RestRequest, target: FaultTarget, rules: readonly ActiveRule[]): Responder {
    const { clock } = this.#deps
    const expiredEvent = (): Uint8Array => {
      const accepted = negotiate(request.credentials.header('accept'), { custom: served.info.typeId === 'custom', watch: true })
      return watchForm(served, accepted, request, () => clock.now()).error(
        expired('too old resource version (injected by a FaultRule)').status,
      )
    }
    return {
      respond: (status, headers, chunks) => responder.respond(status, headers, chunks),
      stream: (status, headers) => {
        const watch = new FaultyWatch(responder.stream(status, headers), clock, expiredEvent)
        this.#watches.set(watch, target)
        watch.onClose(() => this.#watches.delete(watch))
        for (const rule of rules) watch.apply(rule)
        return watch
      },
    }
  }
}
