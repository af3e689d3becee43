import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { nodeFiles } from '../../machine/node-files.js'
import { findPhase, runPhases } from '../phase.js'
import { deleteEtcdData, resetPhases } from './reset.js'
import { hostWith, stackedNode } from './testdata/host.js'

it.each(['/var/lib/etcd', '/var/lib/etcd/'])("deletes the member's data in %s and keeps that of the etcd package", (dataDir) => {
  const root = mkdtempSync(join(tmpdir(), 'quorate-reset-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const files = nodeFiles(root)
  for (const name of ['default/member', 'member', 'member-until-2026']) files.write(`/var/lib/etcd/${name}/wal/0.wal`, name)
  deleteEtcdData({ files, print: () => undefined }, dataDir)
  expect(files.list('/var/lib/etcd')).toEqual(['default'])
  expect(files.read('/var/lib/etcd/default/member/wal/0.wal')).toBe('default/member')
})

it('says what will happen to the data before its prompt', async () => {
  const lines: string[] = []
  const confirmed = async () => {
    lines.push('prompt')
    return false
  }
  const context = { ...hostWith(stackedNode), print: (line) => lines.push(line), confirmed, ignoredErrors: ['all'], removesMember: true }
  await expect(runPhases([findPhase(resetPhases, 'preflight')], context)).rejects.toMatchObject({ code: 'NotConfirmed' })
  expect(lines.join('\n')).toMatch(/etcd data will be set aside.*PKI will be set aside.*prompt$/s)
})
