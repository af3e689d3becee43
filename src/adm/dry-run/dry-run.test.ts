import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { resources } from '../../client/resources.js'
import { restClient } from '../../client/rest-client.js'
import { nodeFiles } from '../machine/node-files.js'
import { dryFiles } from './files.js'
import { dryTransport } from './transport.js'

describe('--dry-run', () => {
  let root: string
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'quorate-dry-'))
    mkdirSync(join(root, 'etc'))
    writeFileSync(join(root, 'etc/old'), 'old')
  })
  afterEach(() => rmSync(root, { recursive: true }))

  it('shows its changes to later reads, and does not modify the disk', () => {
    const files = dryFiles(nodeFiles(root))
    files.write('/etc/new/a.yaml', 'a: b\n', 0o644)
    files.write('/etc/new/a.key', '-----BEGIN PRIVATE KEY-----\nsecret\n')
    files.remove('/etc/old')
    expect(files.read('/etc/new/a.yaml')).toBe('a: b\n')
    expect(files.list('/etc')).toEqual(['new'])
    expect([files.kind('/etc/new'), files.exists('/etc/old')]).toEqual(['directory', false])
    files.empty('/etc/new')
    expect(files.list('/etc/new')).toEqual([])
    expect(readdirSync(join(root, 'etc'))).toEqual(['old'])
  })

  it('reports the files that would be written, without secrets', () => {
    const files = dryFiles(nodeFiles(root))
    files.write('/etc/a.yaml', 'a: b\n', 0o644)
    files.write('/etc/a.key', '-----BEGIN PRIVATE KEY-----\nsecret\n')
    files.remove('/etc/old')
    const report = files.report().join('\n')
    expect(report).toContain('Would write /etc/a.yaml (0644, 5 bytes):\n\ta: b')
    expect(report).toContain('Would write /etc/a.key (0600, 35 bytes)')
    expect(report).toContain('Would remove /etc/old')
    expect(report).not.toContain('secret')
  })

  it('simulates successful API writes', async () => {
    const lines: string[] = []
    const client = restClient(dryTransport(undefined, (line) => lines.push(line)))
    const made = await client.resource(resources.secrets).create({ kind: 'Secret', metadata: { name: 's', namespace: 'kube-system' } })
    expect(made.metadata.uid).toBeDefined()
    await expect(client.resource(resources.secrets).get('kube-system', 's')).rejects.toMatchObject({ message: expect.any(String) })
    expect((await client.resource(resources.nodes).get('', 'cp-1')).metadata.name).toBe('cp-1')
    expect(lines).toEqual(['[dryrun] Would create Secret kube-system/s'])
  })
})
