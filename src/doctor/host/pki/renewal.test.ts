import { expect, it } from 'vitest'
import { recordPath, recordText } from '../../../adm/certs/automatic/record.js'
import { Names } from '../../allowlist/names.js'
import { Placeholders } from '../../allowlist/placeholders.js'
import { Redactor } from '../../allowlist/redactor.js'
import { diagnoseHosts, fakeHost } from '../../testdata/fake-view.js'
import { renewal } from './renewal.js'

const record = (...problems: string[]) => recordText({ certificatesDir: '/etc/kubernetes/pki', validityMs: 1, problems })
const causesOf = async (text: string | undefined) =>
  (await diagnoseHosts([renewal], [fakeHost('cp-1', { files: { [recordPath]: text } })])).causes

it('reports a failed renewal as a risk, with its reason', async () => {
  expect(await causesOf(record('the CA expires'))).toMatchObject([
    { isRisk: true, evidence: ['the CA expires'], commands: ['systemctl start quorate-auto-certificates'] },
  ])
})

it('reports nothing after a run without problems, or without a timer', async () => {
  expect(await causesOf(record())).toEqual([])
  expect(await causesOf(undefined)).toEqual([])
})

it('can still read the record in a support bundle', async () => {
  const redacted = new Redactor(new Names(), new Placeholders()).configuration(record('zorblax is missing'))
  expect(await causesOf(redacted)).toHaveLength(1)
})
