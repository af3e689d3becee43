import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { containerdConfig } from './containerd.js'
import { runcWrapper } from './runc-wrapper.js'

describe.skipIf(process.platform !== 'linux')('the runc wrapper (skipped except on Linux)', () => {
  let dir: string
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "quorate-it's a bundle-"))
    writeFileSync(join(dir, 'runc'), '#!/bin/sh\nprintf "%s\\n" "$@"\n', { mode: 0o700 })
    writeFileSync(join(dir, 'wrapper'), runcWrapper(process.execPath), { mode: 0o700 })
  })
  afterEach(() => rmSync(dir, { recursive: true }))
  const run = (...args: string[]) => spawnSync(join(dir, 'wrapper'), args, { env: { PATH: dir }, encoding: 'utf8' })

  it('removes the cgroup path and the limits from a new container, and keeps the rest', () => {
    const file = join(dir, 'config.json')
    const devices = [{ allow: false, access: 'rwm' }]
    const linux = { cgroupsPath: '/k8s.io/id', resources: { devices, cpu: { shares: 2 } }, maskedPaths: ['/proc/kcore'] }
    writeFileSync(file, JSON.stringify({ hostname: 'web', linux }))
    expect(run('create', '--bundle', dir, 'id')).toMatchObject({ status: 0, stdout: `create\n--bundle\n${dir}\nid\n` })
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({
      hostname: 'web',
      linux: { resources: { devices }, maskedPaths: ['/proc/kcore'] },
    })
  })

  it('passes other commands to runc', () => {
    expect(run('kill', 'id', '9')).toMatchObject({ status: 0, stdout: 'kill\nid\n9\n' })
  })

  it('fails without running runc if it cannot edit the configuration', () => {
    expect(run('create', '--bundle', dir, 'id')).toMatchObject({ status: 1, stdout: '' })
  })
})

it('makes containerd use the wrapper only on a node without cgroups', () => {
  const config = (cgroups: boolean) =>
    containerdConfig({ socket: '/run/c.sock', cniDir: '/opt/cni/bin', cgroups, rootless: !cgroups }, { overlay: true, ownScore: false })
  expect(config(false)).toContain('BinaryName = "/etc/containerd/runc-without-cgroups"')
  expect(config(true)).not.toContain('BinaryName')
})
