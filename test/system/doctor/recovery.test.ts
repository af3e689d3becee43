/** Breaks a cluster in every way that has a mechanical fix, pastes the suggested commands into a shell, and expects it to recover. */
import { rmSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { hasShell } from '../../../src/base/testdata/pasted.js'
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import { type Patient, podOf, resources, startPatient } from '../../../src/doctor/testdata/patient.js'
import { isOnPath } from '../../support/programs.js'
import { type FixableFault, fixableFaults } from './fixable-faults.js'
import { openTerminal, type Terminal } from './terminal.js'

describe.skipIf(!isOnPath('kubectl') || !hasShell('sh'))('the suggested commands (skipped without kubectl and sh)', () => {
  let terminal: Terminal
  let patient: Patient
  let before: Diagnosis
  let after: Diagnosis
  let changed: readonly string[]

  beforeAll(async () => {
    patient = await startPatient({
      nodes: [{ name: 'plain' }, { name: 'cordoned', labels: { pool: 'cordoned' } }, { name: 'tainted', labels: { pool: 'tainted' } }],
      serve: true,
    })
    const { client, clock } = patient
    terminal = openTerminal(patient)
    for (const { name } of fixableFaults) await client.resource(resources.namespaces).create({ metadata: { name } })
    await clock.advance(1_000)
    for (const { name, build } of fixableFaults) await build(client, name)
    await clock.advance(5_000)
    for (const { name, later } of fixableFaults) await later?.(client, name)
    const withClients = fixableFaults.filter(({ clientLog }) => clientLog)
    for (const { name, clientLog = '' } of withClients) {
      const pod = podOf('client', { annotations: { 'sim.quorate.dev/logs': clientLog } })
      await client.resource(resources.pods).create({ ...pod, metadata: { ...pod.metadata, namespace: name } })
    }
    await clock.advance(190_000)
    before = await terminal.diagnose()
    changed = await terminal.paste(...before.causes.map(({ commands, retry }) => [...commands, ...retry]))
    // A scripted log never recovers.
    for (const { name } of withClients) await client.resource(resources.pods).delete(name, 'client')
    await clock.advance(20_000)
    after = await terminal.diagnose()
  }, 300_000)

  afterAll(async () => {
    await patient.stop()
    rmSync(terminal.directory, { recursive: true })
  })

  const checksFor = ({ causes }: Diagnosis, { name }: FixableFault) =>
    causes.filter(({ about }) => about.some((subject) => subject.namespace === name || subject.name === name)).map(({ check }) => check)

  test.each(fixableFaults)('repair $name', (fault) => {
    expect(checksFor(before, fault)).toEqual([fault.check])
    expect(checksFor(after, fault)).toEqual([])
  })

  test('change one object for each fault, and no other', () => {
    // The volume controller binds this PVC as soon as its volume is repaired.
    expect(changed.filter((each) => each !== 'PersistentVolumeClaim released/web')).toEqual([
      'ConfigMap finalizer/web',
      'ConfigMap key/web',
      'Deployment paused/web',
      'Deployment taint/web',
      'Ingress ingress-class/web',
      'Ingress ingress-port/web',
      'NetworkPolicy egress/web',
      'Node cordoned',
      'Node plain',
      'PersistentVolume released',
      'Pod pod-finalizer/web',
      'PodDisruptionBudget budget/web',
      'Secret secret/web',
      'Service foreign-pods/web',
      'Service port-name/web',
      'Service protocol/web',
      'Service selector/web',
      'Service target-port/web',
      'ServiceAccount account/web',
      'ValidatingWebhookConfiguration webhook',
    ])
  })

  test('leave every Deployment available and the doctor silent', async () => {
    const { items } = await patient.client.resource(resources.deployments).list()
    expect(
      items.filter(({ spec, status }) => status?.availableReplicas !== spec?.replicas).map(({ metadata }) => metadata.namespace),
    ).toEqual([])
    expect(after).toMatchObject({ verdict: 'healthy', causes: [], tooYoung: [], notChecked: [] })
  })
})
