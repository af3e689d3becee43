import { describe, expect, test } from 'vitest'
import { enforcedSinceAnnotation, enforceLabel } from '../../api/well-known.js'
import { evaluate, exitCodeOf } from '../gate/evaluate.js'
import { rehearse } from '../rehearse.js'
import { app, budget, exportOf, node, play } from '../testdata/clusters.js'
import { parseTarget } from '../versions/target.js'
import { missingInputOf } from '../../copy/policies/expressions.js'

const nodes = [node('a1'), node('b1')]
const drainA = { drain: ['zone=a'] }
const apiVersion = 'admissionregistration.k8s.io/v1'
const having = (text: string) => expect.stringContaining(text)
const rejected = (reason: string, fix: string) => ({ outcome: 'down', reason: having(reason), fix: having(fix) })
const podOf = (copy, name: string) => copy.objects.find(({ kind, metadata }) => kind === 'Pod' && metadata.labels['k8s-app'] === name)
const inA = (name: string, options = {}) => app(name, { zone: 'a', ...options })
const rulesFor = (resource: string) => [{ apiGroups: [''], apiVersions: ['v1'], resources: [resource], operations: ['CREATE', 'UPDATE'] }]
const selecting = (...values: string[]) => ({ matchExpressions: [{ key: 'k8s-app', operator: 'In', values }] })
const hardened = {
  runAsNonRoot: true,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
}

function restrict(copy, name: string, since?: string) {
  const { metadata } = copy.objects.find(({ kind, metadata }) => kind === 'Namespace' && metadata.name === name)
  metadata.labels['pod-security.kubernetes.io/enforce'] = 'restricted'
  metadata.annotations = since ? { [enforcedSinceAnnotation]: since } : {}
}

function inject(pod, fields = {}) {
  pod.spec.containers.push({ ...pod.spec.containers[0], name: 'proxy', ...fields })
  pod.status.containerStatuses.push({ ...pod.status.containerStatuses[0], name: 'proxy' })
}

function policy(name: string, expression: string, { resource = 'pods', match = {}, paramKind } = {}) {
  const spec = { paramKind, matchConstraints: { resourceRules: rulesFor(resource), ...match }, validations: [{ expression }] }
  return [
    { apiVersion, kind: 'ValidatingAdmissionPolicy', metadata: { name }, spec },
    { apiVersion, kind: 'ValidatingAdmissionPolicyBinding', metadata: { name }, spec: { policyName: name, validationActions: ['Deny'] } },
  ]
}

function injector(name: string, zone: string, apps: string[]) {
  const webhook = {
    name: `${name}.example.com`,
    failurePolicy: 'Ignore',
    objectSelector: selecting(...apps),
    clientConfig: { service: { namespace: 'default', name } },
    rules: rulesFor('pods'),
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  }
  return [
    app(name, { nodeSelector: { 'topology.kubernetes.io/zone': zone } }),
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: { 'k8s-app': name }, ports: [{ port: 443 }] } },
    { apiVersion, kind: 'MutatingWebhookConfiguration', metadata: { name }, webhooks: [webhook] },
  ]
}

test('Pod Security rejects a new pod unless it is exempt or a webhook with a server completes it', async () => {
  const completed = ['completed', 'abandoned', 'deselected']
  const copy = await exportOf([
    ...nodes,
    ...injector('steady', 'b', ['completed', 'both']),
    ...injector('lost', 'a', ['abandoned', 'meshed', 'both', 'plain']),
    ...['old', ...completed].map((name) => inA(name, { namespace: 'strict' })),
    ...['meshed', 'both', 'plain'].map((name) => inA(name)),
    inA('exempt', { namespace: 'exempt' }),
  ])
  restrict(copy, 'strict', '2026-01-01T00:05:00Z')
  restrict(copy, 'exempt', '2025-01-01T00:00:00Z')
  for (const name of completed) podOf(copy, name).spec.containers[0].securityContext = hardened
  for (const name of ['completed', 'meshed', 'both']) inject(podOf(copy, name))
  const { of, effects } = await play(copy, { lose: ['zone=a'] })
  const violating = rejected('violates PodSecurity', 'Pod Security Standard')
  expect(of).toMatchObject({ old: violating, abandoned: violating, deselected: violating })
  for (const name of ['completed', 'exempt', 'meshed']) expect(of[name].outcome, name).toBe('interrupted')
  expect(effects.filter((effect) => effect.includes('sidecar'))).toEqual([
    expect.stringMatching(/default\/both \(both-\w+-\*\) may start without the sidecar proxy/),
    expect.stringMatching(/default\/meshed \(meshed-\w+-\*\) start without the sidecar proxy, .* lost.example.com/),
  ])
})

test('policies see whole pods and evictions, but not cordons or new nodes', async () => {
  const livenessProbe = { tcpSocket: { port: 80 }, timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 }
  const whole = inA('whole', { kind: 'StatefulSet', containers: [{ name: 'main', image: 'main', livenessProbe }] })
  const copy = await exportOf([...nodes, whole, inA('unprobed'), inA('labeled'), inA('pinned', { namespace: 'frozen' })])
  podOf(copy, 'whole').spec.containers[0].image = 'mirror/main'
  podOf(copy, 'whole').metadata.labels.team = 'shop'
  inject(podOf(copy, 'whole'), { livenessProbe })
  const expression = "Object{metadata: Object.metadata{labels: {'team': 'shop'}}}"
  const labeling = {
    matchConstraints: { resourceRules: rulesFor('pods'), objectSelector: selecting('labeled') },
    reinvocationPolicy: 'Never',
    mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }],
  }
  const only = (...names: string[]) => ({ match: { objectSelector: selecting(...names) } })
  const changes = [
    { apiVersion, kind: 'MutatingAdmissionPolicy', metadata: { name: 'label' }, spec: labeling },
    { apiVersion, kind: 'MutatingAdmissionPolicyBinding', metadata: { name: 'label' }, spec: { policyName: 'label' } },
    ...policy('probes', 'object.spec.containers.all(c, has(c.livenessProbe))', only('whole', 'unprobed')),
    ...policy('mirror', "object.spec.containers.filter(c, c.image.startsWith('mirror/')).size() == 2", only('whole')),
    ...policy('team', "'team' in object.metadata.labels && !has(object.metadata.annotations)", only('whole', 'labeled')),
    ...policy('nodes', 'false', { resource: 'nodes' }),
    ...policy('freeze', "request.namespace != 'frozen'", { resource: 'pods/eviction' }),
    ...policy('tuned', 'false', { paramKind: { apiVersion: 'v1', kind: 'ConfigMap' } }),
  ]
  // A validation that reads a redacted value must not turn off the others.
  changes.find(({ metadata }) => metadata.name === 'probes').spec.validations.push({ expression: "'-v' in object.spec.containers[0].args" })
  const { scenarios, gaps } = await rehearse(copy, { ...drainA, surge: 1, runs: 1, changes })
  expect(Object.fromEntries(scenarios[0].workloads.map((result) => [result.name, result]))).toMatchObject({
    whole: { outcome: 'interrupted' },
    labeled: { outcome: 'interrupted' },
    unprobed: rejected("'probes'", 'satisfy the policy'),
  })
  expect(scenarios[0].blockers).toMatchObject([{ pod: having('frozen/pinned'), reason: having('freeze') }])
  expect(gaps).toContainEqual(having('ValidatingAdmissionPolicy tuned cannot be fully evaluated without parameters'))
})

test('a policy that cannot be evaluated is an omission only if it could deny a rehearsed request', async () => {
  const copy = await exportOf([...nodes, inA('web'), inA('db', { namespace: 'data' })])
  const tuned = (name: string, options = {}, bindingSpec = {}) => {
    const [own, binding] = policy(name, 'false', { paramKind: { apiVersion: 'v1', kind: 'ConfigMap' }, ...options })
    return [own, { ...binding, spec: { ...binding.spec, ...bindingSpec } }]
  }
  const changes = [
    ...tuned('all'),
    ...tuned('data', {}, { matchResources: { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'data' } } } }),
    ...tuned('evictions', { resource: 'pods/eviction' }),
    ...tuned('unmatched', { match: { objectSelector: selecting('other') } }),
    ...tuned('updates', { match: { resourceRules: [{ ...rulesFor('pods')[0], operations: ['UPDATE'] }] } }),
    ...tuned('warns', {}, { validationActions: ['Warn'] }),
  ]
  const omitted = async (options: object) => {
    const { omissions } = await rehearse(copy, { ...options, runs: 1, changes })
    return omissions.map(({ subject }) => subject.replace('ValidatingAdmissionPolicy ', ''))
  }
  expect(await omitted(drainA)).toEqual(['all', 'data', 'evictions'])
  expect(await omitted({ lose: ['zone=a'], namespaces: ['default'] })).toEqual(['all'])
})

test('a new pod meets the current quotas, LimitRanges, ServiceAccounts and classes', async () => {
  const core = (kind: string, namespace: string, name: string, spec?: object) => ({
    apiVersion: 'v1',
    kind,
    metadata: { namespace, name },
    spec,
  })
  const range = (namespace: string, name: string, cpu: string) =>
    core('LimitRange', namespace, name, { limits: [{ type: 'Container', max: { cpu } }] })
  const copy = await exportOf([
    ...nodes,
    ...['deleted', 'other'].map((name) => ({ apiVersion: 'node.k8s.io/v1', kind: 'RuntimeClass', metadata: { name }, handler: name })),
    { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name: 'deleted' }, value: 1 },
    core('ServiceAccount', 'default', 'deleted'),
    range('lowered', 'cpu', '2'),
    range('unlimited', 'deleted', '2'),
    inA('account', { serviceAccountName: 'deleted' }),
    inA('priority', { priorityClassName: 'deleted' }),
    inA('runtime', { runtimeClassName: 'deleted' }),
    ...['lowered', 'unlimited', 'full', 'large'].map((name) => inA(name, { namespace: name })),
  ])
  const changes = [
    range('lowered', 'cpu', '1'),
    range('large', 'cpu', '1m'),
    core('ResourceQuota', 'unlimited', 'cpu', { hard: { 'limits.cpu': '9' } }),
    core('ResourceQuota', 'full', 'pods', { hard: { pods: '0' } }),
  ]
  const objects = copy.objects.filter(({ metadata }) => metadata.name !== 'deleted')
  expect((await play({ ...copy, objects }, { ...drainA, changes })).of).toMatchObject({
    account: rejected('service account', 'Create the ServiceAccount'),
    priority: rejected('PriorityClass', 'Create the PriorityClass'),
    runtime: rejected('RuntimeClass', 'Create the RuntimeClass'),
    lowered: { outcome: 'interrupted' },
    large: rejected('cpu limit', 'LimitRange'),
    unlimited: rejected('must specify limits.cpu', 'ResourceQuota requires'),
    full: rejected('exceeded quota', 'Raise'),
  })
})

test('a pod that takes 20 minutes to stop is replaced afterwards', async () => {
  const containers = [{ name: 'db', image: 'db', lifecycle: { preStop: { sleep: { seconds: 1200 } } } }]
  const { of, blockers } = await play(
    [...nodes, inA('db', { kind: 'StatefulSet', containers, terminationGracePeriodSeconds: 7200 })],
    drainA,
  )
  expect(blockers).toEqual([])
  expect(of.db).toMatchObject({ outcome: 'interrupted', interruptedSeconds: expect.closeTo(1210, -1) })
})

test.each([
  ["authorizer.group('').resource('pods').check('create').allowed()", 'authorizer'],
  ["request.userInfo.username == 'admin'", 'identity'],
  ["object.spec.containers.all(c, c.env.exists(e, e.value == 'prod'))", 'env'],
  ["object.spec.containers.all(c, '--safe' in c.?args.orValue([]))", 'args'],
  ["object.metadata.annotations['example.com/owner'] == 'shop'", 'annotations'],
  ["object.metadata.?annotations[?'example.com/checked'].orValue('') == 'true'", undefined],
  ["has(object.metadata.annotations) && 'owner' in object.metadata.annotations", undefined],
  ["object.spec.containers.all(c, !has(c.command) && c.env.exists(e, e.name == 'authorizer'))", undefined],
])('%s needs %s', (expression, need) => {
  expect(missingInputOf([expression])).toEqual(need && having(need))
})

describe('an upgrade of pods whose probe has a host', () => {
  // The baseline standard forbids this host since v1.34.
  const containers = [{ name: 'main', image: 'main', readinessProbe: { tcpSocket: { host: '192.0.2.1', port: 80 } } }]
  const longAgo = { [enforcedSinceAnnotation]: '2000-01-01T00:00:00Z' }

  test.each([
    ['from v1.32 to v1.33', 'v1.32.3', '1.33', {}, 0],
    ['from v1.33 to v1.34', 'v1.33.3', '1.34', {}, 1],
    ['from v1.33 to any version', 'v1.33.3', undefined, {}, 2],
    ['within v1.34', 'v1.34.3', undefined, {}, 1],
    ['of an unknown version', 'unknown', undefined, {}, 1],
    ['to v1.34, although v1.33 has admitted them under that label', 'v1.33.3', '1.34', longAgo, 1],
    ['to v1.35, after v1.34 has shown their exemption', 'v1.34.3', '1.35', longAgo, 0],
  ])('%s', async (_, version, to, annotations, code) => {
    const copy = await exportOf([node('a1'), node('b1'), app('web', { replicas: 2, containers }), budget('web', { maxUnavailable: 1 })])
    for (const { kind, metadata, status } of copy.objects) {
      if (kind === 'Node') status.nodeInfo = { kubeletVersion: version }
      if (kind === 'Namespace') Object.assign(metadata, { labels: { ...metadata.labels, [enforceLabel]: 'baseline' }, annotations })
    }
    const rehearsal = await rehearse(copy, { upgrade: ['all'], runs: 1, to: to && parseTarget(to) })
    expect([exitCodeOf(evaluate(rehearsal)), JSON.stringify(rehearsal).includes('violates PodSecurity')]).toEqual([code, code === 1])
  })
})
