/** Kubeconfig files with a client certificate inside, named as kubeadm names clusters, users and contexts. */
import { createPrivateKey } from 'node:crypto'
import { writeYaml } from '../api/codec/yaml/write-yaml.js'
import { createLeaf, type KeyPair, type KeySource } from './certificates.js'

export const accountDirectory = '/var/run/secrets/kubernetes.io/serviceaccount'

export interface Kubeconfig {
  readonly apiVersion: 'v1'
  readonly kind: 'Config'
  readonly clusters: readonly { name: string; cluster: { server: string; 'certificate-authority-data': string } }[]
  readonly users: readonly { name: string; user: { 'client-certificate-data': string; 'client-key-data': string } }[]
  readonly contexts: readonly { name: string; context: { cluster: string; user: string } }[]
  readonly 'current-context': string
}

export interface KubeconfigOptions {
  readonly ca: KeyPair
  readonly server: string
  /** The certificate's common name: the user that the API server sees. */
  readonly user: string
  /** The certificate's organizations: the user's groups. */
  readonly groups?: readonly string[]
  /** Default `kubernetes`. */
  readonly clusterName?: string
  /** Names of the context and of the user's entry; default USER@CLUSTER and USER. */
  readonly contextName?: string
  readonly userName?: string
  readonly nowMs: number
  readonly keys?: KeySource
  /** The certificate's validity in days. Defaults to one year. */
  readonly days?: number
}

export async function createKubeconfig(options: KubeconfigOptions): Promise<Kubeconfig> {
  const { ca, server, user, groups = [], nowMs, keys, days } = options
  const cluster = options.clusterName ?? 'kubernetes'
  const userName = options.userName ?? user
  const context = options.contextName ?? `${userName}@${cluster}`
  const leaf = await createLeaf(ca, {
    commonName: user,
    organizations: groups,
    usages: ['client'],
    nowMs,
    ...(keys ? { keys } : {}),
    ...(days ? { days } : {}),
  })
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: cluster, cluster: { server, 'certificate-authority-data': base64(ca.cert) } }],
    users: [{ name: userName, user: { 'client-certificate-data': base64(leaf.cert), 'client-key-data': base64(withTypeLabel(leaf.key)) } }],
    contexts: [{ name: context, context: { cluster, user: userName } }],
    'current-context': context,
  }
}

/** Returns a kubeconfig that uses a pod's ServiceAccount token files, as kube-proxy does. */
export function serviceAccountKubeconfig(
  server: string,
  { directory = accountDirectory, namespace = 'default' } = {},
): Readonly<Record<string, unknown>> {
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ cluster: { 'certificate-authority': `${directory}/ca.crt`, server }, name: 'default' }],
    contexts: [{ context: { cluster: 'default', namespace, user: 'default' }, name: 'default' }],
    'current-context': 'default',
    users: [{ name: 'default', user: { tokenFile: `${directory}/token` } }],
  }
}

export function kubeconfigText(config: Kubeconfig): string {
  return writeYaml(config)
}

/** Returns an ECDSA key as an "EC PRIVATE KEY", as kubeadm writes it. Java's fabric8 client takes a key with any other label for RSA. */
function withTypeLabel(pem: string): string {
  const key = createPrivateKey(pem)
  return key.asymmetricKeyType === 'ec' ? (key.export({ type: 'sec1', format: 'pem' }) as string) : pem
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64')
}
