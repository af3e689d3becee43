/** Prepares one systemd host as `--runtime hosts` does, and uses its commands, the demo image and `quorate crictl` with real containerd. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { realClock } from '../../src/base/real-clock.js'
import { CriClient } from '../../src/kubelet/runtimes/cri/api/client.js'
import type { ContainerConfig, PodSandboxConfig } from '../../src/kubelet/runtimes/cri/api/types.js'
import { demoImage } from '../../src/local/providers/hosts/software/demo-image.js'
import { importImages } from '../../src/local/providers/hosts/software/images.js'
import { imageArchitecture } from '../../src/local/linux/container-host/image-archive.js'
import { quorateSoftware } from '../../src/local/providers/hosts/quorate-distribution.js'
import { prepareHost } from '../../src/local/providers/hosts/software/prepare.js'
import { borrowed, softwareBinds } from '../../src/local/providers/hosts/software/programs.js'
import { Fabric } from '../../src/local/linux/namespaces/fabric.js'
import { Host } from '../../src/local/linux/namespaces/host.js'
import { packageDir } from '../support/hosts/control-plane.js'
import { missingForHosts } from '../support/hosts/hosts.js'
import { busyboxImage, pauseName } from '../support/hosts/images.js'

vi.setConfig({ testTimeout: 60_000 })
const why = missingForHosts('kubectl', 'systemctl', 'curl')
const soon = { timeout: 30_000, interval: 100 }
const network = {
  cniVersion: '0.4.0',
  name: 'pods',
  plugins: [{ type: 'bridge', bridge: 'cni0', isGateway: true, ipam: { type: 'host-local', subnet: '10.244.0.0/24' } }],
}
const sandbox = {
  metadata: { name: 'web', namespace: 'shop', uid: 'uid', attempt: 0 },
  hostname: 'web-0',
  logDirectory: '/var/log/pods/shop_web_uid',
  labels: { app: 'web' },
  linux: { securityContext: { namespaceOptions: { pid: 1 } } },
} as unknown as PodSandboxConfig

describe.skipIf(why !== undefined)(`a prepared host (skipped: ${why ?? 'no'})`, () => {
  let dir: string
  let fabric: Fabric
  let host: Host
  let client: CriClient
  let pod: string
  let server: string
  const crictl = (...args: string[]) => host.must(['crictl', ...args])
  const rows = (text: string) =>
    text
      .trimEnd()
      .split('\n')
      .map((line) => line.split(/ {2,}/))

  async function runContainer(name: string, attempt: number, command: readonly string[], security: object = {}): Promise<string> {
    const config = {
      metadata: { name, attempt },
      image: { image: demoImage },
      command,
      labels: { 'io.kubernetes.pod.name': 'web', 'io.kubernetes.pod.namespace': 'shop' },
      logPath: `${name}/${attempt}.log`,
      linux: { securityContext: { namespaceOptions: { pid: 1 }, ...security } },
    }
    const id = await client.createContainer(pod, config as unknown as ContainerConfig, sandbox)
    await client.startContainer(id)
    return id
  }

  beforeAll(async () => {
    const clock = realClock()
    dir = mkdtempSync(join(tmpdir(), 'quorate-software-'))
    fabric = new Fabric({ dir: join(dir, 'fabric'), clock, bound: true })
    await fabric.start()
    const binds = softwareBinds({ entry: join(packageDir, 'bin/quorate.js') }).filter(({ target }) => target !== borrowed.crictl)
    host = new Host(fabric, { name: 'cp-1', dir: join(dir, 'cp-1'), number: 1, init: 'systemd', binds })
    await host.boot()
    await prepareHost(host, quorateSoftware, { proxy: 'http://user:p%40ss@127.0.0.1:9' })
    client = new CriClient({ clock, runtimeSocket: `/proc/${host.pid}/root/run/containerd/containerd.sock` })
  }, 120_000)

  afterAll(async () => {
    client?.close()
    await host?.remove()
    await fabric?.stop()
    if (dir) rmSync(dir, { recursive: true, force: true })
  })

  it('has the commands without a login shell', async () => {
    const names = 'quorate kubeadm node systemctl service journalctl kubectl crictl vi'.split(' ')
    await host.must(['sh', '-ec', 'for name; do command -v "$name"; done', 'sh', ...names])
    expect(await host.must(['kubeadm', 'version'])).toMatch(/^quorate /)
  })

  it('points kubectl at admin.conf unless the user has a kubeconfig', async () => {
    const context = ['kubectl', 'config', 'current-context']
    await host.write('/etc/kubernetes/admin.conf', 'current-context: admin\n')
    expect(await host.must(context)).toBe('admin\n')
    await host.write('/root/.kube/config', 'current-context: own\n')
    expect(await host.must(context)).toBe('own\n')
    const without = await host.exec(['unshare', '-m', 'sh', '-ec', 'umount "$0"; kubectl version', borrowed.kubectl])
    expect(without).toMatchObject({ code: 127, stderr: expect.stringContaining('the outer machine had no kubectl') })
  })

  it('serves the host name from the demo image, as any user and with a read-only root', async () => {
    await host.write('/etc/cni/net.d/10-pods.conflist', JSON.stringify(network))
    await expect.poll(async () => (await client.status()).conditions.every(({ status }) => status), soon).toBe(true)
    pod = await client.runPodSandbox(sandbox, '')
    const restricted = { runAsUser: { value: 1000 }, readonlyRootfs: true, capabilities: { dropCapabilities: ['ALL'] } }
    server = await runContainer('server', 0, [], restricted)
    const { status } = JSON.parse(await crictl('inspectp', pod.slice(0, 6)))
    expect(status).toMatchObject({ id: pod, state: 'SANDBOX_READY' })
    await expect.poll(() => host.must(['curl', '-sS', `http://${status.network.ip}`]), soon).toBe('web-0\n')
    expect(await crictl('exec', server, 'wget', '-q', '-O-', 'http://localhost')).toBe('web-0\n')
  })

  it('passes input, output and the exit code through crictl exec', async () => {
    const result = await host.exec(['crictl', 'exec', '-i', server, 'sh', '-c', 'cat; echo err >&2; exit 3'], { stdin: 'in' })
    expect(result).toMatchObject({ code: 3, stdout: 'in', stderr: 'err\n' })
  })

  it.each(['seq 1000000', 'seq 1000000 >&2'])('ends crictl exec of `%s` when its reader leaves', async (flood) => {
    const script = 'set -o pipefail; crictl exec "$0" sh -c "$1" 2>&1 | head -n 1'
    expect(await host.exec(['bash', '-c', script, server, flood])).toMatchObject({ code: 141, stdout: '1\n' })
  })

  it('prints, follows and escapes logs with crictl logs', async () => {
    const first = await runContainer('job', 0, ['printf', 'one\\ntwo\\033[2J\\n'])
    const second = await runContainer('job', 1, ['sh', '-c', 'echo start; until [ -e /tmp/end ]; do sleep 0.1; done; echo end'])
    const [program = '', ...args] = host.command(['crictl', 'logs', '-f', second])
    const follower = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    const closed = once(follower, 'close')
    let followed = ''
    follower.stdout.on('data', (chunk: Buffer) => (followed += chunk.toString()))
    await expect.poll(() => followed, soon).toBe('start\n')
    await client.execSync(second, ['touch', '/tmp/end'], 30_000)
    expect(await closed).toEqual([0, null])
    expect(followed).toBe('start\nend\n')
    await expect.poll(() => crictl('logs', '--tail', '1', first), soon).toBe('two\\u001b[2J\n')
    expect(await crictl('logs', '-p', second)).toBe('one\ntwo\\u001b[2J\n')
  })

  it('lists and inspects with crictl', async () => {
    expect(rows(await crictl('ps', '--pod', pod.slice(0, 6)))).toEqual([
      ['CONTAINER', 'IMAGE', 'CREATED', 'STATE', 'NAME', 'ATTEMPT', 'POD ID', 'POD', 'NAMESPACE'],
      [server.slice(0, 13), demoImage, expect.stringMatching(/ ago$/), 'Running', 'server', '0', pod.slice(0, 13), 'web', 'shop'],
    ])
    expect(JSON.parse(await crictl('ps', '-a', '--name', '^job$', '-o', 'json')).containers).toMatchObject([
      { metadata: { attempt: 1 }, state: 'CONTAINER_EXITED' },
      { metadata: { attempt: 0 }, state: 'CONTAINER_EXITED' },
    ])
    expect(await crictl('pods', '-q', '--label', 'app=web', '--namespace', 'shop')).toBe(`${pod}\n`)
    expect(JSON.parse(await crictl('inspect', server))).toMatchObject({ status: { state: 'CONTAINER_RUNNING' }, info: { sandboxID: pod } })
    expect(JSON.parse(await crictl('info')).status.conditions).toContainEqual({
      type: 'RuntimeReady',
      status: true,
      reason: '',
      message: '',
    })
    expect(await crictl('--runtime-endpoint', 'unix:///run/containerd/containerd.sock', 'version')).toContain('RuntimeName:  containerd\n')
  })

  it('reports resource use with crictl', async () => {
    expect(rows(await crictl('stats', '--seconds=0')).map(([, name]) => name)).toEqual(['NAME', 'server'])
    expect(JSON.parse(await crictl('stats', '-o', 'json', server.slice(0, 6))).stats).toMatchObject([{ attributes: { id: server } }])
  })

  it('stops and removes with crictl, and the demo image exits on SIGTERM', async () => {
    expect(await host.exec(['crictl', 'rm', server])).toMatchObject({ code: 2, stderr: expect.stringContaining('it is running') })
    await crictl('stop', '--timeout', '30', server)
    // A container that had to be killed has the exit code 137.
    expect((await client.containerStatus(server)).exitCode ?? 0).toBe(0)
    await crictl('rm', server)
    expect(await client.listContainers()).toHaveLength(2)
    expect(await host.exec(['crictl', 'rmp', pod])).toMatchObject({ code: 2, stderr: expect.stringContaining('it is running') })
    await crictl('stopp', pod)
    await crictl('rmp', pod)
    expect(await client.listPodSandboxes()).toEqual([])
  })

  it('imports and removes images, and pulls through the proxy', async () => {
    const name = 'example.test/app:1'
    expect(await importImages(host, busyboxImage(name), imageArchitecture)).toEqual([name])
    await expect.poll(() => client.imageStatus(name), soon).toBeDefined()
    expect(await crictl('rmi', name)).toBe(`Deleted: ${name}\n`)
    expect(rows(await crictl('images')).map(([image, tag]) => `${image}:${tag}`)).toEqual(['IMAGE:TAG', demoImage, pauseName])
    expect(await host.exec(['crictl', 'pull', name])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/cannot pull .*127\.0\.0\.1:9/),
    })
  })

  it('prunes unused images, but not the built-in ones', async () => {
    const name = 'example.test/unused:1'
    await importImages(host, busyboxImage(name), imageArchitecture)
    await expect.poll(() => client.imageStatus(name), soon).toBeDefined()
    expect(await crictl('rmi', '--prune')).toBe(`Deleted: ${name}\n`)
  })

  it("comes back after a power cut, and preparing again keeps the user's changes but updates the proxy", async () => {
    await host.must(['sh', '-c', 'echo "# mine" >> /etc/containerd/config.toml'])
    await host.powerCut()
    await host.boot()
    await expect.poll(() => host.must(['systemctl', 'is-active', 'containerd']), soon).toBe('active\n')
    expect(await host.read('/proc/sys/net/ipv4/ip_forward')).toBe('1\n')
    await prepareHost(host, quorateSoftware)
    expect(await host.read('/etc/containerd/config.toml')).toContain('# mine')
    const pid = (await host.must(['systemctl', 'show', '--value', '-p', 'MainPID', 'containerd'])).trim()
    expect(await host.read(`/proc/${pid}/environ`)).not.toContain('HTTPS_PROXY')
    await host.must(['systemctl', 'stop', 'containerd'])
    expect(await host.exec(['crictl', 'ps'])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('cannot reach the container runtime'),
    })
  })
})
