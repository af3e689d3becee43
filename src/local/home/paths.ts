/** The paths of a cluster's files: $QUORATE_HOME/clusters/NAME/{cluster.json,kubeconfig,pki,store,run,nodes/NODE}. */
import { join } from 'node:path'

export interface ClusterPaths {
  readonly dir: string
  readonly state: string
  /** The admin's kubeconfig. */
  readonly kubeconfig: string
  /** The CAs, laid out as on a control plane node. New nodes get their certificates from them. */
  readonly pki: string
  /** The data of the embedded store, or a subdirectory for each external etcd member. */
  readonly store: string
  /** Records of running processes, their sockets and logs. */
  readonly run: string
  /** Exists until `up --from` or `--restore` has stored all data. */
  readonly incompleteCopy: string
  record(process: string): string
  /** The list of the suspended processes, while `process` is paused. */
  paused(process: string): string
  /** Exists while a command shuts `process` down, and after that command was interrupted. */
  stopping(process: string): string
  log(process: string): string
  socket(process: string): string
  node(name: string): string
}

export function clustersDirectory(home: string): string {
  return join(home, 'clusters')
}

export function clusterPaths(home: string, name: string): ClusterPaths {
  const dir = join(clustersDirectory(home), name)
  const run = join(dir, 'run')
  return {
    dir,
    run,
    state: join(dir, 'cluster.json'),
    kubeconfig: join(dir, 'kubeconfig'),
    pki: join(dir, 'pki'),
    store: join(dir, 'store'),
    incompleteCopy: join(dir, 'incomplete-copy.json'),
    record: (process) => join(run, `${process}.json`),
    paused: (process) => join(run, `${process}.paused`),
    stopping: (process) => join(run, `${process}.stopping`),
    log: (process) => join(run, `${process}.log`),
    socket: (process) => join(run, `${process}.sock`),
    node: (node) => join(dir, 'nodes', node),
  }
}

/** The names of the sockets that are not named after a process. */
export const servicesSocket = 'services'
export const tunnelSocket = 'tunnel'
export const egressSocket = (node: string): string => `${node}-egress`
