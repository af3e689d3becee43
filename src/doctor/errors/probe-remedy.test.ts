import { expect, it } from 'vitest'
import { probeRemedy } from './probe-remedy.js'

it.each([
  ['Liveness', /gRPC.*add a startupProbe/],
  ['Startup', /gRPC.*raise failureThreshold/],
  ['Readiness', /gRPC on the port of the readinessProbe\.$/],
])('names a slow start as a reason why a gRPC probe cannot connect, if a %s probe can kill it', (kind, advice) => {
  expect(probeRemedy(kind, 'timeout: failed to connect service "10.244.1.5:9000" within 1s')).toMatch(advice)
})
