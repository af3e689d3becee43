/** Three control plane nodes whose certificates last two minutes, and no operator. They are then lost, and one backup replaces them. */
import { X509Certificate } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { renewalUnit } from '../../../src/adm/certs/automatic/record.js'
import { scaled } from '../../../src/base/timeout-scale.js'
import { reissue } from '../../../src/pki/reissue.js'
import { fillIn, stepsOf } from '../../platforms/stock/guide.js'
import { clusterForTest } from '../../support/cluster-for-test.js'
import { missingForHosts } from '../../support/hosts/hosts.js'

const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'systemctl', 'curl', 'openssl', 'scp')
const nodes = ['cp-1', 'cp-2', 'cp-3']
/** These hosts stay blank until the rebuild. */
const spares = ['worker-2', 'worker-3', 'worker-4']
const virtualIp = '10.89.0.5'
const validitySeconds = 120
const kubeletPair = '/var/lib/kubelet/pki/kubelet-client-current.pem'
const backupDropIns = '/etc/systemd/system/quorate-auto-backup.timer.d'
const soon = { timeout: scaled(40_000), interval: 3_000 }

const configuration = `apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
certificateValidityPeriod: ${validitySeconds}s
encryptionAlgorithm: ECDSA-P256
networking: {podSubnet: 10.244.0.0/16}
apiServer:
  extraArgs: [{name: encryption-provider-config, value: /etc/kubernetes/pki/encryption.yaml}]
---
apiVersion: quorate.dev/v1alpha1
kind: EndpointConfiguration
virtualIP: ${virtualIp}
nodeLoadBalancer: true
`

const encryption = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{resources: [secrets], providers: [{secretbox: {keys: [{name: key1, secret: "${Buffer.alloc(32, 7).toString('base64')}"}]}}]}]
`

const [setUpCopying, takeBackup, restore, printJoin, join] = [
  'Copying backups away',
  'Taking a backup',
  'Rebuilding a cluster from a backup',
]
  .flatMap((heading) => stepsOf('hosts/backups.md', heading))
  .map(({ script }) => script)

/** Each write is a new connection through the virtual IP. A line of the log has the number, the status and the time. */
const writerScript = `number=0
while [ ! -e /root/stop ]; do
  number=$((number + 1))
  status=$(curl -s -o /dev/null -w '%{http_code}' -m 5 --cacert /etc/kubernetes/pki/ca.crt -H @/root/header \\
    --json '{"metadata":{"name":"write-'$number'"}}' https://${virtualIp}:6443/api/v1/namespaces/default/configmaps)
  echo "$number $status $(date +%s%3N)" >> /root/writes
  sleep 0.25
done`

it.skipIf(why !== undefined)(`renews, boots and is rebuilt (skipped: ${why ?? 'no'})`, { timeout: 1_800_000 }, async () => {
  const lab = clusterForTest('renewal')
  const on = (node: string, script: string) => lab.quorate('ssh', node, '--', 'bash', '-e', '-c', script)
  const onAll = (script: string) => Promise.all(nodes.map((node) => on(node, script)))
  let adminHost = 'cp-1'
  const kubectl = (args: string) => on(adminHost, `kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=10s ${args}`)
  const renewals = async () => (await onAll(`journalctl -u ${renewalUnit} | grep -c 'Restarted the components' || true`)).map(Number)
  const servers = () => onAll("crictl ps -q --name '^(etcd|kube-apiserver)$' | sort")
  async function expectWorkingCluster(name: string, controlPlanes = nodes): Promise<void> {
    // A Deployment needs the controller manager and the scheduler. Logs need the API server's certificate for kubelets.
    await vi.waitFor(() => kubectl(`create deployment ${name} --image none`), soon)
    await vi.waitFor(async () => expect(await kubectl(`get pods -l app=${name} -o wide`)).toContain('worker-1'), soon)
    for (const node of controlPlanes) await vi.waitFor(() => kubectl(`logs -n kube-system --tail 1 etcd-${node}`), soon)
  }

  await lab.quorate('up', lab.name, '--driver=namespaces', '--offline', '--api-port=0', '--control-planes=3', '--workers=4', '--no-init')
  await onAll(`mkdir -p /etc/kubernetes/pki; echo '${encryption}' > /etc/kubernetes/pki/encryption.yaml`)
  // The timer's first backup is otherwise due ten minutes after the boot.
  await on('cp-3', `mkdir ${backupDropIns}; printf '[Timer]\\nOnBootSec=3min\\n' > ${backupDropIns}/sooner.conf`)
  await on('cp-1', `echo '${configuration}' > /root/init.yaml; quorate init --config /root/init.yaml`)
  for (const node of nodes.slice(1)) {
    const key = (await on('cp-1', 'quorate init phase upload-certs --upload-certs | tail -n 1')).trim()
    await on(node, await on('cp-1', `quorate token create --print-join-command --certificate-key ${key}`))
  }
  await on('worker-1', await on('cp-1', 'quorate token create --print-join-command'))
  await kubectl('create secret generic vault --from-literal=word=swordfish')
  await kubectl('create rolebinding writer --clusterrole edit --serviceaccount default:default')
  const token = await kubectl('create token default')
  await on('cp-1', `echo 'Authorization: Bearer ${token.trim()}' > /root/header`)
  await on('cp-1', `echo ${btoa(writerScript)} | base64 -d > /root/writer.sh; systemd-run --unit writer sh /root/writer.sh`)

  const [before, serversBefore] = [await renewals(), await servers()]
  const fewest = async () => Math.min(...(await renewals()).map((count, index) => count - (before[index] ?? 0)))
  await vi
    .waitFor(async () => expect(await fewest()).toBeGreaterThanOrEqual(3), { timeout: 4_000 * validitySeconds, interval: 10_000 })
    .catch(async (error) => {
      console.log((await onAll(`journalctl -u ${renewalUnit}`)).join('\n'))
      throw error
    })

  const log = await on('cp-1', 'touch /root/stop; cat /root/writes')
  const writes = log
    .trim()
    .split('\n')
    .map((line) => line.split(' ').map(Number))
  const acknowledged = writes.filter(([, status]) => status === 201)
  const times = [...acknowledged, ...writes.slice(-1)].map(([, , atMs = 0]) => atMs)
  const longestGapMs = Math.max(...times.map((atMs, index) => atMs - (times[index - 1] ?? atMs)))
  const stored = (await kubectl('get configmaps -o name')).split('\n')
  console.log(`${acknowledged.length} writes, ${writes.length - acknowledged.length} failures, longest gap ${longestGapMs} ms`)
  expect(acknowledged.filter(([number]) => !stored.includes(`configmap/write-${number}`))).toEqual([])
  expect(acknowledged.length).toBeGreaterThan(0.9 * writes.length)
  expect(longestGapMs).toBeLessThan(scaled(10_000))
  expect(await servers()).toEqual(serversBefore)
  // A slow machine can make a few renewals too urgent to wait for their turn.
  const turns = await kubectl('get lease -n kube-system quorate-certificate-renewal -o jsonpath={.spec.leaseTransitions}')
  expect(Number(turns)).toBeGreaterThanOrEqual(6)
  await expectWorkingCluster('renewed')
  await vi.waitFor(() => on('cp-3', 'ls /var/backups/quorate-auto/*/etcd.db'), soon)

  await onAll(`systemctl stop ${renewalUnit}.timer ${renewalUnit}.service`)
  // The controller manager gives kubelets certificates for a year.
  const ca = { cert: await on('cp-1', 'cat /etc/kubernetes/pki/ca.crt'), key: await on('cp-1', 'cat /etc/kubernetes/pki/ca.key') }
  for (const node of nodes) {
    const brief = reissue(new X509Certificate(await on(node, `cat ${kubeletPair}`)), ca, Date.now(), { notAfterMs: Date.now() + 30_000 })
    await on(node, `key=$(openssl pkey -in ${kubeletPair}); printf '%s\\n' '${brief.trim()}' "$key" > ${kubeletPair}`)
  }
  const ends = (await onAll('cat /etc/kubernetes/pki/apiserver.crt')).map((pem) => Date.parse(new X509Certificate(pem).validTo))
  await lab.quorate('down', lab.name)
  await sleep(Math.max(30_000, Math.max(...ends) + 1_000 - Date.now()))
  await lab.quorate('up', lab.name)
  await expectWorkingCluster('booted')
  expect(await kubectl('get configmaps -o name')).toContain(`configmap/write-${acknowledged.at(-1)?.[0]}\n`)
  for (const journal of await onAll(`journalctl -u ${renewalUnit}`)) expect(journal).toContain(`Renewed ${kubeletPair}`)

  await on('cp-2', `${setUpCopying.replace('vault.example.com', 'worker-1')}\n${takeBackup}`)
  for (const node of nodes) await lab.quorate('kill', node)
  // A killed host's network namespace keeps the virtual IP for a few seconds, and `init` would find it in use.
  const findHolder = `ip neighbor flush ${virtualIp}; curl -s -m 5 https://${virtualIp} || true; ip neighbor show ${virtualIp}`
  await vi.waitFor(async () => expect(await on('worker-2', findHolder)).not.toContain('lladdr'), soon)
  for (const host of spares) await on(host, `scp -rp 'worker-1:0*-cp-2' /root`)
  const inBackup = (host: string, script: string) => on(host, `cd "$(ls -d /root/0*-cp-2 | tail -n 1)"\n${script}`)
  adminHost = 'worker-2'
  const newIdentity = `sed -i -e 's/name: cp-2$/name: worker-2/' -e "s/advertiseAddress: .*/advertiseAddress: $(hostname -i)/" kubeadm.yaml`
  await inBackup(adminHost, `${newIdentity}\n${restore.replace('cp-1,cp-3', nodes.join(','))}`)
  const printed = await on(adminHost, printJoin.replace('cp-1 cp-3', nodes.join(' ')))
  for (const host of spares.slice(1)) await inBackup(host, fillIn(join, printed).replace('10.0.0.5', virtualIp))
  expect(atob(await kubectl('get secret vault -o jsonpath={.data.word}'))).toBe('swordfish')
  const rebuilt = (await kubectl('get configmaps -o name')).split('\n')
  expect(acknowledged.filter(([number]) => !rebuilt.includes(`configmap/write-${number}`))).toEqual([])
  const heartbeat = () => kubectl('get lease worker-1 -n kube-node-lease -o jsonpath={.spec.renewTime}')
  const restoredHeartbeat = await heartbeat()
  await vi.waitFor(async () => expect(await heartbeat()).not.toBe(restoredHeartbeat), soon)
  await expectWorkingCluster('rebuilt', spares)
})
