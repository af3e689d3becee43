/** Every scenario of a check is also replayed with hostile names (testdata/hostile-view.ts). These tests cover what a replay cannot. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasShell, pasted } from '../base/testdata/pasted.js'
import { missingConfig } from './checks/application/missing-config.js'
import { backendOf } from './checks/control-plane/backend.js'
import { rejectionOf } from './errors/rejection.js'
import { viewCluster } from './reads/cluster-view.js'
import { takeSnapshot } from './snapshot/snapshot.js'
import { type Patient, podOf, resources, startPatient } from './testdata/patient.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

describe.skipIf(!hasShell('sh'))('pasted into /bin/sh', () => {
  test('a suggested command passes a Secret name as one argument', async () => {
    const secretName = "db$(injected) it's"
    const containers = [{ name: 'main', image: 'app:1', volumeMounts: [{ name: 'db', mountPath: '/db' }] }]
    const pod = podOf('web', { spec: { containers, volumes: [{ name: 'db', secret: { secretName } }] } })
    await patient.clock.advance(1_000)
    await patient.client.resource(resources.pods).create(pod)
    await patient.clock.advance(60_000)
    const [finding] = await patient.findings(missingConfig)
    expect(finding?.commands?.flatMap((command) => pasted(command))).toEqual([
      ['kubectl', 'create', 'secret', 'generic', secretName, '-n', 'default', '--from-literal=KEY=VALUE'],
    ])
  })

  test.each([
    ['exceeded quota: $(injected), requested: pods=1, used: pods=1, limited: pods=1', 'describe quota $(injected) -n shop'],
    ['error looking up service account x: serviceaccount "a;injected" not found', 'create serviceaccount a;injected -n shop'],
    ['error looking up service account x: serviceaccount "--as=root" not found', 'create serviceaccount NAME -n shop'],
    [
      'failed calling webhook "w": Post "https://`injected`.$(injected).svc:443"',
      'get endpointslices -n $(injected) -l kubernetes.io/service-name=`injected`',
    ],
  ])('a name from an event message stays an argument: %s', (message, words) => {
    expect(rejectionOf(message, 'shop').commands?.flatMap((command) => pasted(command))).toEqual([['kubectl', ...words.split(' ')]])
  })
})

test("a webhook's Service name cannot select another path of the API", async () => {
  const view = viewCluster(patient.client, { nowMs: patient.clock.now() })
  const { problem } = await backendOf(await takeSnapshot(view), { namespace: 'default', name: 'kubernetes?x', port: 443 })
  expect(problem).toMatch(/^Service default\/kubernetes\?x does not exist/)
})

test.each(['doctor', 'drills', 'design'])('every command with a value in src/%s is built with sh', (folder) => {
  const root = join(import.meta.dirname, '..', folder)
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((file) => /(?<!\.test)\.ts$/.test(file))
  const unquoted = files
    .filter((file) => !file.includes('testdata'))
    .flatMap((file) => [...readFileSync(join(root, file), 'utf8').matchAll(/(sh)?`[^`\n]*`/g)])
    .filter(([template, tag]) => !tag && /\b(kubectl|quorate|crictl|journalctl|systemctl) [^:]*\$\{/.test(template))
  expect(unquoted.map(([template]) => template)).toEqual([])
})
