/** Builds machine-readable output as kubeadm's output.kubeadm.k8s.io/v1alpha3 objects, with the same field order. */
import type { Expiration } from '../certs/expiration.js'
import type { KnownToken } from '../objects/bootstrap-token.js'
import type { UpgradePlan } from '../upgrade/plan.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'

export interface OutputObject {
  readonly kind: string
  readonly apiVersion: string
  readonly [field: string]: unknown
}

const apiVersion = 'output.kubeadm.k8s.io/v1alpha3'

/** Returns the output of `token list` for one token. */
export function tokenOutput({ token, description, expires, usages, groups }: KnownToken): OutputObject {
  return {
    kind: 'BootstrapToken',
    apiVersion,
    token,
    ...(description ? { description } : {}),
    ...(expires ? { expires } : {}),
    ...(usages.length > 0 ? { usages } : {}),
    ...(groups.length > 0 ? { groups } : {}),
  }
}

/** Returns the output of `config images list`. */
export function imagesOutput(images: readonly string[]): OutputObject {
  return { kind: 'Images', apiVersion, images }
}

/** Returns the output of `certs check-expiration`. */
export function expirationOutput(
  { leaves, authorities }: { readonly leaves: readonly Expiration[]; readonly authorities: readonly Expiration[] },
  nowMs: number,
): OutputObject {
  const shown = ({ name, expiresAtMs, externallyManaged, authority }: Expiration) => ({
    name,
    expirationDate: expiresAtMs === undefined ? null : new Date(expiresAtMs).toISOString().replace(/\.\d+Z$/, 'Z'),
    residualTime: expiresAtMs === undefined ? 0 : Math.trunc((expiresAtMs - nowMs) / 1000),
    externallyManaged: expiresAtMs !== undefined && externallyManaged,
    ...(authority && expiresAtMs !== undefined ? { caName: authority } : {}),
    missing: expiresAtMs === undefined,
  })
  return {
    kind: 'CertificateExpirationInfo',
    apiVersion,
    certificates: leaves.map(shown),
    certificateAuthorities: authorities.map(shown),
  }
}

/** Returns the output of `upgrade plan`: the only available version, with the components that change on each node. */
export function upgradePlanOutput({ target, nodes }: UpgradePlan): OutputObject {
  const components = nodes
    .filter(({ needsUpgrade }) => needsUpgrade)
    .flatMap(({ name: nodeName, role, version }) =>
      [...(role === 'control-plane' ? controlPlaneComponents : []), 'kubelet'].map((name) => ({
        name,
        currentVersion: version.text,
        newVersion: target.text,
        nodeName,
      })),
    )
  const unchanged = (group: string, version: string) => ({
    group,
    currentVersion: version,
    preferredVersion: version,
    manualUpgradeRequired: false,
  })
  return {
    kind: 'UpgradePlan',
    apiVersion,
    ...(components.length > 0 ? { availableUpgrades: [{ description: 'installed version of Quorate', components }] } : {}),
    configVersions: [unchanged('kubeproxy.config.k8s.io', 'v1alpha1'), unchanged('kubelet.config.k8s.io', 'v1beta1')],
  }
}
