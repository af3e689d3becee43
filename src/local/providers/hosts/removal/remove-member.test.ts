import { expect, it } from 'vitest'
import { removeMember } from './remove-member.js'

/** Each entry of `results` is the exit code and the output of the next command. Every wait uses up the time limit. */
function removeWith(results, commands = []) {
  let now = 0
  const clock = { monotonic: () => now, sleep: async () => void (now += 3_600_000) }
  const exec = async (argv) => {
    commands.push(argv.slice(argv.indexOf('quorate')).join(' '))
    const [code, stdout = ''] = results.shift()
    return { code, stdout, stderr: 'unhealthy cluster' }
  }
  return removeMember({ context: { clock }, host: () => ({ exec }), command: String }, 'cp-2', { memberId: 'a1', through: 'cp-1' })
}

const listed = [0, '[{"id":"a1"}]']

it.each([
  ['at once', [[0]]],
  ['at the second attempt', [[1], listed, [0]]],
  ['without a response', [[1], [0, '[{"id":"ba1"}]']]],
])('accepts a removal that works %s', async (_, results) => {
  await removeWith(results)
  expect(results).toEqual([])
})

it.each([
  ['is still listed', listed],
  ['cannot be listed', [1]],
])('fails if the member %s', async (_, list) => {
  await expect(removeWith([[1], list, [1], list])).rejects.toMatchObject({
    code: 'EtcdRefused',
    message: expect.stringMatching(/unhealthy cluster$/),
  })
})

it('removes the member by its ID, and checks the list after a failure', async () => {
  const commands = []
  await removeWith([[1], [0, '[]']], commands)
  expect(commands).toEqual(['quorate etcd member remove a1', 'quorate etcd members --output=json'])
})
