/** The package that the built command ships to hosts. No host is involved: endpoint.test.ts creates a cluster over SSH. */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { command } from '../support/cluster.js'

describe('the providers', () => {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-provider-'))
  afterAll(() => rmSync(dir, { recursive: true }))
  // npm installs the command as a link.
  const link = join(dir, 'quorate')
  symlinkSync(command, link)
  const quorate = (args: readonly string[], env = process.env) =>
    spawnSync(process.execPath, [link, ...args], { cwd: dir, env, encoding: 'utf8' })
  const withoutPrograms = { ...process.env, PATH: dir }

  it('ship the running copy by default', { timeout: 60_000 }, () => {
    expect(quorate(['provider', 'vagrant', '--dir=lab', '--box=mine'])).toMatchObject({ status: 0, stderr: '' })
    const [, name = ''] = /^npm install .* '\/vagrant\/(.*)'$/m.exec(readFileSync(join(dir, 'lab/provision.sh'), 'utf8')) ?? []
    execFileSync('tar', ['-xzf', join(dir, 'lab', name), '-C', dir])
    const shipped = execFileSync(process.execPath, [join(dir, 'package/bin/quorate.js'), 'version'], { encoding: 'utf8' })
    expect(shipped).toBe(quorate(['version']).stdout)
  })

  it('name a box after its URL unless --box is specified', () => {
    const boxOf = (...flags: string[]) => {
      expect(quorate(['provider', 'vagrant', '--dir=box', '--force', '--package=example', ...flags]).status).toBe(0)
      return /box = '(.*)'\n  config.vm.box_url = '(.*)'/.exec(readFileSync(join(dir, 'box/Vagrantfile'), 'utf8'))?.slice(1)
    }
    const url = 'https://example.com/a.box'
    expect(boxOf(`--box-url=${url}`)).toEqual([expect.stringMatching(/^quorate-[0-9a-f]{12}$/), url])
    expect(boxOf(`--box-url=${url}`, '--box=bento/debian-12')).toEqual(['bento/debian-12', url])
    expect(quorate(['provider', 'vagrant', '--box-url=']).stderr).toContain('Expected a non-empty value')
  })

  it.each([
    { name: 'use another box for libvirt if no box is specified', flags: [], hasOverride: true },
    { name: 'use the box of --box for libvirt too', flags: ['--box=bento/debian-12'], hasOverride: false },
    { name: 'use the box of --box-url for libvirt too', flags: ['--box-url=a.box'], hasOverride: false },
  ])('$name', ({ flags, hasOverride }) => {
    const { status } = quorate(['provider', 'vagrant', '--dir=box', '--force', '--package=example', ...flags])

    expect(status).toBe(0)
    expect(readFileSync(join(dir, 'box/Vagrantfile'), 'utf8').includes('override.vm.box')).toBe(hasOverride)
  })

  it('ask for a box if none is specified', () => {
    const vagrant = ['provider', 'vagrant', '--dir=box', '--force', '--package=example']

    expect(quorate(vagrant)).toMatchObject({ status: 0, stderr: expect.stringMatching(/no box was specified.*--box-url/) })
    expect(quorate([...vagrant, '--box-url=a.box'])).toMatchObject({ status: 0, stderr: '' })
  })

  it('write nothing if npm is missing', () => {
    const { status, stderr } = quorate(['provider', 'vagrant', '--dir=no-npm'], withoutPrograms)
    expect(status).not.toBe(0)
    expect(stderr).toContain('Check that npm is installed')
    expect(existsSync(join(dir, 'no-npm'))).toBe(false)
  })

  it('report a missing tarball before they run ssh', () => {
    const hosts =
      'apiVersion: quorate.dev/v1alpha1\nkind: Hosts\npackage: missing.tgz\ncontrolPlanes: [{ name: cp-1, address: 127.0.0.1 }]\n'
    writeFileSync(join(dir, 'hosts.yaml'), hosts)
    const { status, stderr } = quorate(['provider', 'ssh'], withoutPrograms)
    expect(status).not.toBe(0)
    expect(stderr).toContain('cannot read the tarball missing.tgz')
  })
})
