/** Reads and writes the recorded cases. Each has a series of requests in its own namespace, and kube-apiserver's responses. */
import { parseJson, stringifyJson } from '../../../src/api/codec/exact-json.js'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { gunzipSync, gzipSync } from 'node:zlib'

export interface Step {
  /** "POST /api/v1/namespaces/{ns}/pods" */
  readonly do: string
  /** An object, or text to send as it is. */
  readonly body?: unknown
  readonly type?: string
  readonly accept?: string
  readonly query?: Readonly<Record<string, string | readonly string[]>>
  readonly as?: Impersonated
  /** The dotted paths of the response values that later steps can refer to as {name}. */
  readonly keep?: Readonly<Record<string, string>>
  readonly watch?: { readonly events: number; readonly timeoutMs?: number }
  readonly headers?: readonly string[]
  /** If false, only the kind of a successful response is compared. */
  readonly show?: boolean
  readonly expect: Outcome
}

export interface Impersonated {
  readonly user: string
  readonly uid?: string
  readonly groups?: readonly string[]
  readonly extra?: Readonly<Record<string, readonly string[]>>
}

/** The parts of a response that are compared. */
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
  /** If true, no ServiceAccount is created in the case's namespace. */
  readonly bare?: boolean
  readonly steps: readonly Step[]
}

const folder = new URL('./cases/', import.meta.url)
const changedFile = new URL('./changed-cases.jsonl.gz', import.meta.url)
const extension = '.jsonl.gz'

function casesIn<T>(file: URL): T[] {
  const lines = gunzipSync(readFileSync(file)).toString('utf8').split('\n')
  return lines.filter((line) => line !== '').map((line) => parseJson(line) as T)
}

export const nameOf = ({ area, name }: Case): string => `${area}/${name}`

/** Returns the cases that were recorded again, because the served release answers them differently. */
export function changedCases(): Case[] {
  return casesIn(changedFile)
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

function writeCases(file: URL, cases: readonly object[]): void {
  writeFileSync(file, gzipSync(cases.map((one) => `${stringifyJson(one)}\n`).join(''), { level: 9 }))
}

/** Adds newer recordings of existing cases. */
export function saveChangedCases(cases: readonly Case[]): void {
  const byName = new Map([...changedCases(), ...cases].map((one) => [nameOf(one), one]))
  writeCases(
    changedFile,
    [...byName.values()].sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1)),
  )
}

/** Replaces all cases of an area. */
export function saveArea(area: string, cases: readonly Case[]): void {
  writeCases(
    new URL(`${area}${extension}`, folder),
    cases.map(({ area: _, ...one }) => one),
  )
}

const clusterWide = ['"globalDefault":true', 'is-default-class":"true', '"nodePort":3', '"clusterIP":"10.', '"healthCheckNodePort":3']

/** Returns whether a case must run alone, because it uses fixed addresses, fixed ports or cluster-wide defaults. */
export function mustRunAlone({ steps }: Case): boolean {
  const text = stringifyJson(steps.map(({ body }) => body))
  return clusterWide.some((mark) => text.includes(mark))
}
