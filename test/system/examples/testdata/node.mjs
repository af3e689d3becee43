import { test } from 'node:test'
import { withCluster } from 'quorate'
import { fails, options, passes } from './bodies.cjs'

await test('passes', withCluster(options, passes))
await test('fails', withCluster(fails))
