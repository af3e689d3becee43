import { existsSync } from 'node:fs'
import { join, relative } from 'node:path'
import { describe, expect, it } from 'vitest'
import { suites, testFilesOf, vitestSettings } from '../../../scripts/suites/table.mjs'
import { root } from '../../docs/pages.js'
import { isOnPath, must, run } from '../../support/programs.js'

const names = suites.map(({ name }) => name)
const suite = (args: string[], env = {}) =>
  run(process.execPath, ['scripts/suite.mjs', ...args], { cwd: root, env: { FILES: '', TEST: '', ...env } })

/** Real clients, a failover on etcd, `init` and `join` with containers, the browser, the manual and the compatibility promises. */
const alwaysInCi = [
  'test/system/interop/kubectl.test.ts',
  'test/system/interop/helm.test.ts',
  'test/system/stacked-etcd.test.ts',
  'test/system/small-lab.test.ts',
  'test/system/dashboard/local.test.ts',
  'test/docs/examples.test.ts',
  'test/compatibility/compatibility.test.ts',
  'test/system/stored-data.test.ts',
  'test/system/stored-lab.test.ts',
]

async function listFiles(named: readonly string[]): Promise<{ file: string; projectName: string }[]> {
  const args = ['node_modules/vitest/vitest.mjs', 'list', '--filesOnly', '--json']
  return JSON.parse(await must(process.execPath, args, { cwd: root, env: { QUORATE_SUITE: named.join() } }))
}

describe('the table of suites', () => {
  it('names only paths that exist', () => {
    const paths = suites.flatMap((each) => [...(each.inCi ? [] : testFilesOf(each)), ...each.steps.flatMap(({ program }) => program ?? [])])
    expect(paths.filter((path) => !existsSync(join(root, path)))).toEqual([])
  })

  it('puts each test file in one suite, and leaves only the long tests out of CI', async () => {
    const found = await must('find', ['src', 'test', '-name', 'node_modules', '-prune', '-o', '-name', '*.test.ts', '-print'], {
      cwd: root,
    })
    const files = found.trim().split('\n').sort()
    const paths = (listed: { file: string }[]) => listed.map(({ file }) => relative(root, file)).sort()
    const all = await listFiles(names)
    expect(paths(all)).toEqual(files)
    expect(new Set(all.map(({ projectName }) => projectName))).toEqual(new Set(suites.filter(vitestSettings).map(({ name }) => name)))
    const long = [
      /^test\/lab\/(clusters|course|cri-dockerd|docker|podman|flannel|faults|interrupted)\//,
      /^test\/platforms\/(arm\/|designs\/|vagrant\/|install\/(action|npm-versions))/,
      /^test\/upstream\/(distribution\/|differential\/(crd-versions|kubebuilder))/,
    ]
    const recovery = paths(all.filter(({ projectName }) => projectName === 'recovery'))
    const inCi = paths(await listFiles([]))
    expect(inCi).toEqual(files.filter((file) => !recovery.includes(file) && !long.some((pattern) => pattern.test(file))))
    expect(inCi).toEqual(expect.arrayContaining(alwaysInCi))
  })

  it('schedules every suite that CI leaves out', async () => {
    const { include } = JSON.parse((await suite(['matrix'])).stdout) as { include: { name: string }[] }
    expect(['lint', 'unit', 'smoke', 'system', ...include.map(({ name }) => name)]).toEqual(names)
  })

  it.each([
    ['an unknown name', ['run', 'labs'], {}, names.join(', ')],
    ['a missing name', ['run'], {}, names.join(', ')],
    ['a missing program', ['run', 'versions'], { PATH: '' }, 'Install go (https://go.dev/dl/)'],
    ['a selection that it would ignore', ['run', 'fuzz'], { PATH: '', TEST: 'cron' }, 'FILES and TEST select Vitest tests'],
    ['an unknown commit', ['needed', 'no-such-branch'], {}, 'Set BASE'],
  ])('rejects %s before anything runs', async (_title, args, env, message) => {
    expect(await suite(args, env)).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(message) })
  })
})

describe.skipIf(!isOnPath('make'))('the make targets (needs make)', () => {
  const make = (...args: string[]) => must('make', ['--no-print-directory', ...args], { cwd: root, env: { MAKEFLAGS: '' } })

  it('lists at most 18 in the help', async () => {
    expect((await make('help')).match(/^ {2}make /gm)?.length).toBeLessThanOrEqual(18)
  })
})
