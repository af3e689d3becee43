/** Changes a running cluster with `upgrade`, by the tasks in docs/hosts/operating.md and docs/hosts/single-control-plane.md. */
import { expect, it, vi } from 'vitest'
import { scaled } from '../../../src/base/timeout-scale.js'
import type { TestCluster } from '../../support/cluster.js'
import { clusterForTest } from '../../support/cluster-for-test.js'
import { missingForHosts } from '../../support/hosts/hosts.js'

vi.setConfig({ testTimeout: 1_200_000 })
const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl', 'openssl')
const soon = { timeout: scaled(60_000), interval: 1_000 }
const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml'
const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=10s'

type RunOn = (node: string, script: string) => Promise<string>

async function blankHostsOf(lab: TestCluster, ...flags: string[]): Promise<RunOn> {
  await lab.quorate('up', lab.name, '--driver=namespaces', '--offline', '--api-port=0', '--no-init', ...flags)
  return (node, script) => lab.quorate('ssh', node, '--', script)
}

async function hostsOf(lab: TestCluster, ...flags: string[]): Promise<RunOn> {
  const on = await blankHostsOf(lab, ...flags)
  await on('cp-1', 'quorate init --pod-network-cidr 10.244.0.0/16')
  return on
}

const write = (path: string, ...documents: object[]): string =>
  `cat > ${path} <<'END'\n${documents.map((document) => JSON.stringify(document)).join('\n---\n')}\nEND`

const editConfigMap = (script: string): string =>
  `${kubectl} -n kube-system get configmap kubeadm-config -o yaml | sed '${script}' | ${kubectl} replace -f -`

it.skipIf(why !== undefined)(`keeps a hand-added encryption flag, and applies names and flags (skipped: ${why ?? 'no'})`, async () => {
  const on = await hostsOf(clusterForTest('edits'), '--control-planes=1', '--workers=0')
  const run = (script: string) => on('cp-1', script)
  const servedNames = () => run('openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | openssl x509 -noout -ext subjectAltName')
  const providers = [{ aescbc: { keys: [{ name: 'one', secret: Buffer.alloc(32, 1).toString('base64') }] } }, { identity: {} }]
  const encryption = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' }
  await run(write('/etc/kubernetes/pki/encryption.yaml', { ...encryption, resources: [{ resources: ['secrets'], providers }] }))
  await run(`sed -i 's|^    - kube-apiserver$|&\\n    - --encryption-provider-config=/etc/kubernetes/pki/encryption.yaml|' ${manifest}`)
  await run('quorate restart-components')
  await vi.waitFor(() => run(`${kubectl} create secret generic kept --from-literal=word=hello`), soon)

  await run(editConfigMap('s|^    apiServer: {}|    apiServer: {certSANs: [api.example]}|'))
  expect(await run('quorate upgrade plan')).toMatch(/--encryption-provider-config.*api\.example.*changed configuration: cp-1/s)
  await run('quorate upgrade apply --yes')
  expect(await servedNames()).toContain('DNS:api.example')
  expect(await run(`${kubectl} get secret kept -o jsonpath={.data.word} | base64 -d`)).toBe('hello')
  expect(await run('quorate upgrade plan')).toContain('All nodes are up to date')

  const before = await run(`cat ${manifest}`)
  const head = { apiVersion: 'kubeadm.k8s.io/v1beta4', kind: 'ClusterConfiguration', networking: { podSubnet: '10.244.0.0/16' } }
  const apply = async (...documents: object[]) => {
    await run(write('/root/cluster.yaml', ...documents))
    return run('quorate upgrade apply --yes --config /root/cluster.yaml')
  }
  const withFlag = (name: string, value: string) => ({ ...head, apiServer: { certSANs: ['new.example'], extraArgs: [{ name, value }] } })
  await expect(apply(withFlag('encryption-provider-config', '/other.yaml'))).rejects.toThrow('disagree about --encryption-provider-config')
  await expect(apply({ ...head, networking: {} })).rejects.toThrow('networking.podSubnet cannot change')
  const impatient = { apiVersion: head.apiVersion, kind: 'UpgradeConfiguration', timeouts: { kubernetesAPICall: '3s' } }
  await expect(apply({ ...head, controlPlaneEndpoint: '127.0.0.1:1' }, impatient)).rejects.toThrow('was rolled back')
  expect(await run(`cat ${manifest}`)).toBe(before)
  await vi.waitFor(async () => expect(await servedNames()).toContain('DNS:api.example'), soon)
  await vi.waitFor(async () => expect(await run('quorate upgrade plan')).toContain('All nodes are up to date'), soon)
  await run(`${kubectl} wait --for=condition=Ready node/cp-1 --timeout=120s`)

  await apply(withFlag('event-ttl', '2h'))
  expect(await servedNames()).toMatch(/^(?!.*api\.example).*DNS:new\.example/s)
  expect(await run(`cat ${manifest}`)).toMatch(/--event-ttl=2h.*--encryption-provider-config=/s)
})

it.skipIf(why !== undefined)(
  `applies the changed file of init, and keeps edits of kubelets and addons (skipped: ${why ?? 'no'})`,
  async () => {
    const on = await blankHostsOf(clusterForTest('file'), '--control-planes=1', '--workers=1')
    const run = (script: string) => on('cp-1', script)
    const kubeadm = 'kubeadm.k8s.io/v1beta4'
    const writeFile = (maxPods: number, metricsPort: number, backend = 'vxlan') =>
      run(
        write(
          '/root/init.yaml',
          { apiVersion: kubeadm, kind: 'InitConfiguration', nodeRegistration: { kubeletExtraArgs: [{ name: 'v', value: '1' }] } },
          { apiVersion: kubeadm, kind: 'ClusterConfiguration', networking: { podSubnet: '10.244.0.0/16' } },
          { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', maxPods },
          {
            apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
            kind: 'KubeProxyConfiguration',
            metricsBindAddress: `127.0.0.1:${metricsPort}`,
          },
          { apiVersion: 'quorate.dev/v1alpha1', kind: 'NetworkConfiguration', backend },
        ),
      )
    const kubeletFile = '/var/lib/kubelet/config.yaml'
    const get = (object: string, path: string) => run(`${kubectl} -n kube-system get ${object} -o 'jsonpath={${path}}'`)
    await writeFile(50, 19249)
    await run('mkdir /root/patches')
    await run(write('/root/patches/kubeletconfiguration.json', { podPidsLimit: 1000 }))
    for (const target of ['corednsdeployment', 'kubeproxydaemonset'])
      await run(write(`/root/patches/${target}.json`, { spec: { minReadySeconds: 1 } }))
    await run('quorate init --config /root/init.yaml --patches /root/patches')
    await on('worker-1', (await run('quorate token create --print-join-command')).trim())
    // Without its record, the worker is like a node of 0.6.0.
    await on('worker-1', `rm -r /var/lib/quorate/applied && echo 'containerLogMaxFiles: 3' >> ${kubeletFile}`)
    await run(`${kubectl} -n kube-system scale deployment/coredns --replicas=1`)
    await run(`${kubectl} -n kube-system get configmap coredns -o yaml | sed 's/cache 30/cache 20/' | ${kubectl} replace -f -`)

    expect(await run('quorate upgrade diff --config /root/init.yaml 2>&1')).toMatch(/^(\[upgrade\/config\] Keeping the edits .*\n?){3}$/)
    const apply = () => run('quorate upgrade apply --yes --config /root/init.yaml')
    await writeFile(70, 19250, 'host-gw')
    await expect(apply()).rejects.toThrow('backend cannot change from vxlan to host-gw')
    expect(await get('configmap/kubelet-config', '.data.kubelet')).toContain('maxPods: 50')

    await writeFile(70, 19250)
    await run(`${kubectl} wait --for=condition=Ready node/cp-1 --timeout=120s`)
    expect(await apply()).toContain('control plane nodes first: worker-1')
    expect(await run('quorate upgrade plan')).toContain('still need the changed configuration: worker-1')
    expect(await on('worker-1', 'quorate upgrade node')).toContain(`Keeping the edits of "${kubeletFile}": containerLogMaxFiles\n`)

    expect(await run('quorate upgrade plan')).toContain('All nodes are up to date')
    await vi.waitFor(async () => expect(await get('nodes', '.items[*].status.capacity.pods')).toBe('70 70'), soon)
    await vi.waitFor(() => on('worker-1', 'curl -fsS http://127.0.0.1:19250/metrics'), soon)
    expect(await run(`cat ${kubeletFile}`)).toContain('podPidsLimit: 1000')
    expect(await on('worker-1', `cat ${kubeletFile}`)).toContain('containerLogMaxFiles: 3')
    expect(await get('deployment/coredns daemonset/kube-proxy', '.items[*].spec.minReadySeconds')).toBe('1 1')
    expect(await get('deployment/coredns', '.spec.replicas')).toBe('1')
    expect(await get('configmap/coredns', '.data.Corefile')).toContain('cache 20')
  },
)

it.skipIf(why !== undefined)(`grows from one control plane node to three, and loses the first (skipped: ${why ?? 'no'})`, async () => {
  const lab = clusterForTest('grow')
  const on = await hostsOf(lab, '--control-planes=3', '--workers=1')
  const joinCommand = async (flags = '') => (await on('cp-1', `quorate token create --print-join-command ${flags}`)).trim()
  const withKey = '--certificate-key $(quorate init phase upload-certs --upload-certs | tail -n 1)'
  await on('worker-1', await joinCommand())
  await expect(on('cp-2', await joinCommand(withKey))).rejects.toThrow('Growing to three control plane nodes')

  await on('cp-1', write('endpoint.yaml', { apiVersion: 'quorate.dev/v1alpha1', kind: 'EndpointConfiguration', virtualIP: '10.89.0.5' }))
  expect(await on('cp-1', 'quorate upgrade apply --yes --config endpoint.yaml')).toContain('control plane nodes first: worker-1')
  expect(await on('cp-1', 'quorate upgrade plan')).toContain('still need the changed configuration: worker-1')
  await on('worker-1', 'quorate upgrade node')
  const join = await joinCommand(withKey)
  expect(join).toContain('10.89.0.5:6443')
  for (const node of ['cp-2', 'cp-3']) await on(node, join)
  expect(await on('cp-2', 'quorate upgrade plan')).toContain('All nodes are up to date')
  for (const name of ['kube-proxy', 'quorate-network'])
    await on('cp-2', `kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system rollout status daemonset/${name} --timeout=120s`)
  expect(await on('worker-1', 'ss -Htn state established dst 10.89.0.11:6443')).toBe('')

  await lab.quorate('kill', 'cp-1')

  const get = (args: string) => on('cp-2', `${kubectl} get ${args}`)
  await vi.waitFor(() => on('cp-2', `${kubectl} create service clusterip after --tcp=80 --clusterip=10.96.7.7`), soon)
  await vi.waitFor(async () => expect(await on('worker-1', 'nft list ruleset')).toContain('10.96.7.7'), soon)
  const renewed = () => get('lease -n kube-node-lease worker-1 -o jsonpath={.spec.renewTime}')
  const earlier = await renewed()
  await vi.waitFor(async () => expect(await renewed()).not.toBe(earlier), soon)
  expect(await get('configmap -n kube-public cluster-info -o yaml')).toContain('https://10.89.0.5:6443')
})
