import { join } from 'node:path'
import { scratchDirectory } from '../../../base/testdata/scratch.js'

/** Writes files to a temporary directory, objects as JSON. */
export function directoryWith(files: Record<string, string | object>): string {
  const encoded = (content: string | object) => (typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content))
  return scratchDirectory(Object.fromEntries(Object.entries(files).map(([name, content]) => [name, encoded(content)])))
}

export const fileWith = (content: string | object): string => join(directoryWith({ export: content }), 'export')

/** Returns an object as a cluster exports it. */
export function exported(apiVersion: string, kind: string, name: string, fields: object = {}, metadata: object = {}) {
  return { apiVersion, kind, metadata: { name, uid: `uid-${name}`, creationTimestamp: '2025-01-01T00:00:00Z', ...metadata }, ...fields }
}

/** Returns the log of the container `app` as a dump prints it. */
export const dumpedLog = (pod: string, log: string): string =>
  `==== START logs for container app of pod ${pod} ====\n${log}==== END logs for container app of pod ${pod} ====\n`
