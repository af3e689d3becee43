import { expect, it } from 'vitest'
import { alarmText, splitText } from './text.js'

it('names the hosts of each side of a split', () => {
  expect(splitText([{ nodes: ['a', 'b'] }, { nodes: ['c'] }])).toBe('etcd is split into 2 clusters, one on a, b and one on c')
})

it('names each kind of alarm once, with its members', () => {
  const alarms = [
    { member: 'a', alarm: 'NOSPACE' },
    { member: 'b', alarm: 'CORRUPT' },
    { member: 'c', alarm: 'NOSPACE' },
  ]
  expect(alarmText(alarms)).toBe('etcd rejects writes because of the alarm NOSPACE on a, c and the alarm CORRUPT on b')
})
