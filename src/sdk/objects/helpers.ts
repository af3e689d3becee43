/** The helpers with which a test writes objects and waits for them. No FaultRule applies to their requests. */
import { setTimeout as sleep } from 'node:timers/promises'
import { findCondition, isConditionTrue } from '../../api/conditions.js'
import type { ResourceInfo } from '../../api/kinds.js'
import { parseApiVersion, type UnknownObject } from '../../api/object.js'
import { sameJson } from '../../api/same-json.js'
import { ignoreNotFound } from '../../api/status.js'
import { testHelperUser } from '../../apiserver/control-plane-users.js'
import { messageOf } from '../../base/errors.js'
import { nextTurn } from '../../base/next-turn.js'
import { pollUntil } from '../../base/poll.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Client, ResourceClient } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { masterUser } from '../runtime/control-plane.js'
import type { Runtime } from '../runtime/runtime.js'
import { applyOrder, type Stage } from './apply-order.js'
import { differenceOf, shown } from './difference.js'
import { type Find, ReferenceKeeper } from './exports.js'
import { type Manifests, readManifests } from './manifests.js'
import { findResource, type ObjectRef, referenceOf, resourceOf, unknownKind } from './reference.js'

const tickMs = 10
const crdTimeoutMs = 30_000
/** The quota controller needs a few turns of the event loop and no timer. This limit ends the wait if it is turned off or held. */
const quotaTurnsMax = 100

/** Returns undefined if the object, or its absence, is as expected. Otherwise it describes the difference. */
type Check = (object: UnknownObject | undefined) => Promise<string | undefined>

export interface Target {
  readonly ref: ObjectRef
  readonly namespace: string | undefined
}

export class Helpers {
  readonly client: Client
  readonly #runtime: Runtime
  /** Helpers that wait at the same time share their ticks, so that a virtual clock does not run faster. */
  #ticking: Promise<void> | undefined

  constructor(runtime: Runtime) {
    this.#runtime = runtime
    this.client = runtime.clientAs(masterUser(testHelperUser), 'quorate-test')
  }

  async apply(manifests: Manifests, namespace: string | undefined, isPermissive: boolean): Promise<UnknownObject[]> {
    const objects = readManifests(manifests)
    const applied = new Map<UnknownObject, UnknownObject>()
    const keeper = new ReferenceKeeper(objects, this.#find)
    const exports = await this.#exportsAmong(objects, namespace)
    const write = async (stage: Stage): Promise<void> => {
      // A controller must see the dependents before their owner, and admission must see a rule before the objects that follow it.
      if (applied.size > 0) await this.catchUp().then(nextTurn)
      for (const object of stage) {
        const stored = await this.#applyOne(object, namespace, keeper)
        applied.set(object, stored)
        if (object.kind === 'CustomResourceDefinition') await this.#untilServed(object.metadata.name ?? '')
        if (object.kind === 'ResourceQuota' && exports.has(object)) await this.#untilEnforced(stored)
      }
    }
    const { beforeRules, fromRules } = applyOrder(objects, exports)
    for (const stage of beforeRules) await write(stage)
    // A webhook could reject these updates too.
    await keeper.linkOwners()
    for (const stage of fromRules) await write(stage)
    await keeper.finish(isPermissive)
    await this.catchUp()
    return objects.flatMap((object) => applied.get(object) ?? [])
  }

  /** Resolves when every API server authorizes and admits requests by the current objects. */
  async catchUp(): Promise<void> {
    await Promise.all(this.#runtime.running().map(({ server }) => server.catchUp()))
  }

  async delete(target: Target): Promise<void> {
    const { objects, namespace, name } = this.#locate(target)
    await objects.delete(namespace, name, { propagationPolicy: 'Background' })
  }

  async waitFor(target: Target, expected: object | ((object: never) => unknown), timeoutMs: number): Promise<UnknownObject> {
    const found = await this.#poll(target, 'to match', timeoutMs, async (object) => {
      if (!object) return 'it does not exist'
      if (typeof expected !== 'function') return differenceOf(expected, object)
      try {
        return (await (expected as (object: unknown) => unknown)(object))
          ? undefined
          : `the predicate is not true for it. Its status is ${shown(object.status)}`
      } catch (error) {
        return `the predicate threw: ${messageOf(error)}`
      }
    })
    return found as UnknownObject
  }

  async waitForDeletion(target: Target, timeoutMs: number): Promise<void> {
    await this.#poll(target, 'to be deleted', timeoutMs, async (object) => {
      if (!object) return undefined
      const { deletionTimestamp, finalizers } = object.metadata
      if (!deletionTimestamp) return 'nothing has deleted it'
      return finalizers ? `it still has the finalizers ${finalizers.join(', ')}` : 'it is still terminating'
    })
  }

  /** The quiet period is counted in ticks, so that a blocked event loop does not pass for a quiet cluster. */
  async settle(quietMs: number, timeoutMs: number): Promise<void> {
    const { activity } = this.#runtime
    const deadline = performance.now() + timeoutMs
    for (let quiet = 0; quiet < quietMs; ) {
      const { count } = activity
      await this.#tick()
      quiet = activity.count === count ? quiet + tickMs : 0
      if (quiet === 0 && performance.now() > deadline)
        throw new Error([`the cluster did not settle within ${timeoutMs} ms. Its last writes were:`, ...activity.history(10)].join('\n'))
    }
  }

  /** Checks the condition after each tick, and returns whether it became true in time. The timeout is in real time on either clock. */
  tickUntil(timeoutMs: number, condition: () => boolean): Promise<boolean> {
    const clock = { monotonic: () => performance.now(), sleep: () => this.#tick() }
    return pollUntil({ clock, timeoutMs, intervalMs: tickMs }, condition)
  }

  /** Lets a moment pass. A virtual clock advances as far, so that a test can wait for pods on either clock. */
  #tick(): Promise<void> {
    const { clock } = this.#runtime
    return (this.#ticking ??= sleep(tickMs)
      .then(() => (clock instanceof VirtualClock ? clock.advance(tickMs) : undefined))
      .finally(() => (this.#ticking = undefined)))
  }

  #served(): readonly ResourceInfo[] {
    const [controlPlane] = this.#runtime.running()
    if (controlPlane) return controlPlane.server.resources.infos()
    throw new Error('no API server is running. Start a control plane node first.')
  }

  #locate({ ref, namespace }: Target): { objects: ResourceClient<UnknownObject>; namespace: string; name: string; text: string } {
    const reference = referenceOf(ref)
    const info = resourceOf(reference, this.#served())
    const scope = info.namespaced ? reference.namespace || namespace || 'default' : ''
    const text = `${info.kind} ${scope ? `${scope}/` : ''}${reference.name}`
    return { objects: this.client.resource<UnknownObject>(info), namespace: scope, name: reference.name, text }
  }

  async #poll(target: Target, goal: string, timeoutMs: number, check: Check): Promise<UnknownObject | undefined> {
    const deadline = performance.now() + timeoutMs
    const reference = referenceOf(target.ref)
    // An operator can register its own CRDs.
    if (!(await this.tickUntil(timeoutMs, () => findResource(reference, this.#served()) !== undefined)))
      throw new Error(`timed out after ${timeoutMs} ms waiting for ${reference.kind} ${reference.name} ${goal}: ${unknownKind(reference)}`)
    const { objects, namespace, name, text } = this.#locate(target)
    for (;;) {
      // The last check starts after the deadline, in case the event loop was blocked until then.
      const isLast = performance.now() >= deadline
      const object = await ignoreNotFound(objects.get(namespace, name))
      const difference = await check(object)
      if (difference === undefined) return object
      if (isLast) throw new Error(`timed out after ${timeoutMs} ms waiting for ${text} ${goal}: ${difference}`)
      await this.#tick()
    }
  }

  readonly #find: Find = async ({ apiVersion, kind, name }, namespace) => {
    const info = this.#served().find((each) => each.kind === kind && each.group === parseApiVersion(apiVersion).group)
    return info && ignoreNotFound(this.client.resource<UnknownObject>(info).get(info.namespaced ? namespace : '', name))
  }

  /** Returns the objects that have the UID of another cluster. */
  async #exportsAmong(objects: readonly UnknownObject[], defaultNamespace: string | undefined): Promise<Set<UnknownObject>> {
    const exports = new Set<UnknownObject>()
    for (const object of objects.filter(({ metadata }) => metadata.uid)) {
      const { apiVersion = '', kind = '', metadata } = object
      const namespace = metadata.namespace || defaultNamespace || 'default'
      const current = metadata.name ? await this.#find({ apiVersion, kind, name: metadata.name }, namespace) : undefined
      if (current?.metadata.uid !== metadata.uid) exports.add(object)
    }
    return exports
  }

  /** Admission enforces the status of a quota, which an export loses until the controller writes it again. */
  async #untilEnforced({ metadata: { namespace = '', name = '' } }: UnknownObject): Promise<void> {
    const quotas = this.client.resource(resources.resourceQuotas)
    for (let turn = 0; turn < quotaTurnsMax; turn++) {
      const quota = await ignoreNotFound(quotas.get(namespace, name))
      if (sameJson(quota?.spec?.hard ?? {}, quota?.status?.hard ?? {})) return
      await nextTurn()
    }
  }

  #applyOne(object: UnknownObject, defaultNamespace: string | undefined, keeper: ReferenceKeeper): Promise<UnknownObject> {
    const { apiVersion, kind = '', metadata } = object
    const info = resourceOf({ apiVersion, kind }, this.#served())
    const namespace = info.namespaced ? metadata.namespace || defaultNamespace || 'default' : undefined
    return keeper.apply(this.client.resource<UnknownObject>(info), { ...object, metadata: { ...metadata, namespace } })
  }

  /** The API servers need no timer to serve a CRD, so this wait leaves a virtual clock where it is. */
  async #untilServed(name: string): Promise<void> {
    const definitions = this.client.resource(resources.customResourceDefinitions)
    const deadline = performance.now() + crdTimeoutMs
    for (;;) {
      await this.catchUp()
      await nextTurn()
      const { spec, status } = await definitions.get('', name)
      const accepted = findCondition({ status }, 'NamesAccepted')
      if (accepted?.status === 'False') throw new Error(`the CRD ${name} cannot be served: ${accepted.message}`)
      const versions = spec.versions.filter(({ served }) => served)
      const isServed = this.#runtime
        .running()
        .every(({ server }) => versions.every((version) => server.resources.get(spec.group, version.name, spec.names.plural)))
      if (isServed && isConditionTrue({ status }, 'Established')) return
      if (performance.now() > deadline) throw new Error(`the CRD ${name} was not served within ${crdTimeoutMs} ms`)
    }
  }
}
