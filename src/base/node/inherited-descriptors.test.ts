import { execFileSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { namedDescriptors } from './inherited-descriptors.js'
import { bundled } from './testdata/bundled.js'

it('finds the descriptors that whole paths name', () => {
  const words = ['/dev/fd/63', '--config=/proc/self/fd/5', '/dev/fd/7/file', 'backup/dev/fd/8', '/dev/fd/9x', undefined]
  expect(namedDescriptors(words)).toEqual([63, 5, 7])
})

describe.skipIf(process.platform !== 'linux')('a child process (needs Linux)', () => {
  const listing = 'for fd in /proc/$$/fd/*; do [ "$fd" -ef /dev/zero ] && echo "${fd##*/}"; done; echo end'

  /** Returns the descriptors on which a child has /dev/zero, if its parent was started with these redirections. */
  function held(redirections: string, options: object, { args = [] as string[], limit = 1024 } = {}): string[] {
    const parent = bundled(`
      import { spawn } from './child-process.js'
      spawn('bash', ${JSON.stringify(['--norc', '-c', listing, ...args])}, ${JSON.stringify(options)}).stdout.pipe(process.stdout)`)
    const line = `ulimit -n ${limit}; exec "$0" -e "$1" ${redirections}`
    return execFileSync('bash', ['-c', line, process.execPath, parent], { encoding: 'utf8' }).trim().split('\n')
  }

  it.each([{}, { stdio: 'pipe' }, { stdio: ['ignore', 'pipe'] }, { detached: true, stdio: ['ignore', 'pipe', 'ignore', 'pipe'] }])(
    "holds none of the descriptors of its parent's caller with the options %j",
    (options) => {
      expect(held('9</dev/zero 18</dev/zero 63</dev/zero 200>/dev/zero', options)).toEqual(['end'])
    },
  )

  it('keeps a descriptor that its arguments name', () => {
    expect(held('63</dev/zero 200</dev/zero', {}, { args: ['--config=/dev/fd/63'] })).toEqual(['63', 'end'])
  })

  it('keeps a descriptor that its stdio names', () => {
    const stdio = ['ignore', 'pipe', ...Array(61).fill('ignore'), 63]
    expect(held('63</dev/zero 200</dev/zero', { stdio })).toEqual(['63', 'end'])
  })

  it('keeps a descriptor that its environment names, unless it is detached', () => {
    const env = { PATH: process.env.PATH, KUBECONFIG: '/dev/fd/63' }
    expect(held('63</dev/zero', { env })).toEqual(['63', 'end'])
    expect(held('63</dev/zero', { env, detached: true })).toEqual(['end'])
  })

  it('still starts if a descriptor is too close to the limit to be replaced', () => {
    expect(held('63</dev/zero 511</dev/zero', {}, { limit: 512 })).toEqual(['511', 'end'])
  })
})
