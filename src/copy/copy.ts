/**
 * A copy holds the objects that decide where a cluster's pods run and what happens when they fail. `read/` takes one from a live cluster
 * or from files, and `seed/` turns it into the contents of a simulated cluster.
 */
import { keyOf, type KubeObject, type UnknownObject } from '../api/object.js'
import type { InputAccount } from '../base/input-account.js'
import type { WarningReason } from '../base/warning.js'
import type { VersionFacts } from './version-facts.js'

export interface ClusterCopy {
  /** The name of the kubeconfig context, or the paths of the files. */
  readonly source: string
  /** The time at which the objects were read. For files, it is the latest time at which something in them happened. */
  readonly takenAtMs: number
  /**
   * The objects that a cluster has stored, with their UIDs and status. Those of built-in kinds are decoded and defaulted, in the version
   * that Quorate stores. None has a value of a Secret, a ConfigMap or an environment variable.
   */
  readonly objects: readonly UnknownObject[]
  /** The objects that no cluster has stored yet. They are applied on top of `objects`, and have no such values either. */
  readonly manifests: readonly UnknownObject[]
  readonly gaps: readonly Gap[]
  /** The sentences about objects that were added to stand in for a cluster. */
  readonly assumptions?: readonly string[]
  /** The kinds of which the source gave a list, even an empty one. */
  readonly listedKinds?: readonly string[]
  /** NAMESPACE/NAME of the Services of webhooks that the source lacks, but that its cluster may have. A gap covers each. */
  readonly unseenServices?: readonly string[]
  /** The Services that the settings of containers named before their values were removed. */
  readonly calls?: readonly ServiceCall[]
  /** The version of a live API server, if Pod Security depends on it and there are no `versionFacts`. */
  readonly serverVersion?: string | undefined
  /** Present if the source was read for an upgrade to a given version. */
  readonly versionFacts?: VersionFacts | undefined
  /** The nodes that have failed, although the source can still report them as Ready. Only a rehearsal uses them. */
  readonly failedNodes?: readonly FailedNode[]
  /** The account of the files. A copy of a live cluster has none. */
  readonly input?: InputAccount
}

export interface FailedNode {
  readonly name: string
  /** "silent" means that it has stopped renewing its Lease. The other failures are known only for a local cluster. */
  readonly failure: 'off' | 'paused' | 'partitioned' | 'silent'
}

export interface ServiceCall {
  /** The pod, or the object whose pod template has the setting. One pod stands for all pods of its controller. */
  readonly caller: { readonly kind: string; readonly namespace: string; readonly name: string }
  /** NAMESPACE/NAME of a Service of the copy. */
  readonly service: string
  /** The pods of a headless Service that the caller names, if it never names the whole Service. */
  readonly hostnames?: readonly string[] | undefined
}

/** A Gap is something that the source lacks, or that could not be read or loaded. It has either omissions, or a reason to only warn. */
export type Gap = GapText & (WithOmissions | Harmless)

interface GapText {
  readonly kind: string
  readonly namespace?: string | undefined
  /** Undefined if the gap concerns all objects of the kind. */
  readonly name?: string | undefined
  /** Full sentences that name the objects, the cause and the next step. */
  readonly message: string
}

interface WithOmissions {
  /** The parts of the input that are left out although they can change a result, such as "Deployment shop/web" or a file's path. */
  readonly omitted: readonly OmittedPart[]
  readonly reason?: undefined
}

interface Harmless {
  readonly omitted?: undefined
  readonly reason: WarningReason
}

/** A copy runs as a cluster, or plays the scenarios of a rehearsal. An upgrade is also a drain. */
export type Use = 'cluster' | 'loss' | 'drain' | 'upgrade'

export interface OmittedPart {
  readonly subject: string
  /** Undefined if the omission can concern any namespace. */
  readonly namespace?: string | undefined
  /** Undefined if the omission can change the result of every use. */
  readonly limit?: Limit
}

export interface Limit {
  readonly uses: readonly Use[]
  readonly otherwise: WarningReason
}

/** An Effect says what the lack of one part means. */
export type Effect = OmittedPart | WarningReason

/** Returns the objects of a built-in kind. A custom resource can have the same kind, but not the same `apiVersion`. */
export function objectsOfKind<T>(objects: readonly UnknownObject[], apiVersion: string, kind: string): T[] {
  return objects.filter((object) => object.kind === kind && object.apiVersion === apiVersion) as T[]
}

/** Returns the same objects as `objectsOfKind`, by NAMESPACE/NAME or NAME. */
export function objectsByKey<T extends KubeObject>(objects: readonly UnknownObject[], apiVersion: string, kind: string): Map<string, T> {
  return new Map(objectsOfKind<T>(objects, apiVersion, kind).map((object) => [keyOf(object), object]))
}
