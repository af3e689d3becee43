/** Compares a rehearsal of a lab with a real power cut, and checks the rehearsal's requests in the lab's audit log. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { AuditEvent } from '../../../src/apiserver/audit/event.js'
import type { Outcome, ScenarioResult } from '../../../src/availability/rehearsal.js'
import { demoImage } from '../../../src/local/providers/hosts/software/demo-image.js'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { workloadKey } from '../../upstream/rehearse/history.js'
import { hostLabel, listOf, manifestsOf, type Workload } from '../../upstream/rehearse/manifests.js'
import { clock, Observer } from '../../upstream/rehearse/observer.js'
import { apart, preferring } from '../../upstream/rehearse/placement.js'
import { predictionOf, rehearse } from '../../upstream/rehearse/prediction.js'

// The system pods of the lost node are evicted only after six minutes.
vi.setConfig({ testTimeout: 900_000, hookTimeout: 600_000 })
const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl')

const lostNode = 'worker-1'
const auditLog = '/var/log/kubernetes/audit.log'
const user = 'system:serviceaccount:default:rehearser'

const common = {
  kind: 'Deployment',
  namespace: 'default',
  image: demoImage,
  replicas: 1,
  milliCpu: 10,
  memoryMiB: 8,
  tolerationSeconds: 10,
} as const
const movable = preferring(hostLabel, lostNode)
const workloads: readonly (Workload & { readonly expected: Outcome })[] = [
  { ...common, name: 'elsewhere', placement: { nodeSelector: { [hostLabel]: 'worker-2' } }, expected: 'unaffected' },
  {
    ...common,
    name: 'spread',
    replicas: 2,
    placement: { affinity: { ...movable.affinity, ...apart('spread', hostLabel).affinity } },
    expected: 'degraded',
  },
  { ...common, name: 'agent', kind: 'DaemonSet', tolerationSeconds: undefined, expected: 'degraded' },
  { ...common, name: 'single', placement: movable, expected: 'interrupted' },
  { ...common, name: 'pinned', placement: { nodeSelector: { [hostLabel]: lostNode } }, expected: 'down' },
  { ...common, name: 'stateful', kind: 'StatefulSet', placement: movable, expected: 'down' },
  { ...common, name: 'bare', kind: 'Pod', placement: movable, expected: 'down' },
]
const keys = workloads.map(workloadKey)

/** Returns the path of a kind configuration whose API server logs every request. */
function writeConfig(directory: string): string {
  const policy = { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules: [{ level: 'Metadata' }] }
  writeFileSync(join(directory, 'policy.json'), JSON.stringify(policy))
  const extraArgs = { 'audit-policy-file': '/etc/audit-policy/policy.json', 'audit-log-path': auditLog }
  const extraMounts = [{ hostPath: directory, containerPath: '/etc/audit-policy' }]
  const config = {
    apiVersion: 'kind.x-k8s.io/v1alpha4',
    kind: 'Cluster',
    nodes: [{ role: 'control-plane', extraMounts }, { role: 'worker' }, { role: 'worker' }],
    kubeadmConfigPatches: [JSON.stringify({ kind: 'ClusterConfiguration', apiServer: { extraArgs } })],
  }
  const file = join(directory, 'kind.json')
  writeFileSync(file, JSON.stringify(config))
  return file
}

/** Returns the path of the user's kubeconfig. The user has all permissions, so only the rehearsal itself limits its requests. */
async function createUser(lab: TestCluster): Promise<string> {
  await lab.kubectl('create', 'serviceaccount', 'rehearser')
  await lab.kubectl('create', 'clusterrolebinding', 'rehearser', '--clusterrole=cluster-admin', `--user=${user}`)
  const config = JSON.parse(await lab.kubectl('config', 'view', '--minify', '--flatten', '-o', 'json'))
  config.users[0].user = { token: (await lab.kubectl('create', 'token', 'rehearser')).trim() }
  const file = join(lab.home, 'rehearser.conf')
  writeFileSync(file, JSON.stringify(config), { mode: 0o600 })
  return file
}

describe.skipIf(why !== undefined)(`a rehearsal of a lab (skipped: ${why ?? 'no'})`, () => {
  let directory: string
  let lab: TestCluster
  let observer: Observer
  let prediction: ScenarioResult

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'quorate-audit-'))
    lab = await upCluster('rehearsal', '--runtime=hosts', '--offline', `--config=${writeConfig(directory)}`)
    observer = new Observer(lab.kubeconfig)
    const kubeconfig = await createUser(lab)
    await lab.kubectl('create', 'secret', 'generic', 'database', '--from-literal=PASSWORD=example')
    const manifests = workloads.flatMap((workload) => manifestsOf({ ...workload, secret: 'database' }))
    await lab.kubectlWith(listOf(manifests), 'create', '-f', '-')
    await observer.untilReady(keys)
    await lab.kubectl('wait', '--for=condition=Ready', 'pods', '--all', '--timeout=100s')
    await observer.untilAtRest(10_000)
    prediction = predictionOf(await rehearse({ home: lab.home, kubeconfig }, ['--lose', `node=${lostNode}`]), [lostNode])
  })
  afterAll(async () => {
    await observer?.close()
    await lab?.remove()
    rmSync(directory, { recursive: true })
  })

  it('sends only get and list requests, and none for Secrets', async () => {
    const lines = await lab.quorate('ssh', 'cp-1', '--', 'grep', '-F', 'rehearse', auditLog)
    const events = lines
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as AuditEvent)
    const requests = events.filter((event) => event.user?.username === user)
    expect(requests.map(({ objectRef }) => objectRef?.resource)).toEqual(expect.arrayContaining(['nodes', 'pods', 'deployments']))
    expect(events.filter(({ userAgent }) => userAgent?.startsWith('quorate-rehearse'))).toEqual(requests)
    expect(requests.filter(({ verb }) => verb !== 'get' && verb !== 'list')).toEqual([])
    expect(requests.filter(({ objectRef }) => objectRef?.resource === 'secrets')).toEqual([])
  })

  it('predicts the outcome of a power cut for every workload', async () => {
    observer.history.begin(keys, [lostNode], clock.monotonic())
    await lab.quorate('kill', lostNode)
    await observer.untilAtRest(60_000, [lostNode])
    const observed = observer.history.outcomes()
    for (const workload of workloads) {
      const key = workloadKey(workload)
      const predicted = prediction.workloads.find((each) => workloadKey(each) === key)
      expect.soft(observed[key]?.outcome, `observed for ${key}`).toBe(workload.expected)
      expect.soft(predicted?.outcome, `predicted for ${key}`).toBe(observed[key]?.outcome)
      if (workload.expected === 'interrupted')
        console.log(`Interruption of ${key}: predicted ${predicted?.interruptedSeconds} s, observed ${observed[key]?.interruptedSeconds} s`)
    }
  })
})
