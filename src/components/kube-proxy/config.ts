/** Reads kube-proxy's configuration from --config or from flags. As in Kubernetes, the file replaces all flags except --hostname-override. */
import { parseShapedFile } from '../../api/codec/yaml/shaped-file.js'
import { QuorateError } from '../../base/errors.js'
import { kubeProxyConfigShape } from '../../proxy/config-shape.js'
import type { Flags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { configOf, type Document, type KubeProxyConfig } from '../../proxy/config.js'
import { parseFlagPath } from '../../component-base/flags/flag-files.js'
import { isRecord } from '../../base/record.js'
import { logTolerated } from '../../component-base/ignored/ignored-settings.js'
import { checkGates } from './gate-check.js'
import { ignoredProxyFields } from './ignored-fields.js'

const apiVersion = 'kubeproxy.config.k8s.io/v1alpha1'

export function kubeProxyConfig(flags: Flags, deps: HostedDeps): KubeProxyConfig {
  const file = flags.string('config')
  const document = file === '' ? documentOfFlags(flags) : readDocument(file, deps)
  checkGates(document, file, deps)
  logTolerated(deps.logger, ignoredProxyFields(document))
  return configOf(document, flags.string('hostname-override'))
}

function readDocument(file: string, { resolvePath, logger, configureLogging }: HostedDeps): Document {
  // Upstream decodes this version leniently: a field of a newer release must not stop a node's Services.
  const parse = (text: string) => parseShapedFile(text, file, { shape: kubeProxyConfigShape, logger })
  const document = parseFlagPath('config', resolvePath(file), parse, 'BadConfig')
  if (document.kind !== 'KubeProxyConfiguration' || document.apiVersion !== apiVersion)
    throw new QuorateError(
      'BadConfig',
      `--config: invalid file ${file}: it must have kind KubeProxyConfiguration and apiVersion ${apiVersion}`,
    )
  const { format, verbosity } = isRecord(document.logging) ? document.logging : {}
  configureLogging?.({ format: typeof format === 'string' ? format : 'text', verbosity: Number(verbosity ?? 0) })
  return document
}

/** Converts the flags to the equivalent KubeProxyConfiguration. */
function documentOfFlags(flags: Flags): Document {
  const duration = (flag: string) => flags.string(flag) || '0s'
  const mode = flags.string('proxy-mode') || 'iptables'
  return {
    apiVersion,
    kind: 'KubeProxyConfiguration',
    bindAddress: flags.string('bind-address'),
    bindAddressHardFail: flags.bool('bind-address-hard-fail'),
    clientConnection: { kubeconfig: flags.string('kubeconfig') },
    clusterCIDR: flags.string('cluster-cidr'),
    healthzBindAddress: flags.string('healthz-bind-address'),
    metricsBindAddress: flags.string('metrics-bind-address'),
    mode,
    detectLocalMode: flags.string('detect-local-mode'),
    detectLocal: { bridgeInterface: flags.string('pod-bridge-interface'), interfaceNamePrefix: flags.string('pod-interface-name-prefix') },
    nodePortAddresses: flags.list('nodeport-addresses'),
    // Upstream uses the iptables flags for the settings that all modes share.
    [mode === 'iptables' ? mode : 'nftables']: {
      ...(mode === 'iptables' ? { localhostNodePorts: flags.bool('iptables-localhost-nodeports') } : {}),
      masqueradeAll: flags.bool('masquerade-all'),
      masqueradeBit: flags.int('iptables-masquerade-bit'),
      minSyncPeriod: duration('iptables-min-sync-period'),
      syncPeriod: duration('iptables-sync-period'),
    },
    conntrack: {
      maxPerCore: flags.int('conntrack-max-per-core'),
      min: flags.int('conntrack-min'),
      tcpEstablishedTimeout: duration('conntrack-tcp-timeout-established'),
      tcpCloseWaitTimeout: duration('conntrack-tcp-timeout-close-wait'),
      tcpBeLiberal: flags.bool('conntrack-tcp-be-liberal'),
      udpTimeout: duration('conntrack-udp-timeout'),
      udpStreamTimeout: duration('conntrack-udp-timeout-stream'),
    },
  }
}
