/** Finds the fields of kubeadm's own documents that have no effect in Quorate. */
import { type Warning, warning } from '../../base/warning.js'
import {
  changesResult,
  type FieldRule,
  ignoredFields,
  type IgnoredSetting,
  ignoredText,
  warningsAndErrors,
} from '../../component-base/ignored/ignored-settings.js'
import type { Documents } from './documents.js'
import type { DocumentKind } from './schemas.js'
import type { ClusterConfiguration } from './types.js'

type Rules = Readonly<Record<string, FieldRule>>

const builtInDns = "cluster DNS runs Quorate's built-in server. To use another image, patch corednsdeployment"
const hostEtcd = 'the member runs the etcd that is installed on the host. To use an image, patch etcd'
const mirror = { changesNoResult: 'a repository says only where an image comes from, and none is needed' }
const noPulls = {
  reason: 'the kubelet pulls the images that it needs. To pull them first, run "quorate config images pull"',
  impact: { changesNoResult: 'the field affects only the pulls during the preflight checks' },
}

const serialPulls = { ...noPulls, accepted: [true] }

function upgradePullRules(parent: string): Rules {
  return { [`${parent}.imagePullPolicy`]: { ...noPulls, accepted: ['IfNotPresent', 'Never'] }, [`${parent}.imagePullSerial`]: serialPulls }
}

const timeouts: Rules = {
  'timeouts.kubeletHealthCheck': {
    reason: 'the wait for the kubelet is part of controlPlaneComponentHealthCheck or tlsBootstrap',
    impact: { changesNoResult: 'the command still fails if the kubelet does not start' },
    accepted: ['4m', '4m0s'],
  },
}

const rules: Partial<Record<DocumentKind, Rules>> = {
  InitConfiguration: { 'nodeRegistration.imagePullSerial': serialPulls, ...timeouts },
  JoinConfiguration: { 'nodeRegistration.imagePullSerial': serialPulls, ...timeouts },
  ClusterConfiguration: {
    'dns.imageRepository': { reason: builtInDns, impact: mirror },
    'etcd.local.imageRepository': { reason: hostEtcd, impact: mirror },
    'etcd.external.httpEndpoints': {
      reason: 'the members are checked at etcd.external.endpoints',
      impact: { changesNoResult: 'the same members are checked' },
    },
  },
  UpgradeConfiguration: {
    ...upgradePullRules('apply'),
    ...upgradePullRules('node'),
    ...timeouts,
    diff: {
      reason: '"quorate upgrade diff" uses the section apply',
      impact: { changesNoResult: 'the section is for another command' },
    },
  },
}

/** Returns a warning for each harmless field of the document that has no effect. */
export function ignoredFieldWarnings(kind: DocumentKind, document: unknown): Warning[] {
  return warningsAndErrors(ignoredFields(document, rules[kind] ?? {}), `${kind}: `).warnings
}

/** Returns the tag that pins a version of CoreDNS, if there is one. */
export function pinnedDns(cluster: ClusterConfiguration): IgnoredSetting[] {
  return cluster.dns.disabled ? [] : ignoredFields(cluster, { 'dns.imageTag': { reason: builtInDns, impact: changesResult } })
}

/** Returns the tag that pins a version of etcd, if there is one. */
export function pinnedEtcd(cluster: ClusterConfiguration): IgnoredSetting[] {
  return ignoredFields(cluster, { 'etcd.local.imageTag': { reason: hostEtcd, impact: changesResult } })
}

/** Returns a warning for each document in a file of `join` that the command takes from the cluster instead. */
export function clusterDocumentWarnings({ kubeadm, kubelet, kubeProxy }: Documents): Warning[] {
  const stored = [
    ['ClusterConfiguration', 'kubeadm-config', kubeadm.ClusterConfiguration],
    ['KubeletConfiguration', 'kubelet-config', kubelet],
    ['KubeProxyConfiguration', 'kube-proxy', kubeProxy],
  ] as const
  return stored.flatMap(([kind, name, document]) => {
    const text = ignoredText({ setting: `the file's ${kind}`, reason: `the ConfigMap kube-system/${name} holds these settings` })
    return document ? warning(text, { sameAs: 'kubeadm' }) : []
  })
}
