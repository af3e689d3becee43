import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import type { ProvenFix } from '../../availability/rehearsal.js'
import { prepareFixDirectory, writeFixes } from './write.js'

function fix(name: string): ProvenFix {
  const metadata = { name, namespace: 'shop' }
  return {
    id: name,
    description: 'Run 2 replicas.\ninjected: true',
    patches: [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { replicas: 2 } }],
    resources: [{ apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata }],
  }
}

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-fixes-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}

test('each file has its command, and a Component lists them', async () => {
  const paths = await writeFixes(join(newDirectory(), 'new'), [fix('web')])
  const [patch = '', resource, component = ''] = paths.map((path) => readFileSync(path, 'utf8'))
  expect(patch).toContain('\n# kubectl patch deployment web -n shop --patch-file web.deployment.patch.yaml\n')
  expect(parseYamlFile(patch, 'patch')).toEqual(fix('web').patches[0])
  expect(resource).toContain('\n# kubectl apply -f web.poddisruptionbudget.new.yaml\n')
  expect(parseYamlFile(component, 'component')).toMatchObject({
    kind: 'Component',
    patches: [{ path: 'web.deployment.patch.yaml' }],
    resources: ['web.poddisruptionbudget.new.yaml'],
  })
})

test('a later run removes stale fixes, and keeps the files that the user wrote or edited', async () => {
  const directory = newDirectory()
  writeFileSync(join(directory, 'own.patch.yaml'), 'kind: Deployment\n')
  const [edited = '', converted = ''] = await writeFixes(directory, [fix('web'), fix('api')])
  appendFileSync(edited, '# Reviewed\n')
  writeFileSync(converted, readFileSync(converted, 'utf8').replaceAll('\n', '\r\n'))
  const before = readdirSync(directory)
  await expect(writeFixes(directory, [fix('new'), fix('web')])).rejects.toMatchObject({ code: 'FileExists' })
  expect(readdirSync(directory)).toEqual(before)
  expect(() => prepareFixDirectory(directory)).not.toThrow()
  expect(await writeFixes(directory, [])).toEqual([])
  expect(readdirSync(directory).toSorted()).toEqual(['own.patch.yaml', 'web.deployment.patch.yaml'])
})

test.each(['kustomization.yaml', 'kustomization.yml'])("the user's %s stays", async (name) => {
  const directory = newDirectory()
  writeFileSync(join(directory, name), 'resources: []\n')
  expect(() => prepareFixDirectory(directory)).toThrow('Quorate did not write')
  expect(() => prepareFixDirectory(join(directory, name))).toThrow('cannot save the fixes')
  await expect(writeFixes(directory, [fix('web')])).rejects.toMatchObject({ code: 'FileExists' })
  await expect(writeFixes(join(directory, name), [fix('web')])).rejects.toMatchObject({ code: 'FileUnwritable' })
})
