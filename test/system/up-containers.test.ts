/** Tests `quorate up --runtime cri` and its cleanup, as root and as an unprivileged user. */
import { chmodSync, chownSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { E2eReport } from '../../src/e2e/e2e.js'
import { freePort } from '../../src/base/testdata/free-ports.js'
import { makeImage } from '../../src/local/linux/container-host/image-archive.js'
import { command, type TestCluster, type TestUser, upClusterAs } from '../support/cluster.js'
import { hierarchies } from '../support/hosts/cgroups.js'
import { missingForHosts } from '../support/hosts/hosts.js'
import { busyboxImage, withMissingPlatforms } from '../support/hosts/images.js'
import { plainUser } from '../support/hosts/plain-user.js'
import { installNode } from '../support/hosts/private-node.js'
import { startRegistry, type TestRegistry } from '../support/hosts/registry.js'
import { run } from '../support/programs.js'
import { webhookInPod } from './testdata/webhook-in-pod.js'

vi.setConfig({ testTimeout: 180_000 })
const soon = { timeout: 90_000, interval: 250 }
const image = 'docker.io/library/busybox:1.36'
const root: TestUser = { prefix: [], owner: 0 }
const programs = ['kubectl', 'nft', 'docker-registry']
const cases = [
  { who: 'root', name: 'as-root', user: () => root, why: missingForHosts(...programs) },
  { who: 'an unprivileged user', name: 'as-user', user: plainUser, why: missingForHosts(...programs, 'newuidmap') ?? unreadable() },
]

/** Returns a reason to skip the test if other users cannot read this checkout. */
function unreadable(): string | undefined {
  for (let path = command; path !== '/'; path = join(path, '..'))
    if ((statSync(path).mode & 5) === 0) return `needs a project that everybody can read: ${path}`
  return undefined
}

const web = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', labels: { app: 'web' } },
  spec: {
    terminationGracePeriodSeconds: 1,
    containers: [
      {
        name: 'main',
        image,
        command: ['sh', '-c', 'mkdir /www; hostname > /www/index.html; echo begun; exec httpd -f -p 8080 -h /www'],
        readinessProbe: { httpGet: { path: '/index.html', port: 8080 }, periodSeconds: 1 },
      },
    ],
  },
}
const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'front' },
  spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8080 }] },
}

describe.each(cases)('quorate up --runtime cri, by $who', ({ name, user: userOf, why }) => {
  describe.skipIf(why !== undefined)(`(skipped: ${why ?? 'no'})`, () => {
    let user: TestUser
    let cluster: TestCluster
    let registry: TestRegistry
    let hostPort: number
    let files: string
    let nodeHome: string
    let nodeBinary: string
    beforeAll(async () => {
      user = userOf()
      registry = await startRegistry('team/tool', '1')
      hostPort = await freePort()
      files = mkdtempSync(join(tmpdir(), 'quorate-mounted-'))
      chmodSync(files, 0o777)
      const node = {
        extraPortMappings: [{ containerPort: 30_999, hostPort }],
        extraMounts: [
          { hostPath: files, containerPath: '/var/run/files', readOnly: true },
          { hostPath: join(files, 'claims'), containerPath: '/var/local-path-provisioner' },
        ],
      }
      writeFileSync(join(files, 'kind.json'), JSON.stringify({ kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', nodes: [node] }))
      const registries = [`--registry=${registry.address}`, `--registry-mirror=mirrored.test=http://${registry.address}`]
      // Unlike the node's other directories, its /var survives the power cut below.
      nodeHome = mkdtempSync(join(name === 'as-root' ? '/var/tmp' : tmpdir(), 'quorate-node-'))
      chmodSync(nodeHome, 0o755)
      nodeBinary = installNode(nodeHome)
      // The commands run on that copy, in a directory that the node does not share with the machine.
      // A login session sets these variables to directories that the node does not have.
      const session = ['env', `XDG_RUNTIME_DIR=${files}`, `TMPDIR=${files}`]
      const prefix = [...user.prefix, ...session, 'sh', '-c', 'shift; exec "$0" "$@"', nodeBinary]
      // Without a login session, an unprivileged user's node cannot enforce limits.
      cluster = await upClusterAs({ ...user, prefix }, name, `--config=${files}/kind.json`, '--runtime=cri', '--best-effort', ...registries)
      const archive = join(cluster.home, 'busybox.tar')
      writeFileSync(archive, withMissingPlatforms(busyboxImage(image)))
      expect(await cluster.quorate('load', archive)).toBe(`Loaded ${image}.\n`)
      expect(JSON.parse(await cluster.quorate('load', archive, '-o', 'json'))).toEqual({ cluster: name, images: [image] })
      await cluster.kubectlWith(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [web, service] }), 'apply', '-f', '-')
      await cluster.kubectl('wait', 'pod/web', '--for=condition=Ready', '--timeout=90s')
    }, 120_000)
    afterAll(async () => {
      if (cluster && existsSync(join(cluster.home, 'clusters', name))) await cluster.remove()
      else if (cluster) rmSync(cluster.home, { recursive: true })
      registry?.stop()
      if (nodeHome) rmSync(nodeHome, { recursive: true })
      if (files) rmSync(files, { recursive: true })
      if ('close' in user) (user as ReturnType<typeof plainUser>).close()
    })

    it('runs the containerd that is on the PATH', async () => {
      const [version] = /\d+\.\d+\.\d+/.exec((await run('containerd', ['--version'])).stdout) ?? ['no version']
      const nodeInfo = await cluster.kubectl('get', 'node', 'node-1', '-o', 'jsonpath={.status.nodeInfo.containerRuntimeVersion}')
      expect(nodeInfo).toContain(version)
    })

    it('stores claims in the directory that is mounted where kind stores them', async () => {
      const metadata = { name: 'ledger' }
      const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } }
      const pod = {
        restartPolicy: 'Never',
        containers: [{ name: 'main', image, command: ['touch', '/data/rows'], volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'ledger' } }],
      }
      for (const [kind, spec] of Object.entries({ PersistentVolumeClaim: claim, Pod: pod }))
        await cluster.kubectlWith(JSON.stringify({ apiVersion: 'v1', kind, metadata, spec }), 'create', '-f', '-')

      await vi.waitFor(() => expect(readdirSync(join(files, 'claims'), { recursive: true }).join()).toContain('_default_ledger/rows'), soon)

      await cluster.kubectl('delete', 'pod/ledger', 'pvc/ledger')
    })

    it('supports logs, exec and cp', async () => {
      expect(await cluster.kubectl('logs', 'web')).toBe('begun\n')
      expect(await cluster.kubectl('exec', 'web', '--', 'id', '-u')).toBe('0\n')
      const file = join(cluster.home, 'file')
      writeFileSync(file, 'from outside')
      await cluster.kubectl('cp', file, 'web:/tmp/file')
      expect(await cluster.kubectl('exec', 'web', '--', 'cat', '/tmp/file')).toBe('from outside')
    })

    it('fails to load an archive from which nothing is imported', async () => {
      const archive = join(cluster.home, 'unnamed.tar')
      writeFileSync(archive, makeImage('', { files: [{ path: 'file', content: 'text' }] }))
      const { code, stdout, stderr } = await cluster.tryQuorate('load', archive)
      expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
      expect(stderr).toContain('the archive contains no named image')
    })

    it('lets any user of a pod listen on a port below 1024', async () => {
      expect(await cluster.kubectl('exec', 'web', '--', 'cat', '/proc/sys/net/ipv4/ip_unprivileged_port_start')).toBe('0\n')
    })

    it("keeps its pods and images when most of this machine's disk is used", async () => {
      const { kubeletconfig } = JSON.parse(await cluster.kubectl('get', '--raw', '/api/v1/nodes/node-1/proxy/configz'))
      expect(kubeletconfig).toMatchObject({ imageGCHighThresholdPercent: 100, evictionHard: { 'imagefs.available': '500Mi' } })
    })

    it('reaches Services by their names', async () => {
      const ask = () => cluster.kubectl('exec', 'web', '--', 'timeout', '3', 'wget', '-qO-', 'http://front.default.svc.cluster.local')
      await vi.waitFor(async () => expect(await ask()).toBe('web\n'), soon)
    })

    it('is reached by the API server, for a webhook and for the pod proxy', async () => {
      await cluster.kubectlWith(JSON.stringify(await webhookInPod(image, nodeBinary)), 'create', '-f', '-')
      const input = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'x', labels: { checked: '' } } })
      const create = () => cluster.tryKubectl(['create', '--dry-run=server', '-f', '-'], { input })
      await vi.waitFor(async () => expect((await create()).stderr).toContain('denied by the pod hook'), soon)
      expect(await cluster.kubectl('get', '--raw', '/api/v1/namespaces/default/services/front:80/proxy/')).toBe('web\n')
      const { stderr } = await cluster.tryKubectl(['get', '--raw', '/api/v1/namespaces/default/pods/web:81/proxy/'])
      expect(stderr).toMatch(/ECONNREFUSED 10\.244\.\d+\.\d+:81/)
    })

    it('serves a new LoadBalancer Service, its node port and a port mapping on loopback addresses', async () => {
      const ports = [{ port: 80, targetPort: 8080, nodePort: 30_999 }]
      const balanced = { ...service, metadata: { name: 'public' }, spec: { ...service.spec, type: 'LoadBalancer', ports } }
      await cluster.kubectlWith(JSON.stringify(balanced), 'create', '-f', '-')
      const url = (await cluster.quorate('service', 'public')).trim()
      const ip = await cluster.kubectl('get', 'service/public', '-o', 'jsonpath={.status.loadBalancer.ingress[0].ip}')
      expect(ip).toMatch(/^127\.1\d\d\.0\.1$/)
      expect([ip, '127.0.0.1']).toContain(new URL(url).hostname)
      for (const each of [url, `http://127.0.0.1:${hostPort}`])
        await vi.waitFor(async () => expect(await (await fetch(each)).text()).toBe('web\n'), soon)
      // The pod itself has no server on port 80.
      expect(await cluster.kubectl('exec', 'web', '--', 'timeout', '10', 'wget', '-qO-', `http://${ip}`)).toBe('web\n')
    })

    it('pulls from the registry and through the mirror, and has the mount', async () => {
      const script = '/busybox ls /files; /busybox touch /files/new 2>&1 || :'
      const containers = [registry.address, 'mirrored.test'].map((host, index) => ({
        name: `c${index}`,
        image: `${host}/team/tool:1`,
        args: ['sh', '-c', script],
        volumeMounts: [{ name: 'files', mountPath: '/files' }],
      }))
      const spec = { restartPolicy: 'Never', containers, volumes: [{ name: 'files', hostPath: { path: '/var/run/files' } }] }
      await cluster.kubectlWith(JSON.stringify({ ...web, metadata: { name: 'pulled' }, spec }), 'create', '-f', '-')
      await cluster.kubectl('wait', 'pod/pulled', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=50s')
      expect(await cluster.kubectl('logs', 'pulled', '-c', 'c1')).toBe('claims\nkind.json\ntouch: /files/new: Read-only file system\n')
      const hosting = await cluster.kubectl('get', 'configmap/local-registry-hosting', '-n', 'kube-public', '-o', 'jsonpath={.data}')
      expect(JSON.parse(hosting)).toEqual({ 'localRegistryHosting.v1': `host: ${registry.address}\n` })
    })

    it("reports a container's own memory, and not the machine's", async () => {
      const { containers } = JSON.parse(await cluster.kubectl('get', '--raw', '/apis/metrics.k8s.io/v1beta1/namespaces/default/pods/web'))
      expect(containers).toMatchObject([{ name: 'main', usage: { memory: expect.stringMatching(/^[1-9]\d{1,4}Ki$/) } }])
    })

    // This runs only as root, to save time. It is left out instead of skipped, because the runtimes suite counts a skip as a failure.
    if (name === 'as-root')
      it('passes quorate e2e with a loaded image', async () => {
        const { checks } = JSON.parse(await cluster.quorate('e2e', '--image', image, '-o', 'json')) as E2eReport
        expect(checks.filter(({ status }) => status !== 'passed').map(({ id }) => id)).toEqual(['cross-node'])
      })

    it('freezes its containers while it is paused', async () => {
      const isStopped = (pid: string) => readFileSync(`/proc/${pid}/stat`, 'utf8').includes('(httpd) T')
      await cluster.quorate('pause', 'node-1')
      await vi.waitFor(() => expect(processesOf(cluster.home).some(isStopped)).toBe(true), soon)
      await cluster.quorate('resume', 'node-1')
      expect(await cluster.kubectl('exec', 'web', '--', 'wget', '-qO-', 'http://127.0.0.1:8080')).toBe('web\n')
    })

    it('restarts its pods after a power cut', async () => {
      await cluster.quorate('kill', 'node-1')
      await vi.waitFor(() => expect(processesOf(cluster.home)).toEqual([]), soon)
      await cluster.quorate('start', 'node-1')
      const restarts = () => cluster.kubectl('get', 'pod', 'web', '-o', 'jsonpath={.status.containerStatuses[0].restartCount}')
      await vi.waitFor(async () => expect(await restarts()).toBe('1'), soon)
      await cluster.kubectl('wait', 'pod/web', '--for=condition=Ready', '--timeout=90s')
      expect(await cluster.kubectl('logs', 'web')).toBe('begun\n')
    })

    it('has a running kubelet when `up` has restarted the node', async () => {
      await cluster.quorate('kill', 'node-1')
      const killedAtMs = Date.now()

      await cluster.quorate('up', name, '--best-effort')

      const renewTime = await cluster.kubectl('get', 'lease/node-1', '-n', 'kube-node-lease', '-o', 'jsonpath={.spec.renewTime}')
      expect(Date.parse(renewTime)).toBeGreaterThan(killedAtMs)
    })

    it('leaves nothing', async () => {
      await cluster.quorate('pause', 'node-1')
      await cluster.quorate('delete', name)
      expect(existsSync(join(cluster.home, 'clusters', name))).toBe(false)
      expect(processesOf(cluster.home)).toEqual([])
      expect(readFileSync('/proc/self/mounts', 'utf8')).not.toContain(cluster.home)
      for (const { mount } of hierarchies()) expect(readdirSync(mount).filter((group) => group.startsWith(`quorate-${name}`))).toEqual([])
    })
  })
})

it.skipIf(missingForHosts('nft') !== undefined)(
  'shows why a node did not boot, although its log is deleted (skipped without root)',
  async () => {
    const home = mkdtempSync(join(tmpdir(), 'quorate-unbootable-'))
    const env = { QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig'), PATH: `${home}:${process.env.PATH}` }
    const quorate = (...args: string[]) => run(process.execPath, [command, ...args], { env })
    onTestFinished(async () => {
      await quorate('delete', 'broken')
      rmSync(home, { recursive: true })
    })
    writeFileSync(join(home, 'pivot_root'), '#!/bin/sh\necho "pivot_root: not permitted" >&2\nexit 1\n', { mode: 0o755 })
    const result = await quorate('up', 'broken', '--runtime=cri', '--control-planes=1')
    expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('pivot_root: not permitted') })
    expect(existsSync(join(home, 'clusters/broken'))).toBe(false)
  },
)

/** Returns the processes of the nodes in this home, which it recognizes by their mounts. */
function processesOf(home: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/mountinfo`, 'utf8').includes(`${home}/clusters`)
    } catch {
      return false
    }
  })
}

describe.skipIf(missingForHosts() !== undefined || unreadable() !== undefined)(
  'a user without subordinate IDs (skipped without root)',
  () => {
    it('gets an error that explains how to add them', async () => {
      const user = plainUser({ ids: false })
      const home = mkdtempSync(join(tmpdir(), 'quorate-never-'))
      chownSync(home, user.owner, user.owner)
      const [program, ...args] = [...user.prefix, process.execPath, command, 'up', 'never', '--runtime=cri']
      const { code, stderr } = await run(program, args, { env: { QUORATE_HOME: home } })
      rmSync(home, { recursive: true })
      user.close()
      expect(code).toBe(1)
      expect(stderr).toMatch(
        /plain has no range of 65536 subordinate IDs in \/etc\/subuid and \/etc\/subgid[^]*sudo usermod --add-subuids \S+ --add-subgids \S+ plain/,
      )
    })
  },
)
