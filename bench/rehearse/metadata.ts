/** The metadata and conditions that all objects of the export share. */
import { createHash } from 'node:crypto'
import type { KubeObject } from '../../src/api/object.js'
import type { ObjectMeta, OwnerReference } from '../../src/api/types/meta-v1.js'

export type Fields = Readonly<Record<string, unknown>>
export type Exported = KubeObject & Fields

/** Returns the time that is a number of seconds after the creation of the objects. */
export const after = (seconds: number): string => new Date(Date.UTC(2025, 5, 2, 9, 0, seconds)).toISOString().replace('.000', '')

export const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex')

export const uuidOf = (text: string): string => digestOf(text).replace(/(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')

/** Returns an object with the metadata that an API server adds. */
export function stored(apiVersion: string, kind: string, metadata: ObjectMeta, fields: Fields = {}): Exported {
  const uid = uuidOf(`${kind}/${metadata.namespace}/${metadata.name}`)
  const resourceVersion = String(Number.parseInt(uid.slice(0, 6), 16))
  return { apiVersion, kind, metadata: { ...metadata, uid, resourceVersion, creationTimestamp: after(0) }, ...fields }
}

export function ownedBy({ apiVersion = '', kind = '', metadata: { name = '', uid = '' } }: KubeObject): OwnerReference[] {
  return [{ apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true }]
}

export function condition(type: string, seconds: number, fields: Fields = {}): Fields {
  return { type, status: 'True', lastTransitionTime: after(seconds), ...fields }
}
