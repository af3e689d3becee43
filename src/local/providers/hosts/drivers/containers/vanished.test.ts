import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, it, vi } from 'vitest'
import { realClock } from '../../../../../base/real-clock.js'
import { scratchDirectory } from '../../../../../base/testdata/scratch.js'
import { Engine } from '../../../../engine/engine.js'
import { hasVanished } from './vanished.js'

afterEach(() => void vi.restoreAllMocks())

const stored = JSON.parse(readFileSync(join(import.meta.dirname, '../../testdata/cluster-format-4.json'), 'utf8'))
const twoHosts = { ...stored, hosts: [...stored.hosts, { name: 'worker-1', role: 'worker', index: 1 }] }

/** By default, the engine has lost everything of a lab whose first host was created. */
function check({ state = twoHosts, wasCreated = true, ps = '', volume = '', engineId = 'vm', failing = '' }) {
  const info = JSON.stringify({
    Name: engineId,
    DockerRootDir: '/var/lib/docker',
    OSType: 'linux',
    Architecture: 'amd64',
    CgroupVersion: '2',
  })
  const run = async ([verb]) => ({ code: verb === failing ? 1 : 0, stdout: { ps, volume, info }[verb], stderr: '' })
  if (!vi.isMockFunction(Engine.prototype.run)) vi.spyOn(Engine.prototype, 'run').mockImplementation(run)
  const home = scratchDirectory({
    'clusters/lab/cluster.json': JSON.stringify(state),
    ...(wasCreated && { 'clusters/lab/nodes/cp-1/container-id': 'c1' }),
  })
  return hasVanished({ home, clock: realClock() }, 'lab')
}

it.each([
  ['has neither containers nor volumes', {}, true],
  ['has only its gateway', { ps: 'g1 quorate-lab-gateway running' }, true],
  ['has a volume', { volume: 'quorate-lab-cp-1\n' }, false],
  ['has one stopped host', { ps: 'c1 quorate-lab-cp-1 exited' }, false],
  ['has not created a host yet', { wasCreated: false }, false],
  ['belongs to another engine', { engineId: 'other' }, false],
  ['belongs to a stopped engine', { failing: 'ps' }, false],
  ['cannot list its volumes', { failing: 'volume' }, false],
  ['has a damaged state file', { state: { version: 4 } }, false],
  ['runs in namespaces', { state: { ...twoHosts, containers: undefined } }, false],
])('checks whether a lab that %s has vanished', async (_, facts, expected) => {
  expect(await check(facts)).toBe(expected)
})

it('does not hide an unexpected error', async () => {
  vi.spyOn(Engine.prototype, 'run').mockRejectedValue(new TypeError('unexpected'))
  await expect(check({})).rejects.toThrow('unexpected')
})
