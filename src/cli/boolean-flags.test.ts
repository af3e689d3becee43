import { expect, it } from 'vitest'
import { createProgram } from './program.js'
import { normalizeBooleanFlags } from './boolean-flags.js'

const program = await createProgram()
const plain = (line: string) => normalizeBooleanFlags(program, line.split(' ')).join(' ')

it.each([
  ['init --upload-certs=true --dry-run=false --node-name=a', 'init --upload-certs --node-name=a'],
  ['init --dry-run=maybe', 'init --dry-run=maybe'],
  ['init --node-name --dry-run=false', 'init --node-name --dry-run=false'],
  ['init phase certs all --dry-run=T', 'init phase certs all --dry-run'],
  ['upgrade apply --certificate-renewal v1.36.0', 'upgrade apply --certificate-renewal=true v1.36.0'],
  ['upgrade node --etcd-upgrade=false', 'upgrade node --etcd-upgrade=false'],
  // Components read their flags themselves.
  ['kube-apiserver --profiling=false', 'kube-apiserver --profiling=false'],
  ['supervise --pid-file=a -- init --dry-run=false', 'supervise --pid-file=a -- init --dry-run=false'],
])('%s', (given, expected) => {
  expect(plain(given)).toBe(expected)
})
