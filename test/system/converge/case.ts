/** Recorded scenarios: requests, what to wait for, and named fields of the states in which the real controllers settled. */
import { readdirSync, readFileSync } from 'node:fs'
import type { Field } from './fields.js'

export interface Case {
  readonly area: string
  readonly name: string
  readonly steps: readonly Step[]
}

interface Kept {
  /** The response values that later steps can refer to as {name}. */
  readonly keep?: Readonly<Record<string, string>>
}

export type Step =
  | RequestStep
  | ({ readonly until: Until; readonly expect?: unknown } & Kept)
  | ({ readonly settled: Settled; readonly expect: unknown } & Kept)
  | { readonly play: Play }
  /** A pause in milliseconds, which gives a faulty controller time to act. */
  | { readonly pause: number }

export interface RequestStep extends Kept {
  /** "POST /api/v1/namespaces/{ns}/pods" */
  readonly do: string
  readonly body?: unknown
  readonly type?: string
  readonly fields?: readonly Field[]
  readonly expect?: unknown
}

export interface Until {
  readonly do: string
  readonly path?: string
  readonly equals?: unknown
  readonly gone?: boolean
  readonly timeoutMs?: number
}

export interface Settled {
  readonly do: string
  readonly fields: readonly Field[]
  readonly timeoutMs?: number
}

/** Sets the status of pods on the node that nothing simulates, as its kubelet would. */
export interface Play {
  readonly select: string
  /** The number of unfinished pods to wait for. */
  readonly count: number
  /** The number of those pods to update, in name order. Defaults to all. */
  readonly first?: number
  readonly status: 'ready' | 'unready' | 'succeeded' | 'failed' | 'gone'
  /** Pods that are being deleted. */
  readonly ending?: boolean
}

const folder = new URL('./cases/', import.meta.url)

export function ownCases(): Case[] {
  return readdirSync(folder).flatMap((file) => {
    const lines = readFileSync(new URL(file, folder), 'utf8').trim().split('\n')
    return lines.map((line) => ({ area: file.replace('.jsonl', ''), ...(JSON.parse(line) as Omit<Case, 'area'>) }))
  })
}
