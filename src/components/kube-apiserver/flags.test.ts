/** Tests the flags for admission configuration, API versions and TLS. */
import { connect } from 'node:tls'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { ApiserverHost } from '../testdata/apiserver-host.js'
import { parseFlags } from '../../component-base/flags/flags.js'
import { table } from './flags.js'
import { checkTestFlags } from './test-features.js'

describe('flags of the API server', () => {
  const host = new ApiserverHost()
  beforeAll(() => host.start())
  afterAll(() => host.stop())

  const configure = (defaults: object) => {
    const exemptions = { namespaces: ['free'] }
    const configuration = { apiVersion: 'pod-security.admission.config.k8s.io/v1', kind: 'PodSecurityConfiguration', defaults, exemptions }
    const plugins = [{ name: 'PodSecurity', configuration }]
    host.write('admission.yaml', JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AdmissionConfiguration', plugins }))
  }

  it('hide API versions, set the Pod Security Standard of all namespaces, and bound TLS', async () => {
    configure({ enforce: 'baseline', 'enforce-version': 'latest' })
    const server = await host.apiserver(
      '--runtime-config=batch/v1/cronjobs=false,autoscaling/v1=false',
      '--admission-control-config-file=/admission.yaml',
      '--feature-gates=MutatingAdmissionPolicy=false,APIServerIdentity=false',
      '--disable-pod-subresources=exec,resize',
      '--tls-min-version=VersionTLS13',
      '--disable-admission-plugins=ServiceAccount',
      '--default-not-ready-toleration-seconds=7',
    )
    const { admin: client } = host
    const status = async (path: string) => (await server.ask(path, { client })).status
    expect([await status('/apis/batch/v1/jobs'), await status('/apis/batch/v1/cronjobs'), await status('/apis/autoscaling/v1')]).toEqual([
      200, 404, 404,
    ])
    expect((await server.ask('/apis/batch/v1', { client })).text).not.toContain('cronjobs')

    const core = (await server.ask('/api/v1', { client })).text
    expect(['exec', 'resize', 'log'].map((name) => core.includes(`"pods/${name}"`))).toEqual([false, false, true])
    expect((await server.ask('/apis/coordination.k8s.io/v1/namespaces/kube-system/leases', { client })).json()).toMatchObject({ items: [] })

    const pod = { metadata: { name: 'p' }, spec: { hostNetwork: true, containers: [{ name: 'c', image: 'i' }] } }
    const create = (namespace: string, body: object = pod) =>
      server.ask(`/api/v1/namespaces/${namespace}/pods`, { method: 'POST', client, body })
    await server.ask('/api/v1/namespaces', { method: 'POST', client, body: { metadata: { name: 'free' } } })
    expect((await create('default')).text).toContain('violates PodSecurity \\"baseline:latest\\"')
    const made = await create('free')
    expect(made.status).toBe(201)
    const subresources = ['exec', 'resize', 'status'].map((name) => status(`/api/v1/namespaces/free/pods/p/${name}`))
    expect(await Promise.all(subresources)).toEqual([404, 404, 200])
    expect(made.json()).toMatchObject({ spec: { tolerations: [{ key: 'node.kubernetes.io/not-ready', tolerationSeconds: 7 }, {}] } })

    const old = new Promise((resolve, reject) => {
      const socket = connect({ host: '127.0.0.1', port: server.port, maxVersion: 'TLSv1.2', rejectUnauthorized: false }, () => {
        socket.destroy()
        resolve('connected')
      })
      socket.once('error', reject)
    })
    await expect(old).rejects.toThrow()
    await server.stop()
  })

  it('select certificates by SNI, and allow cross-origin requests', async () => {
    const nowMs = host.clock.now()
    const issuingCa = await createCa('a', { nowMs })
    for (const name of ['named', 'own']) {
      const { cert, key } = await createLeaf(issuingCa, { commonName: name, dnsNames: [`${name}.example.com`], usages: ['server'], nowMs })
      host.write(`${name}.crt`, cert)
      host.write(`${name}.key`, key)
    }
    const server = await host.apiserver(
      '--tls-sni-cert-key=/named.crt,/named.key:*.example.com,example.org',
      '--tls-sni-cert-key=/own.crt,/own.key',
      '--cors-allowed-origins=^https://console\\.example\\.com(:|$)',
    )
    const shown = (servername: string) =>
      new Promise((resolve, reject) => {
        const socket = connect({ host: '127.0.0.1', port: server.port, servername, rejectUnauthorized: false }, () => {
          resolve(socket.getPeerCertificate().subject.CN)
          socket.destroy()
        })
        socket.once('error', reject)
      })
    expect(await Promise.all(['a.example.com', 'EXAMPLE.org', 'own', 'b.a.example.com'].map(shown))).toEqual([
      'named',
      'named',
      'own',
      'kube-apiserver',
    ])
    // Client certificate authentication also works with an SNI certificate.
    const client = Object.assign({ servername: 'a.example.com' }, host.admin)
    expect((await server.ask('/api/v1/nodes', { client })).status).toBe(200)

    const origin = 'https://console.example.com'
    const allowed = { 'access-control-allow-origin': origin, 'access-control-allow-credentials': 'true' }
    expect(await server.ask('/api/v1/nodes', { method: 'OPTIONS', headers: { origin } })).toMatchObject({ status: 204, headers: allowed })
    expect(await server.ask('/api/v1/nodes', { client, headers: { origin } })).toMatchObject({ status: 200, headers: allowed })
    const other = await server.ask('/api/v1/nodes', { client, headers: { origin: `${origin}.evil.org` } })
    expect([other.status, other.headers['access-control-allow-origin']]).toEqual([200, undefined])
    await server.stop()
    await expect(host.apiserver('--tls-sni-cert-key=/a.crt')).rejects.toThrow('expected comma separated certificate and key')
    await expect(host.apiserver('--tls-sni-cert-key=/own.crt,/own.key:')).rejects.toThrow('empty names list is not allowed')
    await expect(host.apiserver('--tls-sni-cert-key=/own.crt,/named.key')).rejects.toThrow('failed to load SNI cert and key')
  })

  it('disable anonymous access with AlwaysAllow', async () => {
    for (const [mode, status] of [
      ['RBAC,AlwaysAllow', 401],
      ['RBAC', 200],
    ] as const) {
      const server = await host.apiserver(`--authorization-mode=${mode}`)
      expect((await server.ask('/version')).status).toBe(status)
      await server.stop()
    }
  })

  it('reject privileged containers without --allow-privileged', async () => {
    const spec = (image = 'web') => ({ containers: [{ name: 'main', image, securityContext: { privileged: true } }] })
    const metadata = { name: 'a' }
    const template = (image?: string) => ({ metadata, template: { spec: spec(image) } })
    const jobTemplate = { spec: { template: { spec: { ...spec(), restartPolicy: 'Never' } } } }
    const answers = async (...flags: string[]) => {
      const server = await host.apiserver('--disable-admission-plugins=ServiceAccount', ...flags)
      const create = async (path: string, body: object) => {
        const answer = await server.ask(`${path}?dryRun=All`, { method: 'POST', client: host.admin, body })
        return answer.status === 201 ? 'created' : answer.json<{ message: string }>().message
      }
      const results = [
        await create('/api/v1/namespaces/default/pods', { metadata, spec: spec() }),
        await create('/apis/batch/v1/namespaces/default/cronjobs', { metadata, spec: { schedule: '@daily', jobTemplate } }),
        await create('/api/v1/namespaces/default/podtemplates', template('quorate/kube-proxy:v1')),
        await create('/api/v1/namespaces/kube-system/podtemplates', template()),
        await create('/api/v1/namespaces/kube-system/podtemplates', template('quorate/kube-proxy:v1')),
      ]
      await server.stop()
      return results
    }
    const forbidden = 'containers[0].securityContext.privileged: Forbidden: disallowed by cluster policy'
    expect(await answers()).toEqual([
      `Pod "a" is invalid: spec.${forbidden}`,
      `CronJob.batch "a" is invalid: spec.jobTemplate.spec.template.spec.${forbidden}`,
      `PodTemplate "a" is invalid: template.spec.${forbidden}`,
      `PodTemplate "a" is invalid: template.spec.${forbidden}`,
      'created',
    ])
    expect(await answers('--allow-privileged')).toEqual(Array(5).fill('created'))
  })

  it('are rejected for features that Quorate lacks', async () => {
    await expect(host.apiserver('--runtime-config=api/alpha=true')).rejects.toThrow('enables by default')
    await expect(host.apiserver('--runtime-config=example.com/v1=true')).rejects.toThrow('unknown api groups')
    await expect(host.apiserver('--feature-gates=StorageVersionAPI=true')).rejects.toThrow("not implemented in Quorate's kube-apiserver")
    await expect(host.apiserver('--cors-allowed-origins=example.com')).rejects.toThrow('does not pin to start/end of host')
    await expect(host.apiserver('--tls-cipher-suites=TLS_TYPO')).rejects.toThrow('not supported')
    configure({ enforce: 'strict' })
    await expect(host.apiserver('--admission-control-config-file=/admission.yaml')).rejects.toThrow(
      /plugins\[0\]\.configuration: defaults\.enforce: Unsupported value: "strict"/,
    )
  })
})

it('rejects fault injection and in-process components unless the server listens only on loopback', () => {
  const check = (...argv: string[]) => checkTestFlags(parseFlags(table, argv))
  expect(() => check('--enable-fault-injection')).toThrow('needs a loopback --bind-address')
  expect(() => check('--simulated-nodes=1', '--bind-address=192.0.2.1')).toThrow('needs a loopback --bind-address')
  expect(() => check('--in-process-controllers=nope', '--bind-address=127.0.0.1')).toThrow('no controller named "nope"')
  expect(() => check('--enable-fault-injection', '--bind-address=127.0.0.1')).not.toThrow()
})
