/** Runs the real Vagrant on the unedited files of `quorate provider vagrant`, and then the commands that it prints. No hypervisor runs. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { restrictOomScoreCommands } from '../../../src/adm/preflight/runtime-checks.js'
import { sh } from '../../../src/base/shell-word.js'
import { publicImage } from '../../../src/test-pods/test-nodes.js'
import { soon } from '../../support/engine/as-user.js'
import { startEngine, type TestEngine, whyNoEngine } from '../../support/engine/engine.js'
import { busyboxImage } from '../../support/hosts/images.js'
import { suites } from '../stock/roots.js'
import { buildBox } from './box.js'
import { type Shell, startWorkstation } from './workstation.js'

const { DEBIAN = '12', CONTROL_PLANES = '1', WORKERS = '1' } = process.env
const machines = [
  ...Array.from({ length: Number(CONTROL_PLANES) }, (_, at) => ({ name: `cp-${at + 1}`, address: `192.168.56.${11 + at}` })),
  ...Array.from({ length: Number(WORKERS) }, (_, at) => ({ name: `worker-${at + 1}`, address: `192.168.56.${101 + at}` })),
]
/** The machines share this machine's disk, which may be fuller than the kubelet's default thresholds allow. */
const ownFlags = '--eviction-hard=memory.available<100Mi --image-gc-high-threshold=100'
/** Unlike VMs, the machines also cannot lower OOM scores or pull an image. */
const adaptations = [
  `sed -i 's/$/ ${ownFlags}/' /etc/default/kubelet`,
  ...restrictOomScoreCommands,
  'ctr -n k8s.io images import /vagrant/busybox.tar',
]
const why = whyNoEngine('docker')
const timeout = 1_800_000

describe.skipIf(why)(`Vagrant (skipped: ${why ?? 'no'})`, { timeout }, () => {
  let home: string
  let engine: TestEngine
  let shell: Shell
  let steps: string[]
  const step = (word: string): string => steps.find((line) => line.includes(word)) ?? expect.fail(`No printed command has "${word}".`)
  const asRoot = (name: string, script: string) => shell(sh`vagrant ssh ${name} --no-tty -c 'sudo bash -e' <<< ${script}`)
  const kubectl = (args: string) => shell(`kubectl --kubeconfig=kubeconfig ${args}`)
  const containerIds = async () => (await kubectl("get pods -n kube-system -o 'jsonpath={..containerStatuses[*].containerID}'")).split(' ')

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'quorate-vagrant-'))
    engine = await startEngine('docker', { servesDownloads: false })
    shell = await startWorkstation(engine, home)
    const box = await buildBox(engine, suites[DEBIAN] ?? expect.fail('DEBIAN must be 12 or 13.'), home)
    const printed = await shell(sh`quorate provider vagrant --control-planes=${CONTROL_PLANES} --workers=${WORKERS} --box-url=${box}`)
    // A test cannot type in a VM's shell.
    steps = printed.replaceAll(/\n +(sudo .*)/g, ' -c "$1"').match(/^ +vagrant .*/gm) ?? []
  }, timeout)

  afterAll(async () => {
    await engine?.close()
    rmSync(home, { recursive: true })
  }, timeout)

  it('accepts the default Vagrantfile for libvirt', async () => {
    await shell('quorate provider vagrant --dir ../libvirt --package ../project/quorate-*.tgz')
    expect(await shell('cd ../libvirt; VAGRANT_DEFAULT_PROVIDER=libvirt vagrant validate')).toContain('validated successfully')
  })

  it('provisions machines whose default routes all have the same source address', async () => {
    await shell(step('vagrant up'))
    for (const { name } of machines) expect(await asRoot(name, 'ip route get 192.0.2.1')).toContain('dev eth0 src 10.0.2.15')
  })

  it('creates a cluster on the private network with the printed commands', async () => {
    writeFileSync(join(home, 'project/busybox.tar'), busyboxImage(publicImage))
    for (const { name } of machines) await asRoot(name, adaptations.join('\n'))
    const printed = await shell(step('quorate init'))
    const [discovery = ''] = /join \S+ --token \S+ --discovery-token-ca-cert-hash \S+/.exec(printed) ?? []
    const [key = ''] = /--certificate-key \w{64}/.exec(printed) ?? []
    for (const { name } of machines.slice(1)) await shell(step(name).replace('join ...', discovery).replace('--certificate-key ...', key))
    await shell('vagrant ssh cp-1 --no-tty -c "sudo cat /etc/kubernetes/admin.conf" > kubeconfig')
    const addresses = await kubectl(`get nodes -o 'jsonpath={..addresses[?(@.type=="InternalIP")].address}'`)
    expect(addresses.split(' ')).toEqual(machines.map(({ address }) => address))
    await kubectl('wait --for=condition=Ready --timeout=240s nodes --all')
    await kubectl('rollout status deployment/coredns -n kube-system --timeout=240s')
  })

  it('passes `quorate e2e`', async () => {
    console.log(await shell(step('quorate e2e')))
  })

  it("keeps the containers and the administrator's kubelet flags through `vagrant provision`", async () => {
    const before = await containerIds()
    await shell('vagrant provision')
    expect(await asRoot('cp-1', 'cat /etc/default/kubelet')).toBe(`KUBELET_EXTRA_ARGS=--node-ip=192.168.56.11 ${ownFlags}\n`)
    expect(await containerIds()).toEqual(before)
  })

  it('passes `quorate e2e` from the workstation after `vagrant halt` and `vagrant up`', async () => {
    const before = await containerIds()
    await shell('vagrant halt; vagrant up')
    await expect.poll(async () => (await containerIds()).filter((id) => before.includes(id)), soon).toEqual([])
    // In a VM, Vagrant configures the private interface again after each boot, which removes its routes.
    for (const { name, address } of machines) await asRoot(name, `ip address flush dev eth1; ip address add ${address}/24 dev eth1`)
    await expect.poll(() => kubectl('wait --for=condition=Ready -n kube-system pods --all'), soon).toContain('condition met')
    await shell('quorate e2e --kubeconfig kubeconfig')
  })

  it('removes the machines and their network with `vagrant destroy`', async () => {
    await shell('vagrant destroy --force')
    expect(await engine.run(['ps', '--all', '--format={{.Names}}'])).toBe('workstation\n')
    expect(await engine.run(['network', 'ls'])).not.toContain('vagrant')
  })
})
