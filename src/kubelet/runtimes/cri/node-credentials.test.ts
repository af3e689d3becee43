import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import type { PodSandboxConfig } from './api/types.js'
import { type Credential, credentialsFor, credentialsOf } from './credentials.js'
import { parseImageName } from './image-name.js'
import { Images } from './images.js'
import { credentialFiles, nodeCredentials } from './node-credentials.js'
import { PullRecords } from './pull-records/pull-records.js'
import { recordFiles } from './pull-records/record-files.js'

const warn = vi.fn()
let directory: string
const auths = (username: string): object => ({ 'reg.example.com': { auth: btoa(`${username}:hunter2`) } })

/** Writes the files, and returns the user names that the kubelet finds in them. */
function usersIn(files: Readonly<Record<string, string | Buffer>>): (string | undefined)[] {
  for (const [name, content] of Object.entries(files)) writeFileSync(join(directory, name), content)
  const paths = ['missing.json', ...Object.keys(files)].map((name) => join(directory, name))
  return nodeCredentials(paths, { ...silentLogger, warn }).map(({ auth }) => auth.username)
}

beforeEach(() => {
  warn.mockClear()
  directory = mkdtempSync(join(tmpdir(), 'node-credentials-'))
})
afterEach(() => rmSync(directory, { recursive: true }))

describe('the credential files of a node', () => {
  it('are searched in the order of the Kubernetes kubelet', () => {
    const current = ['/kubelet/config.json', '/cwd/config.json', '/root/.docker/config.json', '/.docker/config.json']
    const legacy = ['/kubelet/.dockercfg', '/cwd/.dockercfg', '/root/.dockercfg', '/.dockercfg']
    expect(credentialFiles({ rootDir: '/kubelet', workingDir: '/cwd', homeDir: '/root', fileSystemRoot: '/' })).toEqual(
      [...current, ...legacy].map((path) => join(path)),
    )
  })

  it('are not merged: the first valid one is used, in any text encoding', () => {
    const legacy = { '.dockercfg': JSON.stringify(auths('legacy')) }
    const utf16 = Buffer.from(`\ufeff${JSON.stringify({ auths: auths('node') })}`, 'utf16le')
    expect(usersIn({ 'config.json': utf16, ...legacy })).toEqual(['node'])
    expect(usersIn({ 'config.json': '{"credHelpers":{"reg.example.com":"helper"}}', ...legacy })).toEqual([])
    expect(warn).not.toHaveBeenCalled()
  })

  it.each([
    '{"auths":{"reg":{"password":hunter2}}}',
    '{"auths":{"reg":{"auth":"hunter2!"}}}',
    '{"auths":{"reg":{"password":["hunter2"]}}}',
    '{"auths":"hunter2"}',
    '["hunter2"]',
    'hunter2\0',
  ])('are skipped and logged without their contents when malformed: %j', (text) => {
    expect(usersIn({ 'config.json': text, '.dockercfg': JSON.stringify(auths('legacy')) })).toEqual(['legacy'])
    expect(warn.mock.calls).toEqual([[expect.any(String), { path: join(directory, 'config.json'), error: expect.any(String) }]])
    expect(JSON.stringify(warn.mock.calls)).not.toContain('hunter2')
  })
})

describe('matching credentials', () => {
  const matching = (image: string, ...servers: string[]): (string | undefined)[] => {
    const credentials = credentialsOf({ auths: Object.fromEntries(servers.map((username) => [username, { username }])) })
    return credentialsFor(parseImageName(image), credentials).map(({ auth }) => auth.username)
  }

  it.each<[string, string, boolean]>([
    ['https://index.docker.io/v1/', 'nginx', true],
    ['https://reg.example.com/', 'reg.example.com/app', true],
    ['https://reg.example.com/v2/team', 'reg.example.com/team/app', true],
    ['reg.example.com/team/', 'reg.example.com/team/app', true],
    ['reg.example.com/team/', 'reg.example.com/team-b/app', false],
    ['*.example.com:5000', 'reg.example.com:5000/app', true],
    ['reg.example.*', 'reg.example.com:5000/app', false],
    ['*.com', 'reg.example.com/app', false],
  ])('%s for %s: %s', (server, image, isMatch) => {
    expect(matching(image, server)).toEqual(isMatch ? [server] : [])
  })

  it('puts an exact host before a wildcard', () => {
    expect(matching('r.example.com/team/app', '*.example.com/team', 'r.example.com')).toEqual(['r.example.com', '*.example.com/team'])
  })
})

describe('a pull', () => {
  const secret = { uid: '1', namespace: 'team', name: 'pull', credentialHash: 'hash' }
  const ofPod: Credential = { pattern: '*.example.com', auth: { username: 'pod' }, secret }

  /** Starts a pod with a Secret and then one without, and returns the user names that the registry received for each. */
  async function attempts(...accepted: string[]): Promise<string[][]> {
    const clock = new VirtualClock()
    const received: string[] = []
    let isPresent = false
    const verification = { policy: 'NeverVerifyPreloadedImages', allowlist: [] }
    const images = new Images({
      clock,
      service: {
        imageStatus: async () => (isPresent ? { id: 'sha256:1' } : undefined),
        async pullImage(_, { username = '' } = {}) {
          received.push(username)
          if (!accepted.includes(username)) throw new Error('unauthorized')
          isPresent = true
          return 'sha256:1'
        },
      },
      pullSecrets: async ({ metadata }) => (metadata.name === 'with-secret' ? [ofPod] : []),
      nodeCredentials: () => credentialsOf({ auths: auths('node') }),
      records: new PullRecords({ clock, logger: silentLogger, store: recordFiles(directory), verification }),
    })
    const container = { name: 'main', image: 'reg.example.com/app:1' }
    const start = async (name: string) => {
      await images.ensure({ metadata: { name } }, container, {} as PodSandboxConfig, vi.fn())
      return received.splice(0)
    }
    return [await start('with-secret'), await start('plain')]
  }

  it("falls back to the node's credentials, and then every pod can use the image", async () => {
    expect(await attempts('node')).toEqual([['pod', 'node'], []])
  })

  it("prefers the pod's Secret, and then another pod must pull the image again", async () => {
    expect(await attempts('pod', 'node')).toEqual([['pod'], ['node']])
  })
})
