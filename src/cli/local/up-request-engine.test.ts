/** The upstream release that `quorate up --driver docker` chooses on a machine that cannot run the binaries itself. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { serveHttp1 } from '../../client/https/testdata/front-ends.js'
import { Engine } from '../../local/engine/engine.js'
import { binariesFor } from '../../local/upstream/binaries.js'
import { releaseDirectory } from '../../local/upstream/release.js'
import { temporaryDirectory } from '../../local/upstream/testdata/release-server.js'
import { localContext } from './context.js'
import type { UpFlags } from './up-flags.js'
import { upRequest } from './up-request.js'

afterEach(() => vi.restoreAllMocks())

const target = { os: 'linux', architecture: 'arm64' } as const

describe.each(['darwin', 'win32'] as const)('an upstream lab in an engine on %s', (os) => {
  async function releaseFor(cgroupV2: boolean, given: Partial<UpFlags> = {}): Promise<unknown> {
    const stdout = JSON.stringify({ OSType: 'linux', Architecture: 'aarch64', CgroupVersion: cgroupV2 ? '2' : '1' })
    vi.spyOn(Engine.prototype, 'run').mockResolvedValue({ code: 0, stdout, stderr: '' })
    const context = { ...localContext(), home: temporaryDirectory(), platform: { ...localContext().platform, os } }
    const cache = releaseDirectory(context.home, { version: 'v1.34.3', target })
    mkdirSync(cache, { recursive: true })
    for (const binary of binariesFor.lab) writeFileSync(join(cache, binary), '')
    const flags: UpFlags = { init: true, wait: 0, driver: 'docker', distribution: 'upstream', ...given }
    const mirror = await serveHttp1(undefined, ({ url }, response) => {
      if (url === '/stable-1.34.txt') response.end('v1.34.3')
      else response.writeHead(404).end()
    })
    onTestFinished(() => mirror.stop())
    const env = { QUORATE_KUBERNETES_MIRROR: `http://127.0.0.1:${mirror.port}` }
    const work = { progress: { working: vi.fn(), done: vi.fn() }, signal: new AbortController().signal, env }
    return (await upRequest(context, 'lab', flags, undefined, work)).options.layout?.settings?.upstream
  }

  it("gets the Linux binaries of the engine's architecture", async () => {
    expect(await releaseFor(true, { kubernetesVersion: 'v1.35.0' })).toEqual({ version: 'v1.35.0', target })
  })

  it('is limited to v1.34 if the engine has cgroup v1', async () => {
    expect(await releaseFor(false)).toEqual({ version: 'v1.34.3', target })
    await expect(releaseFor(false, { kubernetesVersion: 'v1.35.0' })).rejects.toThrow('the machine that runs Docker has v1')
  })
})
