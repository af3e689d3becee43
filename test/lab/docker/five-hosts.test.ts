/** The default lab in Docker, for a user who reaches only the engine's socket and published ports. The tests run in order. */
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import type { ClusterStatus } from '../../../src/local/status/status.js'
import { demoImage } from '../../../src/manifests/images.js'
import { describeLaptop, engineObjects, expectE2e, soon } from '../../support/engine/as-user.js'
import { startRegistry, type TestRegistry } from '../../support/hosts/registry.js'
import { toleratesOneNode } from '../../support/tolerance.js'

const notes = `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: notes }
spec:
  selector: { matchLabels: { app: notes } }
  template:
    metadata: { labels: { app: notes } }
    spec:
      containers: [{ name: notes, image: "${demoImage}", volumeMounts: [{ name: data, mountPath: /data }] }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Mi } } }
`

const dockerfile = (nodeImage: string) => `FROM ${nodeImage} AS source
RUN echo built here > /index.html
FROM scratch
COPY --from=source /usr/bin/busybox /index.html /
ENTRYPOINT ["/busybox", "httpd", "-f", "-p", "8080"]
`

/** Each drill with the cause that the doctor must name. */
const drills: [string, RegExp][] = [
  ['depot', /net.ipv4.ip_forward is 0 on worker-1/],
  ['terminals', /bridge-nf-call-iptables is 0 on worker-1/],
  ['couriers', /stray CNI configuration/],
  ['dispatch', /kubelet service on worker-1 is stopped/],
  ['forklift', /containerd service on worker-1 is stopped/],
  ['customs', /firewall on worker-1 drops connections to the API server .* inet hardening output/],
  ['expansion', /has never started/],
  ['restock', /turns off replicaset-controller/],
  ['sorting', /runs the command kube-schedular/],
  ['ledger', /2380 is the port for etcd's peers/],
]

describeLaptop('docker', 'three control planes and two workers in Docker', (laptop) => {
  let registry: TestRegistry
  const quorate = (...args: string[]) => laptop.user.quorate(...args)
  const kubectl = (...args: string[]) => laptop.user.must('kubectl', args, { timeoutMs: 60_000 })
  const json = async <T>(...args: string[]): Promise<T> => JSON.parse((await laptop.user.run('quorate', [...args, '-o', 'json'])).stdout)
  const failures = async () => (await json<Diagnosis>('doctor')).causes.filter(({ isRisk }) => !isRisk)
  const curlWeb = async () => laptop.user.must('curl', ['--silent', '--max-time', '5', (await quorate('service', 'web')).trim()])
  const untilHealthy = () => vi.waitFor(async () => expect((await failures()).map(({ cause }) => cause)).toEqual([]), soon)
  const pull = () => quorate('ssh', 'worker-1', '--', 'crictl', 'pull', `${registry.address}/app:1`)

  beforeAll(async () => {
    registry = await startRegistry('app', '1')
    await quorate('up', '--driver=docker', `--registry=${registry.address}`)
  })
  afterAll(() => registry?.stop())

  it('passes `quorate e2e`', () => expectE2e(laptop))

  it('runs a locally built image, which answers curl', async () => {
    const id = (await laptop.engine.run(['inspect', '--format={{.Image}}', 'quorate-default-cp-1'])).trim()
    // BuildKit takes an ID after FROM as the name of an image in Docker Hub.
    const nodeImage = (await laptop.engine.run(['image', 'inspect', '--format={{index .RepoTags 0}}', id])).trim()
    await laptop.user.must('docker', ['build', '--tag=web:dev', '-'], { input: dockerfile(nodeImage) })
    await quorate('load', 'web:dev')
    await kubectl('create', 'deployment', 'web', '--image=web:dev')
    await kubectl('expose', 'deployment', 'web', '--type=LoadBalancer', '--port=8080')
    await vi.waitFor(async () => expect(await curlWeb()).toBe('built here\n'), soon)
  })

  it("pulls from a registry on this machine's loopback address", async () => {
    expect(await pull()).toContain('sha256:')
  })

  it("shows the hosts' components in the dashboard", async () => {
    const script = `coproc quorate dashboard --no-open -o json; trap 'kill $COPROC_PID' EXIT
      url=$(grep -om1 'http://[^"]*' <&"$COPROC")
      until curl --silent --max-time 10 "\${url}api/updates" | grep '"name":"etcd","node":"cp-3","state":"Running"'; do
        ((SECONDS < 120)) || exit 1
        sleep 1
      done`
    expect(await laptop.user.must('bash', ['-c', script])).toContain('"isFirst":true')
  })

  it('keeps serving while the node with the virtual IP is partitioned', async () => {
    const holder = await kubectl('get', 'lease', '-n', 'kube-system', 'quorate-virtual-ip', '-o', 'jsonpath={.spec.holderIdentity}')
    expect(await quorate('ssh', holder, '--', 'ip', 'address', 'show', 'dynamic')).toContain('.5/32')
    onTestFinished(() => quorate('heal').then(untilHealthy))
    await quorate('partition', holder)
    await vi.waitFor(async () => {
      const { store } = await json<ClusterStatus>('status')
      expect(store.members.filter(({ healthy }) => !healthy)).toMatchObject([{ name: holder }])
    }, soon)
    await vi.waitFor(() => kubectl('label', 'namespace', 'default', 'written=yes', '--overwrite', '--request-timeout=5s'), soon)
    await vi.waitFor(async () => expect(await failures()).toMatchObject([{ commands: ['quorate heal'] }]), soon)
  })

  it.each([{ hard: false }, { hard: true }])('returns with DNS and volumes after a restart of the engine: %j', async (how) => {
    const inPod = (script: string) => kubectl('exec', 'notes-0', '--', 'sh', '-ec', script)
    await laptop.user.must('kubectl', ['apply', '--filename=-'], { input: notes })
    await vi.waitFor(() => inPod(`echo ${how.hard} > /data/note`), soon)
    await laptop.engine.restart(how)
    // No command of Quorate runs before this check.
    await vi.waitFor(
      async () => expect(await inPod('cat /data/note; timeout 5 wget -qO- web:8080')).toBe(`${how.hard}\nbuilt here\n`),
      soon,
    )
    await vi.waitFor(() => inPod('nslookup -type=a quorate-default-gateway.'), soon)
    await untilHealthy()
    // The doctor can find no failure while one of the three control planes is still starting.
    await vi.waitFor(async () => expect(await json('status')).toMatchObject({ state: 'Running', tolerance: toleratesOneNode }), soon)
    expect(await curlWeb()).toBe('built here\n')
    expect(await pull()).toContain('sha256:')
  })

  it.each(drills)("solves the drill %s with the doctor's commands", async (drill, cause) => {
    onTestFinished(async () => void (await laptop.user.run('quorate', ['drill', 'end'])))
    await quorate('drill', 'start', drill)
    const commands = await vi.waitFor(async () => {
      const found = await failures()
      expect(found).toMatchObject([{ cause: expect.stringMatching(cause) }])
      return found.flatMap((failure) => failure.commands)
    }, soon)
    expect((await laptop.user.run('quorate', ['drill', 'check'])).code).toBe(1)
    for (const command of commands) await laptop.user.must('bash', ['-c', command])
    await vi.waitFor(() => quorate('drill', 'check'), soon)
  })

  it('stops a node that has a frozen container, and its kubelet before containerd', async () => {
    await quorate('ssh', 'worker-2', '--', 'sh', '-c', 'ctr --namespace k8s.io task pause "$(crictl ps -q | head -n 1)"')
    expect(await quorate('stop', 'worker-2')).toContain('Stopped worker-2.')
    const steps = (await quorate('logs', 'worker-2', '--tail=2000')).match(/Stopped kubelet|Stopping containerd/g)
    expect(steps?.slice(-2)).toEqual(['Stopped kubelet', 'Stopping containerd'])
  })

  it('is deleted completely', async () => {
    await quorate('delete')
    expect(await engineObjects(laptop)).toEqual([])
  })
})
