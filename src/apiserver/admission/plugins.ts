import { QuorateError } from '../../base/errors.js'
import type { AdmissionPlugin } from './admission.js'
import {
  certificateApproval,
  certificateSigning,
  certificateSubjectRestriction,
  clusterTrustBundleAttest,
} from './certificates/certificates.js'
import { defaultIngressClass } from './default-ingress-class/default-ingress-class.js'
import { defaultStorageClass } from './default-storage-class/default-storage-class.js'
import { defaultTolerationSeconds } from './default-toleration-seconds/default-toleration-seconds.js'
import { limitRanger } from './limit-ranger/limit-ranger.js'
import { namespaceLifecycle } from './namespace-lifecycle/namespace-lifecycle.js'
import { nodeDeclaredFeatureValidator } from './node-declared-features/node-declared-features.js'
import { nodeRestriction } from './node-restriction/node-restriction.js'
import { ownerReferencesPermissionEnforcement } from './owner-references/owner-references.js'
import { persistentVolumeClaimResize } from './persistent-volume-claim-resize/persistent-volume-claim-resize.js'
import type { AdmissionDeps } from './plugin.js'
import { mutatingAdmissionPolicy } from './policies/mutating.js'
import { validatingAdmissionPolicy } from './policies/validating.js'
import { podResizeValidator } from './pod-resize-validator/pod-resize-validator.js'
import type { PodSecurityConfiguration } from './pod-security/configuration.js'
import { podSecurity } from './pod-security/pod-security.js'
import { podTopologyLabels } from './pod-topology-labels/pod-topology-labels.js'
import { priorityPlugin } from './priority/priority.js'
import { resourceQuota } from './resource-quota/resource-quota.js'
import { runtimeClassPlugin } from './runtime-class/runtime-class.js'
import { serviceAccountPlugin } from './service-account/service-account.js'
import { alwaysAdmit, alwaysDenyAll, alwaysPullImages, denyServiceExternalIps } from './simple/simple.js'
import { storageObjectInUseProtection } from './storage-object-in-use-protection/storage-object-in-use-protection.js'
import { mutatingAdmissionWebhook, validatingAdmissionWebhook } from './webhooks/webhooks.js'
import { taintNodesByCondition } from './taint-nodes-by-condition/taint-nodes-by-condition.js'
import type { StaticManifests } from './static-manifests/static-manifests.js'

interface PluginEntry {
  /** Whether the plugin runs unless --disable-admission-plugins names it. */
  readonly byDefault: boolean
  /** Creates the plugin. It is undefined if the plugin comes from `extra` or is not implemented. */
  readonly make?: (deps: AdmissionDeps) => AdmissionPlugin | undefined
}

const on = (make?: PluginEntry['make']): PluginEntry => ({ byDefault: true, ...(make ? { make } : {}) })
const off = (make?: PluginEntry['make']): PluginEntry => ({ byDefault: false, ...(make ? { make } : {}) })

/** All plugins, with upstream's names and in upstream's order. Flags cannot change the order. */
export const admissionPlugins: ReadonlyMap<string, PluginEntry> = new Map([
  ['AlwaysAdmit', off(() => alwaysAdmit)],
  ['NamespaceLifecycle', on(({ access }) => namespaceLifecycle(access))],
  ['LimitRanger', on(limitRanger)],
  ['ServiceAccount', on(serviceAccountPlugin)],
  ['NodeRestriction', off(nodeRestriction)],
  ['TaintNodesByCondition', on(taintNodesByCondition)],
  ['AlwaysPullImages', off(() => alwaysPullImages)],
  ['PodSecurity', on(podSecurity)],
  ['PodTopologyLabels', on(podTopologyLabels)],
  ['Priority', on(priorityPlugin)],
  ['DefaultTolerationSeconds', on(() => defaultTolerationSeconds())],
  ['DefaultStorageClass', on(defaultStorageClass)],
  ['StorageObjectInUseProtection', on(storageObjectInUseProtection)],
  ['OwnerReferencesPermissionEnforcement', off(ownerReferencesPermissionEnforcement)],
  ['PersistentVolumeClaimResize', on(persistentVolumeClaimResize)],
  ['RuntimeClass', on(runtimeClassPlugin)],
  ['CertificateApproval', on(certificateApproval)],
  ['CertificateSigning', on(certificateSigning)],
  ['ClusterTrustBundleAttest', on(clusterTrustBundleAttest)],
  ['CertificateSubjectRestriction', on(certificateSubjectRestriction)],
  ['DefaultIngressClass', on(defaultIngressClass)],
  ['DenyServiceExternalIPs', off(() => denyServiceExternalIps)],
  ['NodeDeclaredFeatureValidator', on(nodeDeclaredFeatureValidator)],
  ['PodResizeValidator', on(podResizeValidator)],
  ['MutatingAdmissionPolicy', on(mutatingAdmissionPolicy)],
  ['MutatingAdmissionWebhook', on((deps) => deps.webhooks && mutatingAdmissionWebhook(deps, deps.webhooks))],
  ['ValidatingAdmissionPolicy', on(validatingAdmissionPolicy)],
  // It acts only with the feature gate ConditionalAuthorization, which is off.
  ['AuthorizationConditionsEnforcer', on()],
  ['ValidatingAdmissionWebhook', on((deps) => deps.webhooks && validatingAdmissionWebhook(deps, deps.webhooks))],
  ['ResourceQuota', on(resourceQuota)],
  ['AlwaysDeny', off(() => alwaysDenyAll)],
])

export interface AdmissionChoice extends Pick<AdmissionDeps, 'adaptPolicy'> {
  /** --enable-admission-plugins and --disable-admission-plugins. */
  readonly enable?: readonly string[]
  readonly disable?: readonly string[]
  /** Plugins that the caller supplies, by name. Each runs at the position of its name in `admissionPlugins`. */
  readonly extra?: ReadonlyMap<string, AdmissionPlugin>
  /** Returns the chain to run in place of the selected plugins. */
  readonly adapt?: (plugins: readonly AdmissionPlugin[], deps: AdmissionDeps) => AdmissionPlugin[]
  readonly podSecurity?: PodSecurityConfiguration
  readonly staticManifests?: StaticManifests
}

/** Builds the admission chain that the flags select. Throws for an unknown plugin name. */
export function buildAdmission(
  deps: AdmissionDeps,
  { enable = [], disable = [], extra = new Map(), adapt, ...configuration }: AdmissionChoice,
): AdmissionPlugin[] {
  checkPluginNames(enable, disable)
  const plugins = [...admissionPlugins].flatMap(([name, { byDefault, make }]) => {
    const wanted = enable.includes(name) || (byDefault && !disable.includes(name))
    if (!wanted) return []
    const plugin = extra.get(name) ?? make?.({ ...deps, ...configuration })
    return plugin ? [plugin] : []
  })
  return adapt ? adapt(plugins, deps) : plugins
}

/** Throws for a plugin that does not exist, or that is both enabled and disabled. */
export function checkPluginNames(enable: readonly string[], disable: readonly string[]): void {
  for (const name of [...enable, ...disable])
    if (!admissionPlugins.has(name))
      throw new QuorateError('AdmissionPluginUnknown', `unknown admission plugin ${JSON.stringify(name)}`, {
        remedy: `Specify one or more of these plugins: ${[...admissionPlugins.keys()].join(', ')}.`,
      })
  const both = enable.find((name) => disable.includes(name))
  if (both)
    throw new QuorateError('AdmissionPluginContradiction', `the admission plugin ${both} is both enabled and disabled`, {
      remedy: 'Remove it from either --enable-admission-plugins or --disable-admission-plugins.',
    })
}
