import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { DrillRecord } from './record.js'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-drill-record-'))
  return () => rmSync(dir, { recursive: true })
})

it("removes the drill's own files", () => {
  const record = new DrillRecord(dir)
  record.writeFiles({ 'chart/values.yaml': '' })

  record.end(['chart/values.yaml'])

  expect(readdirSync(dir)).toEqual([])
})

it.each([
  { name: 'a drill', recordOf: (cluster: DrillRecord) => cluster },
  { name: 'an exam', recordOf: (cluster: DrillRecord) => cluster.ofTask('preview') },
])("keeps the user's files after $name", ({ recordOf }) => {
  const cluster = new DrillRecord(dir)
  const record = recordOf(cluster)
  record.writeFiles({ 'chart/values.yaml': '', 'chart/notes.txt': 'mine' })

  record.end(['chart/values.yaml'])
  cluster.endExam()

  expect(readdirSync(dir)).toEqual(['drill-work'])
  expect(readdirSync(dir, { recursive: true })).toContainEqual(expect.stringContaining('notes.txt'))
})
