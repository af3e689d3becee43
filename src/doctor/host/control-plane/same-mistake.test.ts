import { expect, test } from 'vitest'
import type { Finding } from '../../findings/check.js'
import { diagnose } from '../../verdict/diagnose.js'
import { causeOnNode, mergeAcrossNodes } from './same-mistake.js'

function findingOn(node: string, reason: string): Finding {
  const cause = causeOnNode(`/home/work on etcd/${node}/etcd.yaml`, node, ' is invalid', reason)
  return { ...cause, mentions: [], about: [], evidence: [], remedy: '' }
}

test('the same mistake on several nodes is one finding, whatever words its path has', () => {
  const findings = [findingOn('cp-1', 'it is empty'), findingOn('cp-2', 'it is empty'), findingOn('cp-3', 'it has a tab')]

  expect(mergeAcrossNodes(findings).map(({ cause }) => cause)).toEqual([
    '/home/work on etcd/cp-1/etcd.yaml on cp-1, cp-2 is invalid: it is empty',
    '/home/work on etcd/cp-3/etcd.yaml on cp-3 is invalid: it has a tab',
  ])
})

test.each(['summary', 'mentions', 'onNode'])('the report omits the field %s, which is not redacted', (field) => {
  const found = [{ ...findingOn('cp-1', 'it is empty'), check: 'manifests', area: 'control-plane' as const }]

  expect(diagnose([{ found, notChecked: [], checked: 1, isIncomplete: false }]).causes[0]).not.toHaveProperty(field)
})
