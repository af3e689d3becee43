/** Records what became of every part of an input. A reader returns a `Fate` for each file, so it cannot skip one silently. */
import type { InputAccount, InputEntry, InputPart, InputStatus } from '../../base/input-account.js'
import type { Effect } from '../copy.js'
import { Gaps } from './gaps.js'

/** A reason is a sentence about all parts that share it, such as "These files are hidden". */
export type Fate = { readonly status: 'used' } | { readonly status: 'irrelevant'; readonly reason: string } | Unread

export interface Unread {
  readonly status: 'unread'
  readonly reason: string
  readonly remedy: string
  /** It is set if a verdict can rest on the part. Such a gap makes a diagnosis inconclusive, and its omission a rehearsal incomplete. */
  readonly gap?: InputGap | undefined
}

export interface InputGap {
  /** The kind of the missing objects. Defaults to File. */
  readonly kind?: string | undefined
  /** It replaces the name of the part in the message. */
  readonly detail?: string | undefined
  /** Defaults to an omission of the part. */
  readonly effect?: Effect | undefined
}

export const used: Fate = { status: 'used' }
export const irrelevant = (reason: string): Fate => ({ status: 'irrelevant', reason })
export const unread = (reason: string, remedy: string, gap?: InputGap): Fate => ({ status: 'unread', reason, remedy, gap })

const examplesMax = 5

export class Ledger {
  /** The problems of the input that can affect a result. */
  readonly gaps: Gaps = new Gaps()
  /** The unread parts on which no verdict rests, such as the old lines of a log. Their kind is Log or File. */
  readonly notes: Gaps = new Gaps()
  readonly #entries = new Map<string, InputEntry & { count: number; examples: string[] }>()

  record(part: InputPart, name: string, fate: Fate): void {
    const { status } = fate
    const reason = status === 'used' ? undefined : fate.reason
    const key = `${part} ${status} ${reason}`
    const entry = this.#entries.get(key) ?? { part, status, ...(reason ? { reason } : {}), count: 0, examples: [] }
    this.#entries.set(key, entry)
    entry.count++
    if (entry.examples.length < examplesMax && !entry.examples.includes(name)) entry.examples.push(name)

    if (status !== 'unread') return
    const { gap, remedy } = fate
    if (gap) this.gaps.add(gap.kind ?? 'File', fate.reason, gap.detail ?? name, remedy, gap.effect ?? { subject: name })
    else this.notes.add(part.startsWith('log') ? 'Log' : 'File', fate.reason, name, remedy)
  }

  account(): InputAccount {
    const entries = [...this.#entries.values()]
    const total = (status: InputStatus): number => entries.reduce((sum, each) => sum + (each.status === status ? each.count : 0), 0)
    return { used: total('used'), irrelevant: total('irrelevant'), unread: total('unread'), entries }
  }
}
