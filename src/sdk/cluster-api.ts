/// <reference lib="esnext.disposable" preserve="true" />
/** The interface of a test cluster. docs/reference/sdk.md has an example for each member. */
import type { UnknownObject } from '../api/object.js'
import type { UserInfo } from '../apiserver/authn/authenticator.js'
import type { FaultRuleSpec } from '../apiserver/faults/fault-rule.js'
import type { Clock } from '../base/clock.js'
import type { Client } from '../client/client.js'
import type { FleetNode } from '../kubelet/fleet/fleet-node.js'
import type { Fault } from './faults.js'
import type { Manifests } from './objects/manifests.js'
import type { ObjectRef } from './objects/reference.js'
import type { Duration } from './options.js'
import type { ServedCluster } from './serve.js'
import type { Webhook } from './webhooks.js'

/** These options apply to `waitFor` and `waitForDeletion`. */
export interface WaitOptions {
  /** Sets the namespace of a reference that names none. Defaults to `default`. */
  readonly namespace?: string
  /** Limits the wait in real time. Defaults to the cluster's `timeout`. */
  readonly timeout?: Duration
}

/** A Cluster is a running cluster in the current process. Call `stop` when the test is done, or declare it with `await using`. */
export interface Cluster extends AsyncDisposable {
  /** This client has full permissions, as a member of `system:masters`. */
  readonly client: Client
  /** This clock is the cluster's source of time. */
  readonly clock: Clock
  /** Describes the HTTPS endpoint. It is undefined unless the `serve` option was set. */
  readonly served: ServedCluster | undefined
  /** Returns a client that is authenticated as `user`. Its requests are subject to authorization. */
  clientAs(user: UserInfo): Client
  /**
   * Returns the contents of a kubeconfig file for an existing ServiceAccount, given as `NAMESPACE/NAME`. It starts HTTPS if necessary.
   * Unless you pass `allowDenials`, `stop` rejects if a client with this kubeconfig lacked a permission.
   */
  kubeconfigFor(serviceAccount: string, options?: { readonly allowDenials?: boolean }): Promise<string>

  /**
   * Creates or updates objects with server-side apply, and returns them. Namespaces and CRDs come first, and each CRD is served before the
   * next object is applied. An unknown field is an error.
   *
   * @example
   * await cluster.apply(['config/crd', 'config/rbac'])
   */
  apply(manifests: Manifests, options?: { readonly namespace?: string }): Promise<UnknownObject[]>
  /** Deletes an object. It does not wait for finalizers or dependents. */
  delete(ref: ObjectRef, options?: { readonly namespace?: string }): Promise<void>
  /** Waits until the predicate is true for the object, and returns the object. */
  waitFor<T = UnknownObject>(ref: ObjectRef, predicate: (object: T) => unknown, options?: WaitOptions): Promise<T>
  /**
   * Waits until the object exists and contains `subset`, and returns the object. After a timeout, the error names the last difference.
   *
   * @example
   * await cluster.waitFor('pod/web', { status: { phase: 'Running' } })
   */
  waitFor<T = UnknownObject>(ref: ObjectRef, subset?: object, options?: WaitOptions): Promise<T>
  /** Waits until the object does not exist. */
  waitForDeletion(ref: ObjectRef, options?: WaitOptions): Promise<void>
  /** Waits until no client has sent a request for the `quiet` period, by default 300 ms. Heartbeats and Lease renewals do not count. */
  settle(options?: { readonly quiet?: Duration; readonly timeout?: Duration }): Promise<void>
  /** Moves the cluster's `VirtualClock` forward. */
  advance(duration: Duration): Promise<void>

  /** Installs an admission webhook that runs in the test's process. It resolves to a function that removes the webhook. */
  webhook<T = UnknownObject>(webhook: Webhook<T>): Promise<() => Promise<void>>
  /**
   * Creates a FaultRule, which is in effect when the promise resolves. Unless the rule is `optional`, `stop` rejects if it never fired or
   * if its write failed.
   *
   * @example
   * const cluster = await startCluster({ faults: true })
   * await cluster.inject({ effect: 'Conflict', verbs: ['update'], resource: 'configmaps', times: 1 })
   */
  inject(rule: FaultRuleSpec, options?: { readonly optional?: boolean }): Promise<Fault>

  /**
   * Replaces the list of simulated nodes, and applies their changed fields. A node with `stopped: true` is powered off. A node that you omit
   * is no longer simulated, but its Node object remains.
   */
  setNodes(nodes: readonly FleetNode[]): void
  /** Crashes a control plane node or a simulated node. */
  kill(node: string): Promise<void>
  /** Freezes a control plane node or a simulated node. */
  pause(node: string): Promise<void>
  /** Starts a node that was killed, or resumes one that is paused. */
  start(node: string): Promise<void>
  /** Returns the control plane nodes that hold the Leases. It is empty with one control plane node, which needs no election. */
  leaders(): Promise<{ readonly controllerManager?: string; readonly scheduler?: string }>

  /** Returns a description of the recent writes and failed requests, the injected faults and the doctor's findings. */
  report(): Promise<string>
  /** Stops all components and discards the data. It is safe to call more than once. */
  stop(): Promise<void>
}
