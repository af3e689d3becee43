import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { HostedDeps } from '../../client/hosted.js'
import { checkGates } from './gate-check.js'

const deps: HostedDeps = { clock: new VirtualClock(), random: seededRandom(1), logger: silentLogger, resolvePath: (path) => path }
const checking =
  (featureGates: unknown, more: Partial<HostedDeps> = {}) =>
  () =>
    checkGates({ featureGates }, '/var/lib/kube-proxy/config.conf', { ...deps, ...more })
const removed = { IPv6DualStack: true }

beforeEach(() => void vi.stubEnv('KUBERNETES_SERVICE_HOST', ''))
afterEach(() => void vi.unstubAllEnvs())

it.each([
  [removed, "Kubernetes' own kube-proxy"],
  [{ WatchList: false }, 'locked to true'],
  [{ NFTablesProxyMode: true }, 'no such feature gate'],
  [{ WatchList: 'yes' }, 'must be true or false'],
  [['WatchList'], 'must map the names'],
])('rejects %j', (gates, message) => expect(checking(gates)).toThrow(message))

it.each([undefined, { EventedPLEG: true, WatchList: true }])('starts with %j, as Kubernetes does', (gates) => {
  expect(checking(gates)).not.toThrow()
})

it('starts on a compact node', () => {
  expect(() => checkGates({ featureGates: removed }, '/var/lib/quorate/kube-proxy/config.conf', deps)).not.toThrow()
})

it("checks a pod's gates only if its manifest asks for that", () => {
  const env = { KUBERNETES_SERVICE_HOST: '10.96.0.1', KUBERNETES_SERVICE_PORT: '443' }
  expect(checking(removed, { env })).not.toThrow()
  expect(checking(removed, { env: { ...env, QUORATE_CHECK_FEATURE_GATES: 'true' } })).toThrow('IPv6DualStack')
  expect(checking({ NFTablesProxyMode: true }, { env: { ...env, QUORATE_CHECK_FEATURE_GATES: 'true' } })).not.toThrow()
})
