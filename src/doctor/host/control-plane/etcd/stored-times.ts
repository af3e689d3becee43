/** Extracts the timestamps of an object as etcd stores it, because etcd itself records no time for a write. It returns nothing else. */
import { decodeProtobuf } from '../../../../api/codec/protobuf.js'
import type { Lease } from '../../../../api/types/coordination-v1.js'
import type { ManagedFieldsEntry } from '../../../../api/types/meta-v1.js'
import { unlessInvalid } from '../../../objects/parsing.js'

/** All are absent for a value that is encrypted or is not an object. They are by the clock of the API server or client that wrote them. */
export interface StoredTimes {
  /** The last write by any client. */
  readonly writtenMs?: number | undefined
  /** The last write that is not a status, and that no component of the cluster made. */
  readonly userMs?: number | undefined
  /** Only a Lease has these two. */
  readonly acquiredMs?: number | undefined
  readonly renewedMs?: number | undefined
}

/** These field managers write whenever a control plane starts, and can repeat their work in any cluster. */
const componentManager = /^(?:kubelet|kube-(?:apiserver|controller-manager|scheduler)|clusterrole-aggregation-controller|quorate-.+)$/

export function timesIn(base64: string): StoredTimes {
  const bytes = Buffer.from(base64, 'base64')
  return unlessInvalid(() => timesOf(bytes[0] === '{'.charCodeAt(0) ? JSON.parse(bytes.toString()) : decodeProtobuf(bytes))) ?? {}
}

function timesOf({ metadata: { creationTimestamp, managedFields = [] }, spec }: Lease): StoredTimes {
  const writtenMs = latest([creationTimestamp, ...managedFields.map(({ time }) => time)].map(parsed))
  const writes = managedFields.filter(({ subresource }) => subresource !== 'status')
  // A write through the scale subresource has no time of its own, but the status follows it.
  const byUsers = writes.filter(({ manager = '' }) => !componentManager.test(manager)).map(({ time }) => parsed(time) ?? writtenMs)
  return {
    writtenMs,
    // An object without fields, such as an empty ConfigMap, has no manager.
    userMs: writes.length > 0 ? latest(byUsers) : parsed(creationTimestamp),
    acquiredMs: parsed(spec?.acquireTime),
    renewedMs: parsed(spec?.renewTime),
  }
}

/** Returns a value that has the same times and nothing else, for a bundle. */
export function withOnlyTimes(base64: string): string {
  const { writtenMs, userMs, acquiredMs, renewedMs } = timesIn(base64)
  const text = (ms: number | undefined): string | undefined => (ms === undefined ? undefined : new Date(ms).toISOString())
  const managedFields: ManagedFieldsEntry[] = [
    { manager: 'kubelet', time: text(writtenMs) },
    ...(userMs === undefined ? [] : [{ time: text(userMs) }]),
  ]
  return btoa(JSON.stringify({ metadata: { managedFields }, spec: { acquireTime: text(acquiredMs), renewTime: text(renewedMs) } }))
}

const parsed = (time: unknown): number | undefined => (typeof time === 'string' && Date.parse(time)) || undefined

export function latest(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined)
  return known.length > 0 ? Math.max(...known) : undefined
}
