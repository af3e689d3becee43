/** Runs the dashboard's failover test on upstream's control plane. */
import { defaultMinor } from './local-cluster.js'
import { upstreamEnvironment } from './releases.js'

Object.assign(process.env, upstreamEnvironment(defaultMinor))
await import('../../system/dashboard/failover.test.js')
