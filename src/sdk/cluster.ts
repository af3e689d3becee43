/**
 * Runs a whole cluster in one process, for tests: API servers with an in-memory store, the controllers, the scheduler and simulated
 * nodes. It uses the same code as `quorate up`, but the components call the API server directly instead of over the network.
 *
 * With a VirtualClock, work that waits for a timer runs only when the test advances the clock. All other work runs automatically.
 */
import { holderHostname } from '../api/lease-holder.js'
import type { KubeObject } from '../api/object.js'
import type { UserInfo } from '../apiserver/authn/authenticator.js'
import type { Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import { VirtualClock } from '../base/virtual-clock.js'
import type { Client } from '../client/client.js'
import { resources } from '../client/resources.js'
import { restClient } from '../client/rest-client.js'
import { checkShape } from './check-shape.js'
import { checkedClient } from './checked-client.js'
import type { Cluster, WaitOptions } from './cluster-api.js'
import { Faults } from './faults.js'
import { Helpers, type Target } from './objects/helpers.js'
import type { ObjectRef } from './objects/reference.js'
import { type ClusterOptions, checkNodes, checkOptions, type Duration, millisecondsOf } from './options.js'
import { cancelable } from './runtime/cancelable.js'
import { masterUser } from './runtime/control-plane.js'
import { type Runtime, startRuntime } from './runtime/runtime.js'
import { type ServedCluster, serve, serviceAccountKubeconfig } from './serve.js'
import type { Webhook } from './webhooks.js'

export type { Cluster } from './cluster-api.js'
export type { ClusterOptions } from './options.js'

/** A ClusterOf is a Cluster whose `clock` and `served` have the types that follow from its options. */
export type ClusterOf<C extends Clock, S> = Cluster & { readonly clock: C } & ([S] extends [true]
    ? { readonly served: ServedCluster }
    : unknown)

/**
 * Starts a cluster in the current process. The promise resolves when the controllers are running and the nodes are registered. It rejects
 * if an option is unknown or has a wrong value, or if a component cannot start.
 *
 * @example
 * const cluster = await startCluster({ nodes: 2 })
 * await cluster.waitFor('node/node-2')
 * await cluster.stop()
 */
export function startCluster<C extends Clock = Clock, S extends boolean | number = false>(
  options?: ClusterOptions & { readonly clock?: C; readonly serve?: S },
): Promise<ClusterOf<C, S>>
export function startCluster(options?: ClusterOptions): Promise<Cluster>
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  checkOptions(options)
  if (options.from === undefined) return clusterOf(await startRuntime(options), options)
  const { startCopy } = await import('./from.js')
  return clusterOf(await startCopy(options.from, options), options)
}

/** Wraps a runtime in the public interface. The methods do not use `this`, so a test can destructure the cluster. */
export async function clusterOf(runtime: Runtime, options: ClusterOptions): Promise<Cluster> {
  const { clock } = runtime
  const helpers = new Helpers(runtime)
  const faults = new Faults(runtime, helpers)
  let serving = options.serve ? serve(runtime, options.serve === true ? 0 : options.serve) : undefined
  const served = await serving?.catch(async (error: unknown) => {
    await runtime.stop()
    throw error
  })
  const timeoutOf = (what: string, timeout: Duration | undefined): number =>
    millisecondsOf(timeout ?? options.timeout ?? '4s', `${what}: the timeout`)
  const waitOf = (what: string, ref: ObjectRef, given: WaitOptions = {}): [Target, number] => {
    checkShape(what, { namespace: 'string', timeout: 'any' }, given)
    return [{ ref, namespace: given.namespace }, timeoutOf(what, given.timeout)]
  }
  const clientOf = (user: UserInfo, userAgent: string): Client =>
    checkedClient(restClient(cancelable(runtime.transportAs(user)), { userAgent }))
  let stopping: Promise<void> | undefined
  const stop = (): Promise<void> =>
    stopping?.catch(() => undefined) ?? (stopping = stopAll(runtime, faults, async () => (await serving)?.close()))
  return {
    clock,
    served,
    client: clientOf(masterUser('admin'), 'admin'),
    clientAs(user) {
      checkShape('clientAs', { name: 'string', groups: { list: 'string' }, uid: 'string', extra: { map: { list: 'string' } } }, user)
      return clientOf(user, 'test')
    },
    async kubeconfigFor(account, given = {}) {
      checkShape('kubeconfigFor', { allowDenials: 'boolean' }, given)
      const { url } = await (serving ??= serve(runtime, 0))
      const { token, kubeconfig } = await serviceAccountKubeconfig(account, helpers.client, url, runtime.ca.cert)
      if (!given.allowDenials) runtime.denials.watch(token)
      return kubeconfig
    },
    async apply(manifests, given = {}) {
      checkShape('apply', { namespace: 'string' }, given)
      return helpers.apply(manifests, given.namespace, options.permissive === true)
    },
    async delete(ref, given = {}) {
      checkShape('delete', { namespace: 'string' }, given)
      return helpers.delete({ ref, namespace: given.namespace })
    },
    async waitFor<T>(ref: ObjectRef, expected: object = {}, given?: WaitOptions) {
      const [target, timeoutMs] = waitOf('waitFor', ref, given)
      return (await helpers.waitFor(target, expected, timeoutMs)) as T
    },
    waitForDeletion: async (ref, given) => helpers.waitForDeletion(...waitOf('waitForDeletion', ref, given)),
    async settle(given = {}) {
      checkShape('settle', { quiet: 'any', timeout: 'any' }, given)
      return helpers.settle(millisecondsOf(given.quiet ?? '300ms', 'settle: the quiet period'), timeoutOf('settle', given.timeout))
    },
    async advance(duration) {
      if (!(clock instanceof VirtualClock))
        throw new Error('advance needs a virtual clock. Pass { clock: new VirtualClock() } to startCluster.')
      return clock.advance(millisecondsOf(duration, 'advance: the duration'))
    },
    webhook: (webhook) => installWebhook(webhook, runtime, helpers),
    async inject(rule, given = {}) {
      if (!options.faults) throw new Error('inject needs the FaultRule resource. Pass { faults: true } to startCluster.')
      checkShape('inject', { optional: 'boolean' }, given)
      return faults.inject(rule, given.optional === true, timeoutOf('inject', undefined))
    },
    setNodes(nodes) {
      checkNodes('setNodes', nodes)
      runtime.setNodes(nodes)
    },
    kill: (node) => runtime.setPower(node, 'killed'),
    pause: (node) => runtime.setPower(node, 'paused'),
    start: (node) => runtime.setPower(node, 'running'),
    leaders: () => leadersOf(helpers),
    report: () => reportOf(runtime, helpers, faults),
    stop,
    [Symbol.asyncDispose]: stop,
  }
}

async function installWebhook<T>(webhook: Webhook<T>, runtime: Runtime, helpers: Helpers): Promise<() => Promise<void>> {
  checkShape('webhook', { resource: 'any', operations: { list: 'string' }, mutate: 'any', validate: 'any' }, webhook)
  if (typeof webhook.resource?.resource !== 'string' || typeof (webhook.mutate ?? webhook.validate) !== 'function')
    throw new TypeError('webhook needs a resource, such as resources.pods, and a function named mutate or validate')
  const configurations = runtime.webhooks.register(webhook)
  for (const { resource, object } of configurations) await helpers.client.resource<KubeObject>(resource).create(object)
  await helpers.catchUp()
  return async () => {
    for (const { resource, object } of configurations)
      await helpers.client.resource<KubeObject>(resource).delete('', object.metadata.name ?? '')
    await helpers.catchUp()
  }
}

async function leadersOf({ client }: Helpers): ReturnType<Cluster['leaders']> {
  const { items } = await client.resource(resources.leases).list({ namespace: 'kube-system' })
  const holderOf = (name: string): string | undefined => holderHostname(items.find(({ metadata }) => metadata.name === name))
  return { controllerManager: holderOf('kube-controller-manager'), scheduler: holderOf('kube-scheduler') }
}

async function reportOf(runtime: Runtime, helpers: Helpers, faults: Faults): Promise<string> {
  const section = (title: string, lines: readonly string[]): string =>
    [title, ...(lines.length > 0 ? lines : ['none']).map((line) => `  ${line}`)].join('\n')
  const history = runtime.activity.history()
  const rules = faults.summary()
  const { findingLines } = await import('./report.js')
  const findings =
    runtime.running().length === 0
      ? ['No API server is running.']
      : await findingLines(helpers.client, runtime.clock).catch((error: unknown) => [`The doctor failed: ${messageOf(error)}`])
  return [
    section('Recent writes and failed requests:', history),
    ...(rules.length > 0 ? [section('Injected faults:', rules)] : []),
    section("The doctor's findings:", findings),
  ].join('\n\n')
}

async function stopAll(runtime: Runtime, faults: Faults, closeEndpoint: () => Promise<void>): Promise<void> {
  const problems = [...runtime.denials.missing(), ...faults.missed()]
  await runtime.stop(closeEndpoint)
  if (problems.length > 0) throw new Error(problems.join('\n'))
}
