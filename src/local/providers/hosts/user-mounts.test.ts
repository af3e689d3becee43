import { execFileSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { volumesDirectory } from '../../../api/provisioned-volumes.js'
import { errorCodeOf, scratchDirectory } from '../../../base/testdata/scratch.js'
import { isWindows } from '../../../base/testdata/windows.js'
import { hostsFiles } from '../../config/layout/registries.js'
import { checkReset, checkSetup, mountWarnings, startOverAdvice } from './user-mounts.js'

function labWith(target, state = {}) {
  const entry = { name: 'cp-2', role: 'control-plane', settings: target && { mounts: [{ source: '/data', target }] } }
  const containers = { subnet: '10.89.30.0/24' }
  return { state: { name: 'dev', hosts: [entry], containers, ...state }, entry: () => entry, command: (words) => `quorate ${words}` }
}

it.each([
  ['/var/lib/etcd', 'StartFailed'],
  ['/srv', undefined],
  [undefined, undefined],
])('a reset of a node with a mount at %s gives %s', (target, code) => {
  const lab = labWith(target)
  expect(errorCodeOf(() => checkReset(lab, lab.entry()))).toBe(code)
})

it.each([
  [{ role: 'control-plane', setup: 'done' }, true],
  [{ role: 'control-plane', setup: 'started' }, false],
  [{ role: 'etcd', setup: 'done' }, false],
])('next to %j, the advice offers to remove only the node: %s', (other, isOffered) => {
  const lab = labWith('/srv', { hosts: [other, { role: 'worker' }] })
  expect(startOverAdvice(lab, lab.entry())).toMatch(isOffered ? /^To continue .* node remove cp-2/ : /^To start over/)
})

describe.skipIf(isWindows)('the setup of a node (needs a POSIX shell)', () => {
  const pki = '/etc/kubernetes/pki'
  const unit = '/etc/systemd/system/kubelet.service'
  const external = { store: 'external' }

  it.each([
    ['init', pki, [], {}, false],
    ['init', pki, [`${pki}/ca.key`], {}, true],
    ['init', pki, [`${pki}/ca.key`, `${pki}/ca.crt`], {}, false],
    ['control-plane', pki, [`${pki}/ca.key`, `${pki}/ca.crt`], {}, true],
    ['worker', '/var/lib/kubelet', ['/var/lib/kubelet/pods/a/file'], {}, true],
    ['worker', '/srv', ['/var/lib/kubelet/pods/a/file'], {}, false],
    ['worker', undefined, [unit], {}, false],
    ['worker', unit, [unit], { settings: {} }, true],
    ['worker', unit, [unit], { settings: { upstream: {} } }, false],
    ['init', pki, [`${pki}/apiserver-etcd-client.crt`], external, true],
    ['init', pki, [`${pki}/apiserver-etcd-client.crt`], { store: 'stacked' }, false],
    ['worker', pki, [`${pki}/apiserver-etcd-client.crt`], external, false],
  ])('as %s, with a mount at %s, the files %j and %j, stops: %s', async (role, target, files, state, stops) => {
    const root = scratchDirectory(Object.fromEntries(files.map((path) => [path, 'mine'])))
    const inRoot = (word) => word.replace(/^\//, `${root}/`)
    const must = async ([program, ...args]) => execFileSync(program, args.map(inRoot), { encoding: 'utf8' })
    const error = await checkSetup(labWith(target, state), { name: 'cp-2', must }, role).catch((thrown) => thrown)
    expect(error && [error.code, error.message]).toEqual(stops ? ['StartFailed', expect.stringContaining('would overwrite')] : undefined)
  })
})

const settings = { directMirrors: [{ registry: 'docker.io', url: 'https://mirror.example.com' }] }
const [hostsFile] = hostsFiles(settings, '')

it.each([
  ['/var/local-path-provisioner', {}, ['deleting the node destroys them']],
  ['/var/local-path-provisioner', { [`mountpoint -q ${volumesDirectory}`]: '' }, []],
  ['/etc/containerd', { [`cat -- ${hostsFile.path}`]: 'mine' }, ["overrides the cluster's registry settings"]],
  ['/etc/containerd', { [`cat -- ${hostsFile.path}`]: hostsFile.content }, []],
  ['/srv', {}, []],
  [undefined, {}, []],
])('warns if the mount at %s keeps a setting from taking effect (%#)', async (target, outputs, warnings) => {
  const exec = async (argv) => ({ code: argv.join(' ') in outputs ? 0 : 1, stdout: outputs[argv.join(' ')] })
  const found = await mountWarnings(labWith(target, { settings }), { name: 'cp-2', exec })
  expect(found).toEqual(warnings.map((text) => expect.stringContaining(text)))
})
