/** Lists the networks of a container engine. */
import { outputOf } from '../run-child.js'
import type { Engine } from './engine.js'

export interface EngineNetwork {
  readonly name: string
  readonly subnets: readonly string[]
  /** The engine's own addresses in the network. */
  readonly routers: readonly string[]
  readonly labels: Readonly<Record<string, string>>
}

/** An entry of `network inspect`. The lowercase fields are Podman's. */
interface Report {
  readonly Name?: string
  readonly Labels?: Record<string, string> | null
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet?: string; readonly Gateway?: string }[] | null }
  readonly name?: string
  readonly labels?: Record<string, string>
  readonly subnets?: readonly { readonly subnet: string; readonly gateway?: string }[]
}

export async function listNetworks(engine: Engine): Promise<EngineNetwork[]> {
  const ids = await engine.lines(['network', 'ls', '--quiet'])
  if (ids.length === 0) return []
  // If a network has just been removed, the command fails but still describes the others.
  const result = await engine.run(['network', 'inspect', ...ids])
  const text = /^\[\s*\{/.test(result.stdout) ? result.stdout : outputOf(`\`${engine.kind} network inspect\``, result)
  return (JSON.parse(text) as Report[]).map((report) => ({
    name: report.Name ?? report.name ?? '',
    subnets: report.IPAM?.Config?.flatMap(({ Subnet }) => Subnet ?? []) ?? report.subnets?.map(({ subnet }) => subnet) ?? [],
    routers: report.IPAM?.Config?.flatMap(({ Gateway }) => Gateway ?? []) ?? report.subnets?.flatMap(({ gateway }) => gateway ?? []) ?? [],
    labels: report.Labels ?? report.labels ?? {},
  }))
}
