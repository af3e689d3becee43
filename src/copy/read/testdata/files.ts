import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'

/** Writes files to a temporary directory, objects as JSON. */
export function directoryWith(files: Record<string, string | object>): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-manifests-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content))
  }
  return directory
}

export const fileWith = (content: string | object): string => join(directoryWith({ export: content }), 'export')

/** Returns an object as a cluster exports it. */
export function exported(apiVersion: string, kind: string, name: string, fields: object = {}, metadata: object = {}) {
  return { apiVersion, kind, metadata: { name, uid: `uid-${name}`, creationTimestamp: '2025-01-01T00:00:00Z', ...metadata }, ...fields }
}

/** Returns the log of the container `app` as a dump prints it. */
export const dumpedLog = (pod: string, log: string): string =>
  `==== START logs for container app of pod ${pod} ====\n${log}==== END logs for container app of pod ${pod} ====\n`
