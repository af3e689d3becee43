import { expect, it } from 'vitest'
import { planReplay } from './replay.js'

/** In a file such as "11 12! 13~", "!" marks a damaged entry, and "~" one whose end was never written. */
function contentsOf(file) {
  const words = file.split(' ').filter(Boolean)
  const entryOf = (word) => ({ sequence: Number.parseInt(word, 10), isCutOff: word.endsWith('~') })
  return { entries: words.filter(Number).map(entryOf), broken: words.filter((word) => !Number(word)).map(entryOf) }
}

it.each([
  { files: ['', ''], mark: 10, replayed: [] },
  { files: ['13', '11 12'], mark: 13, replayed: [11, 12, 13] },
  { files: ['11 12', ''], mark: 0, replayed: [11, 12] },
  { files: ['11', '12~'], mark: 11, replayed: [11], torn: 12 },
  { files: ['11', '12~'], mark: 12, replayed: [11], torn: 12 },
  { files: ['11', '12!'], mark: 11, replayed: [11], torn: 12 },
  { files: ['11', '12!'], mark: 12, replayed: [11], lost: [12, 12, 12] },
  { files: ['11', '12~'], mark: 13, replayed: [11], lost: [12, 13, 12] },
  { files: ['11', '14~'], mark: 12, replayed: [11], lost: [12, 12, undefined] },
  { files: ['11 12~', '13 14'], mark: 0, replayed: [11], lost: [12, 14, 12] },
  { files: ['12', ''], mark: 0, replayed: [], lost: [11, 12, undefined] },
  { files: ['11', '11'], mark: 0, replayed: [11], lost: [12, 11, undefined] },
])('after entry 10, $files with the mark $mark replay $replayed', ({ files, mark, ...expected }) => {
  const { entries, torn, lost } = planReplay(files.map(contentsOf), 10, mark)
  expect({
    replayed: entries.map(({ sequence }) => sequence),
    torn: torn?.sequence,
    lost: lost && [lost.first, lost.last, lost.broken?.sequence],
  }).toEqual(expected)
})
