import { createPrivateKey, X509Certificate } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { processStart } from '../../base/node/process-start.js'
import { isWindows } from '../../base/testdata/windows.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Client } from '../../client/client.js'
import { CertificateDirectory, specOf } from '../certs/directory.js'
import { loadInit } from '../config/load.js'
import { memberEndpoints } from '../etcd/membership.js'
import { type NodeFiles, nodeFiles } from '../machine/node-files.js'
import { checksFor } from '../preflight/check.js'
import { joinChecks, privilegedCheck } from '../preflight/init-checks.js'
import { initSetup, runSetup, type Setup } from './setup.js'

const text = '{ apiVersion: kubeadm.k8s.io/v1beta4, kind: ClusterConfiguration, encryptionAlgorithm: ECDSA-P256 }'
const loaded = loadInit({ text, name: 'config.yaml' }, { hostname: 'cp-1', address: '192.168.50.11' })
const setup = initSetup(loaded)
let root: string
let host: { files: NodeFiles; clock: VirtualClock; print(): void }
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'quorate-setup-'))
  mkdirSync(join(root, 'run'))
  host = { files: nodeFiles(root), clock: new VirtualClock(), print: () => undefined }
})
afterEach(() => rmSync(root, { recursive: true }))

async function failPartway(): Promise<void> {
  const failed = runSetup(setup, host, async ({ files }) => {
    files.write('/etc/kubernetes/admin.conf', '')
    throw new Error('stopped')
  })
  await expect(failed).rejects.toMatchObject({ remedy: expect.stringContaining('run the same command again') })
}

async function resumes(given: Setup): Promise<boolean | undefined> {
  let result: boolean | undefined
  await runSetup(given, host, async (context) => void (result = context.resumes))
  return result
}

it('resumes an unfinished command, also with a new certificate key, but not a finished one', async () => {
  await failPartway()
  expect(await resumes(initSetup({ ...loaded, init: { ...loaded.init, certificateKey: '00' } }))).toBe(true)
  expect(await resumes(setup)).toBe(false)
})

it('leaves nothing behind if the command fails before its first change', async () => {
  await expect(runSetup(setup, host, () => Promise.reject(new Error('early')))).rejects.toThrow('early')
  expect([...host.files.list('/'), ...host.files.list('/run')]).toEqual(['run'])
})

it('rejects other settings and another command', async () => {
  await failPartway()
  await expect(resumes(initSetup({ ...loaded, endpoint: { virtualIP: '192.168.50.5' } }))).rejects.toThrow('endpoint.virtualIP')
  await expect(resumes({ ...setup, command: 'join' })).rejects.toMatchObject({ code: 'SetupUnfinished' })
})

it('skips the checks for existing files only when it resumes', () => {
  const checks = [privilegedCheck, ...joinChecks]
  expect(checksFor({ resumes: true }, checks)).toEqual([privilegedCheck])
  expect(checksFor({}, checks)).toEqual(checks)
})

it.skipIf(isWindows)('does not run while another process holds the lock (needs the start times of processes)', async () => {
  host.files.write(`/run/quorate-${process.ppid}-${processStart(process.ppid)}.lock`, '')
  const act = vi.fn()
  await Promise.all([expect(runSetup(setup, host, act)).rejects.toMatchObject({ code: 'HostBusy' }), host.clock.advance(600_000)])
  expect(act).not.toHaveBeenCalled()
})

it('removes the lock of a killed command whose PID has been reused', async () => {
  host.files.write(`/run/quorate-${process.ppid}-earlier.lock`, '')
  await resumes(setup)
  expect(host.files.list('/run')).toEqual([])
})

it.each([1, 2, 3, 4])('completes the key pairs after an interruption at write %i', async (count) => {
  const { files } = host
  const generate = async (target: NodeFiles): Promise<void> => {
    const directory = new CertificateDirectory(target, loaded.cluster, Date.UTC(2026, 0, 1))
    await directory.ensureCa(specOf('ca'))
    await directory.ensureServiceAccountKey()
  }
  let writes = 0
  const write: NodeFiles['write'] = (...file) => {
    files.write(...file)
    if (++writes === count) throw new Error('killed')
  }
  await expect(generate({ ...files, write })).rejects.toThrow('killed')
  await generate(files)
  const read = (name: string): string => files.read(`/etc/kubernetes/pki/${name}`) ?? ''
  expect(files.list('/etc/kubernetes/pki').sort()).toEqual(['ca.crt', 'ca.key', 'sa.key', 'sa.pub'])
  expect(new X509Certificate(read('ca.crt')).checkPrivateKey(createPrivateKey(read('ca.key')))).toBe(true)
})

it("leaves a joining node's own learner out of the etcd endpoints", async () => {
  const items = ['one', 'two'].map((nodeName) => ({
    metadata: { annotations: { 'kubeadm.kubernetes.io/etcd.advertise-client-urls': `https://${nodeName}:2379` } },
    spec: { nodeName },
  }))
  const client = { resource: () => ({ list: async () => ({ items }) }) } as unknown as Client
  expect(await memberEndpoints(client, { exceptNode: 'two' })).toEqual(['https://one:2379'])
})
