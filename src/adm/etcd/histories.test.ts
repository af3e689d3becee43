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
    'restore NotConfirmed',
    'recover ClusterAlive',
    'recover NotConfirmed',
    'reset done',
    'save NodeFenced',
    'unfence ClusterAlive',
  ]
  expect([...outcomes.keys()]).toEqual(expect.arrayContaining(expected))
})

const everyHost = 'abcde'.split('')

it.each([
  [
    'takes silence for consent',
    (shell) => {
      const { recover } = shell
      shell.recover = (options) => recover.call(shell, { ...options, lost: everyHost })
    },
    'a healthy majority was fenced',
  ],
  ['ignores the API servers', ({ survey }) => survey.host && (survey.host.servingApis = async () => []), 'whose API server it could reach'],
  ['deletes the data in any case', (shell) => (shell.reset = async () => ({ deletes: true })), 'a reset deleted the only copy'],
])('finds the fault of a command that %s', { timeout: 300_000 }, async (_, tamper, violation) => {
  await expect(play(2_000, { tamper })).rejects.toThrow(violation)
})
