/** `quorate save` and `up --restore` for labs in Docker. Each copy starts in another home, while the original runs. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { createWriteStream, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { spawn } from '../../../src/base/node/child-process.js'
import { demoImage } from '../../../src/manifests/images.js'
import { reissue } from '../../../src/pki/reissue.js'
import { clusterIn, command, type TestCluster } from '../../support/cluster.js'
import { clusterForTest } from '../../support/cluster-for-test.js'
import { soon } from '../../support/engine/as-user.js'
import { baseImage } from '../../support/engine/base-image.js'
import { startEngine, type TestEngine, whyNoEngine } from '../../support/engine/engine.js'
import { must } from '../../support/programs.js'
import { toleratesOneNode } from '../../support/tolerance.js'
import { upstreamEnvironment } from '../../upstream/distribution/releases.js'

const why = whyNoEngine('docker')
const timeout = 1_200_000
const compact = ['--driver=docker', '--control-plane=compact']

const onNode = (lab: TestCluster, script: string, node = 'cp-1') => lab.quorate('ssh', node, '-c', lab.name, '--', 'sh', '-ec', script)
const fileOf = (lab: TestCluster) => join(lab.home, 'saved.tar.gz')
const save = (lab: TestCluster) => lab.quorate('save', lab.name, fileOf(lab))

async function restored(name: string, from: TestCluster, ...flags: string[]): Promise<TestCluster> {
  const copy = clusterForTest(name)
  await copy.quorate('up', name, `--restore=${fileOf(from)}`, ...flags)
  return copy
}

const layeredImage = 'localhost/layered:1'

/** The webhook's pod is Ready ten seconds before it listens. */
const workloads = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
        - {name: db, image: ${demoImage}, command: [httpd, -f, -h, /data], volumeMounts: [{name: data, mountPath: /data}]}
        - {name: layered, image: ${layeredImage}, command: [sleep, infinity]}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
---
{apiVersion: v1, kind: Service, metadata: {name: db}, spec: {type: LoadBalancer, selector: {app: db}, ports: [{port: 8080, targetPort: 80}]}}
---
apiVersion: v1
kind: Pod
metadata: {name: hook, labels: {app: hook}}
spec:
  containers:
    - name: hook
      image: ${layeredImage}
      command: [sh, -c, 'sleep 10; exec chroot /host openssl s_server -www -cert /etc/kubernetes/pki/ca.crt -key /etc/kubernetes/pki/ca.key']
      volumeMounts: [{name: host, mountPath: /host}]
  volumes: [{name: host, hostPath: {path: /}}]
---
{apiVersion: v1, kind: Service, metadata: {name: hook}, spec: {clusterIP: 10.96.7.7, selector: {app: hook}, ports: [{port: 443, targetPort: 4433}]}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: hook}
webhooks: [{name: hook.example.com, admissionReviewVersions: [v1], sideEffects: None, clientConfig: {service: {namespace: default, name: hook}}}]
`

const callHook = 'curl -sk --max-time 2 -o /dev/null https://10.96.7.7/'

describe.skipIf(why !== undefined)(`a saved lab (skipped: ${why ?? 'no'})`, { timeout }, () => {
  let engine: TestEngine
  beforeAll(async () => {
    engine = await startEngine('docker')
    Object.assign(process.env, engine.env, { DOCKER_CONTEXT: '' })
  }, timeout)
  afterAll(() => engine?.close(), timeout)

  describe('with one node', () => {
    let lab: TestCluster
    const stoppedProcesses = async () => (await onNode(lab, 'ps -e -o stat= | grep -c ^T || true')).trim()
    const pageOf = async (cluster: TestCluster) => {
      const address = await cluster.kubectl('get', 'service/db', '--output=jsonpath={.status.loadBalancer.ingress[0].ip}')
      return (await fetch(`http://${address}:8080/note`, { signal: AbortSignal.timeout(30_000) })).text()
    }

    beforeAll(async () => {
      lab = clusterIn(mkdtempSync(join(tmpdir(), 'quorate-save-')), 'dev')
      await lab.quorate('up', 'dev', ...compact, '--control-planes=1', '--workers=0')
      const dockerfile = `FROM ${baseImage}\nRUN mkdir /dir && touch /dir/old /gone\nRUN rm -r /dir /gone && mkdir /dir && touch /dir/new`
      await engine.run(['build', `--tag=${layeredImage}`, '-'], { input: dockerfile })
      await lab.quorate('load', layeredImage)
      await lab.kubectlWith(workloads, 'create', '--filename=-')
      await vi.waitFor(() => lab.kubectl('exec', 'db-0', '--', 'sh', '-c', 'echo saved > /data/note; chown 999 /data/note'), soon)
      await vi.waitFor(() => onNode(lab, callHook), soon)
    }, timeout)
    afterAll(() => lab?.remove(), timeout)

    it('starts twice, with its claim, its images and a webhook that listens', async () => {
      await save(lab)
      const copies = [await restored('first', lab), await restored('second', lab)]
      await onNode(copies[1], callHook)
      for (const copy of copies) {
        expect(await copy.kubectl('exec', 'db-0', '--', 'stat', '-c', '%u', '/data/note')).toBe('999\n')
        expect(await copy.kubectl('exec', 'db-0', '-c', 'layered', '--', 'sh', '-c', 'ls /dir /gone 2> /dev/null; true')).toBe(
          '/dir:\nnew\n',
        )
        await copy.kubectl('exec', 'db-0', '--', 'sh', '-c', `echo ${copy.name} >> /data/note`)
      }
      // The base layer's archive is not in the file, and this needs it again.
      await onNode(copies[0], `ctr -n k8s.io images check | grep -F ${layeredImage} | grep -qw incomplete`)
      await copies[0].quorate('load', layeredImage, '-c', 'first')
      await onNode(copies[0], `ctr -n k8s.io images export /dev/null ${layeredImage}`)
      const pages = () => Promise.all([lab, ...copies].map(pageOf))
      await expect.poll(pages, soon).toEqual(['saved\n', 'saved\nfirst\n', 'saved\nsecond\n'])
      expect(await lab.kubectl('get', 'pod/db-0', '--output=jsonpath={..restartCount}')).toBe('0 0')
    })

    it('runs nothing of an unfinished file, and leaves nothing behind if that is damaged', async () => {
      await save(lab)
      const copy = clusterForTest('damaged')
      const pipe = join(copy.home, 'pipe')
      await must('mkfifo', [pipe])
      const restoring = copy.tryQuorate('up', 'damaged', `--restore=${pipe}`)
      const archive = gunzipSync(readFileSync(fileOf(lab)))
      const checksumAt = archive.lastIndexOf('checksum\0')
      const input = createWriteStream(pipe)
      input.write(archive.subarray(0, checksumAt))

      const inNode = (script: string) => engine.run(['exec', 'quorate-damaged-cp-1', 'sh', '-ec', script])
      await vi.waitFor(() => inNode('test -p /run/quorate-lab-hold; test -e /var/quorate-root/saved'), soon)
      expect(await inNode('cat /proc/1/comm; ls /etc/kubernetes/admin.conf 2> /dev/null || true')).toBe('bash\n')
      input.end(archive.fill('x', checksumAt + 512, checksumAt + 513).subarray(checksumAt))

      expect((await restoring).stderr).toContain('its checksum is wrong')
      for (const listing of ['ps --all', 'volume ls', 'network ls']) expect(await engine.run(listing.split(' '))).not.toContain('damaged')
    })

    it("leaves out the machine's credentials", async () => {
      const auth = '[host."https://a.example".header]\\nauthorization = "leaked-1"\\n'
      await onNode(lab, `mkdir -p /etc/containerd/certs.d/a; printf '${auth}' > /etc/containerd/certs.d/a/hosts.toml`)
      await onNode(lab, `echo '{"auths": {}, "note": "leaked-2"}' > /var/lib/kubelet/config.json; echo leaked-3 | systemd-cat`)
      expect(await save(lab)).toContain('Not saving the credentials in /var/lib/kubelet/config.json')
      expect(gunzipSync(readFileSync(fileOf(lab))).includes('leaked-')).toBe(false)
      const copy = await restored('copy', lab)
      expect(await onNode(copy, 'grep -rl "leaked-[1-3]" /etc /var/log /var/quorate-root /var/lib/kubelet/*.json || true')).toBe('')
      expect(await onNode(copy, 'cat /etc/containerd/certs.d/a/hosts.toml')).toContain('a.example')
    })

    it.each(['SIGINT', 'SIGKILL'] as const)('continues, and has no new file, after %s', async (signal) => {
      const directory = mkdtempSync(join(lab.home, 'out-'))
      const env = { ...process.env, QUORATE_HOME: lab.home }
      const saving = spawn(process.execPath, [command, 'save', 'dev', join(directory, 'file')], { env, stdio: 'ignore' })
      await vi.waitUntil(() => readdirSync(directory).length > 0, { timeout: 60_000, interval: 10 })
      saving.kill('SIGSTOP')
      expect(await stoppedProcesses()).not.toBe('0')
      saving.kill(signal)
      saving.kill('SIGCONT')
      await once(saving, 'exit')
      await expect.poll(stoppedProcesses, soon).toBe('0')
      await expect.poll(() => engine.run(['ps', '--all', '--quiet', '--filter=volume=/mnt']), soon).toBe('')
      expect(readdirSync(directory)).toEqual(signal === 'SIGINT' ? [] : [expect.stringMatching(/^\.file\.\d+\.new$/)])
    })

    it('continues, and has no new file, after the disk fills', async () => {
      const directory = join(lab.home, 'small')
      mkdirSync(directory)
      await must('mount', ['-t', 'tmpfs', '-o', 'size=2m', 'tmpfs', directory])
      onTestFinished(async () => void (await must('umount', [directory])))
      await expect(lab.quorate('save', 'dev', join(directory, 'file'))).rejects.toThrow(/cannot write .*no space left/)
      expect([await stoppedProcesses(), readdirSync(directory)]).toEqual(['0', []])
    })

    it('waits for the workloads of a lab that was stopped, which stays stopped', async () => {
      await lab.quorate('down')
      await save(lab)
      expect(await lab.quorate('list')).toContain('Down')
      await onNode(await restored('copy', lab), callHook)
      await lab.quorate('up', 'dev')
    })

    it('starts after all its certificates have expired', async () => {
      const expiryMs = Date.now() + 60_000
      const root = join(lab.home, 'etc')
      await engine.run(['cp', 'quorate-dev-cp-1:/etc/kubernetes', root])
      await engine.run(['cp', 'quorate-dev-cp-1:/var/lib/kubelet/pki', join(root, 'kubelet')])
      expireAt(root, expiryMs)
      await engine.run(['cp', `${join(root, 'kubelet')}/.`, 'quorate-dev-cp-1:/var/lib/kubelet/pki'])
      rmSync(join(root, 'kubelet'), { recursive: true })
      await engine.run(['cp', `${root}/.`, 'quorate-dev-cp-1:/etc/kubernetes'])
      await save(lab)
      await vi.waitUntil(() => Date.now() > expiryMs, soon)

      const copy = clusterForTest('aged')
      expect(await copy.quorate('up', 'aged', `--restore=${fileOf(lab)}`)).toMatch(/Renewed \d\d expired/)
      expect(await copy.kubectl('exec', 'db-0', '--', 'cat', '/data/note')).toBe('saved\n')
    })
  })

  it('has every write that three control plane nodes had acknowledged, and then survives the loss of one', async () => {
    const lab = clusterForTest('ha')
    await lab.quorate('up', 'ha', '--driver=docker', '--workers=0')
    const acknowledged: string[] = []
    const done = new AbortController()
    const writing = (async () => {
      for (let at = 0; at < 5_000 && !done.signal.aborted; at++)
        if ((await lab.tryKubectl(['create', 'configmap', `write-${at}`])).code === 0) acknowledged.push(`configmap/write-${at}`)
    })()
    await vi.waitUntil(() => acknowledged.length >= 20, soon)
    const before = [...acknowledged]
    await save(lab).finally(() => done.abort())
    await writing
    expect(acknowledged.length).toBeGreaterThan(before.length)

    const copy = await restored('copy', lab)
    await copy.quorate('kill', 'cp-1', '-c', 'copy')
    await vi.waitFor(() => copy.kubectl('label', 'namespace/default', 'copy=yes', '--overwrite', '--request-timeout=5s'), soon)
    expect((await copy.kubectl('get', 'configmaps', '--output=name')).split('\n')).toEqual(expect.arrayContaining(before))
    expect(await lab.kubectl('get', 'namespaces', '--selector=copy', '--output=name')).toBe('')
    await expect
      .poll(async () => JSON.parse((await lab.tryQuorate('status', 'ha', '-o', 'json')).stdout).tolerance, soon)
      .toMatchObject(toleratesOneNode)
  })

  it('comes back broken, with its mounts only if the user trusts it', async () => {
    const lab = clusterForTest('broken')
    const mounted = join(lab.home, 'mounted')
    mkdirSync(mounted)
    writeFileSync(join(mounted, 'note'), 'earlier')
    const workers = Array(4).fill({ role: 'worker' })
    const nodes = [{ role: 'control-plane', extraMounts: [{ hostPath: mounted, containerPath: '/var/mounted' }] }, ...workers]
    writeFileSync(join(lab.home, 'kind.json'), JSON.stringify({ apiVersion: 'kind.x-k8s.io/v1alpha4', kind: 'Cluster', nodes }))
    await lab.quorate('up', 'broken', ...compact, `--config=${join(lab.home, 'kind.json')}`)
    // A new node copies its root after half a minute.
    await vi.waitFor(() => onNode(lab, 'test /var/quorate-root/saved -nt /etc/kubernetes/kubelet.conf', 'worker-4'), soon)
    for (const fault of ['stop kubelet/worker-1', 'stop worker-2', 'partition worker-3', 'pause worker-4'])
      await lab.quorate(...fault.split(' '))
    expect(await save(lab)).toContain(`Not saving ${mounted}`)
    const faultsOf = async (cluster: TestCluster) => {
      const { nodes } = JSON.parse((await cluster.tryQuorate('status', cluster.name, '-o', 'json')).stdout)
      const kubelet = await onNode(cluster, 'systemctl is-active kubelet || true', 'worker-1')
      return [kubelet, nodes.map(({ name, machine, paused, partition }) => ({ name, machine, paused, partition }))]
    }
    const faults = await faultsOf(lab)
    expect(faults).toMatchObject(['inactive\n', [{}, {}, { machine: 'off' }, { partition: 1 }, { paused: true }]])
    writeFileSync(join(mounted, 'note'), 'later')

    await expect(restored('untrusted', lab)).rejects.toThrow(`mount ${mounted} at /var/mounted on cp-1`)
    const copy = await restored('copy', lab, '--trust')

    expect(await faultsOf(copy)).toEqual(faults)
    expect(await onNode(copy, 'cat /var/mounted/note; unshare --mount sh -c "umount /var/mounted; ls /var/mounted"')).toBe('later')
    await copy.quorate('heal', '-c', 'copy')
    await copy.quorate('start', 'kubelet/worker-1', '-c', 'copy')
    await copy.quorate('up', 'copy')
  })

  it("from kind's command serves the rest of its script, and stays out of the original's claims", async () => {
    const lab = clusterForTest('shop')
    const nodes = [
      { role: 'control-plane', extraMounts: [{ hostPath: join(lab.home, 'claims'), containerPath: '/var/local-path-provisioner' }] },
    ]
    writeFileSync(join(lab.home, 'kind.json'), JSON.stringify({ apiVersion: 'kind.x-k8s.io/v1alpha4', kind: 'Cluster', nodes }))
    const env = { ...process.env, QUORATE_HOME: lab.home, KUBECONFIG: lab.kubeconfig, QUORATE_KIND_CONTROL_PLANE: 'compact' }
    const create = ['kind', 'create', 'cluster', '--name=shop', '--driver=docker', '--wait=5m', `--config=${join(lab.home, 'kind.json')}`]
    await must(process.execPath, [command, ...create], { env, timeoutMs: timeout })
    await engine.run(['run', '--detach', '--name=depot', '--network=kind', baseImage, 'sleep', 'infinity'])
    onTestFinished(async () => void (await engine.run(['rm', '--force', 'depot'])))
    const expectKind = async (cluster: TestCluster) => {
      const container = `${cluster.name}-control-plane`
      expect(await cluster.quorate('kind', 'get', 'nodes', `--name=${cluster.name}`)).toBe(`${container}\n`)
      expect(await engine.run(['exec', container, 'getent', 'hosts', 'depot'])).toContain('depot')
      for (const context of ['kind', 'quorate'])
        await cluster.kubectl(`--context=${context}-${cluster.name}`, 'get', 'node/shop-control-plane')
    }
    expect(await save(lab)).toContain('but not copy it')
    await expect(restored('copy', lab, '--trust')).rejects.toThrow('its claims are in the mounted')

    await lab.quorate('kind', 'delete', 'cluster', '--name=shop')
    await lab.quorate('up', 'shop', `--restore=${fileOf(lab)}`, '--trust')
    await expectKind(lab)

    // The directory has no claims yet, so another name can take it.
    await lab.quorate('kind', 'delete', 'cluster', '--name=shop')
    await expectKind(await restored('renamed', lab, '--trust'))
  })

  it('of the upstream distribution starts without its binaries', async () => {
    const lab = clusterForTest('upstream')
    // This is the last release that also runs on cgroup v1.
    const env = { ...upstreamEnvironment('1.34'), QUORATE_HOME: lab.home, KUBECONFIG: lab.kubeconfig }
    await must(process.execPath, [command, 'up', 'upstream', '--driver=docker', '--control-planes=1', '--workers=0'], {
      env,
      timeoutMs: timeout,
    })
    await lab.kubectl('create', 'deployment', 'web', `--image=${demoImage}`, '--port=80')
    await lab.kubectl('expose', 'deployment', 'web', '--type=LoadBalancer')
    await lab.kubectl('rollout', 'status', 'deployment/web')
    await save(lab)

    const copy = await restored('copy', lab)

    expect(await copy.kubectl('exec', 'deployment/web', '--', 'timeout', '5', 'wget', '-qO-', 'web.default')).toContain('web-')
    const addressOf = (cluster: TestCluster) => cluster.kubectl('get', 'service/web', '--output=jsonpath={..ingress[0].ip}')
    expect(await addressOf(copy)).not.toBe(await addressOf(lab))
    await copy.quorate('up', 'copy')
  })
})

/** Signs all certificates in and under a copy of /etc/kubernetes again, as if that had happened a year before they expire. */
function expireAt(root: string, expiryMs: number): void {
  const read = (path: string) => readFileSync(join(root, path), 'utf8')
  const cas = ['ca', 'front-proxy-ca', 'etcd/ca'].map((name) => ({ cert: read(`pki/${name}.crt`), key: read(`pki/${name}.key`) }))
  const aged = (text: string) =>
    text.replace(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/, (pem) => {
      const certificate = new X509Certificate(pem)
      const ca = cas.find(({ cert }) => certificate.verify(new X509Certificate(cert).publicKey))
      return ca && !certificate.ca ? reissue(certificate, ca, expiryMs - 365 * 24 * 3_600_000).trim() : pem
    })
  for (const entry of readdirSync(root, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    if (!entry.isFile()) continue
    const text = aged(readFileSync(path, 'utf8')).replace(/(?<=client-certificate-data: )\S+/, (data) => btoa(aged(atob(data))))
    writeFileSync(path, text)
  }
}
