/** Runs the blocks of docs/hosts/backups.md in a lab: it copies a backup away, loses every control plane host, and rebuilds the cluster. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { parsePage } from '../../docs/pages.js'
import { fillIn, stepsOf } from '../../platforms/stock/guide.js'
import { upCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'

const noLab = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl', 'scp')
const limit = { timeout: 900_000 }
const patiently = { timeout: 180_000, interval: 1_000 }
const page = 'hosts/backups.md'
const controlPlanes = ['cp-1', 'cp-2', 'cp-3']
const headings = ['Copying backups away', 'Taking a backup', 'Testing a backup', 'Rebuilding a cluster from a backup']
const scripts = headings.flatMap((heading) => stepsOf(page, heading).map(({ script }) => script))
const [setUpCopying, takeBackup, testBackup, restore, printJoin, join] = scripts

/** Turns on encryption by hand, as kubernetes.io does. The cluster's configuration knows nothing of it. */
const encryptScript = `mkdir /etc/kubernetes/enc
cat > /etc/kubernetes/enc/keys.yaml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers: [{ secretbox: { keys: [{ name: key1, secret: "${Buffer.alloc(32, 7).toString('base64')}" }] } }, { identity: {} }]
END
sed -e 's|^\\( *\\)- kube-apiserver$|&\\n\\1- --encryption-provider-config=/etc/kubernetes/enc/keys.yaml|' \\
  -e 's|^\\( *\\)volumeMounts:$|&\\n\\1- { name: enc, mountPath: /etc/kubernetes/enc, readOnly: true }|' \\
  -e 's|^\\( *\\)volumes:$|&\\n\\1- { name: enc, hostPath: { path: /etc/kubernetes/enc } }|' \\
  /etc/kubernetes/manifests/kube-apiserver.yaml > /root/kube-apiserver.yaml
mv /root/kube-apiserver.yaml /etc/kubernetes/manifests`

const wipeScript = `quorate reset --force --skip-phases remove-etcd-member
rm -rf /etc/kubernetes /var/lib/etcd* /var/backups/* /root/kubeadm*`

it('covers every block of the page', () => {
  expect(scripts).toEqual(parsePage(`docs/${page}`).blocks.map(({ text }) => text))
  expect(scripts).toHaveLength(6)
})

it.skipIf(noLab !== undefined)(`rebuilds a cluster from one copied backup (skipped: ${noLab ?? 'no'})`, limit, async () => {
  const lab = await upCluster('backups', '--driver=namespaces', '--offline', '--control-planes=3', '--workers=1')
  onTestFinished(() => lab.remove(), limit.timeout)
  const run = (host: string, script: string) => lab.quorate('ssh', host, '--', 'bash', '-e', '-o', 'pipefail', '-c', script)
  const inBackup = (host: string, script: string) => run(host, `cd /root/0*-cp-2\n${script}`)
  const onHost = (host: string, args: string) =>
    run(host, `kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://$(hostname):6443 ${args}`)
  const secretOn = (host: string) => onHost(host, `get secret vault -o 'jsonpath={.data.word}' | base64 -d`)
  const heartbeat = () => lab.kubectl('get', 'lease', 'worker-1', '-n', 'kube-node-lease', '-o', 'jsonpath={.spec.renewTime}')

  expect(await run('cp-1', 'systemctl is-active quorate-auto-backup.timer')).toBe('active\n')
  expect(await run('worker-1', 'ls /etc/systemd/system')).not.toContain('quorate-auto')
  expect(await lab.tryQuorate('doctor', '-c', 'backups')).toMatchObject({ stdout: expect.not.stringMatching(/no backup|latest backup/) })

  await Promise.all(controlPlanes.map((host) => run(host, encryptScript)))
  for (const host of controlPlanes)
    await vi.waitFor(async () => expect(await onHost(host, 'get --raw /flagz')).toContain('enc/keys.yaml'), patiently)
  await onHost('cp-2', 'create secret generic vault --from-literal=word=swordfish')

  await run('cp-2', setUpCopying.replace('scp,', '"false",'))
  await expect(run('cp-2', takeBackup)).rejects.toThrow('quorate-auto-backup.service')
  expect((await lab.tryQuorate('doctor', '-c', 'backups')).stdout).toContain('latest backup on cp-2 failed')

  await run('cp-2', setUpCopying.replace('vault.example.com', 'worker-1'))
  expect(await run('cp-2', takeBackup)).toMatch(/passed its test.*Saved.*Copied/s)
  expect(await inBackup('worker-1', 'stat -c %a . *')).toBe('700\n600\n600\n600\n600\n')

  await Promise.all(controlPlanes.map((host) => run(host, wipeScript)))
  expect(await run('cp-2', 'systemctl list-units --all "quorate-auto*"; ls /etc/systemd/system')).not.toContain('quorate-auto')
  for (const host of controlPlanes) await run(host, `scp -rp 'worker-1:0*-cp-2' /root`)

  expect(await inBackup('cp-2', testBackup)).toContain('Encrypted values')
  await inBackup('cp-2', restore)
  expect(await secretOn('cp-2')).toBe('swordfish')
  const printed = await run('cp-2', printJoin)
  const [, endpoint] = /join (\S+)/.exec(printed) ?? []
  for (const host of ['cp-1', 'cp-3']) {
    await inBackup(host, fillIn(join, printed).replace('10.0.0.5:6443', endpoint))
    expect(await secretOn(host)).toBe('swordfish')
  }

  const restoredHeartbeat = await vi.waitFor(heartbeat, patiently)
  await vi.waitFor(async () => expect(await heartbeat()).not.toBe(restoredHeartbeat), patiently)
  await lab.kubectl('wait', 'nodes', '--all', '--for=condition=Ready', '--timeout=110s')
  expect(await run('cp-3', `${takeBackup}\ncat /var/backups/quorate-auto/*/backup.json`)).toMatch(/passed its test.*"cp-1"/s)
})
