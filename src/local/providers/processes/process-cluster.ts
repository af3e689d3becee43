/** Connects the saved state of a cluster of local processes with its files and processes. */
import { join } from 'node:path'
import type { Client } from '../../../client/client.js'
import { connectWith } from '../../api/api-access.js'
import { type LocalContext, clusterUnknown, processesOf } from '../../context.js'
import { checkClusterName } from '../../home/cluster-state.js'
import { type ClusterPaths, clusterPaths } from '../../home/paths.js'
import { ProcessTable } from '../../home/process-table.js'
import { type ClusterState, readState } from './state.js'

/** A cluster that exists. */
export interface ProcessCluster {
  readonly state: ClusterState
  readonly paths: ClusterPaths
  readonly processes: ProcessTable
}

/** Returns undefined if the cluster does not exist. */
export function findProcessCluster(context: LocalContext, name: string): ProcessCluster | undefined {
  checkClusterName(name)
  const paths = clusterPaths(context.home, name)
  const state = readState(paths)
  return state && { state, paths, processes: processesOf(context, paths) }
}

/** Throws QuorateError if the cluster does not exist. */
export function openProcessCluster(context: LocalContext, name: string): ProcessCluster {
  const cluster = findProcessCluster(context, name)
  if (cluster) return cluster
  throw clusterUnknown(context, name)
}

export function connectAsSuperAdmin(context: LocalContext, { state, paths }: ProcessCluster): Client {
  const [first] = state.controlPlanes
  return connectWith(context, join(paths.node(first?.name ?? ''), 'etc/kubernetes/super-admin.conf'))
}
