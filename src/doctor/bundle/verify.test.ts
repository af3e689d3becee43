import { expect, test } from 'vitest'
import { type Analysis, analyze } from '../verdict/diagnose.js'
import { redactRun } from './redact-calls.js'
import { diagnoseBundle } from './replay.js'
import { collectScene, crashingPod, created, named, type Scene } from './testdata/planted.js'
import { gapsOf, isWithheld } from './verify.js'

async function diagnoses(scene: Scene) {
  const { diagnosis, bundle } = await collectScene(scene)
  return { live: diagnosis, bundle, replayed: await diagnoseBundle(bundle, 'bundle.json') }
}

/** A ready pod whose Service connects to port 8080. */
function server(log: string): Scene {
  const { metadata, spec } = crashingPod('web', {})
  const containerStatuses = [{ name: 'main', ready: true, restartCount: 0, state: { running: { startedAt: created } } }]
  const status = { phase: 'Running', podIP: '10.244.0.2', conditions: [{ type: 'Ready', status: 'True' }], containerStatuses }
  const pods = [{ metadata, spec, status }]
  const services = [named('web', { spec: { clusterIP: '10.96.0.9', selector: { app: 'web' }, ports: [{ port: 8080 }] } })]
  return { objects: { pods, services }, log }
}

test('a cause that needs a redacted word is listed as not checked, and the cluster is not called healthy', async () => {
  const { live, replayed } = await diagnoses(server('ListenerThread bound at 127.0.0.1:8080'))
  expect(live.causes).toMatchObject([{ check: 'listening-address' }])
  expect(replayed).toMatchObject({ verdict: 'inconclusive', causes: [], checked: live.checked - 1 })
  expect(replayed.notChecked).toEqual([
    { check: 'listening-address', why: expect.stringMatching(/was redacted. On the cluster, it reported: Pod shop\/web listens only on/) },
  ])
})

test('a finding that only the redaction produces is left out', async () => {
  const { live, bundle, replayed } = await diagnoses(server('AdminConsole listening on 127.0.0.1:8080'))
  expect(live.verdict).toBe('healthy')
  expect((await diagnoseBundle({ ...bundle, gaps: [] }, 'bundle.json')).causes).toMatchObject([{ check: 'listening-address' }])
  expect(replayed).toMatchObject({ verdict: 'inconclusive', causes: [], notChecked: [{ check: 'listening-address' }] })
})

test('a stored gap withholds a finding by its check and objects, whatever its wording', () => {
  const gaps = [{ check: 'crash-loop', withheld: 'Pod shop/a, Pod shop/b' }]
  const about = ['a', 'b'].map((name) => ({ kind: 'Pod', namespace: 'shop', name }))
  const finding = { check: 'crash-loop', about, cause: 'a new headline', message: 'a new message' }

  expect(isWithheld(finding, gaps)).toBe(true)
  expect(isWithheld({ ...finding, about: about.slice(1) }, gaps)).toBe(false)
})

test("a finding's message may differ after redaction, and is redacted if the finding is lost", async () => {
  const analysisOf = (message: string): Analysis => {
    const found = [{ check: 'a', area: 'application' as const, cause: 'the pod fails', message, about: [], evidence: [], remedy: '' }]
    return analyze([{ found, notChecked: [], checked: 1, isIncomplete: false }])
  }
  // This password is one letter away from a known word, which would keep it in the doctor's own sentence.
  const live = analysisOf('passwort is invalid')
  const run = redactRun({ machines: {}, calls: new Map(), objects: [], secrets: [], roots: live.roots })

  expect(await gapsOf(live, run, async () => analysisOf('redacted-b is invalid'))).toEqual([])
  expect(await gapsOf(live, run, async () => analyze([]))).toEqual([{ check: 'a', lost: 'the pod fails: redacted-b is invalid' }])
})

test('a list of several pages is replayed whole', async () => {
  const replies = {
    'continue=': { status: 200, json: { metadata: {}, items: [crashingPod('web', {})] } },
    '/api/v1/pods?': { status: 200, json: { metadata: { continue: 'eyJ2IjoxfQ+/==' }, items: [] } },
  }
  const { live, replayed } = await diagnoses({ replies })
  expect(live.causes).toMatchObject([{ check: 'crash-loop' }])
  expect(replayed).toEqual(live)
})

/** Returns the commands that a bundle gives for a Corefile with a misspelled plugin. */
async function dnsCommands(cause: string, { zone = 'cluster.local', file = 'Corefile' }) {
  const system = { namespace: 'kube-system' }
  const container = { name: 'coredns', args: ['-conf', `/etc/coredns/${file}`], volumeMounts: [{ name: 'a', mountPath: '/etc/coredns' }] }
  const template = { spec: { containers: [container], volumes: [{ name: 'a', configMap: { name: 'coredns' } }] } }
  const objects = {
    deployments: [named('coredns', { spec: { replicas: 0, selector: {}, template } }, system)],
    configmaps: [named('coredns', { data: { Corefile: `.:53 {\n  kubernets ${zone}\n}\n` } }, system)],
  }
  return (await diagnoses({ objects })).replayed.causes.find((each) => each.cause.includes(cause))?.commands
}

test('a command that would send a placeholder to the cluster is left out', async () => {
  expect(await dnsCommands('provides', { file: 'config' })).toEqual([expect.stringContaining('/etc/coredns/Corefile')])
  expect(await dnsCommands('provides', { file: 'zorblax' })).toEqual([])
})

test('a redacted file is edited by hand instead of patched', async () => {
  expect(await dnsCommands('unknown plugin', {})).toContainEqual(expect.stringContaining('(slice $file 0 9) "kubernetes"'))
  expect(await dnsCommands('unknown plugin', { zone: 'corp.example' })).toContainEqual(expect.stringContaining(' edit configmap coredns'))
})
