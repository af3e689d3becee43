/** The steps on a host's real files, with stand-ins for the service and for etcd's programs. */
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { isWindows } from '../../base/testdata/windows.js'
import { storedDatabase } from '../../storage/etcd/fence/testdata/databases.js'
import { nodeFiles } from '../machine/node-files.js'
import { memberHost } from './member-host.js'
import { memberSettings } from './member-machine.js'
import { memberManifestPath, memberServicePath, ownMember } from './own-member.js'
import { script, standIns, storeWith } from './programs/testdata/stand-ins.js'

const flags = [
  '--name=a',
  '--initial-advertise-peer-urls=https://a:2380',
  '--advertise-client-urls=https://a:2379,https://127.0.0.1:2379',
  '--data-dir=/data',
  '--initial-cluster=a=https://a:2380',
].join(' ')
const oldData = { 'data/member/wal/0.wal': 'old' }
const aside = 'member-until-2026-01-02T03-04-05-006Z'
const note = 'member/quorate-unfinished-restore'
const staged = { 'data/quorate-restoring/data/member/wal/0.wal': 'new' }

/** The member responds while its service runs, unless `etcd` says otherwise. */
function setUp(contents = oldData, flagsPath = memberServicePath) {
  const root = scratchDirectory({ [flagsPath]: flags, ...contents })
  const files = nodeFiles(root)
  const [calls, printed] = [[], []]
  const etcd = { runs: true, ignoresService: false }
  const set = (call, runs) => async () => {
    calls.push(call)
    if (!etcd.ignoresService) etcd.runs = runs
  }
  const respond = async () => etcd.runs || Promise.reject(new Error('refused'))
  let monotonicMs = 0
  const clock = {
    now: () => Date.UTC(2026, 0, 2, 3, 4, 5, 6),
    monotonic: () => monotonicMs,
    sleep: async (ms) => void (monotonicMs += 50 * ms),
  }
  const machine = {
    member: ownMember(files),
    files,
    clock,
    service: { stop: set('stop', false), start: set('start', true), logs: 'journalctl' },
    survey: { access: {}, io: { member: () => ({ status: respond, prove: respond, close: () => undefined }) } },
    print: (line) => printed.push(line),
  }
  const read = (path) => readFileSync(join(root, path), 'utf8')
  return {
    host: memberHost(machine, 'tag'),
    machine,
    root,
    calls,
    printed,
    etcd,
    read,
    entries: () => readdirSync(join(root, 'data')).toSorted(),
  }
}

it("reads the member's settings, and names a missing flag", () => {
  expect(setUp().host).toMatchObject({ name: 'a', peerUrl: 'https://a:2380', clientUrl: 'https://a:2379', dataDir: '/data' })
  expect(() => memberSettings({ flag: () => undefined })).toThrow(expect.objectContaining({ code: 'EtcdUnknown' }))
})

it("reads the members in the member's own data", () => {
  expect(setUp({ 'data/member/snap/db': storedDatabase('pair') }).host.storedView().members).toHaveLength(2)
})

it('reads a snapshot with its digest and its members', async () => {
  const bytes = storedDatabase('pair')
  const { host, root } = setUp({ whole: bytes, cut: bytes.subarray(0, -32) })
  expect(await host.readSnapshot(join(root, 'whole'), { checkDigest: true })).toMatchObject({
    info: { store: 'etcd' },
    digest: createHash('sha256').update(bytes).digest('hex'),
    view: { members: { length: 2 } },
  })
  await expect(host.readSnapshot(join(root, 'cut'), { checkDigest: true })).rejects.toMatchObject({ code: 'SnapshotUnusable' })
  await host.readSnapshot(join(root, 'cut'), { checkDigest: false })
})

it('gives each run an empty staging directory, and removes only that', async () => {
  const { host, root, entries } = setUp({ ...oldData, ...staged })
  expect(await host.withStaging(async (dir) => [dir, readdirSync(dir)])).toEqual([join(root, 'data', 'quorate-restoring'), []])
  await expect(host.withStaging(() => Promise.reject(new Error('failed')))).rejects.toThrow('failed')
  expect(entries()).toEqual(['member'])
})

it.each([memberServicePath, memberManifestPath])('swaps the data, keeps the old, and sets the flags in %s', async (path) => {
  const { host, root, calls, printed, read, entries } = setUp({ ...oldData, ...staged }, path)
  await host.commit('note')
  expect([read('data/member/wal/0.wal'), read(`data/${aside}/wal/0.wal`), host.unfinishedNote()]).toEqual(['new', 'old', 'note'])
  expect([read(path).includes('--initial-cluster-state=existing'), printed.at(-1)]).toEqual([
    true,
    `[tag] Moved the previous etcd data to ${join(root, 'data', aside)}`,
  ])
  await host.start({ required: async () => undefined, last: async () => void calls.push(host.unfinishedNote()) })
  expect([calls, host.unfinishedNote(), entries()]).toEqual([['stop', 'start', 'note'], undefined, ['member', aside]])
})

it('swaps the data in on a host that has none', async () => {
  const { host, printed, read } = setUp(staged)
  await host.commit('note')
  expect([read('data/member/wal/0.wal'), printed.join()]).toEqual(['new', expect.not.stringContaining('Moved')])
})

it.each([
  [oldData, ['member']],
  [{}, []],
])('puts the old data back if the new cannot be moved (%#)', async (contents, left) => {
  const { host, machine, root, calls, entries } = setUp({ ...contents, ...staged })
  const { stop } = machine.service
  machine.service.stop = () => stop().then(() => rmSync(join(root, 'data/quorate-restoring'), { recursive: true }))
  await expect(host.commit('note')).rejects.toMatchObject({ code: 'RestoreFailed' })
  expect([calls, entries()]).toEqual([['stop', 'start'], left])
})

it('finishes a swap that was interrupted between its renames', async () => {
  const { host, root, calls, read } = setUp({ ...oldData, ...staged, [`data/quorate-restoring/data/${note}`]: 'note' })
  // Until the old data has moved, the run counts as not begun.
  expect(host.unfinishedNote()).toBeUndefined()
  renameSync(join(root, 'data/member'), join(root, 'data/member-until-earlier'))
  expect(host.unfinishedNote()).toBe('note')
  await host.start({ required: async () => undefined })
  expect([calls, read('data/member/wal/0.wal')]).toEqual([['stop', 'start'], 'new'])
})

it('does not swap in data that has no note', async () => {
  const { host, calls, entries } = setUp(staged)
  await host.start({ required: async () => undefined })
  expect([calls, entries()]).toEqual([['start'], []])
})

it.each([
  ['joining', 'note'],
  ['pair', undefined],
])('ignores the note once another member has started (%s)', (database, expected) => {
  const { host } = setUp({ ...oldData, 'data/member/snap/db': storedDatabase(database), [`data/${note}`]: 'note' })
  expect(host.unfinishedNote()).toBe(expected)
})

it('moves no data while etcd runs outside its service', async () => {
  const { host, etcd, calls, entries } = setUp()
  etcd.ignoresService = true
  await expect(host.discardData()).rejects.toMatchObject({ code: 'EtcdRuns' })
  expect([calls, entries()]).toEqual([['stop', 'start'], ['member']])
})

it('reports a member that does not start, and forgets the run', async () => {
  const { host, etcd } = setUp({ ...oldData, [`data/${note}`]: 'note' })
  Object.assign(etcd, { runs: false, ignoresService: true })
  const afterStart = vi.fn()
  await expect(host.start({ required: afterStart })).rejects.toMatchObject({ code: 'EtcdDown' })
  expect([afterStart.mock.calls, host.unfinishedNote()]).toEqual([[], undefined])
})

it.each([
  ['required', 'note'],
  ['last', undefined],
])('after a failure of the %s step, the note is %s', async (step, expected) => {
  const { host } = setUp({ ...oldData, [`data/${note}`]: 'note' })
  await expect(host.start({ required: async () => undefined, [step]: () => Promise.reject(new Error('full')) })).rejects.toThrow('full')
  expect(host.unfinishedNote()).toBe(expected)
})

it('sets the data aside, and starts a learner with the current members', async () => {
  const { host, calls, printed, read, entries } = setUp()
  await host.discardData()
  await host.startAsLearner(['b=https://b:2380', 'a=https://a:2380'])
  expect([calls, entries(), printed.at(-1)]).toEqual([['stop', 'start'], [aside], expect.stringContaining(aside)])
  expect(read(memberServicePath)).toContain('--initial-cluster=b=https://b:2380,a=https://a:2380 --initial-cluster-state=existing')
})

describe.skipIf(isWindows)('with stand-ins for the programs', () => {
  function withPrograms(contents) {
    const programs = standIns()
    vi.stubEnv('QUORATE_ETCD', programs.etcd)
    onTestFinished(() => void vi.unstubAllEnvs())
    const { machine, ...rest } = setUp(contents)
    return { ...programs, ...rest, host: memberHost({ ...machine, clock: realClock() }, 'tag') }
  }

  it('creates a private data directory for a member that has none', async () => {
    const { host, root, printed } = setUp({})
    await host.discardData()
    expect([statSync(join(root, 'data')).mode & 0o777, printed.join()]).toEqual([0o700, expect.not.stringContaining('Moved')])
  })

  it('builds and starts the new data next to the old', async () => {
    const { host, root, serve, toolCalls, read } = withPrograms({ ...oldData, backup: storedDatabase('pair') })
    const engine = await storeWith({})
    const prepare = vi.fn()
    // The stand-in cannot reach the raised revision, so the trial fails before `prepare`.
    const staging = host.withStaging(() => host.stage(join(root, 'backup'), 5, prepare))
    const [{ flags: started }] = await Promise.all([serve(engine), expect(staging).rejects.toThrow(/instead of \d{13}/)])
    const dataDir = join(root, 'data/quorate-restoring/data')
    expect([toolCalls(), started]).toMatchObject([
      [{ 'initial-cluster': 'a=https://a:2380', 'data-dir': dataDir }],
      { 'data-dir': dataDir, 'advertise-client-urls': 'https://a:2379' },
    ])
    expect([prepare.mock.calls, read('data/member/wal/0.wal')]).toEqual([[], 'old'])
  })

  it('warns if the member runs from an image of another version', async () => {
    const { host, root, printed } = withPrograms({ backup: storedDatabase('pair') })
    script(join(root, memberManifestPath), 'image: etcd:3.5.1-0')
    await host.withStaging(() => host.stage(join(root, 'backup'), 5, vi.fn()))
    expect(printed).toEqual([expect.stringMatching(/^\[tag\] Warning: .*could not be tried/)])
  })

  it("opens a copy of its data next to a file, with the original's members", async () => {
    const { host, root, serve } = withPrograms({ ...oldData, 'data/member/snap/db': storedDatabase('pair') })
    const use = vi.fn(async (copy, members) => [await copy.status(), members])
    const [{ flags: started }] = await Promise.all([serve(await storeWith({})), host.directory.open(join(root, 'out.db'), use)])
    expect([host.directory.name, started['data-dir']]).toEqual(['a', expect.stringMatching(/out\.db\.[\da-f]{8}\.part/)])
    expect(use.mock.calls[0][1].map(({ name }) => name).toSorted()).toEqual(['a', 'b'])
  })

  it('opens no copy without data, or next to a file whose directory is missing', async () => {
    const { host, root } = withPrograms(oldData)
    await expect(host.directory.open(join(root, 'missing/out.db'), vi.fn())).rejects.toMatchObject({ code: 'FileUnwritable' })
    writeFileSync(join(root, 'data/member/wal/0.tmp'), '')
    rmSync(join(root, 'data/member/wal/0.wal'))
    await expect(host.directory.open(join(root, 'out.db'), vi.fn())).rejects.toThrow('has no etcd data')
  })
})
