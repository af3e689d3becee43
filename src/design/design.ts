/**
 * The topology advisor: from what a cluster is for to its machines, the reasons, and the commands. A pure calculation. It refuses what cannot
 * be had, with the arithmetic, and never gives less than was asked for.
 */
import { parseIp } from '../api/ip.js'
import { type Alternative, alternativesTo } from './alternatives.js'
import { type Capacity, capacityOf, limitWarnings } from './capacity.js'
import { type Step, stepsFor, trialCommand } from './commands.js'
import { configurationOf } from './configuration.js'
import { type Endpoint, endpointOf } from './endpoint.js'
import { type Loss, lossesOf } from './losses.js'
import { type Networks, planNetworks } from './networks.js'
import { type MachineGroup, placeMachines } from './placement.js'
import { type OpenPort, openPorts } from './ports.js'
import { reasonsFor, zoneWarnings } from './reasons.js'
import { checkZones, type Requirements } from './requirements.js'
import { type MachineSize, sizesOf } from './sizes.js'
import { chooseTopology, survivedMachines, survivesAnyZone, type Topology } from './topology.js'

export interface Design {
  readonly requirements: Requirements
  readonly topology: Topology
  /** Of the control plane: whichever machines or zone they are. */
  readonly survives: { readonly machines: number; readonly anyZone: boolean }
  readonly machines: readonly MachineGroup[]
  readonly endpoint: Endpoint
  readonly warnings: readonly string[]
  readonly reasons: readonly string[]
  readonly alternatives: readonly Alternative[]
  readonly sizes: readonly MachineSize[]
  readonly capacity: Capacity
  readonly networks: Networks
  readonly ports: readonly OpenPort[]
  readonly losses: readonly Loss[]
  readonly steps: readonly Step[]
  /** The same shape on one machine. */
  readonly trial: string
  /** Documents for `quorate init --config`. */
  readonly configuration: readonly Readonly<Record<string, unknown>>[]
}

/** Throws QuorateError BadUsage for wishes that cannot be had. */
export function designCluster(requirements: Requirements): Design {
  const { workers, zones } = requirements
  checkZones(zones)
  const topology = chooseTopology(requirements)
  const capacity = capacityOf(requirements, topology)
  const endpoint = endpointOf(requirements.endpoint, { ...topology, zones })
  const networks = planNetworks(requirements, workers + topology.controlPlanes, parseIp(endpoint.host) ? endpoint.host : undefined)
  return {
    requirements,
    topology,
    capacity,
    endpoint,
    networks,
    survives: { machines: survivedMachines(topology), anyZone: survivesAnyZone(topology, zones) },
    machines: placeMachines(topology, requirements),
    warnings: [...zoneWarnings(topology, zones), ...limitWarnings(requirements, capacity)],
    reasons: reasonsFor(topology, requirements, capacity),
    alternatives: alternativesTo(topology, requirements),
    sizes: sizesOf(topology, capacity, workers),
    ports: openPorts(topology, requirements),
    losses: lossesOf(topology, requirements),
    steps: stepsFor({ requirements, topology, endpoint, networks }),
    trial: trialCommand(topology, workers),
    configuration: configurationOf({ topology, endpoint, networks, zones }),
  }
}
