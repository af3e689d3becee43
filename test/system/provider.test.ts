/** The providers in the built command. No host is involved: endpoint.test.ts creates a cluster over SSH. */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { createCa } from '../../src/pki/certificates.js'
import { createKubeconfig, kubeconfigText } from '../../src/pki/kubeconfig.js'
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

  it('add a cluster to a kubeconfig, and reset only that cluster (needs sh)', { timeout: 60_000 }, async () => {
    const home = join(dir, 'stand-in')
    mkdirSync(join(home, 'kubernetes'), { recursive: true })
    const write = (name: string, text: string) => writeFileSync(join(home, name), text, { mode: 0o755 })
    const read = (name: string) => readFileSync(join(home, name), 'utf8')
    const adminConf = async () => {
      const ca = await createCa('kubernetes', { nowMs: 0 })
      return kubeconfigText(await createKubeconfig({ ca, server: 'https://127.0.0.1:6443', user: 'kubernetes-admin', nowMs: 0 }))
    }
    const [mine, other] = [await adminConf(), await adminConf()]
    // This ssh runs its last argument here, with the host's directories inside `home`. It must never run the script that installs packages.
    const skipProvisioning = `case $line in *bash*) cat > /dev/null; echo provision >> ${home}/log; exit ;; esac`
    write(
      'ssh',
      `#!/bin/sh\nfor line; do :; done\n${skipProvisioning}\nexec sh -c "$(printf %s "$line" | sed -E 's,/(etc|var/lib)/,${home}/,g')"\n`,
    )
    const { version } = JSON.parse(quorate(['version', '-o', 'json']).stdout) as { version: string }
    write('quorate', `#!/bin/sh\necho "$1" >> ${home}/log\necho '{"version":"${version}"}'\n`)
    write('hosts.yaml', 'apiVersion: quorate.dev/v1alpha1\nkind: Hosts\npackage: example\ncontrolPlanes: [{ name: a, address: 127.0.0.1 }]')
    for (const name of ['admin', 'kubelet']) write(`kubernetes/${name}.conf`, mine)
    write('config', other)
    const args = ['provider', 'ssh', join(home, 'hosts.yaml'), `--kubeconfig=${home}/config`]
    const provider = (...flags: string[]) => quorate([...args, ...flags], { ...process.env, PATH: `${home}:${process.env.PATH}` })

    expect(provider('--reset')).toMatchObject({ status: 1, stderr: expect.stringContaining('belongs to another cluster') })
    expect(read('log')).not.toContain('reset')
    expect(provider()).toMatchObject({ status: 0, stderr: '' })
    expect(read('config').match(/server:/g)).toHaveLength(2)
    expect(read('log')).not.toContain('provision')
    expect(provider('--reset')).toMatchObject({ status: 0, stderr: '' })
    expect(read('log')).toContain('reset')
    expect(read('config').replace(/current-context:.*/, '')).toBe(other.replace(/current-context:.*/, ''))
  })
})
