/** Uses a fake host. test/system/host-software.test.ts prepares a real host. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { osReleasePath } from '../../../../base/node/install-advice.js'
import { pauseProgram } from '../../../linux/container-host/pause-program.js'
import { quorateSoftware } from '../quorate-distribution.js'
import { importImages } from './images.js'
import { clusterFiles, compactImageFiles, prepareHost } from './prepare.js'
import type { Target } from './target.js'

afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

function pretendDebian() {
  const { readFileSync } = fs
  vi.spyOn(process, 'platform', 'get').mockReturnValue('linux')
  vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) => (path === osReleasePath ? 'ID=debian' : readFileSync(path, options)))
  syncBuiltinESMExports()
}

function hostWith(survey: string): Target {
  return { name: 'cp-1', must: () => Promise.resolve(survey) }
}

it.each([
  ['applets sh\nbinary AA==\n', 'it lacks the CNI plugins', 'containernetworking-plugins'],
  ['cni /usr/lib/cni\n', 'it lacks BusyBox', 'busybox-static'],
  ['cni /usr/lib/cni\napplets sh wget sleep\nbinary AA==\n', 'it lacks a BusyBox with httpd, nslookup', 'busybox-static'],
])('names the missing software and its package: %j', async (survey, cause, name) => {
  pretendDebian()
  await expect(prepareHost(hostWith(survey), quorateSoftware)).rejects.toMatchObject({
    code: 'RuntimeMissing',
    message: expect.stringContaining(`cannot prepare cp-1: ${cause}`),
    remedy: expect.stringContaining(name),
  })
})

it.each(['http://a b', "http://a'b", 'http://a\nB=c'])('rejects the proxy %j, which an environment file cannot hold', async (proxy) => {
  await expect(prepareHost(hostWith('prepared\n'), quorateSoftware, { proxy })).rejects.toThrow('cannot use HTTPS_PROXY')
})

it("keeps a cluster's settings out of the compact image, and a containerd patch private", () => {
  const shared = compactImageFiles({ binary: new Uint8Array(1), applets: ['sh'], libraries: new Map() }).map(({ path }) => path)
  const own = clusterFiles(quorateSoftware, { containerdPatch: '[debug]\nlevel = "trace"' })
  expect(own.filter(({ path }) => shared.includes(path))).toEqual([])
  expect(own).toContainEqual({ path: 'etc/containerd/config.toml', content: expect.stringContaining('trace'), mode: 0o600 })
})

describe.each(['amd64', 'arm64'] as const)('a host in an engine on %s', (architecture) => {
  const options = { proxy: 'http://192.168.189.2:3128', containers: { architecture, subnet: '192.168.189.0/24' } }

  async function sentFiles(): Promise<Buffer> {
    const must = vi.fn<Target['must']>().mockResolvedValue('cni /opt/cni/bin\napplets sh httpd wget nslookup sleep\nbinary AA==\n')
    await prepareHost({ name: 'cp-1', must }, quorateSoftware, options)
    return Buffer.from(must.mock.lastCall?.[1]?.stdin as Uint8Array)
  }

  it('gets the pause and demo images of that architecture', async () => {
    const files = await sentFiles()
    expect(files.toString().match(/(?<="architecture":")\w+/g)).toEqual([architecture, architecture])
    expect(files.includes(pauseProgram(architecture))).toBe(true)
  })

  it('imports that platform from an archive', async () => {
    const must = vi.fn<Target['must']>().mockResolvedValue('')
    await importImages({ name: 'cp-1', must }, new Uint8Array(), architecture)
    expect(must.mock.lastCall?.[0]).toContain(`linux/${architecture}`)
  })

  it("reaches the lab's subnet without the proxy", async () => {
    expect(/^NO_PROXY=(.*)/m.exec(String(await sentFiles()))?.[1]?.split(',')).toContain('192.168.189.0/24')
  })

  it('names the node image as the place for missing software', async () => {
    await expect(prepareHost(hostWith('cni /opt/cni/bin\n'), quorateSoftware, options)).rejects.toMatchObject({
      remedy: expect.stringContaining('Add busybox to the node image'),
    })
  })
})
