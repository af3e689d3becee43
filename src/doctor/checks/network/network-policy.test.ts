import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import type { NetworkPolicySpec } from '../../../api/types/networking-v1.js'
import { viewCluster } from '../../reads/cluster-view.js'
import { parsedLine } from '../../logs/facts.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { subjectText } from '../../objects/subject.js'
import { type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { servicesBlamed } from '../application/failed-calls.js'
import { networkPolicyDns } from './network-policy-dns.js'
import { networkPolicy } from './network-policy.js'
import { policyOf, serviceOf } from './testdata/objects.js'

let patient: Patient
const restrict = (name: string, spec: NetworkPolicySpec) => patient.client.resource(resources.networkPolicies).create(policyOf(name, spec))

beforeAll(async () => {
  patient = await startPatient()
  const [pods, services] = [patient.client.resource(resources.pods), patient.client.resource(resources.services)]
  for (const name of ['web', 'db']) {
    await pods.create(podOf(name))
    await services.create(serviceOf(name, { ports: [{ port: 80, targetPort: 8080 }] }))
  }
  const server = podOf('coredns', { labels: { 'k8s-app': 'kube-dns' } })
  await pods.create({ ...server, metadata: { ...server.metadata, namespace: 'kube-system' } })
  const ports = [{ port: 53, protocol: 'UDP' as const }]
  await services.create(serviceOf('kube-dns', { selector: { 'k8s-app': 'kube-dns' }, ports }, 'kube-system'))
  await patient.clock.advance(2_000)
})
beforeEach(() => patient.client.resource(resources.networkPolicies).deleteCollection({ namespace: 'default' }))
afterAll(() => patient.stop())

describe('ingress', () => {
  const causes = async () => (await patient.findings(networkPolicy)).map(({ cause }) => cause)

  test('a default deny policy alone is one finding for all Services that it blocks', async () => {
    await restrict('deny', { podSelector: {}, policyTypes: ['Ingress'] })
    expect(await causes()).toEqual([
      'NetworkPolicy default/deny allows no traffic to the pods of Service default/db and 1 more: there is no ingress rule for the podSelector {}',
    ])
  })

  test('policies are additive', async () => {
    await restrict('deny', { podSelector: {}, policyTypes: ['Ingress'] })
    await restrict('http', { podSelector: {}, ingress: [{ ports: [{ port: 8000, endPort: 8100 }] }] })
    expect(await causes()).toEqual([])
  })

  test("the port that counts is the pod's, not the Service's", async () => {
    await restrict('http', { podSelector: { matchLabels: { app: 'web' } }, ingress: [{ ports: [{ port: 80 }] }] })
    expect(await causes()).toEqual([
      'NetworkPolicy default/http allows no traffic to the target ports of Service default/web: NetworkPolicy default/http allows port 80 with protocol TCP, but Service web uses targetPort 8080',
    ])
  })
})

describe('egress', () => {
  const found = () => patient.findings(networkPolicyDns)
  const web = { podSelector: { matchLabels: { app: 'web' } }, policyTypes: ['Egress' as const] }
  const toDatabase = { to: [{ podSelector: { matchLabels: { app: 'db' } } }] }

  test('pods with egress to other pods but not to DNS are reported', async () => {
    await restrict('to-db', { ...web, egress: [toDatabase] })
    expect(await found()).toMatchObject([
      {
        cause:
          'NetworkPolicy default/to-db blocks Pod default/web from reaching cluster DNS, so name lookups fail: no egress rule has port 53',
        confidence: 'likely',
      },
    ])
  })

  test('an ipBlock that excludes private addresses does not allow DNS', async () => {
    await restrict('internet', { ...web, egress: [{ to: [{ ipBlock: { cidr: '0.0.0.0/0', except: ['10.0.0.0/8', '169.254.0.0/16'] } }] }] })
    expect(await found()).toHaveLength(1)
  })

  test.each<[string, NetworkPolicySpec]>([
    ['port 53 to everybody', { ...web, egress: [toDatabase, { ports: [{ port: 53, protocol: 'UDP' }] }] }],
    [
      'everything to kube-system',
      { ...web, egress: [{ to: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } } }] }] },
    ],
    ['every address', { ...web, egress: [{ to: [{ ipBlock: { cidr: '0.0.0.0/0' } }] }] }],
  ])('no finding: %s', async (_, spec) => {
    await restrict('policy', spec)
    expect(await found()).toEqual([])
  })

  test('selected pods without any egress are reported only if their log shows DNS errors', async () => {
    await restrict('shut', web)
    expect(await found()).toMatchObject([{ isLatent: true }])
    const pod = await patient.client.resource(resources.pods).get('default', 'web')
    const log = [';; connection timed out; no servers could be reached'].map(parsedLine)
    const blamed = servicesBlamed(await takeSnapshot(viewCluster(patient.client, { nowMs: patient.clock.now() })), pod, log)
    const [finding] = await found()
    expect(blamed.filter((subject) => finding?.about.some((each) => subjectText(each) === subjectText(subject)))).toHaveLength(1)
  })

  test('a namespace without any egress is reported', async () => {
    await restrict('deny', { podSelector: {}, policyTypes: ['Egress'] })
    expect(await found()).toHaveLength(1)
  })
})
