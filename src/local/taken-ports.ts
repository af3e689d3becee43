/**
 * Finds the ports that belong to other clusters, even while those are stopped. A copy has its original's CA, so on the original's port it
 * would accept the requests of the original's context.
 */
import { loopbackPort, readUserKubeconfig } from './api/current-context.js'
import type { LocalContext } from './context.js'
import { contextName, reservedPorts } from './home/cluster-state.js'
import { blockOf, isInBlock } from './home/port-allotment.js'

export interface TakenPorts {
  /** The blocks that have any such port. */
  readonly blocks: readonly number[]
  /** Returns the name of the cluster that has the port, if any does. */
  ownerOf(port: number): string | undefined
}

interface Owner {
  readonly cluster: string
  readonly portBlock?: number | undefined
  readonly ports: readonly number[]
}

export interface PortSeeker {
  readonly name: string
  /** The value of --kubeconfig. */
  readonly kubeconfig?: string | undefined
  /** Whether a cluster in another home can have the same CA. */
  readonly canHaveCopies: boolean
}

export function takenPorts(context: LocalContext, { name, kubeconfig, canHaveCopies }: PortSeeker): TakenPorts {
  const inHome = reservedPorts(context.home).map(({ cluster, portBlock, apiPort, mappedPorts }) => ({
    cluster,
    portBlock,
    ports: [apiPort ?? [], mappedPorts].flat(),
  }))
  const inKubeconfigs = canHaveCopies ? [...new Set([undefined, kubeconfig])].flatMap((file) => ownersInKubeconfig(context, file)) : []
  const owners: Owner[] = [...inHome, ...inKubeconfigs].filter(({ cluster }) => cluster !== name)
  return {
    blocks: owners.flatMap(({ portBlock, ports }) => [portBlock ?? [], ports.map(blockOf)].flat()),
    ownerOf: (port) =>
      owners.find(({ portBlock, ports }) => ports.includes(port) || (portBlock !== undefined && isInBlock(port, portBlock)))?.cluster,
  }
}

/** The user's kubeconfig is the only trace of the clusters in other homes. */
function ownersInKubeconfig(context: LocalContext, given: string | undefined): Owner[] {
  const prefix = contextName('')
  return (readUserKubeconfig(context, given)?.clusters ?? []).flatMap(({ name, value }) => {
    const port = loopbackPort(value)
    return name.startsWith(prefix) && port !== undefined ? { cluster: name.slice(prefix.length), ports: [port] } : []
  })
}
