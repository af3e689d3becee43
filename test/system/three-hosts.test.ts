/** Tests everyday use of a three-host cluster from `init` and `join`, with real containers and traffic between hosts. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { Container, PodSpec } from '../../src/api/types/core-v1.js'
import { packageDir } from '../support/hosts/control-plane.js'
import type { Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'
import { busyboxImage } from '../support/hosts/images.js'

vi.setConfig({ testTimeout: 300_000 })
const missing = missingForHosts('etcd', 'nft', 'kubectl', 'curl', 'script')
const image = 'docker.io/library/busybox:1.36'
const socket = '--cri-socket=unix:///run/containerd/containerd.sock'
const soon = { timeout: 90_000, interval: 250 }
const wait = 'trap "exit 0" TERM; while :; do sleep 0.2; done'
const serve = 'mkdir /www; hostname > /www/index.html; httpd -p 80 -h /www; httpd -p 81 -h /www'

const pod = (name: string, nodeName: string, script: string, container: Partial<Container> = {}, spec: Partial<PodSpec> = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { name, app: name.split('-')[0] } },
  spec: {
    nodeSelector: { 'kubernetes.io/hostname': nodeName },
    terminationGracePeriodSeconds: 2,
    containers: [{ name: 'main', image, command: ['sh', '-c', script], ...container }],
    ...spec,
  },
})

describe.skipIf(missing !== undefined)(`a cluster of three hosts${missing ? ` (skipped: ${missing})` : ''}`, () => {
  let fabric: Fabric
  let controlPlane: Host
  let workers: readonly [Host, Host]
  const quorate = (host: Host, ...args: string[]) =>
    host.must([process.execPath, `${packageDir}/bin/quorate.js`, ...args], { timeoutMs: 280_000 })
  const config = '--kubeconfig=/etc/kubernetes/admin.conf'
  const kubectl = (...args: string[]) => controlPlane.must(['kubectl', config, ...args], { timeoutMs: 130_000 })
  const create = (stdin: string) => controlPlane.must(['kubectl', config, 'create', '-f', '-'], { stdin })
  const createAll = (...items: object[]) => create(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
  const ready = (...names: string[]) => kubectl('wait', '--for=condition=Ready', 'pod', ...names, '--timeout=120s')
  const field = (name: string, path: string) => kubectl('get', 'pod', name, '-o', `jsonpath={${path}}`)
  const run = (name: string, script: string) => kubectl('exec', name, '--', 'sh', '-c', script)
  /** Returns the HTTP response that a pod gets from an address, or "" if there is none. */
  const fetchFrom = (name: string, address: string) => run(name, `timeout 2 wget -qO- http://${address}/ 2>/dev/null || true`)
  /** Runs kubectl in a terminal. */
  const typed = (command: string, stdin = '') =>
    controlPlane.exec(['script', '-qec', `kubectl ${config} ${command}`, '/dev/null'], { stdin })

  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir] })
    controlPlane = await fabric.addHost('cp-1')
    workers = [await fabric.addHost('worker-1'), await fabric.addHost('worker-2')]
    await Promise.all(
      fabric.hosts.map(async (host) => {
        await host.must(['sysctl', '-w', 'net.ipv4.ip_forward=1'])
        await host.importImages(busyboxImage(image))
      }),
    )
    const address = `--apiserver-advertise-address=${controlPlane.ip}`
    const initOutput = await quorate(controlPlane, 'init', '--pod-network-cidr=10.244.0.0/16', '--node-name=cp-1', socket, address)
    const join = /quorate (join .+)/.exec(initOutput)?.[1]?.split(' ') ?? []
    await Promise.all(workers.map((host) => quorate(host, ...join, `--node-name=${host.name}`, socket)))
    // Install these add-ons first, because they take the longest to become ready.
    await create(await quorate(controlPlane, 'metrics-server', '--print-manifests'))
    await create(await quorate(controlPlane, 'host-path-provisioner', '--print-manifests', `--helper-image=${image}`))
    await kubectl('wait', '--for=condition=Ready', 'node', '--all', '--timeout=120s')
    await kubectl('rollout', 'status', '-n', 'kube-system', 'daemonset/quorate-network', '--timeout=120s')
    const whole = { readinessProbe: { exec: { command: ['test', '!', '-e', '/tmp/busy'] }, periodSeconds: 1, failureThreshold: 1 } }
    await createAll(
      pod('web-1', 'worker-1', `${serve}; ${wait}`, whole),
      pod('web-2', 'worker-2', `${serve}; ${wait}`, whole),
      pod('friend', 'worker-1', wait),
      pod('stranger', 'worker-2', `${serve}; ${wait}`),
      {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: 'web' },
        spec: { type: 'NodePort', selector: { app: 'web' }, ports: [{ port: 8080, targetPort: 80, nodePort: 30080 }] },
      },
    )
    await ready('web-1', 'web-2', 'friend', 'stranger')
  }, 500_000)
  afterAll(() => fabric?.close(), 200_000)

  it('connects pods across hosts, and to a Service by name, cluster IP and node port', async () => {
    const ips = await Promise.all(['web-1', 'web-2'].map((name) => field(name, '.status.podIP')))
    expect(await fetchFrom('web-1', ips[1] as string)).toBe('web-2\n')
    expect(await fetchFrom('web-2', ips[0] as string)).toBe('web-1\n')
    const clusterIp = await kubectl('get', 'service', 'web', '-o', 'jsonpath={.spec.clusterIP}')
    await kubectl('rollout', 'status', '-n', 'kube-system', 'deployment/coredns', '--timeout=120s')
    const received = new Set<string>()
    const recordResponse = async (initOutput: Promise<string>) => {
      const text = await initOutput
      expect(text).toMatch(/^web-[12]\n$/)
      received.add(text)
    }
    await vi.waitFor(async () => {
      for (const name of ['web', 'web.default', 'web.default.svc.cluster.local', clusterIp])
        await recordResponse(fetchFrom('friend', `${name}:8080`))
      for (const { ip } of fabric.hosts) await recordResponse(fabric.must(['curl', '-s', '-m2', `http://${ip}:30080/`]))
      expect(received.size).toBe(2)
    }, soon)
  })

  it('blocks only the traffic that a NetworkPolicy forbids', async () => {
    const [web, stranger] = await Promise.all(['web-2', 'stranger'].map((name) => field(name, '.status.podIP')))
    const from = [{ podSelector: { matchLabels: { app: 'friend' } } }]
    await createAll({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'friends' },
      spec: { podSelector: { matchLabels: { app: 'web' } }, ingress: [{ from, ports: [{ port: 80 }] }] },
    })
    // One client is on the pod's node, and the other is not.
    await vi.waitFor(
      async () => expect(await Promise.all(['stranger', 'web-1'].map((name) => fetchFrom(name, `${web}`)))).toEqual(['', '']),
      soon,
    )
    const received = await Promise.all([
      fetchFrom('friend', `${web}`),
      fetchFrom('friend', `${web}:81`),
      fetchFrom('web-1', `${stranger}:81`),
    ])
    expect(received).toEqual(['web-2\n', '', 'stranger\n'])
    expect(await fetchFrom('friend', 'web:8080')).toMatch(/^web-/)
    // Traffic from a pod's own node is allowed, so that probes work.
    await workers[1].must(['busybox', 'wget', '-qO-', `http://${web}/`])
    expect(await field('web-2', '.status.conditions[?(@.type=="Ready")].status')).toBe('True')
    await kubectl('delete', 'networkpolicy', 'friends')
    await vi.waitFor(async () => expect(await fetchFrom('stranger', `${web}`)).toBe('web-2\n'), soon)
  })

  it('supports logs, exec, cp, port-forward, attach and debug', async () => {
    await createAll(
      pod('fails', 'worker-1', 'echo attempt; sleep 1; exit 3'),
      pod('echo', 'worker-2', 'while read line; do echo got $line; done', { stdin: true, tty: true }),
    )
    expect(await typed("exec -it web-1 -- sh -c 'tty; exit 3'")).toMatchObject({ code: 3, stdout: expect.stringContaining('/dev/pts/') })
    controlPlane.write('/tmp/in/file', 'from outside')
    await kubectl('cp', '/tmp/in', 'web-2:/tmp/in')
    await kubectl('cp', 'web-2:/tmp/in/file', '/tmp/out')
    expect(controlPlane.read('/tmp/out')).toBe('from outside')
    const forward = controlPlane.spawn(['kubectl', config, 'port-forward', 'service/web', '18080:8080'])
    await vi.waitFor(async () => expect(await controlPlane.must(['curl', '-s', 'http://127.0.0.1:18080/'])).toMatch(/^web-/), soon)
    forward.kill()
    await ready('echo')
    const attached = controlPlane.spawn(['script', '-qec', `kubectl ${config} attach -it echo -q`, '/dev/null'])
    let received = ''
    attached.stdout.on('data', (chunk: Buffer) => (received += chunk.toString()))
    attached.stdin.write('word\n')
    await vi.waitFor(() => expect(received).toContain('got word'), soon)
    attached.stdin.end()
    const looks = (what: string, path: string, ...flags: string[]) =>
      typed(`debug ${what} -it -q --image=${image} ${flags.join(' ')} -- sh`, `cat ${path}; exit\n`)
    expect(await looks('web-1', '/proc/1/root/www/index.html', '--target=main', '--profile=general')).toMatchObject({
      stdout: expect.stringContaining('\nweb-1'),
    })
    expect(await looks('node/worker-2', '/host/proc/sys/kernel/hostname')).toMatchObject({ stdout: expect.stringContaining('\nworker-2') })
    await vi.waitFor(async () => expect(await field('fails', '.status.containerStatuses[0].restartCount')).not.toBe('0'), soon)
    expect(await kubectl('logs', '-f', '--previous', 'fails')).toBe('attempt\n')
  })

  it('reports the usage of containers and nodes to kubectl top', async () => {
    await kubectl('rollout', 'status', '-n', 'kube-system', 'deployment/metrics-server', '--timeout=120s')
    await vi.waitFor(async () => expect(await kubectl('top', 'node')).toMatch(/^worker-2 +\d+m +\d+% +\d+Mi +\d+%/m), soon)
    await vi.waitFor(async () => expect(await kubectl('top', 'pod', '--containers')).toMatch(/^web-1 +main +\d+m +\d+Mi/m), soon)
  })

  it('restarts unhealthy containers, removes unready pods from their Service and reports termination reasons', async () => {
    await createAll(
      pod('hungry', 'worker-1', 'tail /dev/zero', { resources: { limits: { memory: '24Mi' } } }, { restartPolicy: 'Never' }),
      pod('ill', 'worker-2', wait, { livenessProbe: { exec: { command: ['false'] }, periodSeconds: 1, failureThreshold: 1 } }),
    )
    await run('web-1', 'touch /tmp/busy')
    const endpoints = () => kubectl('get', 'endpointslices', '-l', 'kubernetes.io/service-name=web', '-o', 'jsonpath={..conditions.ready}')
    await vi.waitFor(async () => expect((await endpoints()).split(' ').sort()).toEqual(['false', 'true']), soon)
    expect(await field('web-1', '.status.containerStatuses[0].restartCount')).toBe('0')
    await run('web-1', 'rm /tmp/busy')
    const ended = (name: string, state: string) => field(name, `.status.containerStatuses[0].${state}.terminated`)
    await vi.waitFor(
      async () => expect(JSON.parse(await ended('hungry', 'state'))).toMatchObject({ reason: 'OOMKilled', exitCode: 137 }),
      soon,
    )
    expect(JSON.parse(await ended('fails', 'lastState'))).toMatchObject({ reason: 'Error', exitCode: 3 })
    await vi.waitFor(async () => expect(await field('ill', '.status.containerStatuses[0].restartCount')).not.toBe('0'), soon)
    expect(await kubectl('get', 'pods')).toMatch(/^hungry +0\/1 +OOMKilled /m)
    await kubectl('delete', 'pod', 'hungry', 'ill', 'fails', 'echo', '--wait=false')
  })

  it("updates a ConfigMap volume, and keeps a PVC's data when its pod is replaced", async () => {
    const labels = { app: 'keeper' }
    const container = {
      name: 'main',
      image,
      command: ['sh', '-c', `hostname >> /data/who; ${wait}`],
      volumeMounts: [
        { name: 'data', mountPath: '/data' },
        { name: 'settings', mountPath: '/settings' },
      ],
    }
    const volumes = [
      { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
      { name: 'settings', configMap: { name: 'settings' } },
    ]
    await createAll(
      { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data: { color: 'red' } },
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
      },
      {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name: 'keeper' },
        spec: {
          selector: { matchLabels: labels },
          strategy: { type: 'Recreate' },
          template: { metadata: { labels }, spec: { terminationGracePeriodSeconds: 2, containers: [container], volumes } },
        },
      },
    )
    const inKeeper = (script: string) => run('deployment/keeper', script)
    await kubectl('rollout', 'status', 'deployment/keeper', '--timeout=120s')
    expect(await inKeeper('cat /settings/color')).toBe('red')
    await kubectl('patch', 'configmap', 'settings', '-p', '{"data":{"color":"blue"}}')
    await vi.waitFor(async () => expect(await inKeeper('cat /settings/color')).toBe('blue'), soon)
    await kubectl('delete', 'pod', '-l', 'app=keeper')
    await kubectl('rollout', 'status', 'deployment/keeper', '--timeout=120s')
    expect((await inKeeper('cat /data/who')).trim().split('\n')).toHaveLength(2)
  })

  it('gives a kubelet a serving certificate from the cluster CA once its CSR is approved (serverTLSBootstrap)', async () => {
    const [worker] = workers
    const file = '/var/lib/kubelet/config.yaml'
    worker.write(file, `${worker.read(file).trimEnd()}\nserverTLSBootstrap: true\n`)
    // The kubelet's supervisor restarts it.
    await worker.must(['pkill', '-f', 'quorate.js kubelet '])
    const pending = async () => {
      const { items } = JSON.parse(await kubectl('get', 'csr', '-o', 'json'))
      return items.filter(({ spec }: { spec: { signerName: string } }) => spec.signerName === 'kubernetes.io/kubelet-serving')
    }
    const [request] = await vi.waitFor(async () => {
      const found = await pending()
      expect(found).toHaveLength(1)
      return found
    }, soon)
    await kubectl('certificate', 'approve', request.metadata.name)
    const ca = ['--cacert', '/etc/kubernetes/pki/ca.crt', '-s', '-o', '/dev/null']
    // curl exits with 60 until the certificate is signed by the cluster CA.
    await vi.waitFor(async () => expect((await worker.exec(['curl', ...ca, 'https://worker-1:10250/healthz'])).code).toBe(0), soon)
  })
})
