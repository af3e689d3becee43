import { expect, test } from 'vitest'
import { evaluate } from './gate/evaluate.js'
import { rehearse } from './rehearse.js'
import { reportText } from './report/text.js'
import { scenariosOf } from './scenarios.js'
import { app, budget, copyOf, node, play, spread } from './testdata/clusters.js'

const longName = `b${'x'.repeat(40)}.${'y'.repeat(40)}`
const nodes = [node('a1', { pool: 'general' }), node('a2'), node('b1', { pool: 'general' })]
const select = (selection: string) => scenariosOf({ lose: [selection], drain: [], surge: 0 }, [...nodes, node(longName)])[0].nodes

test.each([
  ['zone=a', ['a1', 'a2']],
  ['node=a1,node=b1', ['a1', 'b1']],
  [`node=${longName}`, [longName]],
  ['pool=general', ['a1', 'b1']],
  ['zone=a,pool in (general,other)', ['a1']],
])('%s selects %j', (selection, names) => {
  expect(select(selection)).toEqual(names)
})

test.each([
  ['zone=x', 'zone=x matches no node'],
  ['node=a1,node=x', 'node=x matches no node'],
  ['a1', 'a1 matches no node'],
  ['', 'is empty'],
  ['pool in (', 'is invalid'],
])('the selection "%s" is rejected', (selection, message) => {
  expect(() => select(selection)).toThrow(message)
})

test('the default run covers every zone, every node and a drain, and its report fits on a screen', async () => {
  const singles = Array.from({ length: 12 }, (_, at) => app(`app-${at}`))
  const budgets = singles.slice(4).map(({ metadata }) => budget(metadata.name, { minAvailable: 1 }))
  const copy = { ...copyOf([...nodes, ...singles, ...budgets, app('db', { kind: 'StatefulSet', zone: 'b' })]), source: 'evil\u001b[2J' }
  const rehearsal = await rehearse(copy, { runs: 1 })
  const names = ['drain all', 'lose node=a1', 'lose node=a2', 'lose node=b1', 'lose zone=a', 'lose zone=b']
  expect(rehearsal.scenarios.map(({ name }) => name).toSorted()).toEqual(names)
  const lines = reportText(evaluate(rehearsal), false).split('\n')
  expect(lines[0]).toBe('The drain is blocked. Workloads at worst: 1 down, 12 interrupted. Control plane: unknown.')
  expect(lines[lines.indexOf('') + 1]).toMatch(/^BLOCKED: Pod default\/app-/)
  expect(lines.filter((line) => line.startsWith('BLOCKED'))).toHaveLength(1)
  expect(lines.join('\n')).toContain('Its PodDisruptionBudget needs 1 healthy pod of 1')
  expect(lines).toContain('DOWN: StatefulSet default/db')
  expect(lines.length).toBeLessThanOrEqual(40)
  expect(lines.join('\n')).toContain('Pass --all')
  expect(lines.join('\n')).not.toContain('\u001b')
  const complete = reportText(evaluate(rehearsal), true)
  for (const { metadata } of budgets) expect(complete).toContain(`PodDisruptionBudget default/${metadata.name} `)
})

test('a source without nodes is rejected', async () => {
  await expect(rehearse(copyOf([app('web')]), {})).rejects.toThrow('has no Nodes')
})

test('a change that the API server rejects is an error, and one that cannot roll out is an omission', async () => {
  const withChange = (change) => rehearse(copyOf([...nodes, app('web')]), { lose: ['zone=a'], runs: 1, changes: [change] })
  await expect(withChange(app('web', { replicas: -1 }))).rejects.toThrow(/--apply failed.*replicas/)
  const { gaps, omissions } = await withChange(app('web', { cpu: '9' }))
  expect(gaps).toEqual([expect.stringMatching(/Deployment default\/web fits no node/)])
  expect(omissions).toMatchObject([{ subject: 'Deployment default/web' }])
})

test.each(['apps/v1', 'apps/v1beta2'])("a change of an autoscaler's minimum scales its workload of %s", async (apiVersion) => {
  const spec = { scaleTargetRef: { apiVersion, kind: 'Deployment', name: 'web' }, minReplicas: 2, maxReplicas: 5 }
  const changes = [{ apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: { name: 'web' }, spec }]
  expect((await play([...nodes, app('web', spread('web'))], { lose: ['zone=a'], changes })).of.web.outcome).toBe('degraded')
})

test('a change that stops a workload is an outage, and one that scales it to zero or is paused is an omission', async () => {
  const changed = (manifest, spec) => ({ ...manifest, spec: { ...manifest.spec, ...spec } })
  const changes = [
    changed(app('stopped', { cpu: '9' }), { strategy: { type: 'Recreate' } }),
    changed(app('paused', { cpu: '1' }), { paused: true }),
    app('retired', { replicas: 0 }),
  ]
  const source = copyOf([...nodes, ...['stopped', 'paused', 'retired', 'other'].map((name) => app(name, { zone: 'b' }))])
  const { scenarios, omissions } = await rehearse(source, { lose: ['zone=a'], runs: 1, changes })
  expect(scenarios[0].workloads.filter(({ outcome }) => outcome !== 'unaffected')).toMatchObject([{ name: 'stopped', outcome: 'down' }])
  expect(omissions.map(({ subject }) => subject.split('/')[1]).toSorted()).toEqual(['paused', 'retired', 'stopped'])
})

test('a namespace hides the failures of others, but an empty or misspelled one does not pass', async () => {
  const hook = app('check', { kind: 'Pod', namespace: 'shop', zone: 'a' })
  hook.metadata.annotations = { 'helm.sh/hook': 'test' }
  const failing = [app('single', { zone: 'a' }), app('invalid', { replicas: -1 })]
  const source = copyOf([...nodes, ...failing, hook, app('web', { namespace: 'shop', zone: 'b' })])
  const verdictFor = async (name) => evaluate(await rehearse(source, { lose: ['zone=a'], runs: 1, namespaces: [name] })).verdict
  expect(await verdictFor('shop')).toBe('passed')
  expect(await verdictFor('kube-public')).toBe('incomplete')
  await expect(verdictFor('shopp')).rejects.toThrow('has no namespace "shopp"')
})

test('a change that disconnects a Service is an omission, but a slow rollout is not', async () => {
  const service = (name) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web' },
    spec: { selector: { 'k8s-app': name }, ports: [{ port: 80 }] },
  })
  const slow = app('web', { replicas: 2, cpu: '20m' })
  Object.assign(slow.spec, { minReadySeconds: 600, progressDeadlineSeconds: 2000 })
  const source = copyOf([...nodes, app('web', { replicas: 2 }), service('web')])
  const { omissions } = await rehearse(source, { lose: ['node=a1'], runs: 1, changes: [slow, service('wbe')] })
  expect(omissions).toMatchObject([{ subject: 'Service default/web' }])
})
