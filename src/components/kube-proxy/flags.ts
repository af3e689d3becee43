/** The flags of `quorate kube-proxy`. */
import definitions from '../../node/flags/data/kube-proxy.json' with { type: 'json' }
import type { FlagDefinition, FlagTable } from '../../node/flags/flags.js'

export const table: FlagTable = {
  component: 'kube-proxy',
  definitions: definitions as readonly FlagDefinition[],
  implemented: new Set([
    'config',
    'kubeconfig',
    'hostname-override',
    'cleanup',
    'init-only',
    'proxy-mode',
    'cluster-cidr',
    'detect-local-mode',
    'pod-bridge-interface',
    'pod-interface-name-prefix',
    'nodeport-addresses',
    'masquerade-all',
    'iptables-masquerade-bit',
    'iptables-min-sync-period',
    'iptables-sync-period',
    'bind-address',
    'healthz-bind-address',
    'metrics-bind-address',
    'bind-address-hard-fail',
    'conntrack-max-per-core',
    'conntrack-min',
    'conntrack-tcp-be-liberal',
    'conntrack-tcp-timeout-close-wait',
    'conntrack-tcp-timeout-established',
    'conntrack-udp-timeout',
    'conntrack-udp-timeout-stream',
    // Watches need no resync, and the client no rate: what they would change does not happen.
    'config-sync-period',
    'kube-api-burst',
    'kube-api-qps',
    'kube-api-content-type',
    // Off is what there is: no profiling endpoints.
    'profiling',
    'feature-gates',
    'v',
    'logging-format',
  ]),
}
