import { describe, expect, test } from 'vitest'
import { examineObjects, podWith, timeOf } from '../testdata/fixed-cluster.js'

const nowMs = Date.parse('2026-01-02T00:00:00Z')
const minutesAgo = (minutes) => nowMs - minutes * 60_000
const node = { kind: 'Node', metadata: { name: 'one' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } }
const pod = (name, more) => podWith(name, { startedMs: minutesAgo(600), ...more })
const served = 'INFO GET /items 200 12ms'

/** Returns the log of a server that works, with these lines at their ages in minutes. */
function logWith(...lines) {
  const work = Array.from({ length: 30 }, (_, at) => [at / 10, served])
  return [...lines, ...work].map(([minutes, text]) => ({ ms: minutesAgo(minutes), text })).sort((a, b) => a.ms - b.ms)
}

const diagnosisOf = (objects, logs = {}) => examineObjects([node, ...objects], logs, nowMs)
const textsOf = ({ evidence }) => evidence.entries.map(({ text }) => text)
const shownOf = ({ observations }) => observations.filter(({ check }) => check === 'evidence').map(({ cause }) => cause)

function warning(involvedObject, reason, minutes) {
  const time = timeOf(minutesAgo(minutes))
  const metadata = { namespace: 'shop', name: reason }
  const fields = { type: 'Warning', reason, message: 'it went wrong', count: 1, firstTimestamp: time, lastTimestamp: time }
  return { kind: 'Event', metadata, involvedObject: { namespace: 'shop', ...involvedObject }, ...fields }
}

describe('the log of a container that works', () => {
  test('keeps each distinct error with its count and times, and changes no verdict', async () => {
    const log = logWith([9, 'ERROR order 4711 has no price'], [7, 'ERROR the new rules are rejected'], [5, 'ERROR order 4712 has no price'])
    const diagnosis = await diagnosisOf([pod('web')], { web: log })

    expect(diagnosis.causes).toEqual([])
    expect(diagnosis.verdict).toBe((await diagnosisOf([pod('web')], { web: logWith() })).verdict)
    const common = { source: 'log', object: 'Pod shop/web', container: 'main' }
    expect(diagnosis.evidence).toEqual({
      entries: [
        { ...common, text: 'ERROR order 4712 has no price', count: 2, first: '2026-01-01T23:51:00Z', last: '2026-01-01T23:55:00Z' },
        { ...common, text: 'ERROR the new rules are rejected', count: 1, first: '2026-01-01T23:53:00Z', last: '2026-01-01T23:53:00Z' },
      ],
      cut: { count: 0, objects: [] },
    })
    expect(shownOf(diagnosis)).toEqual([
      'container main of Pod shop/web logs (2 times, last 5m ago): order 4712 has no price',
      'container main of Pod shop/web logs (7m ago): the new rules are rejected',
    ])
  })

  test.each([
    ['is old', [200, 'ERROR the new rules are rejected']],
    ['working programs also log', [5, 'http: TLS handshake error from 198.51.100.7:4011: EOF']],
  ])('keeps an error that %s off the screen', async (_, line) => {
    const diagnosis = await diagnosisOf([pod('web')], { web: logWith(line) })
    expect([textsOf(diagnosis), shownOf(diagnosis)]).toEqual([[line[1]], []])
  })

  test('has no evidence without an error', async () => {
    expect(textsOf(await diagnosisOf([pod('web')], { web: logWith() }))).toEqual([])
  })

  test('does not repeat a credential', async () => {
    const web = pod('web', { container: { env: [{ name: 'DB_PASSWORD', value: 'plum-4711' }] } })
    const diagnosis = await diagnosisOf([web], { web: logWith([5, 'ERROR the server rejects plum-4711']) })
    expect(textsOf(diagnosis)).toEqual(['ERROR the server rejects (hidden)'])
    expect(JSON.stringify(diagnosis)).not.toContain('plum')
  })
})

test.each([
  ['as it starts', 1, 0.5, 0],
  ['a while ago', 600, 5, 0],
  ['now', 600, 0.5, 1],
])('an error that the replicas of a component log %s is shown at most once', async (_, startedMinutes, minutes, shown) => {
  const names = ['kube-proxy-a', 'kube-proxy-b']
  const pods = names.map((name) => pod(name, { startedMs: minutesAgo(startedMinutes) }))
  for (const { metadata } of pods) metadata.namespace = 'kube-system'
  const log = logWith([minutes, 'ERROR the new rules are rejected'])
  const diagnosis = await diagnosisOf(pods, Object.fromEntries(names.map((name) => [name, log])))
  expect([textsOf(diagnosis).length, shownOf(diagnosis).length]).toEqual([2, shown])
})

test('the evidence of a failure names its cause, and is not shown again', async () => {
  const log = [{ ms: minutesAgo(1), text: 'FATAL the schema is too new' }]
  const diagnosis = await diagnosisOf([pod('web', { isCrashing: true })], { web: log })

  expect(diagnosis.evidence.entries).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ source: 'log', text: log[0].text, cause: 1 }),
      expect.objectContaining({ source: 'status', text: 'waiting: CrashLoopBackOff', cause: 1 }),
    ]),
  )
  expect(shownOf(diagnosis)).toEqual([])
})

test.each([
  ['a new warning', { kind: 'Service', name: 'web' }, 5, 1],
  ['an old warning', { kind: 'Service', name: 'web' }, 90, 0],
  ['the warning of a deleted Service', { kind: 'Service', name: 'gone' }, 5, 0],
  ['the warning of a deleted pod', { kind: 'Pod', name: 'gone' }, 5, 0],
])('%s is evidence, but only a current one is shown', async (_, object, minutes, shown) => {
  const service = { kind: 'Service', metadata: { namespace: 'shop', name: 'web' }, spec: { type: 'ExternalName' } }
  const diagnosis = await diagnosisOf([service, warning(object, 'SyncFailed', minutes)])
  expect(textsOf(diagnosis)).toEqual(['SyncFailed: it went wrong'])
  expect(shownOf(diagnosis)).toHaveLength(shown)
})

test('a noisy log displaces no other object, and the report says what it has cut', async () => {
  const words = 'amber basil cedar delta ember fable grove heron ivory jade'.split(' ')
  const noise = words.flatMap((word, at) =>
    [1, 2, 3, 4].map((more) => [4 + at / 10, `ERROR ${`${word} `.repeat(at * 4 + more + 20)}is broken`]),
  )
  const logs = { loud: logWith(...noise), quiet: logWith([50, 'ERROR the new rules are rejected']) }
  const diagnosis = await diagnosisOf([pod('loud'), pod('quiet')], logs)
  const { entries, cut } = diagnosis.evidence

  expect(JSON.stringify(diagnosis).length).toBeGreaterThan(14_500)
  expect(JSON.stringify(diagnosis).length).toBeLessThan(15_200)
  expect(cut).toEqual({ count: 41 - entries.length, objects: ['Pod shop/loud'] })
  expect(shownOf(diagnosis)).toHaveLength(5)
  expect(shownOf(diagnosis).join()).toContain('the new rules are rejected')
})

test("an application's errors come before those of a component and before past ones, and a component's warning is not shown", async () => {
  const proxy = pod('kube-proxy-a')
  proxy.metadata.namespace = 'kube-system'
  const lines = [
    'ERROR the rules are rejected',
    'WARN the cache is cold',
    'ERROR the table is locked',
    'WARN it is slow',
    'ERROR it was down',
  ]
  const logs = { web: logWith([5, lines[0]], [6, lines[1]], [200, lines[4]]), 'kube-proxy-a': logWith([0.5, lines[2]], [0.4, lines[3]]) }
  const diagnosis = await diagnosisOf([pod('web'), proxy], logs)
  expect(textsOf(diagnosis).at(0)).toBe(lines[0])
  expect(textsOf(diagnosis).at(-1)).toBe(lines[4])
  expect(
    shownOf(diagnosis)
      .map((cause) => cause.split(': ').at(-1))
      .toSorted(),
  ).toEqual(['the cache is cold', 'the rules are rejected', 'the table is locked'])
})

test('the errors of a pod that still serves are kept while another pod of its workload fails', async () => {
  const pods = [pod('web-0'), pod('web-1', { isCrashing: true })]
  for (const { metadata } of pods)
    metadata.ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'web', uid: 'web', controller: true }]
  const logs = {
    'web-0': logWith([5, 'ERROR the new rules are rejected']),
    'web-1': [{ ms: minutesAgo(1), text: 'FATAL the schema is too new' }],
  }
  expect(shownOf(await diagnosisOf(pods, logs))).toEqual([expect.stringContaining('the new rules are rejected')])
})

test('the warning of a ReplicaSet is evidence about its Deployment', async () => {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: 'web', controller: true }]
  const set = { kind: 'ReplicaSet', metadata: { namespace: 'shop', name: 'web-1', ownerReferences }, spec: { replicas: 0 } }
  const { evidence } = await diagnosisOf([set, warning({ kind: 'ReplicaSet', name: 'web-1' }, 'FailedCreate', 5)])
  expect(evidence.entries).toMatchObject([{ object: 'Deployment shop/web' }])
})

test('a warning that complains comes before a later one that does not', async () => {
  const lines = ['[WARNING] the server is down, reason: wrong status', '[WARNING] the former worker has left']
  expect(textsOf(await diagnosisOf([pod('web')], { web: logWith([6, lines[0]], [5, lines[1]]) }))).toEqual(lines)
})
