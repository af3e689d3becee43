import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { readAuditPolicy } from '../apiserver/audit/policy.js'
import { parseTokenFile } from '../apiserver/authn/static-token.js'
import { silentLogger } from '../base/logger.js'
import { seededRandom } from '../base/random.js'
import { realClock } from '../base/real-clock.js'
import { savedAs } from '../base/testdata/saved-as.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { startCluster } from '../sdk/cluster.js'
import proxyFlags from '../component-base/flags/data/kube-proxy.json' with { type: 'json' }
import kubeletFlags from '../component-base/flags/data/kubelet.json' with { type: 'json' }
import { type FlagDefinition, parseFlags } from '../component-base/flags/flags.js'
import { readFlagPath } from '../component-base/flags/flag-files.js'
import type { HostedDeps } from '../client/hosted.js'
import { fleet } from './fleet/main.js'
import { kubeProxyConfig } from './kube-proxy/config.js'
import { kubeScheduler } from './kube-scheduler/main.js'
import { readKubeletConfig } from './kubelet/config.js'

let dir: string
let deps: HostedDeps
let warnings: unknown[]
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-files-'))
  warnings = []
  const logger = { ...silentLogger, warn: (_: string, fields?: object) => void warnings.push(fields) }
  deps = { clock: new VirtualClock(), random: seededRandom(1), logger, resolvePath: (path) => path }
})
afterEach(() => rmSync(dir, { recursive: true }))

function write(content: string | Buffer, name = 'file'): string {
  writeFileSync(join(dir, name), content)
  return join(dir, name)
}

function configFlag(definitions: unknown, content: string | Buffer) {
  const table = { component: 'test', definitions: definitions as FlagDefinition[], implemented: new Set(['config']) }
  return parseFlags(table, [`--config=${write(content)}`])
}

/** The scheduler stops at an invalid value, which shows what it read. */
async function schedulerError(content: string | Buffer, ...flags: string[]): Promise<unknown> {
  try {
    const { ready, done } = kubeScheduler.start([`--config=${write(content)}`, '--secure-port=0', ...flags], deps)
    done.catch(() => undefined)
    return await ready
  } catch (error) {
    return String(error)
  }
}

const kubeletHead = 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n'
const proxyHead = 'apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\n'
const schedulerHead = 'apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n'
const auditPolicy = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n'

describe.each(savedAs)('files in %s', (_, save) => {
  it('configure the kubelet', () => {
    const text = `${kubeletHead}clusterDomain: no\nauthentication: { anonymous: { enabled: yes } }\n<<: { maxPods: 7 }\n---\n`
    expect(readKubeletConfig(configFlag(kubeletFlags, save(text)), deps)).toMatchObject({
      anonymous: true,
      maxPods: 7,
      configuration: { clusterDomain: 'no' },
    })
  })

  it('configure kube-proxy', () => {
    const config = kubeProxyConfig(
      configFlag(proxyFlags, save(`${proxyHead}hostnameOverride: no\niptables: { masqueradeAll: yes }\n`)),
      deps,
    )
    expect(config).toMatchObject({ hostnameOverride: 'no', rules: { masqueradeAll: true } })
  })

  it('configure the scheduler', async () => {
    const text = `${schedulerHead}profiles: [&p { schedulerName: on }, { <<: *p }]\n`
    expect(await schedulerError(save(text))).toContain('Duplicate value: "on"')
  })

  it("provide the same text for the API server's policies, tokens, certificates and keys", () => {
    expect(readFlagPath('audit-policy-file', write(save(auditPolicy)))).toBe(auditPolicy)
  })
})

it('the fleet registers the nodes of a file in every encoding', async () => {
  const cluster = await startCluster({ serve: true, nodes: 0 })
  const kubeconfig = write(cluster.served?.kubeconfig ?? '', 'kubeconfig')
  try {
    for (const [index, [, save]] of savedAs.entries()) {
      const file = write(save(`{\n\t"nodes": [{ "name": "node-${index}" }]\n}\n`))
      const running = fleet.start([`--kubeconfig=${kubeconfig}`, `--config=${file}`, '--port=0'], { ...deps, clock: realClock() })
      running.done.catch(() => undefined)
      try {
        await running.ready
        const node = await vi.waitFor(() => cluster.client.resource(resources.nodes).get('', `node-${index}`), { timeout: 10_000 })
        expect(node.metadata.name).toBe(`node-${index}`)
      } finally {
        await running.stop()
      }
    }
  } finally {
    await cluster.stop()
  }
})

describe('no part of a file is dropped silently', () => {
  it('unknown fields of kube-proxy are logged, as in Kubernetes', () => {
    kubeProxyConfig(configFlag(proxyFlags, `${proxyHead}nftables: { masqueradAll: true }\n`), deps)
    expect(warnings).toEqual([{ fields: 'nftables.masqueradAll' }])
  })

  it('unknown fields of the scheduler are errors, unless it has --permissive-config', async () => {
    const content = `${schedulerHead}profiles: [{ plugin: {} }]\n`
    expect(await schedulerError(content)).toContain('profiles[0].plugin is not honored: the scheduler has no such field.')
    expect(await schedulerError(content, '--permissive-config')).toContain('kubeconfig file is required')
    expect(await schedulerError(`${schedulerHead}parallelism: 4\n`)).toContain('kubeconfig file is required')
  })

  it('a boolean in quotes is rejected', () => {
    const flags = configFlag(proxyFlags, `${proxyHead}nftables: { masqueradeAll: "true" }\n`)
    expect(() => kubeProxyConfig(flags, deps)).toThrow('nftables.masqueradeAll: must be a boolean')
  })

  it('a second document in a file of the API server is rejected', () => {
    expect(() => readAuditPolicy(`${auditPolicy}---\n${auditPolicy}`, 'f')).toThrow('f: line 5: found a second document')
  })

  it('repeated tokens and extra columns are logged without the token', () => {
    const users = parseTokenFile('secret,a,1\n,,,\nsecret,b,2,dev,ops\n', (message) => warnings.push(message))
    expect(users.get('secret')).toEqual({ name: 'b', uid: '2', groups: ['dev'] })
    expect(warnings).toEqual([
      'line 3 repeats a token and replaces its earlier line',
      'line 3 has more than four columns; put the groups in quotes',
    ])
  })
})
