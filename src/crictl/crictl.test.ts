/** Covers formatting and bad input. test/system/host-software.test.ts runs the commands against containerd. */
import { expect, it } from 'vitest'
import { createProgram } from '../cli/program.js'
import { containerTable, imageTable, podTable, statsJson, statsTable } from './format.js'
import { byIdPrefix } from './runtime.js'

const cells = (text: string): string[][] => text.split('\n').map((line) => line.split(/ {2,}/))

it('escapes names and shortens IDs in tables', () => {
  const metadata = { name: 'a\n\u001b[2J', namespace: 'default', uid: 'u' }
  const object = { id: 'a'.repeat(64), createdAt: 1e9, metadata }
  const container = { ...object, state: 2, image: { image: `sha256:${'b'.repeat(64)}` }, podSandboxId: 'c'.repeat(64) }
  expect(cells(containerTable([container], { nowMs: 126_000, trunc: true }))[1]).toEqual([
    'a'.repeat(13),
    'b'.repeat(13),
    '2 minutes ago',
    'Exited',
    'a\\n\\u001b[2J',
    '0',
    'c'.repeat(13),
    'unknown',
    'unknown',
  ])
  expect(cells(podTable([object], { nowMs: 2000, trunc: false }))[1]).toEqual([
    'a'.repeat(64),
    '1 second ago',
    'Ready',
    'a\\n\\u001b[2J',
    'default',
    '0',
    '(default)',
  ])
})

it('lists an image once for each tag, or by its digest if it has none', () => {
  const images = [
    { id: 'sha256:1', repoTags: ['host:5000/app:1', 'host:5000/app:2'], size: 2_345_678 },
    { id: 'sha256:2', repoDigests: ['docker.io/library/db@sha256:3'], size: 512 },
  ]
  expect(cells(imageTable(images, { trunc: true })).slice(1)).toEqual([
    ['host:5000/app', '1', '1', '2.35MB'],
    ['host:5000/app', '2', '1', '2.35MB'],
    ['docker.io/library/db', '<none>', '2', '512B'],
  ])
})

it('derives CPU use from two samples, and prints 64-bit integers as strings', () => {
  const sample = (timestamp: number, value: number) => ({
    attributes: { id: 'a', metadata: { name: 'web' } },
    cpu: { timestamp, usageCoreNanoSeconds: { value } },
    memory: { workingSetBytes: { value: 2e6 }, rssBytes: {} },
  })
  expect(cells(statsTable([sample(3e9, 6e8)], [sample(1e9, 1e8)]))[1]).toEqual(['a', 'web', '25.00', '2MB', '0B', '0'])
  expect(cells(statsTable([sample(3e9, 6e8)], []))[1]?.[2]).toBe('0.00')
  expect(statsJson(sample(1, 2))).toMatchObject({ cpu: { usageCoreNanoSeconds: { value: '2' } }, memory: { rssBytes: { value: '0' } } })
})

it('accepts an ID prefix only if it matches exactly one object', () => {
  const find = (prefix: string, ids: readonly string[]) =>
    byIdPrefix(
      ids.map((id) => ({ id })),
      prefix,
      'container',
      'crictl ps',
    ).id
  expect(find('ab', ['abc', 'acd'])).toBe('abc')
  expect(() => find('a', ['abc', 'acd'])).toThrow('more than one container')
  expect(() => find('b', ['abc'])).toThrow('no container')
  expect(() => find('', ['abc'])).toThrow('no container')
})

it.each([
  [['runp', '--runtime', 'runc', 'pod.json'], 'does not support the command "runp"'],
  [['rmi'], 'no image was specified'],
  [['rmi', '--prune', 'app:1'], 'takes no image names'],
  [['-r', 'tcp://localhost:1', 'ps'], 'is not a Unix socket'],
])('rejects %j', async (args, message) => {
  await expect((await createProgram()).parseAsync(['crictl', ...args], { from: 'user' })).rejects.toMatchObject({
    code: 'BadUsage',
    message: expect.stringContaining(message),
  })
})
