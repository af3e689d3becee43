/** Describes the networks of a container engine. */
import { outputOf } from '../run-child.js'
import type { Engine, EngineKind } from './engine.js'

export interface EngineNetwork {
  readonly id: string
  readonly name: string
  readonly subnets: readonly string[]
  /** The engine's own addresses in the network. */
  readonly routers: readonly string[]
  readonly labels: Readonly<Record<string, string>>
  /** Is true if Docker reports a running container in the network. */
  readonly hasContainers: boolean
  readonly createdAtMs: number
}

/** An entry of `network inspect`. The lowercase fields are Podman's. */
interface Report {
  readonly Id?: string
  readonly Name?: string
  readonly Created?: string
  readonly Containers?: Record<string, unknown> | null
  readonly Labels?: Record<string, string> | null
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet?: string; readonly Gateway?: string }[] | null }
  readonly id?: string
  readonly name?: string
  readonly created?: string
  readonly labels?: Record<string, string>
  readonly subnets?: readonly { readonly subnet: string; readonly gateway?: string }[]
}

export async function listNetworks(engine: Engine): Promise<EngineNetwork[]> {
  const ids = await engine.lines(['network', 'ls', '--quiet'])
  if (ids.length === 0) return []
  // If a network has just been removed, the command fails but still describes the others.
  const result = await engine.run(['network', 'inspect', ...ids])
  const text = /^\[\s*\{/.test(result.stdout) ? result.stdout : outputOf(`\`${engine.kind} network inspect\``, result)
  return parseNetworks(text)
}

/** Returns undefined if the engine has no such network. */
export async function findNetwork(engine: Engine, name: string): Promise<EngineNetwork | undefined> {
  const result = await engine.run(['network', 'inspect', name])
  if (result.code !== 0 && /no such network|not found|unable to find/i.test(result.stderr)) return undefined
  // Docker also matches the start of an ID.
  return parseNetworks(outputOf(`\`${engine.kind} network inspect ${name}\``, result)).find((network) => network.name === name)
}

/** Returns the variable that replaces the network "kind". */
export function networkVariable(kind: EngineKind): string {
  return `KIND_EXPERIMENTAL_${kind.toUpperCase()}_NETWORK`
}

export function ipv4Subnet(network: EngineNetwork | undefined): string | undefined {
  return network?.subnets.find((cidr) => cidr.includes('.'))
}

function parseNetworks(json: string): EngineNetwork[] {
  return (JSON.parse(json) as Report[]).map((report) => ({
    id: report.Id ?? report.id ?? '',
    name: report.Name ?? report.name ?? '',
    subnets: report.IPAM?.Config?.flatMap(({ Subnet }) => Subnet ?? []) ?? report.subnets?.map(({ subnet }) => subnet) ?? [],
    routers: report.IPAM?.Config?.flatMap(({ Gateway }) => Gateway ?? []) ?? report.subnets?.flatMap(({ gateway }) => gateway ?? []) ?? [],
    labels: report.Labels ?? report.labels ?? {},
    hasContainers: Object.keys(report.Containers ?? {}).length > 0,
    createdAtMs: Date.parse(report.Created ?? report.created ?? ''),
  }))
}
