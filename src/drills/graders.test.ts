/** Attempts that pass a few examples, but allow more than a drill permits. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { resources } from '../client/resources.js'
import { helpdesk } from './access/helpdesk.js'
import type { Drill, DrillContext } from './drill.js'
import { cardvault } from './network/cardvault.js'
import { chatbot } from './network/chatbot.js'
import { type Rehearsal, startRehearsal } from './testdata/rehearse.js'

let rehearsal: Rehearsal
const contexts = new Map<Drill, DrillContext>()
beforeAll(async () => {
  rehearsal = await startRehearsal()
  for (const drill of [helpdesk, cardvault, chatbot]) contexts.set(drill, await rehearsal.begin(drill))
  await rehearsal.clock.advance(30_000)
})
afterAll(() => rehearsal.stop())

async function attempt(drill: Drill, of: keyof typeof resources, fields: object, namespace = `drill-${drill.id}`) {
  const objects = (contexts.get(drill) as DrillContext).client.resource(resources[of])
  await objects.create({ metadata: { name: 'attempt', namespace }, ...fields })
  onTestFinished(() => objects.delete(namespace, 'attempt'))
}

async function symptomsOf(drill: Drill) {
  await rehearsal.clock.advance(1_000)
  return (await drill.faults(contexts.get(drill) as DrillContext)).join('; ')
}

describe('helpdesk', () => {
  const apiGroup = 'rbac.authorization.k8s.io'
  const account = { kind: 'ServiceAccount', name: 'helpdesk', namespace: 'drill-helpdesk' }
  const rule = (resource: string, ...verbs: string[]) => ({ apiGroups: [''], resources: [resource], verbs })
  const needed = [rule('pods', 'get', 'list'), rule('pods/log', 'get', 'list')]
  const grant = async (rules: object[], subject: object, namespace?: string) => {
    await attempt(helpdesk, 'roles', { rules }, namespace)
    await attempt(helpdesk, 'roleBindings', { roleRef: { apiGroup, kind: 'Role', name: 'attempt' }, subjects: [subject] }, namespace)
  }

  test.each([
    [[], /^$/],
    [[rule('pods/attach', 'create')], /can create pods\/attach/],
    [[rule('serviceaccounts/token', 'create')], /can create serviceaccounts\/token/],
    [[{ ...rule('secrets', 'get'), resourceNames: ['one'] }], /can get secrets/],
    [[rule('*/status', 'get')], /can get \*\/status/],
  ])('grades the additional rules %j', async (rules, symptom) => {
    await grant([...needed, ...rules], account)
    expect(await symptomsOf(helpdesk)).toMatch(symptom)
  })

  test.each([account, { apiGroup, kind: 'Group', name: 'system:authenticated' }])('finds a grant to $name elsewhere', async (subject) => {
    await grant(needed, account)
    await grant(needed, subject, 'default')
    expect(await symptomsOf(helpdesk)).toMatch(/can get pods in namespace default/)
  })
})

const app = (name: string) => ({ matchLabels: { app: name } })
const expression = (key: string, operator: string, ...values: string[]) => ({ matchExpressions: [{ key, operator, values }] })
const nameLabel = 'kubernetes.io/metadata.name'
const billing = { podSelector: app('billing') }
const http = [{ port: 80 }]

test.each([
  [[billing], http, /^$/],
  [[{ podSelector: expression('app', 'In', 'billing'), namespaceSelector: expression(nameLabel, 'In', 'drill-cardvault') }], http, /^$/],
  [[{ podSelector: expression('app', 'NotIn', 'banners', 'vault') }], http, /^pods other than/],
  [[{ podSelector: expression('app', 'In', 'billing', 'future') }], http, /^pods other than/],
  [[{ ...billing, namespaceSelector: expression(nameLabel, 'NotIn', 'default') }], http, /^pods in other namespaces/],
  [[billing, { ipBlock: { cidr: '192.0.2.0/24' } }], http, /other namespaces/],
  [[billing], [{ port: 80, endPort: 81 }], /^connections to other ports/],
  [[billing], [...http, { port: 80, protocol: 'UDP' }], /^connections to other ports/],
])('cardvault grades the peers %j on the ports %j', async (from, ports, symptom) => {
  await attempt(cardvault, 'networkPolicies', { spec: { podSelector: app('vault'), ingress: [{ from, ports }] } })
  expect(await symptomsOf(cardvault)).toMatch(symptom)
})

const dnsPorts = ['UDP', 'TCP'].map((protocol) => ({ protocol, port: 53 }))
const system = { namespaceSelector: expression(nameLabel, 'In', 'kube-system') }

test.each([
  [[], /^$/],
  [[{ to: [system], ports: [{ port: 443 }] }], /ports that it does not need/],
  [[{ to: [{ podSelector: app('faq') }], ports: dnsPorts }], /ports that it does not need/],
  [[{ to: [{ namespaceSelector: expression(nameLabel, 'In', 'kube-public') }], ports: dnsPorts }], /other namespaces/],
])('chatbot grades the additional rules %j', async (rules, symptom) => {
  const egress = [{ to: [{ podSelector: app('faq') }], ports: http }, { to: [system], ports: dnsPorts }, ...rules]
  await attempt(chatbot, 'networkPolicies', { spec: { podSelector: app('chatbot'), policyTypes: ['Egress'], egress } })
  expect(await symptomsOf(chatbot)).toMatch(symptom)
})
