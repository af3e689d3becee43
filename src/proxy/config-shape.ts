/**
 * The fields of a KubeProxyConfiguration file. Fields of other proxy modes and platforms are accepted and have no effect, as in
 * upstream's nftables mode. Durations are checked where they are used.
 */
import type { Shape } from '../api/codec/config-shape.js'

export const kubeProxyConfigShape: Shape = {
  fields: {
    apiVersion: 'string',
    kind: 'string',
    hostnameOverride: 'string',
    healthzBindAddress: 'string',
    metricsBindAddress: 'string',
    bindAddress: 'string',
    bindAddressHardFail: 'boolean',
    clientConnection: { fields: { kubeconfig: 'string', acceptContentTypes: 'string', contentType: 'string', qps: 'any', burst: 'any' } },
    clusterCIDR: 'string',
    detectLocalMode: 'string',
    detectLocal: { fields: { bridgeInterface: 'string', interfaceNamePrefix: 'string' } },
    mode: 'string',
    nftables: { fields: { masqueradeBit: 'any', masqueradeAll: 'boolean', syncPeriod: 'any', minSyncPeriod: 'any' } },
    nodePortAddresses: 'any',
    conntrack: {
      fields: {
        maxPerCore: 'any',
        min: 'any',
        tcpEstablishedTimeout: 'any',
        tcpCloseWaitTimeout: 'any',
        tcpBeLiberal: 'boolean',
        udpTimeout: 'any',
        udpStreamTimeout: 'any',
      },
    },
    configSyncPeriod: 'any',
    enableProfiling: 'any',
    featureGates: 'any',
    iptables: {
      fields: { localhostNodePorts: 'any', masqueradeBit: 'any', masqueradeAll: 'boolean', syncPeriod: 'any', minSyncPeriod: 'any' },
    },
    ipvs: 'any',
    logging: 'any',
    oomScoreAdj: 'any',
    portRange: 'any',
    showHiddenMetricsForVersion: 'any',
    winkernel: 'any',
    windowsRunAsService: 'any',
  },
}
