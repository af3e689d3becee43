/** Reads the kubelet's configuration. As upstream, flags override the KubeletConfiguration file of --config. */
import { type Flags } from '../../component-base/flags/flags.js'
import definitions from '../../component-base/flags/data/kubelet.json' with { type: 'json' }
import type { FlagDefinition } from '../../component-base/flags/flags.js'
import type { Taint } from '../../api/types/core-v1.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readKubeletConfiguration, withFlags } from './config-sources.js'
import type { KubeletConfiguration } from '../../kubelet/configuration/kubelet-fields.js'
import { statusPeriodMs } from '../../kubelet/configuration/status-period.js'
import type { GivenReservations } from '../../kubelet/nodes/simulated-resources.js'
import type { IgnoredSetting } from '../../component-base/ignored/ignored-settings.js'
import type { HostConditions } from './host-conditions.js'
import { invalidSetting } from './settings-guard.js'
import { ignoredKubeletFields, ignoredKubeletFlags } from './ignored-fields.js'

export interface KubeletConfig {
  readonly address: string
  readonly port: number
  readonly healthzBindAddress: string
  readonly healthzPort: number
  readonly staticPodPath: string
  readonly fileCheckMs: number
  readonly tlsCertFile: string
  readonly tlsPrivateKeyFile: string
  readonly clientCaFile: string
  readonly anonymous: boolean
  readonly webhookAuthentication: boolean
  readonly authenticationTtlMs: number
  readonly authorizationMode: 'AlwaysAllow' | 'Webhook'
  readonly allowedTtlMs: number
  readonly deniedTtlMs: number
  readonly maxPods: number
  readonly reservations: GivenReservations
  /** How often an unchanged node status is reported. */
  readonly reportMs: number
  readonly registerNode: boolean
  readonly taints: readonly Taint[]
  readonly providerId: string
  /** The configured container runtime endpoint, or undefined if pods are simulated. */
  readonly runtimeEndpoint: string | undefined
  /** The complete configuration, with upstream's field names and durations in milliseconds. */
  readonly configuration: KubeletConfiguration
  /** The document with every default, for /configz. */
  readonly document: Readonly<Record<string, unknown>>
  /** The fields and flags that the kubelet does not act on. */
  readonly ignored: readonly IgnoredSetting[]
  readonly hostConditions: HostConditions
}

export function readKubeletConfig(flags: Flags, { resolvePath, configureLogging }: HostedDeps): KubeletConfig {
  const read = readKubeletConfiguration({ flags, definitions: definitions as readonly FlagDefinition[], resolvePath })
  // Kubernetes distinguishes an empty path from the default.
  const hasNoResolvConf = (flags.has('resolv-conf') ? flags.string('resolv-conf') : read.given.resolvConf) === ''
  const configuration = hasNoResolvConf ? { ...read.configuration, resolvConf: '' } : read.configuration
  configureLogging?.({ format: configuration.logging.format, verbosity: configuration.logging.verbosity })
  const { authentication, authorization } = configuration
  return {
    address: configuration.address,
    port: flags.has('port') ? flags.int('port') : configuration.port,
    healthzBindAddress: configuration.healthzBindAddress,
    healthzPort: configuration.healthzPort,
    staticPodPath: configuration.staticPodPath,
    fileCheckMs: configuration.fileCheckFrequency,
    tlsCertFile: configuration.tlsCertFile,
    tlsPrivateKeyFile: configuration.tlsPrivateKeyFile,
    clientCaFile: authentication.x509.clientCAFile,
    anonymous: authentication.anonymous.enabled,
    webhookAuthentication: authentication.webhook.enabled,
    authenticationTtlMs: authentication.webhook.cacheTTL,
    authorizationMode: authorization.mode === 'Webhook' ? 'Webhook' : 'AlwaysAllow',
    allowedTtlMs: authorization.webhook.cacheAuthorizedTTL,
    deniedTtlMs: authorization.webhook.cacheUnauthorizedTTL,
    maxPods: configuration.maxPods,
    reservations: withFlags(read.given, flags, definitions as readonly FlagDefinition[]),
    reportMs: Math.max(statusPeriodMs(read.given), configuration.nodeStatusUpdateFrequency),
    registerNode: configuration.registerNode,
    taints: configuration.registerWithTaints,
    providerId: configuration.providerID,
    runtimeEndpoint:
      flags.has('container-runtime-endpoint') || Object.hasOwn(read.given, 'containerRuntimeEndpoint')
        ? configuration.containerRuntimeEndpoint
        : undefined,
    configuration,
    document: read.document,
    ignored: [...ignoredKubeletFields(read.given), ...ignoredKubeletFlags(flags), ...read.violations.map(invalidSetting)],
    hostConditions: {
      protectKernelDefaults: configuration.protectKernelDefaults,
      failCgroupV1: configuration.failCgroupV1 && (flags.has('fail-cgroupv1') || read.given.failCgroupV1 === true),
    },
  }
}
