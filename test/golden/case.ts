/** Recorded cases: requests in a namespace of their own, and what kube-apiserver answered. */
import { parseJson, stringifyJson } from '../../src/api/codec/exact-json.js'
import { readdirSync, readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'

export interface Step {
  /** "POST /api/v1/namespaces/{ns}/pods" */
  readonly do: string
  /** An object, or text to send as it is. */
  readonly body?: unknown
  readonly type?: string
  readonly accept?: string
  readonly query?: Readonly<Record<string, string | readonly string[]>>
  readonly as?: Impersonated
  /** Values of the answer that later steps name in braces, by a dotted path. */
  readonly keep?: Readonly<Record<string, string>>
  readonly watch?: { readonly events: number; readonly timeoutMs?: number }
  readonly headers?: readonly string[]
  /** false: of a success only the kind counts. */
  readonly show?: boolean
  readonly expect: Outcome
}

export interface Impersonated {
  readonly user: string
  readonly uid?: string
  readonly groups?: readonly string[]
  readonly extra?: Readonly<Record<string, readonly string[]>>
}

/** What is compared. */
export interface Outcome {
  readonly code: number
  readonly body?: unknown
  readonly raw?: string
  readonly events?: readonly { readonly type: string; readonly object: unknown }[]
  readonly contentType?: string
  readonly headers?: Readonly<Record<string, string | null>>
  readonly warnings?: number
}

export interface Case {
  readonly area: string
  readonly name: string
  /** No ServiceAccount is made in its namespace. */
  readonly bare?: boolean
  readonly steps: readonly Step[]
}

const folder = new URL('./cases/', import.meta.url)
const extension = '.jsonl.gz'

function casesIn<T>(file: URL): T[] {
  const lines = gunzipSync(readFileSync(file)).toString('utf8').split('\n')
  return lines.filter((line) => line !== '').map((line) => parseJson(line) as T)
}

export const nameOf = ({ area, name }: Case): string => `${area}/${name}`

/** Returns the cases that were recorded again, because the served release answers them differently than v1.36.0. */
export function changedCases(): Case[] {
  return casesIn(new URL('./changed-cases.jsonl.gz', import.meta.url))
}

/** Returns all cases, each with its newest recording. */
export function recordedCases(): Case[] {
  const changed = new Map(changedCases().map((one) => [nameOf(one), one]))
  const files = readdirSync(folder).filter((file) => file.endsWith(extension))
  const original = files.sort().flatMap((file) => {
    const area = file.slice(0, -extension.length)
    return casesIn<Omit<Case, 'area'>>(new URL(file, folder)).map((one) => ({ area, ...one }))
  })
  return original.map((one) => changed.get(nameOf(one)) ?? one)
}

const clusterWide = ['"globalDefault":true', 'is-default-class":"true', '"nodePort":3', '"clusterIP":"10.', '"healthCheckNodePort":3']

/** Fixed addresses and ports, and defaults of the whole cluster, would show in cases beside. */
export function wantsToBeAlone({ steps }: Case): boolean {
  const text = stringifyJson(steps.map(({ body }) => body))
  return clusterWide.some((mark) => text.includes(mark))
}
