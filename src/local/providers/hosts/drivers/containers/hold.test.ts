import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { extract } from 'tar-stream'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { scratchDirectory } from '../../../../../base/testdata/scratch.js'
import { clusterPaths } from '../../../../home/paths.js'
import { holdFunctions } from './hold.js'
import { ContainerHost } from './host.js'

function heldBoot() {
  const directory = scratchDirectory({ hold: '' })
  const pipe = join(directory, 'pipe')
  const bash = (script: string): string[] => ['-euc', `${holdFunctions}\n${script}`, 'bash', join(directory, 'hold'), pipe]
  return {
    pipe,
    release: () => execFileSync('bash', bash('release "$@"')),
    start() {
      const child = spawn('bash', bash('until_released "$@"; [ -e "$1" ] || echo released'))
      onTestFinished(() => void child.kill('SIGKILL'))
      return { output: text(child.stdout), child }
    },
  }
}

describe.skipIf(process.platform !== 'linux')('a held boot (needs Linux)', () => {
  it('continues after the release, and not after another write to the pipe', async () => {
    const { start, release, pipe } = heldBoot()
    const { output } = start()
    await vi.waitUntil(() => existsSync(pipe), { timeout: 30_000 })
    writeFileSync(pipe, '\n')
    release()
    expect(await output).toBe('released\n')
  })

  it('does not miss a release that came first', async () => {
    const { start, release } = heldBoot()
    release()
    expect(await start().output).toBe('released\n')
  })

  it('does not block the release after it has ended', async () => {
    const { start, release, pipe } = heldBoot()
    const { child } = start()
    await vi.waitUntil(() => existsSync(pipe), { timeout: 30_000 })
    child.kill('SIGKILL')
    await once(child, 'exit')
    expect(release).not.toThrow()
  })
})

it('releases a host without replacing a script that its boot may be running', async () => {
  const entry = { name: 'cp-1', role: 'control-plane', index: 1 }
  const containers = { engine: 'docker', id: '0123456789ab', subnet: '198.19.0.0/24', missingCapabilities: [] }
  const state = { name: 'lab', portBlock: 20_000, hosts: [entry], settings: {}, containers }
  const lab = { isNew: true, state, paths: clusterPaths(scratchDirectory(), 'lab') }
  const network = {
    createContainer: (container) => container.create([]),
    facts: async () => ({ range: containers.subnet }),
    addresses: async () => [],
  }
  const run = vi.fn(async () => ({ code: 0, stdout: '', stderr: '' }))
  const host = new ContainerHost(lab, { engine: { must: async () => 'c0ffee', run } }, network, entry)
  await (await host.hold()).release([])

  const archive = extract()
  archive.end(run.mock.lastCall[1].stdin)
  const paths = []
  for await (const file of archive) paths.push(file.resume().header.name)
  expect(paths).toEqual(['opt/quorate-lab/former-addresses', 'opt/quorate-lab/partition.nft'])
})
