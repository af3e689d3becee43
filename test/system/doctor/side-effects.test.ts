/** Runs the doctor's rollbacks and last resorts next to objects that they must leave alone. */
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import type { KubeObject, TypedResource } from '../../../src/api/object.js'
import { lastAppliedAnnotation } from '../../../src/api/structured-merge/last-applied.js'
import { hasShell } from '../../../src/base/testdata/pasted.js'
import { editOf, lastApplied } from '../../../src/doctor/changes/edits.js'
import { filePatch } from '../../../src/doctor/checks/network/addons/file-patch.js'
import { servicePortPatch } from '../../../src/doctor/checks/network/services.js'
import type { Cause } from '../../../src/doctor/verdict/diagnose.js'
import { subjectOf } from '../../../src/doctor/objects/subject.js'
import { deploymentOf, type Patient, resources, startPatient } from '../../../src/doctor/testdata/patient.js'
import { isOnPath } from '../../support/programs.js'
import { openTerminal, type Terminal } from './terminal.js'

describe.skipIf(!isOnPath('kubectl') || !hasShell('sh'))('side effects (skipped without kubectl and sh)', { timeout: 60_000 }, () => {
  let patient: Patient
  let terminal: Terminal
  beforeEach(async () => {
    patient = await startPatient({ nodes: 1, serve: true })
    terminal = openTerminal(patient)
  })
  afterEach(async () => {
    await patient.stop()
    rmSync(terminal.directory, { recursive: true })
  })

  const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data: { MODE: 'hunter2  "a" \\n\nb' } }
  const env = [{ name: 'MODE', valueFrom: { configMapKeyRef: { name: 'settings', key: 'MODE' } } }]
  const web = deploymentOf('web', 1, { spec: { containers: [{ name: 'main', image: 'web:1', env }] } })
  const applied = (manifest: object) => ({ annotations: { [lastAppliedAnnotation]: JSON.stringify(manifest) } })
  const get = <T extends KubeObject>(of: TypedResource<T>, name: string) => patient.client.resource(of).get('default', name)
  const backups = () =>
    readdirSync(terminal.directory).flatMap((name) => (name.startsWith('backup-') ? join(terminal.directory, name) : []))

  function create<T extends KubeObject>(of: TypedResource<T>, object: NoInfer<T>, metadata: object = {}, fieldManager = 'kubectl-create') {
    return patient.client
      .resource(of)
      .create({ ...object, metadata: { namespace: 'default', ...object.metadata, ...metadata } }, { fieldManager })
  }

  async function edit(of: TypedResource<KubeObject>, name: string, body: object): Promise<void> {
    await patient.clock.advance(5_000)
    await patient.client.resource(of).patch('default', name, { type: 'merge', body }, { fieldManager: 'kubectl-edit' })
  }

  /** Lets the controllers of the new cluster finish, so that their writes do not count as side effects. */
  const settle = () => patient.clock.advance(60_000)

  async function onlyCause(): Promise<Cause> {
    await patient.clock.advance(190_000)
    const { causes } = await terminal.diagnose()
    expect(causes).toHaveLength(1)
    return causes[0] as Cause
  }

  async function breakSettings(): Promise<Cause> {
    await edit(resources.configMaps, 'settings', { data: { MODE: null, MOOD: 'edited' } })
    await create(resources.deployments, web)
    return onlyCause()
  }

  test.each([
    { metadata: { name: 'settings', namespace: 'prod' } },
    { metadata: { name: 'original' } },
    { kind: 'Secret' },
    { apiVersion: 'example.com/v1' },
  ])('the annotation of another object gives no rollback: %j', async (other) => {
    await create(resources.configMaps, settings, applied({ ...settings, ...other }))
    expect(await breakSettings()).toMatchObject({ changes: [expect.stringContaining('default/settings')], rollback: [] })
  })

  test('a rollback saves the edited object in a private file', async () => {
    await create(resources.configMaps, settings, applied(settings))
    expect(await terminal.paste((await breakSettings()).rollback)).toEqual(['ConfigMap default/settings', 'Deployment default/web'])
    expect(await get(resources.configMaps, 'settings')).toMatchObject(settings)
    expect(backups().map((file) => [statSync(file).mode & 0o777, readFileSync(file, 'utf8')])).toEqual([
      [0o600, expect.stringContaining('MOOD: edited')],
    ])
  })

  test('an edit of a file keeps all other bytes, and applies only to the text that the doctor read', async () => {
    await settle()
    const text = '# größe 🙂 "a" \\n $(b) {{c}} %s\r\n.:53 {\n\tproxy . 1.1.1.1\n}\n\n'
    const edited = text.replace('proxy', "# it's new\n\tforward")
    const created = await create(resources.configMaps, { ...settings, data: { 'dns.conf': text, other: 'kept' } })
    const file = { configMap: subjectOf('ConfigMap', created), resourceVersion: created.metadata.resourceVersion, key: 'dns.conf', text }
    expect(await terminal.paste([terminal.aim(filePatch({ ...file, text: 'redacted' }, edited))])).toEqual([])
    const command = terminal.aim(filePatch(file, edited))
    await terminal.paste([command])
    await expect(terminal.paste([command])).rejects.toThrow('Conflict')
    expect((await get(resources.configMaps, 'settings')).data).toEqual({ 'dns.conf': edited, other: 'kept' })
  })

  test('a patch of a port fails while another port has its place', async () => {
    await settle()
    const ports = [80, 443].map((port) => ({ name: `port-${port}`, port }))
    const service = await create(resources.services, { metadata: { name: 'web' }, spec: { ports } })
    const command = terminal.aim(servicePortPatch(service, service.spec?.ports?.slice(0, 1) ?? [], { targetPort: 8080 }))
    expect(await terminal.paste([command])).toEqual(['Service default/web'])
    await edit(resources.services, 'web', { spec: { ports: ports.toReversed() } })
    await expect(terminal.paste([command])).rejects.toThrow('Command failed')
  })

  test('a rollback keeps the replicas of an autoscaler', async () => {
    const manifest = { ...web, spec: web.spec && { ...web.spec, minReadySeconds: 1 } } as typeof web
    await create(resources.deployments, manifest, applied(manifest))
    await edit(resources.deployments, 'web', { spec: { replicas: 3, minReadySeconds: 2 } })
    await settle()
    const edited = await get(resources.deployments, 'web')
    const subject = subjectOf('Deployment', edited)
    const rollback = editOf(subject, edited, lastApplied(subject, edited))?.rollback ?? []
    expect(await terminal.paste(rollback.map(terminal.aim))).toEqual(['Deployment default/web'])
    expect((await get(resources.deployments, 'web')).spec).toMatchObject({ replicas: 3, minReadySeconds: 1 })
  })

  test.each(['edited', 'deleted'])('only the %s object of a release is restored, and Helm still owns it', async (fault) => {
    const ownership = {
      labels: { 'app.kubernetes.io/managed-by': 'Helm' },
      annotations: { 'meta.helm.sh/release-name': 'shop', 'meta.helm.sh/release-namespace': 'default' },
    }
    const tuned = { ...settings, metadata: { name: 'tuned' } }
    const elsewhere = { ...settings, metadata: { name: 'settings', namespace: 'kube-public' } }
    const repeatedLabel = 'apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: reader, labels: {app: web, app: web}}'
    const manifest = [repeatedLabel, ...[elsewhere, settings, tuned].map((each) => JSON.stringify(each))].join('\n---\n')
    writeFileSync(join(terminal.directory, 'manifest'), manifest)
    writeFileSync(join(terminal.directory, 'helm'), '#!/bin/sh\ncat manifest\n', { mode: 0o755 })
    await create(resources.secrets, {
      metadata: { name: 'sh.helm.release.v1.shop.v1', labels: { status: 'deployed' } },
      stringData: { release: gzipSync(JSON.stringify({ manifest })).toString('base64') },
    })
    await create(resources.configMaps, { ...tuned, data: { MODE: 'by hand' } }, ownership, 'helm')
    if (fault === 'edited') await create(resources.configMaps, settings, ownership, 'helm')
    else await create(resources.deployments, web)
    const { rollback } = await (fault === 'edited' ? breakSettings() : onlyCause())
    expect(rollback.join()).not.toContain('hunter2')
    expect(await terminal.paste(rollback.slice(0, 1))).toEqual(['ConfigMap default/settings'])
    expect(await get(resources.configMaps, 'settings')).toMatchObject({ metadata: ownership, data: settings.data })
  })

  test('a finalizer stays if the backup fails', async () => {
    await create(resources.configMaps, settings, { finalizers: ['example.com/cleanup'] })
    await patient.client.resource(resources.configMaps).delete('default', 'settings')
    const { commands } = await onlyCause()
    writeFileSync(join(terminal.directory, 'mktemp'), '#!/bin/sh\nexit 1\n', { mode: 0o755 })
    expect(await terminal.paste(commands.map((command) => `${command} || true`))).toEqual([])
  })

  test('the webhooks next to a broken one stay in force', async () => {
    const configurations = patient.client.resource(resources.mutatingWebhookConfigurations)
    const { webhooks: [working, broken] = [] } = await configurations.create({
      metadata: { name: 'policies' },
      webhooks: [{ url: 'https://policy.invalid' }, { service: { namespace: 'default', name: 'gone' } }].map((clientConfig, at) => ({
        name: `hook${at}.example.com`,
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        clientConfig,
        rules: [{ apiGroups: ['batch'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['jobs'] }],
      })),
    })
    const { commands } = await onlyCause()
    expect(await terminal.paste(commands.slice(0, 1))).toEqual([])
    expect(await terminal.paste(commands.slice(1))).toEqual(['MutatingWebhookConfiguration policies'])
    expect((await configurations.get('', 'policies')).webhooks).toEqual([working, { ...broken, failurePolicy: 'Ignore' }])
    expect(backups()).toHaveLength(1)
  })
})
