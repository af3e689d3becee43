import { expect, onTestFinished, test } from 'vitest'
import { resources } from '../../../client/resources.js'
import { SimKubelet } from '../../testdata/sim-kubelet.js'
import { HelmTests } from './helm-tests.js'
import { SimRuntime } from './sim-runtime.js'

const spec = { restartPolicy: 'Never' as const, containers: [{ name: 'test', image: 'busybox' }] }
const hook = (events: string) => ({ 'helm.sh/hook': events })

async function start(permissive = false): Promise<SimKubelet> {
  const node = await SimKubelet.start((options) => new SimRuntime({ ...options, permissive }))
  onTestFinished(() => node.stop())
  return node
}

async function exitOf(annotations: Record<string, string>, permissive = false) {
  const node = await start(permissive)
  await node.run('smoke', { ...spec, initContainers: [{ name: 'init', image: 'busybox' }] }, annotations)
  for (let turn = 0; turn < 3; turn++) await node.turns(1_000)
  return (await node.get('smoke')).status?.containerStatuses?.[0]?.state?.terminated
}

test.each([
  hook('test'),
  hook('test-success'),
  hook(' Test '),
  hook('post-install, test'),
  { 'quorate.dev/job-helm-hook': 'test', ...hook('') },
])('a pod with %j fails, and says why', async (annotations) => {
  expect(await exitOf(annotations)).toMatchObject({ exitCode: 126, message: expect.stringContaining('The Helm test did not run') })
})

test.each([
  [hook('post-install,pre-upgrade'), false, 0],
  [hook('test'), true, 0],
  [{ ...hook('test'), 'sim.quorate.dev/exit-code': '0' }, false, 0],
  [{ ...hook('test'), 'sim.quorate.dev/exit-after': '1s' }, false, 0],
  [{ ...hook('test'), 'sim.quorate.dev/test.exit-code': '3' }, true, 3],
  [{ ...hook('test'), 'sim.quorate.dev/logs': 'ok' }, false, 126],
])('a pod with %j and permissive=%s exits with %i', async (annotations, permissive, exitCode) => {
  expect(await exitOf(annotations, permissive)).toMatchObject({ exitCode })
})

test.each([
  ['checks', 'test', true],
  ['checks', 'pre-install', false],
  ['deleted', 'test', false],
])('the pod of the Job %s with the hook %s is a test: %s', async (name, events, isTest) => {
  const { client } = (await start()).api
  const metadata = { namespace: 'default', name: 'checks', annotations: hook(events) }
  const job = await client.resource(resources.jobs).create({ metadata, spec: { template: { spec } } })
  const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name, uid: job.metadata.uid ?? '', controller: true }]
  expect(await new HelmTests(() => client).isTest({ metadata: { namespace: 'default', ownerReferences } })).toBe(isTest)
})

test.each([
  ['post-install,test', 'pending-install', false],
  ['post-install,test', 'deployed', true],
  ['test', 'pending-install', true],
])('a pod with the hook %s in a release that is %s is a test: %s', async (events, status, isTest) => {
  const { client } = (await start()).api
  await client
    .resource(resources.secrets)
    .create({ metadata: { namespace: 'default', name: 'release', labels: { owner: 'helm', status } } })
  expect(await new HelmTests(() => client).isTest({ metadata: { namespace: 'default', annotations: hook(events) } })).toBe(isTest)
})
