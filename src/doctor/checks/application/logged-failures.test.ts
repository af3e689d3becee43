import { afterEach, beforeEach, expect, test } from 'vitest'
import { viewCluster } from '../../reads/cluster-view.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { deploymentOf, resources, startPatient, withMessage } from '../../testdata/patient.js'
import { loggedFailures } from './logged-failures.js'

let patient
beforeEach(async () => {
  patient = await startPatient({ nodes: 1 })
  await patient.client.resource(resources.configMaps).create({ metadata: { namespace: 'default', name: 'rates' }, data: { eur: '1' } })
  const container = { name: 'main', image: 'web:1', envFrom: [{ configMapRef: { name: 'rates' } }] }
  await patient.client.resource(resources.deployments).create(deploymentOf('web', 1, { spec: { containers: [container] } }))
  await patient.clock.advance(150 * 60_000)
})
afterEach(() => patient.stop())

async function changeAMinuteAgo() {
  await patient.client
    .resource(resources.configMaps)
    .patch('default', 'rates', { type: 'merge', body: { data: { eur: 'one' } } }, { fieldManager: 'kubectl-edit' })
  await patient.clock.advance(60_000)
}

/** Runs the check on the logs of the pods of "web", in order. A log is a list of pairs: seconds ago and text. */
async function findingsOf(...logs) {
  const nowMs = patient.clock.now()
  const view = viewCluster(patient.client, { nowMs })
  const pods = (await view.list(resources.pods)).filter(({ metadata }) => metadata.name.startsWith('web'))
  const logOf = (pod) => (logs[pods.indexOf(pod)] ?? []).map(([seconds, text]) => ({ ms: nowMs - seconds * 1000, text }))
  const readLog = async (pod, _, { wider }) => logOf(pod).slice(-(wider?.tailLines ?? 50))
  return (await loggedFailures.run(await takeSnapshot({ ...view, readLog }))).map(withMessage)
}

const failuresOf = async (...logs) => (await findingsOf(...logs)).filter(({ isObservation }) => !isObservation)

/** Returns the causes for a pod that has started, and then logged the line at each of these times. */
async function causesOf(secondsAgo, line = 'error: cannot convert the price') {
  return (await failuresOf([[9000, 'listening'], ...secondsAgo.map((seconds) => [seconds, line])])).map(({ cause }) => cause)
}

/** Returns a log that repeats the lines between two times. */
const repeated = (lines, from, to = 0, step = 2) =>
  Array.from({ length: (from - to) / step }, (_, at) => [from - at * step, lines[at % lines.length]])

const served = 'INFO GET /items 200 12ms'
const failed = 'ERROR POST /pay status=500: dial tcp pg.example.com:5432: connection refused'
const background = 'ERROR cannot refresh the exchange rates'
const reported = ['container main of Deployment default/web is ready, but keeps logging errors: cannot convert the price']
const hour = 3600

test('errors count while they continue, however old they are', async () => {
  expect(await causesOf([50, 30, 10])).toEqual(reported)
  expect(await causesOf([2 * hour, 50, 30, 10])).toEqual(reported)
  expect(await causesOf([500, 490, 480])).toEqual([])
  expect(await causesOf([1, 1, 1])).toEqual([])
})

test('errors beside successful work count if an earlier window lacks them, and not because of a change', async () => {
  await changeAMinuteAgo()
  expect(await failuresOf([...repeated([served], 2 * hour, 50), ...repeated([served, background], 50)])).toHaveLength(1)
  expect(await findingsOf(repeated([served, background], 2 * hour))).toMatchObject([{ isObservation: true }])
  expect(await findingsOf(repeated([served, background], 50))).toMatchObject([{ isObservation: true }])
})

test('failed work is a failure', async () => {
  const logs = {
    busy: repeated([failed], 30, 0, 0.01),
    partly: repeated([served, served, failed], 2 * hour),
    probed: repeated(['"GET /healthz HTTP/1.1" 200 2', background], 2 * hour),
    silent: repeated([failed], 2 * hour, hour),
    fatal: [
      [8000, served],
      [7000, 'FATAL the consumer has died'],
      [7000, 'shutting down'],
    ],
    warned: repeated(['WARN Connection to node -1 could not be established'], 100),
  }
  for (const [name, log] of Object.entries(logs)) expect(await failuresOf(log), name).toHaveLength(1)
})

test('noise is an observation, wherever its cycle ends', async () => {
  const cycles = [
    ['http: TLS handshake error from 198.51.100.7:4011: EOF'],
    ['LOG:  checkpoint complete', 'FATAL:  password authentication failed for user "admin"'],
    ['ERROR failed to export traces: i/o timeout'],
    ['ERROR request timed out, retrying', 'ERROR request timed out, retrying', 'INFO request succeeded'],
    ['ERROR upstream returned status 503 (attempt 1 of 3)', served],
    ['ERROR payment declined: insufficient funds', served],
    [...Array(12).fill(served), failed],
  ]
  for (const lines of cycles)
    for (const seconds of [200, 202, 204])
      expect(await findingsOf(repeated(lines, seconds)), lines.at(-1)).toMatchObject([{ isObservation: true }])
})

test('calls that fail more often than they succeed are a failure, however old', async () => {
  const [done, timeout] = ['INFO call done', 'ERROR connection timeout to the stock service']
  for (const seconds of [2 * hour, 200, 202, 204, 206, 208]) {
    expect(await failuresOf(repeated([done, done, timeout, timeout, timeout], seconds))).toHaveLength(1)
    expect(await failuresOf(repeated([done, timeout], seconds))).toEqual([])
    for (const other of [`${timeout}, retrying`, background])
      expect(await failuresOf(repeated([done, done, other, other, other], seconds))).toEqual([])
  }
  const chatter = (count) => Array(count).fill('INFO checking the queue')
  expect(await failuresOf(repeated([done, ...chatter(25), timeout, timeout], 2 * hour)), 'rare').toEqual([])
  expect(await failuresOf(repeated([...chatter(5), timeout], 2 * hour)), 'no successes').toEqual([])
})

test('one denial of access is a failure if it ends a new log', async () => {
  const [created, denied] = ['INFO created the client', 'ERROR cannot list the buckets: the role is not authorized']
  const logOf = (before, last, seconds = 30) => [...before.map((text) => [seconds + 5, text]), [seconds, last]]
  expect(await failuresOf(logOf([created], denied))).toMatchObject([{ cause: expect.stringContaining('its log ends with an error') }])
  expect(await failuresOf(logOf([created], 'ERROR login failed for the broker'))).toHaveLength(1)
  const undated = patient.clock.now() / 1000
  expect(await failuresOf([created, denied].map((text) => [undated, text]))).toHaveLength(1)

  const quiet = {
    otherError: logOf([created], background),
    warning: logOf([created], denied.replace('ERROR', 'WARN')),
    old: logOf([created], denied, hour),
    server: logOf(['INFO listening on :80'], denied),
    worked: logOf([served], denied),
    late: [[hour, created], ...logOf([], denied)],
    busy: logOf(Array(60).fill(created), denied),
    continued: [...logOf([created], denied), [20, created]],
  }
  for (const [name, log] of Object.entries(quiet)) expect(await failuresOf(log), name).toEqual([])
})

test('an outage is over once the work succeeds again', async () => {
  expect(await failuresOf([...repeated([failed], 100, 6), ...repeated([served], 6, 0, 1)])).toEqual([])
})

test('a replica that works without the error is a second sign of harm', async () => {
  await patient.client.resource(resources.deployments).patch('default', 'web', { type: 'merge', body: { spec: { replicas: 3 } } })
  await patient.clock.advance(120_000)
  const [good, bad] = [repeated([served], 100), repeated([served, background], 100)]
  const [{ about, cause }] = await failuresOf(bad, good, good)
  expect(about).toHaveLength(1)
  expect(cause).toContain(`in pod default/${about[0].name}`)
  expect(await failuresOf(bad, bad, bad)).toEqual([])
})

test('a dependency that is down is a second sign of harm', async () => {
  const log = repeated([served, served, 'ERROR dial tcp mail:25: connection refused'], 2 * hour)
  expect(await failuresOf(log)).toEqual([])
  const service = { metadata: { namespace: 'default', name: 'mail' }, spec: { selector: { app: 'mail' }, ports: [{ port: 25 }] } }
  await patient.client.resource(resources.services).create(service)
  expect(await failuresOf(log)).toMatchObject([{ cause: expect.stringContaining('Service default/mail has no ready pod') }])
})

test('a probe that fails often is a second sign of harm', async () => {
  const [pod] = (await patient.client.resource(resources.pods).list({ namespace: 'default' })).items
  const ago = (seconds) => new Date(patient.clock.now() - seconds * 1000).toISOString()
  for (const [seconds, failures] of [
    [2 * hour, 0],
    [300, 1],
  ]) {
    await patient.client.resource(resources.events).create({
      metadata: { namespace: 'default', name: `probe-${seconds}` },
      involvedObject: { kind: 'Pod', namespace: 'default', name: pod.metadata.name, fieldPath: 'spec.containers{main}' },
      reason: 'Unhealthy',
      count: 9,
      firstTimestamp: ago(seconds),
      lastTimestamp: ago(5),
    })
    expect(await failuresOf(repeated([served, background], 2 * hour))).toHaveLength(failures)
  }
})

test('a headline has no password', async () => {
  const [cause] = await causesOf([50, 30, 10], 'ERROR cannot open postgres://app:hunter2@pg.example.com/shop')
  expect(cause).toContain('pg.example.com')
  expect(cause).not.toContain('hunter2')
})

test.each([
  'level=info msg="sync failed, will try later"',
  'I1229 09:00:00.000000 1 sync.go:10] no such entry',
  'sync done: errors=0',
  '10.0.0.1 - - "GET /errors HTTP/1.1" 200 12',
])('%s is no failure', async (line) => {
  expect(await causesOf([50, 30, 10], line)).toEqual([])
})

test('errors about a missing kind need no change', async () => {
  const line = 'error: no matches for kind "Gadget" in version "example.com/v1"'
  expect(await causesOf([20, 10], line)).toEqual([expect.stringContaining('the API group example.com is not installed')])
  expect(await causesOf([2000, 1900], line)).toEqual([])
})

test('warnings count only after a change', async () => {
  expect(await causesOf([50, 30, 10], 'WARN cannot convert the price')).toEqual([])
  await changeAMinuteAgo()
  expect(await causesOf([50, 30, 10], 'WARN cannot convert the price')).toHaveLength(1)
})

test('errors from before a server became ready are over', async () => {
  const service = { metadata: { namespace: 'default', name: 'db' }, spec: { selector: { app: 'db' }, ports: [{ port: 80 }] } }
  await patient.client.resource(resources.services).create(service)
  await patient.client.resource(resources.deployments).create(deploymentOf('db', 1))
  await patient.clock.advance(3000)
  expect(await causesOf([50, 30, 10])).toEqual([])
  expect(
    await failuresOf([
      [15, 'INFO connecting'],
      [10, 'ERROR login failed for the database'],
    ]),
  ).toEqual([])
})
