/** The flags of `quorate kube-proxy`. */
import definitions from '../../component-base/flags/data/kube-proxy.json' with { type: 'json' }
import type { FlagDefinition } from '../../component-base/flags/flags.js'
import type { DocumentedFlags } from '../../component-base/flags/usage.js'

export const table: DocumentedFlags = {
  component: 'kube-proxy',
  description:
    'Route Service traffic on this node to the endpoints of each Service. The proxy modes nftables and iptables both write nftables rules. Requires root.',
  example: '--kubeconfig=/var/lib/kube-proxy/kubeconfig.conf --cluster-cidr=10.244.0.0/16',
  reference: 'https://kubernetes.io/docs/reference/command-line-tools-reference/kube-proxy/',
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
    'iptables-localhost-nodeports',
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
    'kube-api-content-type',
    'feature-gates',
    'v',
    'logging-format',
  ]),
}
