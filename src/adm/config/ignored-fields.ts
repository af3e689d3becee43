/** Finds the fields of kubeadm's own documents that have no effect in Quorate. */
import { type FieldRule, ignoredFields, ignoredText } from '../../component-base/ignored/ignored-settings.js'
import type { Documents } from './documents.js'
import type { DocumentKind } from './schemas.js'

type Rules = Readonly<Record<string, FieldRule>>

const builtInDns: FieldRule = { reason: "cluster DNS runs Quorate's built-in server. To use another image, patch corednsdeployment" }
const hostEtcd: FieldRule = { reason: 'the member runs the etcd that is installed on the host. To use an image, patch etcd' }
const noPulls = 'the kubelet pulls the images that it needs. To pull them first, run "quorate config images pull"'

function pullRules(parent: string): Rules {
  return {
    [`${parent}.imagePullPolicy`]: { reason: noPulls, accepted: ['IfNotPresent', 'Never'] },
    [`${parent}.imagePullSerial`]: { reason: noPulls, accepted: [true] },
  }
}

const timeouts: Rules = {
  'timeouts.kubeletHealthCheck': {
    reason: 'the wait for the kubelet is part of controlPlaneComponentHealthCheck or tlsBootstrap',
    accepted: ['4m', '4m0s'],
  },
}

const rules: Partial<Record<DocumentKind, Rules>> = {
  InitConfiguration: { ...pullRules('nodeRegistration'), ...timeouts },
  JoinConfiguration: { ...pullRules('nodeRegistration'), ...timeouts },
  ClusterConfiguration: {
    'dns.imageRepository': builtInDns,
    'dns.imageTag': builtInDns,
    'etcd.local.imageRepository': hostEtcd,
    'etcd.local.imageTag': hostEtcd,
    'etcd.external.httpEndpoints': { reason: 'the members are checked at etcd.external.endpoints' },
  },
  UpgradeConfiguration: {
    ...pullRules('apply'),
    ...pullRules('node'),
    ...timeouts,
    diff: { reason: '"quorate upgrade diff" reads no configuration file' },
  },
}

/** Returns a warning for each field of the document that has no effect. */
export function ignoredFieldWarnings(kind: DocumentKind, document: unknown): string[] {
  return ignoredFields(document, rules[kind] ?? {}).map((ignored) => `${kind}: ${ignoredText(ignored)}`)
}

/** Returns a warning for each document in a file of `join` or `upgrade` that the command takes from the cluster instead. */
export function clusterDocumentWarnings({ kubeadm, kubelet, kubeProxy }: Documents): string[] {
  const stored = [
    ['ClusterConfiguration', 'kubeadm-config', kubeadm.ClusterConfiguration],
    ['KubeletConfiguration', 'kubelet-config', kubelet],
    ['KubeProxyConfiguration', 'kube-proxy', kubeProxy],
  ] as const
  return stored.flatMap(([kind, name, document]) =>
    document ? ignoredText({ setting: `the file's ${kind}`, reason: `the ConfigMap kube-system/${name} holds these settings` }) : [],
  )
}
