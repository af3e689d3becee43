/** Renders default and migrated configurations as YAML. */
import { kubeProxyConfiguration } from '../../proxy/manifests.js'
import { kubeletConfiguration } from '../kubelet/config.js'
import { yamlDocuments } from '../output/yaml.js'
import { defaultCluster, defaultInit, defaultJoin, defaultReset, defaultUpgrade } from './defaults.js'
import { readDocuments } from './documents.js'
import type { DocumentKind } from './schemas.js'
import { kubeadmApiVersion } from './types.js'

const exampleToken = 'abcdef.0123456789abcdef'
const facts = { hostname: 'node', address: '1.2.3.4' }

const components = {
  KubeletConfiguration: () => kubeletConfiguration(defaultCluster({})),
  KubeProxyConfiguration: () => kubeProxyConfiguration(''),
}
export type ComponentKind = keyof typeof components
export const componentKinds = Object.keys(components) as ComponentKind[]

export const defaultsOf = {
  /** `kinds` lists the additional documents that --component-configs requests. */
  init: (kinds: readonly ComponentKind[] = []): string =>
    yamlDocuments([
      headed('InitConfiguration', defaultInit({ bootstrapTokens: [{ token: exampleToken }] }, facts)),
      headed('ClusterConfiguration', defaultCluster({})),
      ...kinds.map((kind) => components[kind]()),
    ]),
  join: (): string => {
    const bootstrapToken = { apiServerEndpoint: 'kube-apiserver:6443', token: exampleToken, unsafeSkipCAVerification: true }
    return yamlDocuments([headed('JoinConfiguration', defaultJoin({ discovery: { bootstrapToken } }, facts))])
  },
  reset: (): string => yamlDocuments([headed('ResetConfiguration', defaultReset({}))]),
  upgrade: (): string => yamlDocuments([headed('UpgradeConfiguration', defaultUpgrade())]),
}

/** Returns the documents converted to the newest apiVersion. Throws QuorateError BadConfig. */
export function migrated(text: string, source: string): string {
  const { kubeadm, kubelet, kubeProxy, endpoint, network } = readDocuments(text, source, { strict: true })
  const own = Object.entries(kubeadm).map(([kind, document]) => headed(kind as DocumentKind, document))
  return yamlDocuments([...own, ...[kubelet, kubeProxy, endpoint, network].filter((each) => each !== undefined)])
}

function headed(kind: DocumentKind, fields: object): Record<string, unknown> {
  return { ...fields, apiVersion: kubeadmApiVersion, kind }
}
