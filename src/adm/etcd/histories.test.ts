/**
 * Plays seeded histories of failures and mistakes with the real commands and the real fence, on modeled hosts. testdata/model/guarantees.ts has
 * the guarantees. SEED and COUNT select other histories.
 */
import { expect, it } from 'vitest'
import { playHistory } from './testdata/model/history.js'

const first = Number(process.env.SEED ?? 1)
const count = Number(process.env.COUNT ?? 10_000)

async function play(histories, options) {
  for (let seed = first; seed < first + histories; seed++) {
    await playHistory(seed, options)
    // The histories never wait, and Vitest's worker must be able to report.
    if (seed % 100 === 0) await new Promise(setImmediate)
  }
}

it(`finds no violation in ${count} histories`, { timeout: 900_000 }, async () => {
  const outcomes = new Map()
  await play(count, { outcomes })
  const commands = ['restore', 'recover', 'rejoin', 'unfence']
  const expected = [
    ...commands.flatMap((command) => [`${command} done`, `${command} interrupted`]),
    'restore ClusterAlive',
    'restore ClustersDiffer',
    'recover ClusterAlive',
    'save NodeFenced',
    'unfence ClusterAlive',
  ]
  expect([...outcomes.keys()]).toEqual(expect.arrayContaining(expected))
})

it('finds the fault of commands that query only their own member', async () => {
  const tamper = ({ survey: { io }, host }) => {
    const { member } = io
    io.member = (url) => member(url === host.url ? url : 'https://nowhere:2379')
  }
  await expect(play(500, { tamper })).rejects.toThrow('a healthy cluster was fenced')
})
