/**
 * Generates a cluster's certificates and keys in kubeadm's layout: three CAs, a key pair for ServiceAccount tokens, and the leaf
 * certificates of each control plane node. The functions only return values. The caller chooses the directory and the file permissions.
 *
 * The keys are ECDSA P-256 instead of kubeadm's default of RSA 2048, because they are much faster to generate and at least as strong.
 */
import { createCa, createLeaf, createSigningKey, type KeyPair, type LeafOptions } from './certificates.js'

/** The user as which the API server calls kubelets. It is in no group, and a binding grants it only the kubelet API. */
export const kubeletClientUser = 'kube-apiserver-kubelet-client'

export interface ClusterPki {
  /** Signs the API server, its clients and the kubelets: `ca.crt`. */
  readonly ca: KeyPair
  /** Signs the API server's client certificate for aggregated API servers: `front-proxy-ca.crt`. */
  readonly frontProxyCa: KeyPair
  /** Signs etcd, its peers and its clients: `etcd/ca.crt`. */
  readonly etcdCa: KeyPair
  /** `sa.key` and `sa.pub`. */
  readonly serviceAccount: { readonly key: string; readonly publicKey: string }
}

/** The names and addresses in a control plane node's certificates. */
export interface ControlPlaneNames {
  readonly nodeName: string
  /** The addresses of the node's API server and etcd member. */
  readonly ipAddresses: readonly string[]
  /** Additional names of the API server, such as the load balancer's. */
  readonly dnsNames?: readonly string[]
  /** First address of the Service range: the `kubernetes` Service. */
  readonly serviceIp: string
  /** Defaults to cluster.local. */
  readonly dnsDomain?: string
}

/** PEM contents, keyed by path relative to etc/kubernetes/pki. */
export type PkiFiles = Readonly<Record<string, string>>

export async function createClusterPki(nowMs: number): Promise<ClusterPki> {
  const [ca, frontProxyCa, etcdCa, serviceAccount] = await Promise.all([
    createCa('kubernetes', { nowMs }),
    createCa('front-proxy-ca', { nowMs }),
    createCa('etcd-ca', { nowMs }),
    createSigningKey(),
  ])
  return { ca, frontProxyCa, etcdCa, serviceAccount }
}

/** Returns the files that all control plane nodes share. */
export function sharedFiles({ ca, frontProxyCa, etcdCa, serviceAccount }: ClusterPki): PkiFiles {
  return {
    ...pair('ca', ca),
    ...pair('front-proxy-ca', frontProxyCa),
    ...pair('etcd/ca', etcdCa),
    'sa.key': serviceAccount.key,
    'sa.pub': serviceAccount.publicKey,
  }
}

/** Creates the leaf certificates of one API server. */
export async function apiServerFiles(pki: ClusterPki, names: ControlPlaneNames, nowMs: number): Promise<PkiFiles> {
  const cluster = [
    'kubernetes',
    'kubernetes.default',
    'kubernetes.default.svc',
    `kubernetes.default.svc.${names.dnsDomain ?? 'cluster.local'}`,
  ]
  return leaves(
    {
      apiserver: [
        pki.ca,
        {
          commonName: 'kube-apiserver',
          usages: ['server'],
          dnsNames: [...new Set([names.nodeName, ...cluster, 'localhost', ...(names.dnsNames ?? [])])],
          ipAddresses: [...new Set([names.serviceIp, ...names.ipAddresses])],
        },
      ],
      'apiserver-kubelet-client': [pki.ca, { commonName: kubeletClientUser, usages: ['client'] }],
      'front-proxy-client': [pki.frontProxyCa, { commonName: 'front-proxy-client', usages: ['client'] }],
    },
    nowMs,
  )
}

/** Creates the etcd client certificates for the API server and for manual health checks. */
export async function etcdClientFiles(pki: ClusterPki, nowMs: number): Promise<PkiFiles> {
  return leaves(
    {
      'apiserver-etcd-client': [pki.etcdCa, { commonName: 'kube-apiserver-etcd-client', usages: ['client'] }],
      'etcd/healthcheck-client': [pki.etcdCa, { commonName: 'kube-etcd-healthcheck-client', usages: ['client'] }],
    },
    nowMs,
  )
}

/** Creates the server and peer certificates of one etcd member. */
export async function etcdMemberFiles(
  pki: ClusterPki,
  { nodeName, ipAddresses }: Pick<ControlPlaneNames, 'nodeName' | 'ipAddresses'>,
  nowMs: number,
): Promise<PkiFiles> {
  const member: LeafOptions = {
    commonName: nodeName,
    usages: ['server', 'client'],
    dnsNames: [nodeName, 'localhost'],
    ipAddresses: [...new Set([...ipAddresses, '127.0.0.1', '::1'])],
  }
  return leaves({ 'etcd/server': [pki.etcdCa, member], 'etcd/peer': [pki.etcdCa, member] }, nowMs)
}

async function leaves(wanted: Readonly<Record<string, readonly [KeyPair, LeafOptions]>>, nowMs: number): Promise<PkiFiles> {
  const made = await Promise.all(
    Object.entries(wanted).map(async ([name, [issuer, options]]) => pair(name, await createLeaf(issuer, { ...options, nowMs }))),
  )
  return Object.assign({}, ...made) as PkiFiles
}

function pair(name: string, { cert, key }: KeyPair): PkiFiles {
  return { [`${name}.crt`]: cert, [`${name}.key`]: key }
}
