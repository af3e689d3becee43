import { join } from 'node:path'
import { expect, it } from 'vitest'
import { errorCodeOf, scratchDirectory } from '../testdata/scratch.js'
import { checkDefaultOutput } from './default-output.js'

it.each([
  ['is missing', {}, () => false, undefined],
  ['is an earlier output', { out: '' }, () => true, undefined],
  ['has other contents', { out: '' }, () => false, 'FileExists'],
  ['cannot be parsed', { out: '' }, () => JSON.parse('{'), 'FileExists'],
])('guards a file that %s', (_, files, isEarlierOutput, code) => {
  const path = join(scratchDirectory(files), 'out')
  expect(errorCodeOf(() => checkDefaultOutput(path, isEarlierOutput, ''))).toBe(code)
})
