/** A container's log in an export: serving it keeps every line, and the digest counts each error once. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { lastTimeOf, logText } from '../../../../src/doctor/files/saved-log.js'
import { digestOf } from '../../../../src/doctor/logs/digest.js'
import { isTrouble } from '../../../../src/doctor/logs/entries.js'
import { recordedLines } from '../log-lines.js'
import type { Target } from '../target.js'

const nowMs = Date.UTC(2_030, 0, 1)
const run = { podCreatedMs: undefined, startedMs: undefined, finishedMs: undefined }
const lineCount = (text: string): number => text.replace(/\n$/, '').split('\n').length

export const target: Target = {
  run(bytes) {
    const log = { key: 'default/web/main', text: bytes.toString(), run }
    assert.ok(Number.isFinite(lastTimeOf(log, nowMs) ?? 0), 'the last time is invalid')
    assert.equal(lineCount(logText(log, new URLSearchParams({ timestamps: 'true' }), nowMs)), lineCount(log.text))

    const { entries, templates } = digestOf(log.text.split('\n').map((text, at) => ({ ms: nowMs + at, text })))
    assert.equal(templates.flatMap((template) => template.entries).length, entries.filter(isTrouble).length)
  },
  valid: fc
    .tuple(recordedLines('src/doctor/logs/testdata/recorded'), fc.boolean())
    .map(([lines, isStamped]) => lines.map((line) => (isStamped ? line : line.replace(/^\S+Z /, ''))).join('\n')),
}
