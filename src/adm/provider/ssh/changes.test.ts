import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { readDocuments } from '../../config/documents.js'
import { changedKindsLines } from '../../upgrade/edits.js'
import { checkUnchanged } from './changes.js'
import type { HostState } from './host-state.js'
import { installCluster } from './install.js'
import type { Remote } from './remote.js'
import { controlPlane, fakeHosts } from './testdata/fake-hosts.js'

const joins = (log: readonly string[]): string[] => log.filter((line) => line.includes('quorate join'))

it('stops before any host joins if the file has another configuration than the cluster', async () => {
  const plan = `${changedKindsLines(['KubeletConfiguration']).join('')}\nNODE`
  const { file, deps, log } = fakeHosts({ 'cp-1': { ...controlPlane, outputs: { 'upgrade plan': plan } } })
  await expect(installCluster(file, deps)).rejects.toMatchObject({
    code: 'ClusterDiffers',
    message: expect.stringContaining('differ in their KubeletConfiguration. No host'),
    remedy: expect.stringContaining('copy it to cp-1, run "quorate upgrade apply --config FILE"'),
  })
  expect(joins(log)).toEqual([])
})

it('fails with the reason why no upgrade can apply the file, but does not check a file without a configuration', async () => {
  const { file, deps, log } = fakeHosts({ 'cp-1': { ...controlPlane, failing: 'upgrade plan' } })
  await expect(installCluster(file, deps)).rejects.toThrow('"quorate upgrade" failed: it hurts')
  await installCluster({ ...file, config: '' }, deps)
  expect(joins(log)).toHaveLength(3)
})

it('compares the configuration with the name and address that init was given', async () => {
  const { file, deps, log, inputs } = fakeHosts({ 'cp-2': controlPlane })
  const init = '{apiVersion: kubeadm.k8s.io/v1beta4, kind: InitConfiguration, nodeRegistration: {name: node, criSocket: /a}}'
  await installCluster({ ...file, config: `${file.config}---\n${init}` }, deps)
  expect(log[0]).toBe('cp-2: quorate upgrade plan --config - --ignore-preflight-errors=VersionSkew')
  const { kubeadm, warnings } = readDocuments(String(inputs.get('cp-2')), 'input')
  expect(warnings).toEqual([])
  expect(kubeadm).toMatchObject({
    InitConfiguration: { nodeRegistration: { name: 'cp-2', criSocket: '/a' }, localAPIEndpoint: { advertiseAddress: '10.0.0.12' } },
    ClusterConfiguration: { networking: { podSubnet: '10.244.0.0/16' } },
  })
})

it('stops if a running control plane node has another version of a copied file', async () => {
  const files = { [join(scratchDirectory({ 'audit.yaml': 'new' }), 'audit.yaml')]: '/etc/audit.yaml' }
  const having = (text: string) => ({
    ...controlPlane,
    outputs: { 'digest /etc/audit.yaml': createHash('sha256').update(text).digest('hex') },
  })
  const install = (second: string) => {
    const { file, deps } = fakeHosts({ 'cp-1': having('new'), 'cp-2': having(second) })
    return installCluster({ ...file, files }, deps)
  }
  await expect(install('new')).resolves.toBeUndefined()
  await expect(install('old')).rejects.toMatchObject({
    code: 'ClusterDiffers',
    message: expect.stringContaining('/etc/audit.yaml on cp-2'),
  })
})

it.skipIf(process.platform !== 'linux')('compares a real file without printing anything about it (needs sha256sum)', async () => {
  const directory = scratchDirectory({ mine: 'key', same: 'key', other: 'old' })
  const { file, deps } = fakeHosts()
  const [host] = file.controlPlanes
  const print = vi.fn()
  const run: Remote['run'] = async ([program = '', ...args], { onLine } = {}) => {
    onLine?.('[output]')
    return { code: 0, stdout: program === 'sh' ? execFileSync(program, args, { encoding: 'utf8' }) : '', stderr: '' }
  }
  const check = (to: string) =>
    checkUnchanged({ ...file, files: { [join(directory, 'mine')]: join(directory, to) } }, [{ host } as HostState], {
      ...deps,
      remotes: new Map([['cp-1', { host, run } as Remote]]),
      print,
    })
  await check('same')
  for (const to of ['other', 'missing']) await expect(check(to)).rejects.toThrow('is missing or differs')
  expect(print).not.toHaveBeenCalled()
})
