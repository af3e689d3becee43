/** The output of kubectl: a JSON document before it is read too, and changes no other document. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { QuorateError } from '../../../../src/base/errors.js'
import { parseDocuments } from '../../../../src/copy/read/documents.js'
import { decodeDump, withoutLogs } from '../../../../src/copy/read/dump.js'
import { joined } from '../arbitraries.js'
import { attempt, rejected, type Target } from '../target.js'

const log = '==== START logs for container a of pod b/c ====\n{"\n==== END logs for container a of pod b/c ===='

export const target: Target = {
  run(bytes) {
    const text = attempt(QuorateError, () => withoutLogs(decodeDump(bytes, 'export'), undefined))
    // Indented JSON is recognized only as a whole file. Elsewhere it is read as YAML, which rejects tabs and control characters.
    if (text === rejected || /^\s*[^\S\n]\S/.test(text)) return
    const documents = attempt(QuorateError, () => parseDocuments(text, 'export'))
    if (documents !== rejected) assert.deepEqual(parseDocuments(`{}\n#\n${text}`, 'export'), [{}, ...documents])
  },
  valid: joined(fc.constantFrom('apiVersion: v1\nitems: []\nkind: List', '{\n "kind": "PodList",\n "items": []\n}', '---', log), '\n', 6),
  findings: {},
}
