/** `quorate up --runtime hosts` with two hosts. `make suite NAME=lab` covers failures and the rest of a lab's life. */
import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { findProgram } from '../../src/local/linux/namespaces/needs.js'
import { demoImage } from '../../src/local/providers/hosts/software/demo-image.js'
import { type TestCluster, upCluster } from '../support/cluster.js'
import { missingForHosts } from '../support/hosts/hosts.js'

const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')
const soon = { timeout: 90_000, interval: 500 }

it.skipIf(why !== undefined)(`builds, uses and deletes a lab (skipped: ${why ?? 'no'})`, { timeout: 600_000 }, async () => {
  const lab = await upCluster('small', '--runtime=hosts', '--offline', '--control-planes=1', '--workers=1', '--zones=east')
  onTestFinished(() => lab.remove())
  const status = async () => JSON.parse(await lab.quorate('status', '-o', 'json'))
  expect(await status()).toMatchObject({ state: 'Running', nodes: [{ ready: true }, { ready: true, zone: 'east' }] })

  await lab.kubectl('run', 'web', `--image=${demoImage}`, '--port=80', '--expose')
  const fetchWeb = () => lab.kubectl('exec', 'web', '--', 'timeout', '10', 'wget', '-qO-', 'http://web')
  expect((await vi.waitFor(fetchWeb, soon)).trim()).toBe('web')

  await lab.kubectl('expose', 'pod/web', '--name=public', '--type=LoadBalancer')
  const url = (await lab.quorate('service', 'public')).trim()
  await vi.waitFor(async () => expect((await (await fetch(url)).text()).trim()).toBe('web'), { timeout: 30_000, interval: 500 })
  expect(await lab.kubectl('top', 'node', 'worker-1', '--no-headers')).toMatch(/^worker-1 +\d+m +\d+% +[1-9]\d*Mi/)

  const reachApi = async () => (await lab.tryQuorate('ssh', 'worker-1', '--', 'curl', '-skm', '3', 'https://10.89.0.5:6443/livez')).code
  await lab.quorate('partition', 'worker-1')
  expect(await reachApi()).not.toBe(0)
  await lab.quorate('heal')
  await vi.waitFor(async () => expect(await reachApi()).toBe(0), { timeout: 30_000, interval: 500 })

  await useCourseCommands(lab)
  await writeToVolume(lab)
  await restoreSnapshot(lab)
  // The restore has restarted the hosts, so this also shows that the volume is on a disk.
  expect(await vi.waitFor(() => lab.kubectl('exec', 'notes', '--', 'cat', '/data/note'), soon)).toContain('kept')

  await lab.quorate('delete', 'small')
  expect(existsSync(join(lab.home, 'clusters/small'))).toBe(false)
})

/** Runs the commands of CKA courses as they are typed there. */
async function useCourseCommands(lab: TestCluster): Promise<void> {
  const expected = {
    'sudo journalctl -u kubelet': /kubelet\[\d+\]/,
    'service kubelet status': /Drop-In: .*\s+\S*10-kubeadm.conf/,
    'netstat -plan | grep kube-proxy': /:10256 .*kube-proxy/,
    'kubelet --version': /^Kubernetes v1\./,
    'etcdutl version': /version: 3\./,
    'k get node cp-1 -o name': /^node\/cp-1$/m,
    'grep client-key /etc/kubernetes/kubelet.conf': /kubelet-client-current.pem/,
    'openssl x509 -noout -subject -in /var/lib/kubelet/pki/kubelet-client-current.pem': /system:node:cp-1/,
    ...(findProgram('sshd') ? { 'ssh worker-1 hostname': /^worker-1$/m } : {}),
  }
  const outputs = (await lab.quorate('ssh', 'cp-1', '--', Object.keys(expected).join('; printf "\\0"; '))).split('\0')
  expect(outputs).toEqual(Object.values(expected).map((pattern) => expect.stringMatching(pattern)))
}

/** Writes a file to a claim that names no StorageClass. */
async function writeToVolume(lab: TestCluster): Promise<void> {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } }
  const pod = {
    containers: [{ name: 'notes', image: demoImage, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'notes' } }],
  }
  const items = Object.entries({ PersistentVolumeClaim: claim, Pod: pod }).map(([kind, spec]) => ({
    apiVersion: 'v1',
    kind,
    metadata: { name: 'notes' },
    spec,
  }))
  await lab.kubectlWith(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }), 'create', '-f', '-')
  await vi.waitFor(() => lab.kubectl('exec', 'notes', '--', 'sh', '-c', 'echo kept > /data/note'), soon)
}

async function restoreSnapshot(lab: TestCluster): Promise<void> {
  const file = join(lab.home, 'small.db')
  const snapshot = (...args: string[]): string[] => ['etcd', 'snapshot', ...args, '-c', 'small']
  await lab.kubectl('create', 'secret', 'generic', 'before')
  const saved = JSON.parse(await lab.quorate(...snapshot('save', file, '-o', 'json')))
  expect(saved).toMatchObject({ file, member: 'cp-1', hasQuorum: true })
  expect(statSync(file).mode & 0o777).toBe(0o600)
  expect(JSON.parse(await lab.quorate(...snapshot('status', file, '-o', 'json')))).toMatchObject({ revision: saved.revision })

  await lab.kubectl('delete', 'secret', 'before')
  await lab.kubectl('create', 'secret', 'generic', 'after')
  expect((await lab.tryQuorate(...snapshot('restore', file))).stderr).toContain('Pass --force')
  await lab.quorate(...snapshot('restore', file, '--force'))
  expect((await lab.kubectl('get', 'secrets', '-o', 'name')).trim()).toBe('secret/before')
}
