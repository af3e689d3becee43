/** Fits another program's message into a headline. */
import { clipped } from '../objects/text.js'
import { factOf } from './facts.js'

/** The longest headline, apart from names and addresses. */
export const headlineMax = 160
const ellipsis = ' ... '

/** Returns the length of a text without names and addresses such as "shop/web", "web-1", "DB_HOST" and "10.96.0.1:443". */
export const proseLength = (text: string): number =>
  text.replace(/(?<![\w./-])(?:[a-z\d]+(?:[-./:][a-z\d]+)+|[A-Z]+(?:_[A-Z\d]+)+)(?![\w-]|\.\w)/g, '').length

/** Leaves out words, but keeps the reason and the address if it can. It cuts only once, which the redaction of a report relies on. */
export function shortened(message: string, room: number): string {
  const text = clipped(message)
  if (proseLength(text) <= room) return text
  const fitting = (words: readonly string[], length: number): readonly string[] => {
    const end = words.findIndex((word, at) => word === ellipsis.trim() || proseLength(words.slice(0, at + 1).join(' ')) > length)
    return end < 0 ? words : words.slice(0, end)
  }
  const words = text.split(' ')
  const cut = (tailShare: number): string => {
    const tail = fitting(words.toReversed(), (room - ellipsis.length) * tailShare)
      .toReversed()
      .join(' ')
    const head = fitting(words, room - ellipsis.length - proseLength(tail)).join(' ')
    return `${head || tail ? head : text.slice(0, room - ellipsis.length)}${ellipsis}${tail}`.trim()
  }
  // A wrapped error ends in its reason, but of several sentences the first has it.
  const tailShares = /\w\. [A-Z]/.test(text) ? [0, 0.3, 0.6, 1] : [0.6, 1, 0.3, 0]
  const cuts = tailShares.map(cut).filter((each) => factOf(each)?.kind === factOf(text)?.kind)
  return cuts.find((each) => each.includes(factOf(text)?.host ?? '')) ?? cuts[0] ?? cut(0.6)
}
