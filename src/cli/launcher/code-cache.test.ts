/** Runs a copy of bin/ on tiny bundles. */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { wholeTree } from '../../base/testdata/windows.js'
import { v8Flags } from '../../component-base/v8-tuning.js'

function install(...bundles: string[]) {
  const root = mkdtempSync(join(tmpdir(), 'quorate-launcher-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  cpSync(new URL('../../../bin', import.meta.url), join(root, 'bin'), wholeTree)
  const dist = join(root, 'dist')
  mkdirSync(dist)
  for (const name of bundles)
    writeFileSync(
      join(dist, `${name}.cjs`),
      `(function () { console.log('${name}'); process.exitCode = Number(process.argv[2] === 'fail') })`,
    )
  return {
    dist,
    run: (args: string[], nodeFlags: string[] = []) =>
      spawnSync(process.execPath, [...nodeFlags, join(root, 'bin/quorate.js'), ...args], { encoding: 'utf8' }),
    caches: () => readdirSync(dist).flatMap((name) => (name.endsWith('.cache') ? [join(dist, name)] : [])),
  }
}

it("runs a component's own bundle, unless the command line has a subcommand or asks for help", () => {
  const { run } = install('quorate', 'quorate-etcd')
  expect(run(['etcd', '--name=a']).stdout).toBe('quorate-etcd\n')
  for (const args of [['etcd', 'status'], ['etcd', '--help'], ['lb', '--listen=a'], []]) expect(run(args).stdout).toBe('quorate\n')
})

it("runs a component's own bundle if its flags have one dash", () => {
  expect(install('quorate', 'quorate-coredns').run(['coredns', '-conf', 'Corefile']).stdout).toBe('quorate-coredns\n')
})

it('prepares a cache of the code that does not run, for the components in its arguments', () => {
  const size = (...args: string[]) => {
    const { caches, dist } = install()
    const unused = Array.from({ length: 100 }, (_, at) => `exports.f${at} = function () { return [${at}, Date.now()].join() }`)
    writeFileSync(join(dist, 'quorate-kubelet.cjs'), `(function (exports) { ${unused.join(';')} })`)
    spawnSync(process.execPath, [join(dist, '../bin/prepare-caches.js'), ...args])
    return statSync(caches()[0]).size
  }
  expect(size('kubelet')).toBeGreaterThan(size())
})

it("prepares a missing or damaged cache that a component's container accepts", () => {
  const { run, caches, dist } = install('quorate', 'quorate-kube-proxy')
  const prepare = () => spawnSync(process.execPath, [join(dist, '../bin/prepare-caches.js')], { encoding: 'utf8' }).stdout
  expect([prepare(), prepare()]).toEqual(['quorate-kube-proxy\n', ''])
  const [cache = ''] = caches()
  writeFileSync(cache, 'damaged')
  prepare()
  const { ino } = statSync(cache)
  // A process that rejects the cache replaces it.
  run(['kube-proxy', '--v=1'], v8Flags('container'))
  expect(statSync(cache).ino).toBe(ino)
})

it.skipIf(process.platform === 'win32')('lets no other user write to a cache', () => {
  const { run, caches } = install('quorate')
  run(['status'], ['--import=data:text/javascript,process.umask(0)'])
  expect(caches().map((path) => statSync(path).mode & 0o777)).toEqual([0o644, 0o644])
})

it('says how to build a missing bundle', () => {
  expect(install().run(['up'])).toMatchObject({ status: 1, stderr: expect.stringContaining('make build') })
})

it('accepts only "on" and "off" for the tuning switch', () => {
  const { run } = install('quorate')
  onTestFinished(() => void vi.unstubAllEnvs())
  for (const value of ['on', 'off']) {
    vi.stubEnv('QUORATE_V8_TUNING', value)
    expect(run(['up'])).toMatchObject({ status: 0, stdout: 'quorate\n' })
  }
  vi.stubEnv('QUORATE_V8_TUNING', '0')
  expect(run(['up'])).toMatchObject({ status: 2, stdout: '', stderr: expect.stringContaining('invalid QUORATE_V8_TUNING: "0"') })
})

it('writes a cache for each command that succeeds', () => {
  const { run, caches } = install('quorate')
  for (const command of ['status', 'fail']) run([command])
  expect(caches().map((path) => /\d\.([a-z.]+)$/.exec(path)?.[1])).toEqual(['cache', 'status.cache'])
})

it("leaves a command's cache to a run that does more than print help or a version", () => {
  const { run, caches } = install('quorate')
  for (const flag of ['--help', '--version']) run(['kubelet', flag])
  expect(caches().map((path) => /\d\.([a-z.]+)$/.exec(path)?.[1])).toEqual(['cache', 'help.cache'])
})

it("accepts a cache under the flags of a local cluster's processes", () => {
  const { run, caches } = install('quorate')
  const files = () => caches().map((path) => [path, statSync(path).ino])
  run(['machine'])
  const written = files()
  expect(run(['machine'], v8Flags('elastic'))).toMatchObject({ status: 0, stderr: '' })
  expect(files()).toEqual(written)
})

it('replaces a file that is not a cache', () => {
  const { run, caches } = install('quorate')
  run(['status'])
  const damaged = 'x'.repeat(100_000)
  for (const path of caches()) writeFileSync(path, damaged)
  expect(run(['status']).stdout).toBe('quorate\n')
  expect(caches().map((path) => readFileSync(path, 'latin1') === damaged)).toEqual([false, false])
})

it.each([
  ['a changed string', (bytes: Buffer) => Buffer.from(bytes.toString('latin1').replaceAll('quorate', 'damaged'), 'latin1')],
  ['a block of zeros', (bytes: Buffer) => bytes.fill(0, 64, 256)],
  ['no content', () => Buffer.alloc(0)],
])('ignores and replaces a cache with %s', (_, damage) => {
  const { run, caches } = install('quorate')
  run(['status'])
  for (const path of caches()) writeFileSync(path, damage(readFileSync(path)))
  const damaged = caches().map((path) => readFileSync(path))
  expect(run(['status'])).toMatchObject({ status: 0, stdout: 'quorate\n' })
  for (const path of caches()) expect(damaged).not.toContainEqual(readFileSync(path))
})

it('runs a changed bundle that has the same length and modification time', () => {
  const { run, dist } = install('quorate')
  const bundle = join(dist, 'quorate.cjs')
  utimesSync(bundle, 1, 1)
  run(['status'])
  writeFileSync(bundle, readFileSync(bundle, 'utf8').replace('quorate', 'changed'))
  utimesSync(bundle, 1, 1)
  expect(run(['status']).stdout).toBe('changed\n')
})
