import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, it, vi } from 'vitest'
import { realClock } from '../base/real-clock.js'
import { scratchDirectory } from '../base/testdata/scratch.js'
import { hostsProvider } from './providers/hosts/provider.js'
import { existingClusterNames, removeIfVanished } from './vanished.js'

afterEach(() => void vi.restoreAllMocks())

const lab = readFileSync(join(import.meta.dirname, 'providers/hosts/testdata/cluster-format-4.json'), 'utf8')

function newContext() {
  const home = scratchDirectory({
    'clusters/lab/cluster.json': lab,
    'clusters/local/cluster.json': '{}',
    'clusters/pruned/cluster.json': lab,
  })
  return { home, clock: realClock(), platform: { startOf: () => 'then' } }
}

it('lists only the clusters that have not vanished', async () => {
  vi.spyOn(hostsProvider, 'hasVanished').mockImplementation(async (_, name) => name === 'pruned')
  expect(await existingClusterNames(newContext())).toEqual(['lab', 'local'])
})

it.each([
  { name: 'lab', answers: [true, true], isRemoved: true },
  { name: 'lab', answers: [true, false], isRemoved: false },
  { name: 'lab', answers: [false], isRemoved: false },
  { name: 'local', answers: [], isRemoved: false },
  { name: 'missing', answers: [], isRemoved: false },
])('removes $name if it has vanished before and under its lock: $answers', async ({ name, answers, isRemoved }) => {
  const context = newContext()
  const lockedAtChecks = []
  vi.spyOn(hostsProvider, 'hasVanished').mockImplementation(async () => {
    lockedAtChecks.push(readdirSync(join(context.home, 'clusters')).includes('.lab.lock'))
    return answers[lockedAtChecks.length - 1]
  })
  const remove = vi.spyOn(hostsProvider, 'delete').mockResolvedValue(true)
  expect(await removeIfVanished(context, name)).toBe(isRemoved)
  expect(remove.mock.calls).toEqual(isRemoved ? [[context, name]] : [])
  expect(lockedAtChecks).toEqual([false, true].slice(0, answers.length))
})
