import { appendFileSync, mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import type { ProvenFix } from '../../availability/rehearsal.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { reportedMode } from '../../base/testdata/windows.js'
import { readChanges } from '../../copy/read/files.js'
import { fileWith } from '../../copy/read/testdata/files.js'
import { rehearse } from '../rehearse.js'
import { app, copyOf, node, play, spread } from '../testdata/clusters.js'
import { prepareFixDirectory, writeFixes } from './write.js'

function fix(name: string): ProvenFix {
  const metadata = { name, namespace: 'shop' }
  return {
    id: name,
    description: 'Run 2 replicas.\ninjected: true',
    unproven: ['It must scale.'],
    patches: [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { replicas: 2 } }],
    resources: [{ apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata }],
  }
}

test('each file has its command, and a Component lists them', async () => {
  const paths = await writeFixes(join(scratchDirectory(), 'new'), [fix('web')])
  const [patch = '', resource, component = ''] = paths.map((path) => readFileSync(path, 'utf8'))
  expect(statSync(paths[0]).mode & 0o777).toBe(reportedMode(0o600))
  expect(patch).toContain('\n# kubectl patch deployment web -n shop --patch-file web.deployment.patch.yaml\n')
  expect(parseYamlFile(patch, 'patch')).toEqual(fix('web').patches[0])
  expect(resource).toContain('\n# kubectl apply -f web.poddisruptionbudget.new.yaml\n')
  expect(component).toContain('\n# Not proven for web: It must scale.\n')
  expect(patch + resource).not.toMatch(/(?<!Not )proven/)
  expect(parseYamlFile(component, 'component')).toMatchObject({
    apiVersion: 'kustomize.config.k8s.io/v1alpha1',
    kind: 'Component',
    patches: [{ path: 'web.deployment.patch.yaml' }],
    resources: ['web.poddisruptionbudget.new.yaml'],
  })
})

test('an empty Component remains when no fix does, and a later fix replaces it', async () => {
  const directory = scratchDirectory()
  await writeFixes(directory, [fix('web')])
  const [component] = await writeFixes(directory, [])
  expect(readdirSync(directory)).toEqual(['kustomization.yaml'])
  expect(parseYamlFile(readFileSync(component, 'utf8'), 'component')).toMatchObject({ kind: 'Component', resources: [], patches: [] })
  expect(await writeFixes(directory, [fix('web')])).toHaveLength(3)
})

test('a later run removes stale fixes, and keeps the files that the user wrote or edited', async () => {
  const directory = scratchDirectory()
  writeFileSync(join(directory, 'own.patch.yaml'), 'kind: Deployment\n')
  const [edited = '', converted = ''] = await writeFixes(directory, [fix('web'), fix('api')])
  appendFileSync(edited, '# Reviewed\n')
  writeFileSync(converted, readFileSync(converted, 'utf8').replaceAll('\n', '\r\n'))
  const before = readdirSync(directory)
  await expect(writeFixes(directory, [fix('new'), fix('web')])).rejects.toMatchObject({ code: 'FileExists' })
  expect(readdirSync(directory)).toEqual(before)
  expect(() => prepareFixDirectory(directory)).not.toThrow()
  await writeFixes(directory, [])
  expect(readdirSync(directory).toSorted()).toEqual(['kustomization.yaml', 'own.patch.yaml', 'web.deployment.patch.yaml'])
})

test.each(['kustomization.yaml', 'kustomization.yml', 'Kustomization'])("the user's %s stays", async (name) => {
  const directory = scratchDirectory()
  writeFileSync(join(directory, name), 'resources: []\n')
  expect(() => prepareFixDirectory(directory)).toThrow('Quorate did not write')
  await expect(writeFixes(directory, [])).rejects.toMatchObject({ code: 'FileExists' })
  expect(() => prepareFixDirectory(join(directory, name))).toThrow('cannot save the fixes')
  await expect(writeFixes(directory, [fix('web')])).rejects.toMatchObject({ code: 'FileExists' })
  await expect(writeFixes(join(directory, name), [fix('web')])).rejects.toMatchObject({ code: 'FileUnwritable' })
})

test('a second run with the same fixes leaves the same files', async () => {
  const directory = scratchDirectory()
  const paths = await writeFixes(directory, [fix('web')])
  const texts = paths.map((path) => readFileSync(path, 'utf8'))
  await writeFixes(directory, [fix('web')])
  expect(paths.map((path) => readFileSync(path, 'utf8'))).toEqual(texts)
})

test('a renamed fix and a directory with the name of one stay', async () => {
  const directory = scratchDirectory()
  const [patch] = await writeFixes(directory, [fix('web')])
  renameSync(patch, join(directory, 'kept.patch.yaml'))
  mkdirSync(patch)
  await writeFixes(directory, [])
  expect(readdirSync(directory).toSorted()).toEqual(['kept.patch.yaml', 'kustomization.yaml', 'web.deployment.patch.yaml'])
})

describe('--apply', () => {
  const cluster = [
    node('a1'),
    node('b1'),
    app('web', { zone: 'a', replicas: 2, ...spread('nothing', { whenUnsatisfiable: 'ScheduleAnyway' }) }),
  ]
  const lose = ['zone=a']
  const applying = async (manifest: object) => play(cluster, { lose, changes: await readChanges([fileWith(manifest)]) })

  test('takes a written patch that replaces a list', async () => {
    const { fixes, scenarios } = await rehearse(copyOf(cluster), { lose, runs: 1, provesFixes: true })
    const [patch] = await writeFixes(scratchDirectory(), fixes)
    expect(readFileSync(patch, 'utf8')).toMatch(/\$patch"?: replace/)

    const { of } = await play(cluster, { lose, changes: await readChanges([patch]) })

    expect([scenarios[0].workloads[0].outcome, of.web.outcome]).toEqual(['interrupted', 'degraded'])
  })

  test('takes the directive in a manifest with a selector', async () => {
    const topologySpreadConstraints = [
      ...spread('web', { matchLabelKeys: ['pod-template-hash'] }).topologySpreadConstraints,
      { $patch: 'replace' },
    ]
    const { of } = await applying(app('web', { replicas: 2, topologySpreadConstraints }))
    expect(of.web.outcome).toBe('degraded')
  })

  test.each([
    ['deletes its object', { ...app('web'), spec: undefined, $patch: 'delete' }],
    ['has no object to patch', app('other', { tolerations: [{ $patch: 'replace' }] })],
    ['has an unknown directive', { ...app('web'), spec: { template: { $patch: 'swap' } } }],
  ])('rejects a patch that %s', async (_, manifest) => {
    await expect(applying(manifest)).rejects.toThrow('--apply failed')
  })
})

test('the patch of a custom resource has a command with the type that it accepts', async () => {
  const patch = { apiVersion: 'keda.sh/v1alpha1', kind: 'ScaledObject', metadata: { name: 'web', namespace: 'shop' }, spec: {} }
  const [path] = await writeFixes(scratchDirectory(), [{ ...fix('web'), patches: [patch] }])
  expect(readFileSync(path, 'utf8')).toContain('--patch-file web.scaledobject.patch.yaml --type merge\n')
})
