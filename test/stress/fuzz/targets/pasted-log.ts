/** A pasted log of a component: it never proves a cluster healthy, and the line endings of Windows change nothing. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { diagnoseText } from '../../../../src/doctor/errors/components/testdata/diagnose-text.js'
import { recordedLines } from '../log-lines.js'
import type { Target } from '../target.js'

const prefix = fc.constantFrom(
  '',
  '> ',
  'Jan 02 15:04:05 cp-1 kubelet[812]: ',
  '2027-01-02T15:04:05+0100 cp-1 systemd[1]: kubelet.service: ',
  '2027-01-02T15:04:05.000000001Z stderr F ',
  '[pod/etcd-cp-1/etcd] ',
  'NAME   READY   STATUS\n',
)

export const target: Target = {
  async run(bytes) {
    const text = bytes.toString()
    const diagnosis = await diagnoseText(text)
    assert.notEqual(diagnosis.verdict, 'healthy')
    // A check that throws does not end the diagnosis, but is listed here.
    assert.deepEqual(
      diagnosis.notChecked.filter(({ check }) => check !== 'files'),
      [],
    )
    assert.deepEqual(await diagnoseText(text.replace(/\r?\n/g, '\r\n')), diagnosis)
  },
  valid: fc
    .tuple(prefix, recordedLines('src/doctor/errors/components/testdata/recorded'))
    .map(([start, lines]) => lines.map((line) => start + line).join('\n')),
}
