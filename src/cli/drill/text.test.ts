import { expect, it } from 'vitest'
import { listText } from './text.js'

it.each([
  ['hosts', 'lab'],
  ['any', 'any'],
  [undefined, 'simulated'],
])('lists a drill that runs on %s with the word %s', (runsOn, word) => {
  const drill = { id: 'cart', area: 'network', domain: 'networking', level: 1, title: 'Title', runsOn }
  expect(listText([drill], {}).split('\n')[1].split(/ +/)).toEqual(['cart', 'network', 'networking', '1', word, 'Title'])
})
