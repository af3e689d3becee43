import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { scratchDirectory } from '../../../../base/testdata/scratch.js'
import { Engine } from '../../../engine/engine.js'
import { lab, manifestOf } from '../../../saved/testdata/manifests.js'
import { checkClaims } from './claims.js'
import { containers, cp, labState, worker } from './testdata/fake-lab.js'

afterEach(() => void vi.restoreAllMocks())

const info = JSON.stringify({ OSType: 'linux', Architecture: 'amd64', CgroupVersion: '2' })

interface Situation {
  readonly bestEffort?: true
  readonly name?: string
  readonly source?: string
  readonly target?: string
  readonly readOnly?: boolean
  /** The fields that the files of 0.5.0 lack. */
  readonly fields?: object
  /** The subnet and the mounted directory of a lab in the same home. */
  readonly inHome?: readonly [string, string]
  /** The directory that a container with the saved subnet mounts. */
  readonly inEngine?: string
}

/** Returns the error or the warnings. By default, cluster "dev" has been deleted, and has left its claims in the directory. */
async function outcome(situation: Situation): Promise<string> {
  const { name = 'dev', source = 'claims', target = '/var/local-path-provisioner', readOnly = false, inHome, inEngine } = situation
  const root = scratchDirectory({ 'claims/pvc-1/rows': '' })
  const settingsFor = (path: string) => ({ mounts: [{ source: join(root, path), target, readOnly }] })
  const mounts = inHome && [...settingsFor('unrelated').mounts, ...settingsFor(inHome[1]).mounts]
  const state = { ...labState, containers: { ...containers, subnet: inHome?.[0] }, hosts: [worker, { ...cp, settings: { mounts } }] }
  const home = scratchDirectory({
    'clusters/other/cluster.json': JSON.stringify(state),
    'clusters/damaged/cluster.json': '{',
    'clusters/namespaces/cluster.json': JSON.stringify({ ...state, version: 2, containers: undefined }),
  })
  const reports = [null, ['a:/var', `${join(root, inEngine ?? '')}:${target}:rw`]].map((Binds) => ({
    Name: '/a-cp',
    HostConfig: { Binds },
  }))
  const outputs = {
    'info --format {{json .}}': info,
    [`ps --all --quiet --filter=label=dev.quorate.subnet=${lab.subnet}`]: inEngine ? 'c1\nc2\n' : '',
    'container inspect c1 c2': JSON.stringify(reports),
  }
  vi.spyOn(Engine.prototype, 'run').mockImplementation(async (args) => ({
    code: args.join(' ') in outputs ? 0 : 1,
    stdout: outputs[args.join(' ')] ?? '',
    stderr: '',
  }))
  const { fields = { name: 'dev', claimMounts: [] } } = situation
  const manifest = { ...manifestOf({ ...lab, nodes: [{ ...lab.nodes[0], settings: settingsFor(source) }] }), ...fields }
  if (manifest.claimMounts) manifest.claimMounts = manifest.claimMounts.map((path) => join(root, path))
  const warnings: string[] = []
  return checkClaims({ home }, 'docker', manifest, {
    name,
    bestEffort: situation.bestEffort,
    progress: { done: (text) => warnings.push(text) },
  }).then(
    () => warnings.join(),
    (error) => `${error.code}: ${error.message}`,
  )
}

const original = [lab.subnet, 'claims'] as const

describe('a lab whose claims are in a mount', () => {
  it.each<[string, Situation, RegExp]>([
    ['next to the original', { name: 'copy', inHome: original }, /cluster "other" also uses/],
    ['next to an original in another home', { inEngine: 'claims' }, /container a-cp also uses/],
    ['next to the original of a file from 0.5.0', { fields: {}, inHome: original }, /also uses/],
    ['with its own PersistentVolume', { target: '/data', fields: { claimMounts: ['claims'] }, inHome: original }, /also uses/],
    ['under another name, on the files of a deleted original', { name: 'copy' }, /claims that cluster "dev" has left/],
    ['under another name, on files that it cannot list', { name: 'copy', source: 'claims/pvc-1/rows' }, /has left/],
  ])('is rejected %s', async (_, situation, message) => {
    const text = await outcome(situation)
    expect(text).toMatch(/^NotSupported: cannot restore/)
    expect(text).toMatch(message)
  })

  it.each<[string, Situation]>([
    ['in place of the deleted original', {}],
    ['on a machine that lacks the directory', { name: 'copy', source: 'missing' }],
    ['next to an unrelated lab that mounts the directory', { inHome: ['198.19.2.0/24', 'claims'] }],
    ['next to labs with its subnet and other mounts', { inHome: [lab.subnet, 'other'], inEngine: 'claims-2' }],
  ])('is restored %s', async (_, situation) => {
    expect(await outcome(situation)).toBe('')
  })

  it('needs --best-effort if the original is deleted, and a file from 0.5.0 lacks its name', async () => {
    expect(await outcome({ name: 'copy', fields: {} })).toMatch(/^NotSupported: the claims/)
    expect(await outcome({ name: 'copy', fields: {}, bestEffort: true })).toMatch(/^Warning: the claims/)
  })

  it('is restored on a machine whose directory is empty', async () => {
    const manifest = manifestOf({
      ...lab,
      nodes: [{ settings: { mounts: [{ source: scratchDirectory(), target: '/var/lib/hostpath_pv' }] } }],
    })
    vi.spyOn(Engine.prototype, 'run').mockImplementation(async ([verb]) => ({ code: 0, stdout: verb === 'info' ? info : '', stderr: '' }))
    await expect(
      checkClaims({ home: scratchDirectory() }, 'docker', { ...manifest, name: 'dev' }, { name: 'copy' }),
    ).resolves.toBeUndefined()
  })
})

describe('a lab with an ordinary mount', () => {
  const ordinary = { name: 'copy', target: '/src' }

  it('is restored next to the original', async () => {
    expect(await outcome({ ...ordinary, inHome: original })).toBe('')
  })

  it('is rejected only if its volumes are unknown, and another lab writes there', async () => {
    expect(await outcome({ ...ordinary, fields: {}, inHome: original })).toMatch(/^NotSupported: cluster "other" also mounts/)
    expect(await outcome({ ...ordinary, fields: {} })).toBe('')
  })

  it('costs no query if the mount is read-only', async () => {
    expect(await outcome({ ...ordinary, fields: {}, inHome: original, readOnly: true })).toBe('')
    expect(Engine.prototype.run).not.toHaveBeenCalled()
  })
})
