/** `quorate e2e` and `quorate doctor --probe` on real hosts. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, it, vi } from 'vitest'
import { resources } from '../../../src/client/resources.js'
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import type { DrillContext, Fault } from '../../../src/drills/drill.js'
import type { E2eReport } from '../../../src/e2e/e2e.js'
import { demoImage } from '../../../src/manifests/images.js'
import { scratchLabel } from '../../../src/test-pods/scratch.js'
import { command } from '../../support/cluster.js'
import { run } from '../../support/programs.js'
import { toleratesOneNode } from '../../support/tolerance.js'
import type { TestLab } from './lab.js'
import { describeLab, soon } from './matrix.js'

type Patched = typeof resources.daemonSets | typeof resources.deployments

/** Removes the pods of a workload in kube-system with one patch, and brings them back with another. */
function withoutPods(of: Patched, name: string, app: string, [breaking, repair]: readonly [object, object]): Fault {
  const patch = ({ client }: DrillContext, spec: object) =>
    client.resource(of).patch('kube-system', name, { type: 'merge', body: { spec } })
  const podsOf = async ({ client }: DrillContext) =>
    (await client.resource(resources.pods).list({ namespace: 'kube-system', labelSelector: `k8s-app=${app}` })).items
  const faults = async (context: DrillContext) => {
    const pods = await podsOf(context)
    return pods.length > 0 && pods.every(({ status }) => status?.containerStatuses?.[0]?.ready) ? [] : [`${name} is not ready`]
  }
  return {
    isClusterWide: true,
    faults,
    async inject(context) {
      await patch(context, breaking)
      await vi.waitFor(async () => expect(await podsOf(context)).toEqual([]), soon)
    },
    async undo(context) {
      await patch(context, repair)
      await vi.waitFor(async () => expect(await faults(context)).toEqual([]), soon)
    },
  }
}

const onPool = (pool: string | null) => ({ template: { spec: { nodeSelector: { pool } } } })
const noProxy = withoutPods(resources.daemonSets, 'kube-proxy', 'kube-proxy', [onPool('none'), onPool(null)])
const noDns = withoutPods(resources.deployments, 'coredns', 'kube-dns', [{ replicas: 0 }, { replicas: 2 }])

/** No API object shows this fault: a firewall rule drops the packets that other nodes send to the worker's pods. */
const firewall: Fault = {
  isClusterWide: true,
  async inject({ cluster }) {
    const chain = 'chain forward { type filter hook forward priority -10; iifname != "cni0" tcp dport 8080 drop; }'
    await cluster.node('worker-1').shell('nft -f -', `table inet test {\n${chain}\n}\n`)
  },
  faults: async ({ cluster }) =>
    (await cluster.node('worker-1').shell('nft list tables')).includes('inet test') ? ['packets are dropped'] : [],
  undo: async ({ cluster }) => void (await cluster.node('worker-1').shell('nft add table inet test; nft delete table inet test')),
}

/** A server that declares no port, behind a Service with targetPort 8080. */
function serverOn(address: string): Fault {
  const isReady = async ({ client, namespace }: DrillContext) =>
    (await client.resource(resources.pods).get(namespace, 'web')).status?.containerStatuses?.[0]?.ready
  return {
    faults: async (context) => ((await isReady(context)) ? [] : ['the pod is not ready']),
    async inject(context) {
      const { client, namespace } = context
      const labels = { app: 'web' }
      const containers = [{ name: 'web', image: demoImage, env: [{ name: 'PORT', value: address }] }]
      await client.resource(resources.pods).create({ metadata: { name: 'web', namespace, labels }, spec: { containers } })
      const spec = { selector: labels, ports: [{ port: 80, targetPort: 8080 }] }
      await client.resource(resources.services).create({ metadata: { name: 'web', namespace }, spec })
      await vi.waitFor(async () => expect(await isReady(context)).toBe(true), soon)
    },
  }
}

const environmentOf = (lab: TestLab) => ({ QUORATE_HOME: lab.home, KUBECONFIG: lab.kubeconfig })
const leftovers = (lab: TestLab) => lab.kubectl('get', 'namespaces', '-l', scratchLabel, '-o', 'name')
const failuresOf = (diagnosis?: Diagnosis) => diagnosis?.causes.filter(({ isRisk }) => !isRisk) ?? []
const having = ({ checks }: E2eReport, wanted: string) =>
  checks.filter(({ status }) => status === wanted).map(({ area, id }) => `${area}/${id}`)

/** Returns the command's JSON output, after checking its exit code and its cleanup. */
async function resultOf<T extends { verdict: string }>(lab: TestLab, args: readonly string[]): Promise<T> {
  const { code, stdout } = await run(process.execPath, [command, ...args, '-o', 'json'], { env: environmentOf(lab), timeoutMs: 380_000 })
  const result: T = JSON.parse(stdout)
  expect(code).toBe(['passed', 'healthy'].includes(result.verdict) ? 0 : 1)
  expect(await leftovers(lab)).toBe('')
  return result
}

const e2e = (lab: TestLab, ...flags: string[]) => resultOf<E2eReport<Diagnosis>>(lab, ['e2e', ...flags])
const probe = (lab: TestLab, ...flags: string[]) => resultOf<Diagnosis>(lab, ['doctor', '--probe', ...flags])

describeLab('tests with real traffic', ['--control-planes=3', '--workers=1'], (lab) => {
  it('passes on a healthy cluster', async () => {
    const report = await e2e(lab())
    expect(having(report, 'failed')).toEqual([])
    expect(having(report, 'skipped')).toEqual([])
    const probed = await probe(lab())
    expect(probed, JSON.stringify(probed.notChecked)).toMatchObject({ verdict: 'healthy', trafficTried: true })
    expect(await lab().diagnosis()).toMatchObject({ trafficTried: false })
  })

  it.each([
    { name: 'kube-proxy', fault: noProxy, failed: 'services/cluster-ip', cause: /kube-proxy/, effect: /for a new Service/ },
    { name: 'CoreDNS', fault: noDns, failed: 'dns/lookup', cause: /DNS|coredns/, effect: /does not resolve/ },
  ])('names the area and one cause without $name', async ({ fault, failed, cause, effect }) => {
    await lab().inject(fault)
    const report = await e2e(lab())
    expect(having(report, 'failed')).toEqual([failed])
    expect(failuresOf(report.diagnosis)).toMatchObject([{ cause: expect.stringMatching(cause) }])
    const failures = failuresOf(await probe(lab()))
    expect(failures, JSON.stringify(failures)).toMatchObject([
      { cause: expect.stringMatching(cause), leadsTo: expect.arrayContaining([expect.stringMatching(effect)]) },
    ])
  })

  it('finds the node whose firewall drops pod traffic', async () => {
    await lab().inject(firewall)
    expect(failuresOf(await probe(lab()))).toMatchObject([{ cause: expect.stringMatching(/\bworker-1\b/) }])
  })

  it('finds the port on which a pod really listens, and its command fixes the Service', async () => {
    await lab().inject(serverOn('8123'))
    const failures = failuresOf(await probe(lab()))
    expect(failures).toMatchObject([{ cause: expect.stringMatching(/targetPort 8080, but its pod listens on port 8123$/) }])
    for (const line of failures[0]?.commands ?? []) await lab().paste(line)
    expect(await probe(lab())).toMatchObject({ verdict: 'healthy' })
  })

  it('finds a server that listens only at the loopback address', async () => {
    await lab().inject(serverOn('127.0.0.1:8080'))
    expect(failuresOf(await probe(lab()))).toMatchObject([{ cause: expect.stringMatching(/only at the loopback address$/) }])
  })

  it('does not mistake a NetworkPolicy for a wrong port', async () => {
    const { client, namespace } = await lab().inject(serverOn('8080'))
    const spec = { podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] }
    await client.resource(resources.networkPolicies).create({ metadata: { name: 'same-namespace', namespace }, spec })
    expect(await probe(lab())).toMatchObject({ verdict: 'healthy', trafficTried: true })
  })

  it('names --image if the image cannot be pulled', async () => {
    const flag = '--image=localhost/absent:1'
    const advice = expect.stringMatching(/cannot be pulled.*--image/)
    expect((await e2e(lab(), flag)).checks.filter(({ status }) => status === 'failed')).toMatchObject([{ id: 'pod', message: advice }])
    const notChecked = expect.arrayContaining([{ check: 'probe-dns', why: advice }])
    expect(await probe(lab(), flag)).toMatchObject({ verdict: 'inconclusive', trafficTried: false, notChecked })
  })

  it.each(['e2e', 'doctor --probe'])('removes the namespace when %s is interrupted', async (words) => {
    const child = spawn(process.execPath, [command, ...words.split(' ')], {
      env: { ...process.env, ...environmentOf(lab()) },
      stdio: 'ignore',
    })
    const exit = once(child, 'exit')
    await vi.waitFor(async () => expect(await leftovers(lab())).not.toBe(''), { ...soon, interval: 50 })
    child.kill('SIGINT')
    expect(await exit).toEqual([130, null])
    expect(await leftovers(lab())).toBe('')
  })

  it('kills each control plane node, measures the outage and starts the node again', async () => {
    const report = await e2e(lab(), '--disruptive')
    expect(having(report, 'failed')).toEqual([])
    expect(report.outages.map(({ node }) => node)).toEqual(['cp-1', 'cp-2', 'cp-3'])
    // One of the nodes holds the virtual IP, so at least one kill must be noticed.
    expect(report.outages.some(({ writes }) => writes.failedRequests > 0)).toBe(true)
    expect(JSON.parse(await lab().quorate('status', '-o', 'json'))).toMatchObject({ state: 'Running', tolerance: toleratesOneNode })
  })
})
