import { expect, it } from 'vitest'
import { importInto, localImport } from './runtime-import.js'

const imported = (name: string, output = ''): Promise<string[]> =>
  importInto({ name, socket: '/socket' }, { architecture: 'amd64', feed: async () => output })

it('returns the names that Docker has loaded', async () => {
  expect(await imported('docker', 'Loaded image: web:1\nLoaded image ID: sha256:ab\nLoaded image: a.example/b:2\n')).toEqual([
    'web:1',
    'a.example/b:2',
  ])
})

it('fails if Docker cannot unpack an image', async () => {
  await expect(imported('docker', 'Loaded image: web:1\nError unpacking image web:1: disk full\n')).rejects.toThrow('disk full')
})

it('names a runtime that it cannot import into, and the next step', async () => {
  await expect(imported('cri-o')).rejects.toThrow(/is cri-o.*podman load -i FILE/)
  await expect(imported('isulad')).rejects.toThrow(/is isulad.*own tools/)
})

it('feeds the archive to a program on this machine', async () => {
  expect(await localImport(Buffer.from('archive')).feed([process.execPath, '-e', 'process.stdin.pipe(process.stdout)'])).toBe('archive')
})
