import type { Metrics } from '../base/metrics.js'

interface Size {
  readonly sets: number
  readonly elements: number
  readonly chains: number
  readonly policies: number
  readonly pods: number
  readonly isolatedPods: number
}

export interface NetworkState {
  nodes(): number
  tunnels(): number
  ruleset(): Size | undefined
}

/** Registers the agent's gauges, which are read at scrape time. */
export function networkMetrics(metrics: Metrics, state: NetworkState): void {
  const gauge = (name: string, help: string, read: () => number | undefined) =>
    metrics.gaugeOf(name, help, [], () => {
      const value = read()
      return value === undefined ? [] : [[[], value]]
    })
  gauge('quorate_network_nodes', 'Nodes known to the network agent.', state.nodes)
  gauge('quorate_network_tunnels', 'Nodes that are reached through the overlay.', state.tunnels)
  gauge('quorate_network_policies', 'NetworkPolicies known to the network agent.', () => state.ruleset()?.policies)
  gauge('quorate_network_pods', 'Pods that have an IP address and that NetworkPolicies can select.', () => state.ruleset()?.pods)
  gauge('quorate_network_isolated_pods', 'Pods on this node that are isolated by a NetworkPolicy.', () => state.ruleset()?.isolatedPods)
  gauge('quorate_network_ruleset_sets', 'Sets and maps in the nftables table.', () => state.ruleset()?.sets)
  gauge('quorate_network_ruleset_elements', 'Elements in the sets and maps of the nftables table.', () => state.ruleset()?.elements)
  gauge('quorate_network_ruleset_chains', 'Chains in the nftables table.', () => state.ruleset()?.chains)
}
