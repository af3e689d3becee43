import { expect, test } from 'vitest'
import { diagnoseObjects, podWith, timeOf } from '../../testdata/fixed-cluster.js'

const nowMs = Date.UTC(2026, 0, 1)
const ago = (seconds) => timeOf(nowMs - seconds * 1000)

/** By default, its last run lasted from 40 to 30 seconds ago. */
function restarted(name, { from = 40, until = 30, exitCode = 0, isWaiting = false, restartCount = 3, nodeName = 'one' } = {}) {
  const state = isWaiting ? { waiting: { reason: 'CrashLoopBackOff' } } : { running: { startedAt: ago(5) } }
  const lastState = { terminated: { exitCode, startedAt: ago(from), finishedAt: ago(until) } }
  return podWith(name, { startedMs: nowMs - 600_000, spec: { nodeName }, status: { ready: !isWaiting, restartCount, state, lastState } })
}

function agent(options = {}, metadata = { ownerReferences: [{ kind: 'DaemonSet', name: 'proxy', controller: true }] }) {
  const pod = restarted('proxy', { restartCount: 1, from: 500, until: 35, ...options })
  return { ...pod, metadata: { ...pod.metadata, namespace: 'kube-system', ...metadata } }
}

const event = (reason, message) => ({
  kind: 'Event',
  metadata: { namespace: 'shop', name: reason },
  involvedObject: { kind: 'Pod', namespace: 'shop', name: 'dns', fieldPath: 'spec.containers{main}' },
  lastTimestamp: ago(10),
  reason,
  message,
})

async function isBlamed(...objects) {
  const { causes } = await diagnoseObjects([...objects, event('BackOff', 'Back-off restarting failed container main')], {}, nowMs)
  return causes.some(({ check, about }) => check === 'crash-loop' && about[0].name === 'dns')
}

test.each([
  ['a DaemonSet', restarted('dns'), agent()],
  ['a static pod', restarted('dns'), agent({}, { annotations: { 'kubernetes.io/config.mirror': 'a' } })],
  ['an agent, with code 143', restarted('dns', { exitCode: 143 }), agent()],
  ['an agent, and is still in its back-off', restarted('dns', { isWaiting: true }), agent()],
])('a container is not crashing if it was stopped together with %s', async (_, ...objects) => {
  expect(await isBlamed(...objects)).toBe(false)
})

test.each([
  ['no other container stopped', [restarted('dns')]],
  ['only another application stopped', [restarted('dns'), restarted('till')]],
  ['the agent is on another node', [restarted('dns'), agent({ nodeName: 'two' })]],
  ['the agent stopped much earlier', [restarted('dns', { from: 80 }), agent({ until: 70 })]],
  ['the agent stopped before its run', [restarted('dns'), agent({ until: 45 })]],
  ['the agent crashed', [restarted('dns'), agent({ exitCode: 1 })]],
  ['it exited with an error', [restarted('dns', { exitCode: 1 }), agent()]],
  ['it exited as it started', [restarted('dns', { from: 36, until: 35, isWaiting: true }), agent()]],
  ['it restarts all the time', [restarted('dns', { restartCount: 12, isWaiting: true }), agent()]],
  ['its probe killed it', [restarted('dns', { isWaiting: true }), agent(), event('Killing', 'Container main failed liveness probe')]],
])('a container is crashing if %s', async (_, objects) => {
  expect(await isBlamed(...objects)).toBe(true)
})
