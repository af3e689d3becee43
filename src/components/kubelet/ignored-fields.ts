/**
 * Finds the fields and flags of a kubelet that have no effect. A field that is not known to be supported is reported whenever it differs
 * from the default of Kubernetes, so a field that a new release adds is never ignored silently.
 */
import { isDeepStrictEqual } from 'node:util'
import { mlDsaAlgorithms } from '../../kubelet/certificates/key-algorithm.js'
import { type KubeletConfiguration, kubeletFields } from '../../kubelet/configuration/kubelet-fields.js'
import { type Document, readFields } from '../../kubelet/configuration/read.js'
import { ignoredConfiguredGates } from '../../component-base/features/feature-gates.js'
import type { Flags } from '../../component-base/flags/flags.js'
import { flagsWithoutEffect } from '../../component-base/ignored/flags-without-effect.js'
import { ignoredFlags } from '../../component-base/ignored/ignored-flags.js'
import {
  changesResult,
  debugging,
  type Explanation,
  type FieldRule,
  type IgnoredSetting,
  ignoredFields,
  loggingRules,
  noProfiler,
  tuning,
} from '../../component-base/ignored/ignored-settings.js'
import { isCipherSuite, isTlsVersion } from '../tls-limits.js'
import { flagDocuments } from './config-sources.js'
import { switchedGates, table } from './flags.js'
import { harmlessFields } from './harmless-fields.js'
import { supportedFields } from './supported-fields.js'

const gateOptions = { component: 'kubelet', switched: switchedGates }
const notImplemented: Explanation = { reason: "Quorate's kubelet does not implement this field", impact: changesResult }
const defaults = readFields(kubeletFields, {}).values

/** The fields whose accepted values are not just their default. */
const rules: Readonly<Record<string, FieldRule>> = {
  ...loggingRules,
  contentType: { ...notImplemented, impact: tuning, accepted: ['application/json', kubeletFields.contentType.default] },
  enableDebugFlagsHandler: { reason: 'the kubelet does not serve /debug/flags', impact: debugging, accepted: [false] },
  enableProfilingHandler: { ...noProfiler, accepted: [false] },
  memoryReservationPolicy: { ...notImplemented, accepted: ['None'] },
  // Kubernetes throttles memory only if this field is set, even to the former default of 0.9.
  memoryThrottlingFactor: { ...notImplemented, accepted: [] },
  'memorySwap.swapBehavior': {
    reason: 'the behaviors are NoSwap and LimitedSwap',
    impact: changesResult,
    accepted: ['NoSwap', 'LimitedSwap'],
  },
  readOnlyPort: { reason: 'the kubelet has no port without authentication', impact: changesResult, accepted: [0] },
  registryPullQPS: {
    reason: 'the kubelet does not limit the rate of image pulls',
    impact: tuning,
    accepted: [0, kubeletFields.registryPullQPS.default],
  },
}

/** `document` holds the fields that the user set. */
export function ignoredKubeletFields(document: Document): IgnoredSetting[] {
  const { values } = readFields(kubeletFields, document)
  const unsupported = Object.keys(kubeletFields).filter(
    (field) => !supportedFields.has(field) && !Object.hasOwn(rules, field) && !isDeepStrictEqual(values[field], defaults[field]),
  )
  return [
    ...unsupported.map((setting) => ({ setting, ...(harmlessFields[setting] ?? notImplemented) })),
    ...ignoredFields(document, rules),
    ...unsupportedValues(values as KubeletConfiguration),
    ...ignoredConfiguredGates(document.featureGates, gateOptions),
  ]
}

/** Throws FlagError for a value that the kubelet rejects. */
export function ignoredKubeletFlags(flags: Flags): IgnoredSetting[] {
  const ofFields = flagDocuments(flags, table.definitions)
    .filter(
      ({ flag }) =>
        (table.implemented.has(flag) || table.withoutEffect?.has(flag)) &&
        flag !== 'feature-gates' &&
        !Object.hasOwn(flagsWithoutEffect, flag),
    )
    .flatMap(({ flag, document }) => ignoredKubeletFields(document).map((field) => ({ ...field, setting: `--${flag}` })))
  return [...ignoredFlags(flags, gateOptions), ...ofFields]
}

function unsupportedValues(configuration: KubeletConfiguration): IgnoredSetting[] {
  const { tlsMinVersion, tlsCipherSuites, enforceNodeAllocatable } = configuration
  const report = (setting: string, items: readonly string[], reason: (list: string) => string): IgnoredSetting[] =>
    items.length > 0 ? [{ setting, reason: reason(items.join(', ')), impact: changesResult }] : []
  return [
    ...report(
      'tlsMinVersion',
      tlsMinVersion === '' || isTlsVersion(tlsMinVersion) ? [] : [tlsMinVersion],
      (version) => `${version} is not supported. The versions are VersionTLS12 and VersionTLS13`,
    ),
    ...report(
      'tlsCipherSuites',
      tlsCipherSuites.filter((name) => !isCipherSuite(name)),
      (suites) => `Kubernetes has no suite ${suites}`,
    ),
    ...(['clientCertificateKeyAlgorithm', 'serverCertificateKeyAlgorithm'] as const).flatMap((field) =>
      report(
        field,
        mlDsaAlgorithms.filter((algorithm) => algorithm === configuration[field]),
        (algorithm) => `the kubelet's own certificates can have ECDSA and RSA keys, but not ${algorithm}`,
      ),
    ),
    ...report(
      'enforceNodeAllocatable',
      enforceNodeAllocatable.filter((item) => item !== 'pods' && item !== 'none'),
      (items) => `the kubelet enforces limits for pods, but not for ${items}`,
    ),
  ]
}
