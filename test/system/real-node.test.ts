/** Tests a node with real containers through kubectl, including pod status and restarts of the node's components. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { dnsManifests } from '../../src/dns/manifests.js'
import { FakeDevicePlugin } from '../../src/kubelet/devices/testdata/device-plugin.js'
import { type ControlPlane, packageDir, startControlPlane, startKubelet } from '../support/hosts/control-plane.js'
import type { Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'
import { busyboxImage } from '../support/hosts/images.js'
import type { Service } from '../support/hosts/service.js'

vi.setConfig({ testTimeout: 60_000 })
const why = missingForHosts('kubectl')
const soon = { timeout: 30_000, interval: 250 }
const image = 'docker.io/library/busybox:1.36'

interface Options {
  readonly restartPolicy?: string
  readonly container?: object
  readonly spec?: object
}

function pod(name: string, script: string, { restartPolicy = 'Always', container = {}, spec = {} }: Options = {}): string {
  const main = { name: 'main', image, command: ['sh', '-c', script], ...container }
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { restartPolicy, automountServiceAccountToken: false, terminationGracePeriodSeconds: 2, containers: [main], ...spec },
  })
}

describe.skipIf(why !== undefined)(`a real node (skipped: ${why ?? 'no'})`, () => {
  let fabric: Fabric
  let host: Host
  let cluster: ControlPlane
  let kubelet: Service
  const kubectl = (...args: string[]) => cluster.kubectl(args)
  const create = (manifest: string) => cluster.kubectl(['create', '-f', '-'], manifest)
  const field = (name: string, path: string) => kubectl('get', 'pod', name, '-o', `jsonpath={${path}}`)
  const ready = (name: string) => kubectl('wait', `pod/${name}`, '--for=condition=Ready', '--timeout=30s')
  const status = (name: string) => field(name, '.status.containerStatuses[0]')
  const events = (name: string) =>
    kubectl('get', 'events', `--field-selector=involvedObject.name=${name}`, '-o', 'jsonpath={.items[*].message}')

  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir] })
    host = await fabric.addHost('one', { bridgeCni: '10.244.0.0/24' })
    await host.importImages(busyboxImage(image))
    cluster = await startControlPlane(host, { nodes: ['one'] })
    kubelet = await startKubelet(cluster, host)
    await kubectl('wait', 'node/one', '--for=condition=Ready', '--timeout=30s')
    await vi.waitFor(() => kubectl('get', 'serviceaccount', 'default'), soon)
    const serve = 'mkdir /www; echo hello > /www/index.html; echo begun; httpd -f -p 8080 -h /www & while :; do sleep 0.2; done'
    const probe = { httpGet: { path: '/index.html', port: 8080 }, periodSeconds: 1 }
    const more = {
      readinessProbe: probe,
      livenessProbe: { exec: { command: ['test', '!', '-e', '/tmp/sick'] }, periodSeconds: 1, failureThreshold: 1 },
    }
    await create(pod('web', `trap "exit 0" TERM; ${serve}`, { container: more }))
    await ready('web')
  }, 120_000)
  afterAll(() => fabric?.close())

  it('runs commands with their input, output, terminal and exit code', async () => {
    expect(await kubectl('exec', 'web', '--', 'cat', '/www/index.html')).toBe('hello\n')
    const counted = await cluster.tryKubectl(['exec', '-i', 'web', '--', 'wc', '-c'], { stdin: 'x'.repeat(100_000) })
    expect(counted).toMatchObject({ code: 0, stdout: '100000\n' })
    expect((await cluster.tryKubectl(['exec', 'web', '--', 'sh', '-c', 'echo bad >&2; exit 7'])).code).toBe(7)
    const config = '--kubeconfig=/etc/kubernetes/admin.conf'
    const terminal = await host.exec(['script', '-qec', `kubectl ${config} exec -it web -- sh -c 'tty; exit 3'`, '/dev/null'])
    expect(terminal).toMatchObject({ code: 3 })
    expect(terminal.stdout).toContain('/dev/pts/')
  })

  it('copies files in and out, forwards ports, attaches', async () => {
    host.write('/tmp/in', 'from outside')
    await kubectl('cp', '/tmp/in', 'web:/tmp/in')
    await kubectl('cp', 'web:/tmp/in', '/tmp/out')
    expect(host.read('/tmp/out')).toBe('from outside')
    const forward = host.spawn(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', 'port-forward', 'pod/web', '18080:8080'])
    await vi.waitFor(async () => expect(await host.must(['busybox', 'wget', '-qO-', 'http://127.0.0.1:18080/'])).toBe('hello\n'), soon)
    forward.kill()
    await create(pod('echo', 'while read line; do echo got $line; done', { container: { stdin: true } }))
    await ready('echo')
    const attached = host.spawn(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', 'attach', '-i', 'echo', '-q'])
    let received = ''
    attached.stdout.on('data', (chunk: Buffer) => (received += chunk.toString()))
    attached.stdin.write('word\n')
    await vi.waitFor(() => expect(received).toBe('got word\n'), soon)
    attached.stdin.end()
  })

  it('keeps logs: followed, of the previous attempt, with exit codes, termination messages and OOMKilled', async () => {
    await create(pod('fails', 'echo attempt; echo why > /dev/termination-log; sleep 1; exit 3'))
    const memory = { resources: { limits: { memory: '24Mi' } } }
    await create(pod('hungry', 'tail /dev/zero', { restartPolicy: 'Never', container: memory }))
    await vi.waitFor(async () => expect(await status('fails')).toContain('"restartCount":1'), soon)
    expect(await kubectl('logs', 'fails', '--previous')).toBe('attempt\n')
    const last = JSON.parse(await field('fails', '.status.containerStatuses[0].lastState.terminated'))
    expect(last).toMatchObject({ exitCode: 3, reason: 'Error', message: 'why\n' })
    await vi.waitFor(async () => expect(await status('hungry')).toContain('OOMKilled'), soon)
    expect(await field('hungry', '.status.containerStatuses[0].state.terminated.exitCode')).toBe('137')
    await create(pod('talks', 'for i in 1 2 3; do echo line $i; sleep 0.5; done', { restartPolicy: 'Never' }))
    await ready('talks').catch(() => undefined)
    expect(await kubectl('logs', '-f', 'talks')).toBe('line 1\nline 2\nline 3\n')
  })

  it('serves Prometheus metrics for container usage, probes and kubelet operations', async () => {
    const page = (name: string) => kubectl('get', '--raw', `/api/v1/nodes/one/proxy/metrics${name}`)
    const id = (await field('web', '.status.containerStatuses[0].containerID')).replace('containerd://', '')
    const used = await page('/cadvisor')
    const valueOf = (name: string, labels: string) => Number(new RegExp(`^${name}\\{${labels}.*\\} (.+)$`, 'm').exec(used)?.[1])
    const main = `container="main",id="/kubepods/besteffort/pod[^/]+/${id}",image="${image}",name="${id}",namespace="default",pod="web"`
    for (const name of ['cpu_usage_seconds_total', 'memory_working_set_bytes', 'memory_rss', 'start_time_seconds'])
      expect(valueOf(`container_${name}`, main), name).toBeGreaterThan(0)
    // The network belongs to the pod, so only the sandbox has network metrics.
    const sandbox = 'container="",id="[^"]+",image="[^"]*pause[^"]*",name="[^"]+",namespace="default",pod="web",interface="eth0"'
    expect(valueOf('container_network_receive_bytes_total', sandbox)).toBeGreaterThan(0)
    expect(valueOf('container_network_receive_bytes_total', main)).toBeNaN()
    expect(valueOf('machine_memory_bytes', '')).toBeGreaterThan(0)
    expect(await page('/probes')).toMatch(
      /^prober_probe_total\{probe_type="Liveness",result="successful",container="main",pod="web",.*\} \d+$/m,
    )
    const done = await page('')
    for (const series of ['kubelet_node_name{node="one"} 1', 'kubelet_running_containers{container_state="running"}'])
      expect(done).toContain(series)
    expect(done).toMatch(/^kubelet_runtime_operations_total\{operation_type="start_container"\} [1-9]/m)
  })

  it('restarts a container that fails its liveness probe, and runs init, sidecar and ephemeral containers', async () => {
    const init = { name: 'first', image, command: ['sh', '-c', 'echo prepared'] }
    const sidecar = {
      name: 'beside',
      image,
      restartPolicy: 'Always',
      command: ['sh', '-c', 'trap "exit 0" TERM; while :; do sleep 0.2; done'],
    }
    await create(pod('staged', 'trap "exit 0" TERM; while :; do sleep 0.2; done', { spec: { initContainers: [init, sidecar] } }))
    await ready('staged')
    expect(await kubectl('logs', 'staged', '-c', 'first')).toBe('prepared\n')
    await kubectl('exec', 'web', '--', 'touch', '/tmp/sick')
    await vi.waitFor(async () => expect(await status('web')).toContain('"restartCount":1'), soon)
    await kubectl('debug', 'staged', `--image=${image}`, '--target=main', '-c', 'look', '--', 'sh', '-c', 'ps | grep -c sleep; sleep 60')
    await vi.waitFor(async () => expect(await kubectl('logs', 'staged', '-c', 'look')).toMatch(/^\d+\n$/), soon)
    await ready('web')
  })

  it('runs lifecycle hooks, enforces security contexts and rotates logs', async () => {
    const line = "dd if=/dev/zero bs=1M count=11 2>/dev/null | tr '\\0' a | fold -w 4000; echo last; sleep 1000"
    await create(pod('wordy', line))
    const securityContext = {
      runAsUser: 1000,
      readOnlyRootFilesystem: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    }
    const lifecycle = {
      postStart: { exec: { command: ['sh', '-c', 'echo begun > /tmp/hook'] } },
      preStop: { exec: { command: ['sh', '-c', 'echo ended > /kept/hook'] } },
    }
    const volumeMounts = [
      { name: 'tmp', mountPath: '/tmp' },
      { name: 'kept', mountPath: '/kept' },
    ]
    const volumes = [
      { name: 'tmp', emptyDir: {} },
      { name: 'kept', hostPath: { path: '/share' } },
    ]
    await host.must(['chmod', '777', '/share'])
    await create(
      pod('guarded', 'trap "exit 0" TERM; while :; do sleep 0.2; done', {
        container: { securityContext, lifecycle, volumeMounts },
        spec: { volumes, terminationGracePeriodSeconds: 20 },
      }),
    )
    await ready('guarded')
    const look = 'id -u; cat /tmp/hook; grep -E "^(CapEff|NoNewPrivs|Seccomp):" /proc/1/status; touch /x 2>&1 || true'
    expect(await kubectl('exec', 'guarded', '--', 'sh', '-c', look)).toMatch(
      /^1000\nbegun\nCapEff:\s0+\nNoNewPrivs:\s1\nSeccomp:\s2\n.*Read-only file system\n$/,
    )
    await create(pod('rooted', 'true', { container: { securityContext: { runAsNonRoot: true } } }))
    const waiting = () => field('rooted', '.status.containerStatuses[0].state.waiting')
    const rejection = expect.stringContaining('container has runAsNonRoot and image will run as root')
    await vi.waitFor(
      async () => expect(JSON.parse(await waiting())).toEqual({ reason: 'CreateContainerConfigError', message: rejection }),
      soon,
    )
    await kubectl('delete', 'pod', 'guarded')
    expect(
      host.read('/share/hook'),
      await kubectl('get', 'events', '--field-selector=involvedObject.name=guarded', '-o', 'jsonpath={.items[*].message}'),
    ).toBe('ended\n')
    const logs = () => host.must(['sh', '-c', 'ls /var/log/pods/default_wordy_*/main'])
    await vi.waitFor(async () => expect(await logs()).toMatch(/^0\.log\n0\.log\.\d{8}-\d{6}\n$/), soon)
    await kubectl('delete', 'pod', 'wordy', 'rooted', '--wait=false')
  })

  it("resizes a running container and its pod's cgroup", async () => {
    const resources = { requests: { cpu: '50m', memory: '32Mi' }, limits: { cpu: '100m', memory: '64Mi' } }
    await create(pod('sized', 'trap "exit 0" TERM; while :; do sleep 0.2; done', { container: { resources } }))
    await ready('sized')
    const limits = { cpu: '200m', memory: '128Mi' }
    const patch = JSON.stringify({ spec: { containers: [{ name: 'main', resources: { limits } }] } })
    await kubectl('patch', 'pod', 'sized', '--subresource=resize', '-p', patch)
    const given = async () => JSON.parse(await status('sized'))
    await vi.waitFor(async () => expect(await given()).toMatchObject({ restartCount: 0, resources: { limits } }), soon)
    const groups = await host.must([
      'sh',
      '-c',
      'find /sys/fs/cgroup -path "*kubepods/burstable/pod*" -name "memory.limit_in_bytes" -o -name memory.max | xargs cat',
    ])
    expect(groups.split('\n').filter((line) => line === String(128 * 2 ** 20))).toHaveLength(2)
    await kubectl('delete', 'pod', 'sized', '--wait=false')
  })

  it("allocates a device plugin's devices to containers, and reports their number on the node", async () => {
    const resource = 'example.com/fake'
    const plugin = new FakeDevicePlugin(host.path('/var/lib/kubelet/device-plugins'), resource, { one: true, two: false })
    await plugin.start()
    const counts = async () => JSON.parse(await kubectl('get', 'node', 'one', '-o', 'jsonpath={.status}'))
    await vi.waitFor(
      async () => expect(await counts()).toMatchObject({ capacity: { [resource]: '2' }, allocatable: { [resource]: '1' } }),
      soon,
    )
    const container = { resources: { limits: { [resource]: '1' } } }
    await create(pod('user', 'ls -l /dev/fake-one; echo $FAKE_DEVICES; sleep 1000', { container }))
    await ready('user')
    expect(await kubectl('logs', 'user')).toMatch(/^crw.* 1, +3 .*\/dev\/fake-one\none\n$/)
    await create(pod('second', 'true', { container }))
    await vi.waitFor(async () => expect(await field('second', '.status.conditions[0].message')).toContain(`Insufficient ${resource}`), soon)
    await kubectl('delete', 'pod', 'user', 'second', '--wait=false')
    await plugin.stop()
  })

  it("runs a Quorate component in its pod's network", async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'quorate-native-'))
    const command = ['etcd', `--data-dir=${dataDir}`, '--listen-client-urls=http://0.0.0.0:2379']
    const container = { image: 'quorate/etcd:latest', command, readinessProbe: { tcpSocket: { port: 2379 }, periodSeconds: 1 } }
    await create(pod('native', '', { container }))
    await ready('native').catch(async (error: Error) => {
      throw new Error(`${error.message} ${(await cluster.tryKubectl(['logs', 'native'])).stdout}`)
    })
    const ip = await field('native', '.status.podIP')
    expect(ip).toMatch(/^10\.244\.0\./)
    expect((await host.exec(['busybox', 'nc', '-w', '2', ip, '2379'], { stdin: '' })).code).toBe(0)
    expect((await host.exec(['busybox', 'nc', '-w', '2', host.ip, '2379'], { stdin: '' })).code).not.toBe(0)
    await kubectl('delete', 'pod', 'native')
    rmSync(dataDir, { recursive: true })
  })

  it('reports image errors', async () => {
    const spec = { imagePullSecrets: [{ name: 'nobodys' }] }
    await create(pod('absent', '', { container: { image: 'registry.invalid/none:1' }, spec }))
    await create(pod('never', '', { container: { image: 'registry.invalid/none:1', imagePullPolicy: 'Never' } }))
    await create(pod('misnamed', '', { container: { image: 'Not/Valid' } }))
    const reason = (name: string) => field(name, '.status.containerStatuses[0].state.waiting.reason')
    await vi.waitFor(async () => expect(await reason('absent')).toMatch(/ErrImagePull|ImagePullBackOff/), soon)
    await vi.waitFor(async () => expect(await reason('never')).toBe('ErrImageNeverPull'), soon)
    await vi.waitFor(async () => expect(await reason('misnamed')).toBe('InvalidImageName'), soon)
    const reported = await events('absent')
    expect(reported).toContain('Failed to pull image "registry.invalid/none:1": rpc error: code = ')
    expect(reported).toContain('Unable to retrieve some image pull secrets (nobodys); attempting to pull the image may not succeed.')
    await kubectl('delete', 'pod', 'absent', 'never', 'misnamed', 'fails', 'hungry', 'talks', 'echo', '--wait=false')
  })

  it('reports probe errors, and does not run a pod whose isolation it cannot provide', async () => {
    const readinessProbe = { httpGet: { port: 81 }, periodSeconds: 1 }
    await create(pod('deaf', 'sleep 1000', { container: { readinessProbe } }))
    await create(pod('apart', 'sleep 1000', { spec: { hostUsers: false } }))
    await create(pod('tuned', 'sleep 1000', { spec: { securityContext: { sysctls: [{ name: 'net.core.somaxconn', value: '1' }] } } }))
    await vi.waitFor(
      async () =>
        expect(await events('deaf')).toMatch(/Readiness probe failed: Get "http:\S+": dial tcp \S+:81: connect: connection refused/),
      soon,
    )
    await vi.waitFor(async () => expect(await events('apart')).toMatch(/can't set `spec.hostUsers: false`|Container started/), soon)
    await vi.waitFor(
      async () => expect(JSON.parse(await field('tuned', '.status'))).toMatchObject({ phase: 'Failed', reason: 'SysctlForbidden' }),
      soon,
    )
    await kubectl('delete', 'pod', 'deaf', 'apart', 'tuned', '--wait=false')
  })

  it('reports problems with a port, a manifest and the runtime, and recovers when they are fixed', async () => {
    const before = await status('web')
    await host.containerd.stop()
    await create(pod('early', 'sleep 1000'))
    const ready = async () => JSON.parse(await kubectl('get', 'node', 'one', '-o', 'jsonpath={.status.conditions[?(@.type=="Ready")]}'))
    // The node takes half a minute to become NotReady, so test the other errors in the meantime.
    const second = await host.exec(kubelet.options.argv)
    expect(second).toMatchObject({ code: 1, stderr: expect.stringMatching(/cannot listen on 0\.0\.0\.0:10250: .*address already in use/) })
    const manifests = '/etc/kubernetes/manifests'
    host.write(`${manifests}/broken.yaml`, 'apiVersion: v1\nkind: Pod\nmetadata: [')
    host.write(`${manifests}/fixed.yaml`, pod('fixed', 'sleep 1000', { container: { ports: [{ containerPort: 80, hostPort: 8081 }] } }))
    await vi.waitFor(() => expect(kubelet.log()).toMatch(/broken\.yaml/), soon)
    const unreached = 'transport: Error while dialing: dial unix /run/containerd/containerd.sock: connect: no such file or directory'
    await vi.waitFor(async () => expect(await events('early')).toMatch(`Failed to create pod sandbox: rpc error: code = Unavailable`), soon)
    expect(await events('early')).toContain(unreached)
    await vi.waitFor(async () => expect(await ready()).toMatchObject({ status: 'False', reason: 'KubeletNotReady' }), { timeout: 50_000 })
    expect((await ready()).message).toContain('container runtime is down')
    const reported = () => kubectl('get', 'events', '--field-selector=reason=NodeNotReady', '-o', 'jsonpath={.items[*].message}')
    await vi.waitFor(async () => expect(await reported()).toContain('Node one status is now: NodeNotReady'), soon)
    await host.containerd.start()
    await kubectl('wait', 'node/one', '--for=condition=Ready', '--timeout=30s')
    expect(JSON.parse(await status('web'))).toEqual(JSON.parse(before))
    await kubectl('wait', 'pod/fixed-one', 'pod/early', '--for=condition=Ready', '--timeout=60s')
    const taken = { container: { ports: [{ containerPort: 80, hostPort: 8081 }] } }
    await create(pod('unplaced', 'true', taken))
    await vi.waitFor(async () => expect(await field('unplaced', '.status.conditions[0].message')).toContain('free ports'), soon)
    await create(pod('placed', 'true', { ...taken, spec: { nodeName: 'one' } }))
    const rejection = { phase: 'Failed', reason: 'NodePorts', message: expect.stringContaining('Predicate NodePorts failed: ') }
    await vi.waitFor(async () => expect(JSON.parse(await field('placed', '.status'))).toMatchObject(rejection), soon)
    for (const name of ['broken', 'fixed']) await host.must(['rm', `${manifests}/${name}.yaml`])
    await kubectl('delete', 'pod', 'placed', 'unplaced', 'early', '--wait=false')
  }, 120_000)

  it('leaves containers alone when the kubelet and containerd are killed', async () => {
    const before = await status('web')
    await kubelet.kill()
    await host.containerd.kill()
    await host.containerd.start()
    await kubelet.start()
    await kubectl('delete', 'pod', 'staged')
    expect(JSON.parse(await status('web'))).toEqual(JSON.parse(before))
    expect(await kubectl('exec', 'web', '--', 'cat', '/www/index.html')).toBe('hello\n')
    expect(await field('web', '.status.conditions[?(@.type=="Ready")].status')).toBe('True')
  })

  it('is NotReady without a pod network, and pods wait', async () => {
    const path = '/etc/cni/net.d/10-bridge.conflist'
    const configuration = host.read(path)
    await host.must(['rm', path])
    const condition = () => kubectl('get', 'node', 'one', '-o', 'jsonpath={.status.conditions[?(@.type=="Ready")].message}')
    const message =
      'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized'
    await vi.waitFor(async () => expect(await condition()).toBe(message), soon)
    const items = dnsManifests({ serviceSubnet: '10.96.0.0/12', dnsDomain: 'cluster.local', tag: 'latest' })
    await create(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
    await create(pod('patient', 'sleep 1000'))
    const dns = (field: string) =>
      kubectl('-n', 'kube-system', 'get', 'pods', '-l', 'k8s-app=kube-dns', '-o', `jsonpath={.items[*]${field}}`)
    const unplaced = /1 node\(s\) had untolerated taint\(s\)/
    await vi.waitFor(async () => expect(await field('patient', '.status.conditions[0].message')).toMatch(unplaced), soon)
    await vi.waitFor(async () => expect(await dns('.status.conditions[0].message')).toMatch(unplaced), soon)
    expect(await dns('.status.phase')).toMatch(/^Pending( Pending)*$/)
    host.write(path, configuration)
    await kubectl('wait', 'node/one', '--for=condition=Ready', '--timeout=30s')
    await ready('patient')
    await vi.waitFor(async () => expect(await dns('.spec.nodeName')).toContain('one'), soon)
    await kubectl('-n', 'kube-system', 'delete', 'deployment/coredns')
    await kubectl('delete', 'pod', 'patient', '--wait=false')
  })

  it('runs its pods again after a power cut', async () => {
    const before = Number(await field('web', '.status.containerStatuses[0].restartCount'))
    await host.powerCut()
    await host.boot()
    await vi.waitFor(async () => {
      expect(Number(await field('web', '.status.containerStatuses[0].restartCount'))).toBe(before + 1)
      expect(await field('web', '.status.conditions[?(@.type=="Ready")].status')).toBe('True')
    }, soon)
  })
})
