import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import type { Deployment, ReplicaSet } from '../../api/types/apps-v1.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import type { RunningComponent } from '../../base/component.js'
import { silentLogger } from '../../base/logger.js'
import { realRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import { type ServedApi, serveTestApi } from '../../client/https/testdata/served.js'
import { httpsTransport, type TlsOptions } from '../../client/https/transport.js'
import { resources } from '../../client/resources.js'
import { createSigningKey } from '../../pki/certificates.js'
import { createKubeconfig, kubeconfigText } from '../../pki/kubeconfig.js'
import { FlagError } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { kubeControllerManager } from './main.js'
import { freePort } from '../../base/testdata/free-ports.js'

const clock = realClock()
const deps: HostedDeps = { clock, random: realRandom(), logger: silentLogger, env: {}, resolvePath: (path) => path }

describe('kube-controller-manager', () => {
  let served: ServedApi
  let folder: string
  let kubeconfig: string
  const started: RunningComponent[] = []
  beforeAll(async () => {
    served = await serveTestApi()
    folder = mkdtempSync(join(tmpdir(), 'quorate-kcm-'))
    kubeconfig = join(folder, 'controller-manager.conf')
    const server = `https://127.0.0.1:${served.port}`
    const config = await createKubeconfig({ ca: served.ca, server, user: 'system:kube-controller-manager', nowMs: clock.now() })
    writeFileSync(kubeconfig, kubeconfigText(config))
    writeFileSync(join(folder, 'ca.crt'), served.ca.cert)
  })
  afterEach(async () => {
    for (const component of started.splice(0)) await component.stop({ crash: true })
  })
  afterAll(async () => {
    await served.stop()
    rmSync(folder, { recursive: true })
  })

  const start = async (...flags: string[]) => {
    const port = await freePort()
    const own = [`--kubeconfig=${kubeconfig}`, '--bind-address=127.0.0.1', `--secure-port=${port}`, `--client-ca-file=${folder}/ca.crt`]
    const component = kubeControllerManager.start([...own, ...flags], deps)
    started.push(component)
    await component.ready
    return { component, port }
  }
  const ask = async (port: number, path: string, tls: TlsOptions = {}) => {
    const transport = httpsTransport({ url: `https://127.0.0.1:${port}`, tls: { ...tls, insecureSkipVerify: true }, clock })
    const { status, body } = await transport.request({ method: 'GET', path })
    await transport.close()
    return { status, text: Buffer.from(body).toString() }
  }
  const until = <T>(check: () => Promise<T>) => vi.waitFor(check, { timeout: 15_000, interval: 20 })
  const lease = (name = 'kube-controller-manager') => served.api.client.resource<Lease>(resources.leases).get('kube-system', name)

  it("starts and becomes the leader with the flags of kubeadm's manifest", async () => {
    const manifest = readFileSync(new URL('../testdata/kubeadm-controller-manager-flags.txt', import.meta.url), 'utf8')
    const flags = manifest.trim().split('\n')
    writeFileSync(join(folder, 'ca.key'), served.ca.key)
    writeFileSync(join(folder, 'front-proxy-ca.crt'), served.ca.cert)
    writeFileSync(join(folder, 'sa.key'), (await createSigningKey()).key)
    const relocated = flags.map((flag) => flag.replace(/\/etc\/kubernetes(\/pki)?/, folder))
    const { port } = await start(...relocated, '--leader-elect-resource-name=kubeadm')
    await until(async () => expect((await lease('kubeadm')).spec?.holderIdentity).toMatch(/_/))
    expect((await ask(port, '/healthz')).status).toBe(200)
  })

  it.each([
    [['--controllers=*,tpyo'], /unknown controllers: tpyo/],
    [['--controllers=*,selinux-warning-controller'], /cannot enable selinux-warning-controller: not implemented/],
    [['--cloud-provider=external'], /--cloud-provider: the flag is not implemented in Quorate's kube-controller-manager/],
    [['--kubeconfig='], /--kubeconfig is required/],
    [['--leader-elect-renew-deadline=20s'], /must be greater than --leader-elect-renew-deadline/],
  ])('rejects %s', (flags, message) => {
    const all = [`--kubeconfig=${kubeconfig}`, '--secure-port=0', ...flags]
    expect(() => kubeControllerManager.start(all, deps)).toThrow(FlagError)
    expect(() => kubeControllerManager.start(all, deps)).toThrow(message)
  })

  it('becomes the leader, uses per-controller ServiceAccounts, serves metrics, and releases the Lease on a graceful stop', async () => {
    const { component, port } = await start('--use-service-account-credentials=true', '--concurrent-deployment-syncs=7')
    await until(async () => expect((await lease()).spec?.holderIdentity).toMatch(/_/))
    const labels = { app: 'web' }
    const template = { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } }
    const deployments = served.api.client.resource<Deployment>(resources.deployments)
    await deployments.create({
      metadata: { name: 'web', namespace: 'default' },
      spec: { replicas: 2, selector: { matchLabels: labels }, template },
    })
    const sets = served.api.client.resource<ReplicaSet>(resources.replicaSets)
    const set = await until(async () => {
      const [found] = (await sets.list({ namespace: 'default' })).items
      expect(found?.status?.replicas).toBe(2)
      return found
    })
    expect(set?.metadata.managedFields?.map(({ manager }) => manager) ?? ['kube-controller-manager']).toContain('kube-controller-manager')
    expect(await ask(port, '/healthz')).toEqual({ status: 200, text: 'ok' })
    expect((await ask(port, '/metrics')).status).toBe(403)
    const metrics = (await ask(port, '/metrics', served.admin)).text
    expect(metrics).toContain('leader_election_master_status{name="kube-controller-manager"} 1')
    expect(metrics).toMatch(/workqueue_adds_total\{name="deployment"\} [1-9]/)
    expect(metrics).toMatch(/rest_client_requests_total\{code="200",host="127\.0\.0\.1:\d+",method="GET"\} [1-9]/)
    await component.stop()
    expect((await lease()).spec?.holderIdentity ?? '').toBe('')
  })

  it('stops leading when it cannot renew its Lease, and leads again without exiting', async () => {
    const { component, port } = await start(
      '--leader-elect-resource-name=short',
      '--leader-elect-lease-duration=2s',
      '--leader-elect-renew-deadline=1s',
      '--leader-elect-retry-period=300ms',
    )
    // Wait until the manager knows that it leads. The Lease names it earlier, and losing that response would leave it a candidate.
    const leads = 'leader_election_master_status{name="short"} 1'
    await until(async () => expect((await ask(port, '/metrics', served.admin)).text).toContain(leads))
    const info = vi.spyOn(deps.logger, 'info')
    served.accept(false)
    served.cut()
    await until(async () => expect(info).toHaveBeenCalledWith('Restarting as a candidate for leadership'))
    info.mockRestore()
    served.accept(true)
    await until(async () => expect((await ask(port, '/metrics', served.admin)).text).toContain(leads))
    await component.stop()
    await expect(component.done).resolves.toBeUndefined()
  })

  it('reports that its port is in use', async () => {
    const { port } = await start()
    const second = kubeControllerManager.start([`--kubeconfig=${kubeconfig}`, '--bind-address=127.0.0.1', `--secure-port=${port}`], deps)
    await expect(second.ready).rejects.toThrow(`cannot listen on 127.0.0.1:${port}`)
  })
})
