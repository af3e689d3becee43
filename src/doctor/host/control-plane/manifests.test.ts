import { execFileSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { kubernetesVersion } from '../../../api/version.js'
import { diagnoseHosts, fakeHost } from '../../testdata/fake-view.js'
import { kubeletSettings } from '../worker/kubelet-settings.js'
import { type ComponentName, manifestPathOf } from './manifests.js'
import { apiServer, causesOn, changed, cluster, controlPlane, manager, manifestsOf, pki, scheduler, three } from './testdata/hosts.js'

const hasGnuSed = process.platform === 'linux'

describe.skipIf(!hasGnuSed)('one mistake gives one finding, and its command restores the manifest (needs GNU sed)', () => {
  test.each<[ComponentName, string | RegExp, string, RegExp, string?]>([
    [apiServer, 'metadata:', 'metadata;', /is not a valid YAML manifest.*line/],
    [apiServer, '    - --allow', '  - --allow', /is not a valid YAML manifest/],
    [apiServer, 'kind: Pod', 'kind: pod', /must contain a v1 Pod/],
    [apiServer, 'volumeMounts:', 'volumeMount:', /unknown field ".*volumeMount"/],
    [apiServer, '127.0.0.1:2379', '127.0.0.1:2380', /2380 is the port for etcd's peers/],
    [apiServer, '127.0.0.1:2379', '127.0.0.1:23000', /etcd listens on port 2379, not 23000/],
    [apiServer, 'https://127.0.0.1:2379', 'http://127.0.0.1:2379', /etcd uses https, not http/],
    [apiServer, '127.0.0.1:2379', 'etcd.example:2379', /no etcd member listens at/],
    [apiServer, 'etcd/ca.crt', 'ca.crt', /--etcd-cafile=\S+, which is the wrong CA/],
    [apiServer, 'apiserver.crt', 'api-server.crt', /--tls-cert-file=\S+, but that file does not exist/],
    [apiServer, ` path: ${pki}`, ' path: /etc/pki', /hostPath of volume k8s-certs to \/etc\/pki/],
    [apiServer, `mountPath: ${pki}`, 'mountPath: /pki', /mounts the volume k8s-certs at \/pki/],
    [apiServer, 'secure-port=6443', 'secure-port=6444', /--secure-port=6444, but the kubelet probes/],
    [apiServer, 'address=10.0.0.1', 'address=10.0.0.9', /not an address of cp-1/],
    [apiServer, '--authorization-mode', '--authorization-modus', /unknown flag --authorization-modus/],
    [apiServer, 'Node,RBAC', 'Node', /ignores all roles/],
    [
      apiServer,
      'Node,RBAC',
      'Node,RABC',
      /--authorization-mode=Node,RABC, which kube-apiserver rejects/,
      'Error: authorization-mode "RABC" is not a valid mode',
    ],
    [
      apiServer,
      '=NodeRestriction',
      '=NodeRestrictions',
      /--enable-admission-plugins=/,
      'Error: enable-admission-plugins plugin "NodeRestrictions" is unknown',
    ],
    [apiServer, '    - --secure', '    - --anonymous-auth=false\n    - --secure', /rejects the kubelet's probes with 401/],
    [apiServer, 'cpu: 250m', 'cpu: 2500m', /requests 2500m of cpu, but cp-1 has only 2/],
    [scheduler, '- kube-scheduler', '- kube-schedulerrrr', /runs the command kube-schedulerrrr/],
    [scheduler, kubernetesVersion, 'v1.63.0', /uses the image \S+v1.63.0 instead of/],
    [scheduler, 'elect=true', 'elect=yes', /not a valid bool/],
    [scheduler, '      name: kubeconfig', '      name: config', /mounts the volume config/],
    [scheduler, 'port: probe-port', 'port: 10251', /port of its livenessProbe to 10251/],
    [scheduler, '/livez', '/alive', /path of its livenessProbe/],
    [manager, 'tokencleaner', 'tokencleaner,-deployment', /turns off deployment-controller/],
    [manager, '    - --leader', '    - --fast\n    - --leader', /unknown flag --fast/],
    ['etcd', 'data-dir=/var/lib/etcd', 'data-dir=/var/lib/etcd2', /the volume etcd-data is mounted at \/var\/lib\/etcd/],
    ['etcd', ' path: /var/lib/etcd', ' path: /mnt/etcd', /the member's data is in \/var\/lib\/etcd/],
    ['etcd', '127.0.0.1:2379', '127.0.0.1:2399', /--listen-client-urls=\S+, but its clients connect to/],
    ['etcd', '--snapshot-count', '--snapshot-cuont', /unknown flag/, 'flag provided but not defined: -snapshot-cuont'],
  ])('%s: %s becomes %s', async (component, from, to, cause, log) => {
    const files = changed(1, component, from, to)
    const causes = await causesOn(controlPlane(1, { down: component, log, files }))
    expect(causes.map((each) => each.cause)).toEqual([expect.stringMatching(cause)])
    const file = manifestPathOf(component)
    const filter = causes[0]?.commands[0]?.replace(/^cp .* && sed -i/, 'sed').replace(` ${file}`, '') ?? 'false'
    const repaired = execFileSync('sh', ['-c', filter], { input: files[file], encoding: 'utf8' })
    // A probe may name its port or give its number.
    expect(repaired.replace('port: 10259', 'port: probe-port')).toBe(manifestsOf(1)[file])
  })
})

test('a missing manifest is found where it was moved to', async () => {
  const file = manifestPathOf(scheduler)
  const files = { [file]: undefined, '/home/ops/scheduler.yml': manifestsOf(1)[file] }
  expect(await causesOn(controlPlane(1, { down: scheduler, files }))).toMatchObject([{ commands: [`mv /home/ops/scheduler.yml ${file}`] }])
})

test('a copy of a manifest is a failure if it differs, and otherwise a risk', async () => {
  const file = manifestPathOf(scheduler)
  const text = manifestsOf(1)[file] ?? ''
  const withCopy = async (copy: string) =>
    (await causesOn(controlPlane(1, { files: { [`${file}~`]: copy } }))).map(({ isRisk = false }) => isRisk)
  expect(await withCopy(text)).toEqual([true])
  expect(await withCopy(text.replace('100m', '200m'))).toEqual([false])
})

test('a flag that differs between nodes is a failure only if it breaks something', async () => {
  const differing = (from: string, to: string) => causesOn(...cluster({ files: changed(3, apiServer, from, to) }))
  const [issuer, ...others] = await differing('cluster.local', 'example')
  expect([issuer?.cause, issuer?.isRisk, others]).toEqual([expect.stringMatching(/on cp-3 sets --service-account-issuer/), undefined, []])
  expect(await differing('NodeRestriction', 'NodeRestriction,AlwaysPullImages')).toMatchObject([{ isRisk: true }])
  expect(await differing('Node,RBAC', 'RBAC,Node')).toEqual([])
})

test('one mistake on several nodes is one finding', async () => {
  const hosts = [1, 2, 3].map((number) =>
    controlPlane(number, { members: three, down: scheduler, files: changed(number, scheduler, 'elect=true', 'elect=yes') }),
  )
  const causes = await causesOn(...hosts)
  expect(causes.map(({ cause, commands }) => [cause, commands.length])).toEqual([[expect.stringContaining('on cp-1, cp-2, cp-3 sets'), 3]])
})

test('a value that is not a path is not reported as a missing file', async () => {
  const files = changed(1, apiServer, '    - --secure', '    - --runtime-config=api/all=true\n    - --secure')
  expect((await causesOn(controlPlane(1, { down: apiServer, files }))).map(({ check }) => check)).toEqual(['components'])
})

test('a wrong staticPodPath is found on a node that is only a directory', async () => {
  const causesWith = async (path: string) => {
    const config = `kind: KubeletConfiguration\nstaticPodPath: ${path}\n`
    const host = fakeHost('cp-1', { files: { ...manifestsOf(1), '/var/lib/kubelet/config.yaml': config } })
    return (await diagnoseHosts([kubeletSettings], [{ ...host, view: { ...host.view, canRun: false } }], { cluster: 'dev' })).causes
  }
  expect(await causesWith('/etc/kubernetes/manifests')).toEqual([])
  expect(await causesWith('/etc/manifests')).toMatchObject([
    {
      commands: [
        expect.stringContaining('staticPodPath: /etc/kubernetes/manifests'),
        'quorate stop cp-1 -c dev',
        'quorate start cp-1 -c dev',
      ],
    },
  ])
})
