/** The features that differ between runtimes. Code outside the providers asks for a capability, never for a runtime's name. */
import { QuorateError } from '../base/errors.js'
import { runtimeKinds } from './home/cluster-state.js'

export const runtimes = [...runtimeKinds, 'hosts'] as const
export type Runtime = (typeof runtimes)[number]

export interface Capabilities {
  /** Workers only simulate their pods. */
  readonly simulatedWorkers: boolean
  /** At least one node runs the programs of its pods, and this machine can reach their Services. */
  readonly realPods: boolean
  /** At least one node runs containers from images. */
  readonly containers: boolean
  /** Each node is a host with its own root file system, network and systemd, and can run commands. */
  readonly hosts: boolean
  /** `init` and `join` build the cluster, so it has no kubeconfig at first and its pod network can be replaced. */
  readonly kubeadm: boolean
  /** Nodes can be isolated from each other. */
  readonly partitions: boolean
  /** The processes that nodes share can be paused, as nodes can. */
  readonly pauseProcesses: boolean
  /** The API servers can serve FaultRules. */
  readonly faultRules: boolean
  /** Nodes, pods and Services can have IPv6 addresses, alone or in addition to IPv4. */
  readonly ipv6: boolean
}

const sim: Capabilities = {
  simulatedWorkers: true,
  realPods: false,
  containers: false,
  hosts: false,
  kubeadm: false,
  partitions: false,
  pauseProcesses: true,
  faultRules: true,
  ipv6: true,
}

export const capabilitiesOf: Readonly<Record<Runtime, Capabilities>> = {
  sim,
  process: { ...sim, realPods: true, ipv6: false },
  cri: { ...sim, realPods: true, containers: true },
  hosts: {
    simulatedWorkers: false,
    realPods: true,
    containers: true,
    hosts: true,
    kubeadm: true,
    partitions: true,
    pauseProcesses: false,
    faultRules: false,
    ipv6: true,
  },
}

/** Returns the error for a command that a cluster without hosts cannot run. */
export function hostsRequired(name: string, command: string): QuorateError {
  return new QuorateError('NotSupported', `\`quorate ${command}\` needs a lab, and cluster "${name}" is not one`, {
    remedy: 'To create a lab, run `quorate up NAME --driver docker`, or `quorate up NAME --driver namespaces` as root on Linux.',
  })
}

/** Returns the error for a command that the user has to run on a host of the cluster. */
export function onlyOnHosts(name: string, node = 'cp-1'): QuorateError {
  return new QuorateError('NotSupported', `this command cannot act on the lab "${name}" from outside`, {
    remedy: `Open a shell with \`quorate ssh ${node} -c ${name}\`, and run the command there without naming the cluster.`,
  })
}
