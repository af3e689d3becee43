/** Version and checksum files of a download server: an accepted version is safe in a path, and an accepted digest is SHA-256. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { digestIn } from '../../../../src/local/upstream/sources.js'
import { imageVersion, isFullVersion } from '../../../../src/local/upstream/version.js'
import { oneOf, sequence } from '../arbitraries.js'
import type { Target } from '../target.js'

const version = sequence('v1.', fc.nat(99), '.', fc.nat(99), oneOf(' -rc.1'))

export const target: Target = {
  run(bytes) {
    const text = bytes.toString()
    for (const accepted of [isFullVersion(text) ? text : undefined, imageVersion(text)]) assert.match(accepted ?? 'v1.0', /^v1\.[\w.-]+$/)
    assert.match(digestIn(text, 'etcd.tar.gz') ?? '0'.repeat(64), /^[0-9a-f]{64}$/)
  },
  valid: fc.oneof(version, sequence('kindest/node:', version), sequence('aB'.repeat(32), fc.constantFrom('', '  etcd.tar.gz\n'))),
}
