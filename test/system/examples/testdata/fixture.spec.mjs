import { clusterFixture } from 'quorate'
import { test as base } from 'vitest'
import { fails, options, passes } from './bodies.cjs'

const test = base.extend({ cluster: clusterFixture(options) })

test('passes', ({ cluster }) => passes(cluster), 60_000)
test('fails', ({ cluster }) => fails(cluster), 60_000)
