import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { sharedDiskSettings } from '../../../../adm/kubelet/shared-disk.js'
import { clusterPaths } from '../../../home/paths.js'
import { sharedDiskScript } from './shared-disk.js'
import { labKeys } from './ssh.js'
import { standIns } from './stand-ins.js'

const dir = mkdtempSync(join(tmpdir(), 'quorate-tools-'))
afterAll(() => rmSync(dir, { recursive: true }))

describe.skipIf(process.platform === 'win32')('the tools of a lab (need a POSIX system)', () => {
  function run(name: keyof typeof standIns, line: string) {
    writeFileSync(join(dir, 'etcdctl'), '#!/bin/sh\necho etcdctl "$@"\n', { mode: 0o755 })
    const env = { PATH: `${dir}:/usr/bin:/bin`, HOME: dir }
    return spawnSync('sh', ['-c', standIns[name], name, ...line.split(' ')], { encoding: 'utf8', env })
  }

  it('each lab has its own SSH keys, which only its owner can read', () => {
    const [one, other] = [clusterPaths(dir, 'one'), clusterPaths(dir, 'other')]
    expect(labKeys(one)).toEqual(labKeys(one))
    expect(new Set([labKeys(one), labKeys(other)].flatMap(Object.values)).size).toBe(4)
    expect(statSync(join(one.dir, 'ssh-user.key')).mode & 0o777).toBe(0o600)
  })

  it.each([
    ['kind: KubeletConfiguration', sharedDiskSettings],
    ['kind: KubeletConfiguration\nevictionHard: {}\n', { ...sharedDiskSettings, evictionHard: {} }],
    ['{"kind": "KubeletConfiguration"}', {}],
  ])("the lab's disk thresholds never replace a setting or break the file %j", (text, settings) => {
    const file = join(dir, 'config.yaml')
    writeFileSync(file, text)
    for (let starts = 0; starts < 2; starts++) spawnSync('sh', ['-c', sharedDiskScript, 'sh', file])
    expect(parse(readFileSync(file, 'utf8'))).toEqual({ kind: 'KubeletConfiguration', ...settings })
  })

  it.each(['A=1 printenv A', '-i -E -- echo 1'])('sudo %s runs the command', (line) => {
    expect(run('sudo', line)).toMatchObject({ status: 0, stdout: '1\n' })
  })

  it('sudo does not pretend to change the user', () => {
    expect(run('sudo', '-u nobody id')).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining('Package sudo is missing') })
  })

  it.each(['--data-dir /x snapshot restore s.db', 'snapshot status s.db', 'defrag --data-dir=/x'])('etcdutl %s runs etcdctl', (line) => {
    expect(run('etcdutl', line).stdout).toBe(`etcdctl ${line}\n`)
  })

  it.each(['snapshot save s.db', 'defrag', 'get /'])('etcdutl rejects %s, as the real one does', (line) => {
    expect(run('etcdutl', line)).toMatchObject({ status: 1, stdout: '' })
  })
})
