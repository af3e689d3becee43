import { expect, it } from 'vitest'
import { alarmText, runningMembersText, splitText, yieldedAdvice, yieldedText } from './text.js'

it.each([
  [0, 3, '0 of 3 members running, 2 needed'],
  [1, 3, '1 of 3 members running but without a leader, 2 needed'],
])('counts %i of %i members without a quorum', (running, voters, text) => {
  expect(runningMembersText(running, voters, 2)).toBe(text)
})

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

it('names the cluster to which a restored member has yielded, and both ways to end that', () => {
  expect(yieldedText('https://a:2379')).toContain('https://a:2379 has kept its quorum')
  expect(yieldedAdvice('https://a:2379')).toMatch(/"quorate etcd rejoin --endpoints https:..a:2379".*"quorate etcd unfence"/)
})
