import type { E2eCheck } from '../check.js'
import { objects } from './api.js'
import { clusterIp, crossNode, endpoints, lookup, sameNode } from './network.js'
import { networkPolicy } from './network-policy.js'
import { exec, logs, pod } from './pods.js'
import { roleBinding } from './rbac.js'
import { rollout } from './rollout.js'
import { persistence, volume } from './storage.js'

/** All checks, in the order of the report. Each comes after the checks that it needs. */
export const checks: readonly E2eCheck[] = [
  objects,
  roleBinding,
  pod,
  rollout,
  logs,
  exec,
  sameNode,
  crossNode,
  networkPolicy,
  endpoints,
  clusterIp,
  lookup,
  volume,
  persistence,
]
