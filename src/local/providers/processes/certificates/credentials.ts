/** Writes a cluster's CAs, and the certificates and kubeconfigs that kubeadm would put on each node. */
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { joinHostPort } from '../../../../base/host-port.js'
import { makeDirectory, writeFileAtomically } from '../../../../base/node/files.js'
import { createLeaf } from '../../../../pki/certificates.js'
import {
  apiServerFiles,
  type ClusterPki,
  createClusterPki,
  etcdClientFiles,
  etcdMemberFiles,
  type PkiFiles,
  sharedFiles,
} from '../../../../pki/cluster-pki.js'
import { createKubeconfig, type Kubeconfig, kubeconfigText } from '../../../../pki/kubeconfig.js'
import { renamed } from '../../../api/kubeconfig-merge.js'
import { apiServiceIp } from '../../../config/layout/subnets.js'
import { dnsDomainOf } from '../../../config/layout/settings.js'
import { nodeIps, subnetsOf } from '../../../config/node-addresses.js'
import { apiUrl, contextName } from '../../../home/cluster-state.js'
import type { ClusterPaths } from '../../../home/paths.js'
import { fleetFiles } from '../fleet-nodes.js'
import type { ClusterState, ControlPlane, EtcdMember, RealNode } from '../state.js'

export interface Credentials {
  readonly state: ClusterState
  readonly paths: ClusterPaths
  readonly pki: ClusterPki
  readonly nowMs: number
}

/** Creates the CAs of a new cluster and writes them to disk. */
export async function createCas(paths: ClusterPaths, nowMs: number): Promise<ClusterPki> {
  const pki = await createClusterPki(nowMs)
  writeFiles(paths.pki, sharedFiles(pki))
  return pki
}

/** Reads the CAs of an existing cluster. */
export function readClusterPki({ pki: dir }: ClusterPaths): ClusterPki {
  const read = (file: string) => readFileSync(join(dir, file), 'utf8')
  const pair = (name: string) => ({ cert: read(`${name}.crt`), key: read(`${name}.key`) })
  return {
    ca: pair('ca'),
    frontProxyCa: pair('front-proxy-ca'),
    etcdCa: pair('etcd/ca'),
    serviceAccount: { key: read('sa.key'), publicKey: read('sa.pub') },
  }
}

export interface AdminConfigs {
  /** The kubeconfig to merge into the user's. Its entries are named after the cluster. */
  readonly user: Kubeconfig
  readonly admin: Kubeconfig
  readonly superAdmin: Kubeconfig
}

export async function createAdminConfigs({ state, pki, nowMs }: Credentials): Promise<AdminConfigs> {
  const common = { ca: pki.ca, server: apiUrl(state), nowMs }
  const [admin, superAdmin] = await Promise.all([
    createKubeconfig({ ...common, user: 'kubernetes-admin', groups: ['kubeadm:cluster-admins'] }),
    createKubeconfig({ ...common, user: 'kubernetes-super-admin', groups: ['system:masters'] }),
  ])
  return { admin, superAdmin, user: renamed(admin, contextName(state.name)) }
}

/** Writes the certificates and kubeconfigs of a control plane node to its etc/kubernetes. */
export async function writeControlPlaneCredentials(
  credentials: Credentials,
  controlPlane: ControlPlane,
  { admin, superAdmin }: AdminConfigs,
): Promise<void> {
  const { state, paths, pki, nowMs } = credentials
  const { name, address, ports } = controlPlane
  const dir = join(paths.node(name), 'etc/kubernetes')
  const { certSans = [] } = state.settings ?? {}
  const names = {
    nodeName: name,
    ipAddresses: [...nodeIps(address, state.settings), '127.0.0.1', ...certSans.filter((san) => isIP(san))],
    dnsNames: certSans.filter((san) => !isIP(san)),
    dnsDomain: dnsDomainOf(state.settings),
    serviceIp: apiServiceIp(subnetsOf(state.settings)),
  }
  // Only Quorate's components know that the node's address leads to the loopback address.
  const host = state.settings?.upstream ? '127.0.0.1' : address
  const common = { ca: pki.ca, server: `https://${joinHostPort(host, ports.apiServer)}`, nowMs }
  const [apiServer, etcdClient, etcdMember, controllerManager, scheduler, kubelet] = await Promise.all([
    apiServerFiles(pki, names, nowMs),
    state.store === 'embedded' ? {} : etcdClientFiles(pki, nowMs),
    state.store === 'stacked' ? etcdMemberFiles(pki, { nodeName: name, ipAddresses: [address] }, nowMs) : {},
    createKubeconfig({ ...common, user: 'system:kube-controller-manager' }),
    createKubeconfig({ ...common, user: 'system:kube-scheduler' }),
    createKubeconfig({ ...common, user: `system:node:${name}`, groups: ['system:nodes'] }),
  ])
  writeFiles(join(dir, 'pki'), { ...sharedFiles(pki), ...apiServer, ...etcdClient, ...etcdMember })
  const kubeconfigs = {
    'admin.conf': admin,
    'super-admin.conf': superAdmin,
    'controller-manager.conf': controllerManager,
    'scheduler.conf': scheduler,
    'kubelet.conf': kubelet,
  }
  for (const [file, config] of Object.entries(kubeconfigs)) writeFileAtomically(join(dir, file), kubeconfigText(config))
}

/**
 * Writes the serving certificate of the fleet's kubelet server, and the kubeconfig with which the fleet acts for every simulated node. Like
 * the super-admin's kubeconfig, it is readable only by its owner.
 */
export async function writeFleetCredentials({ state, paths, pki, nowMs }: Credentials): Promise<void> {
  const files = fleetFiles(paths)
  const [config, serving] = await Promise.all([
    createKubeconfig({ ca: pki.ca, server: apiUrl(state), user: 'quorate:fleet', groups: ['system:masters'], nowMs }),
    createLeaf(pki.ca, { commonName: 'quorate:fleet', usages: ['server'], dnsNames: ['localhost'], ipAddresses: ['127.0.0.1'], nowMs }),
  ])
  writeFileAtomically(files.kubeconfig, kubeconfigText(config))
  writeFileAtomically(files.cert, serving.cert)
  writeFileAtomically(files.key, serving.key)
}

/** Writes the kubelet's credentials for the node of `--runtime cri` or `--runtime process`. */
export async function writeRealNodeCredentials({ state, paths, pki, nowMs }: Credentials, { name }: RealNode): Promise<void> {
  const config = await createKubeconfig({
    ca: pki.ca,
    server: apiUrl(state),
    nowMs,
    user: `system:node:${name}`,
    groups: ['system:nodes'],
  })
  writeFiles(join(paths.node(name), 'etc/kubernetes'), { 'pki/ca.crt': pki.ca.cert, 'kubelet.conf': kubeconfigText(config) })
}

/** Writes the certificates of an external etcd member. */
export async function writeEtcdMemberCredentials({ paths, pki, nowMs }: Credentials, { name }: EtcdMember): Promise<void> {
  const dir = join(paths.node(name), 'etc/kubernetes/pki')
  const files = await etcdMemberFiles(pki, { nodeName: name, ipAddresses: [] }, nowMs)
  writeFiles(dir, { 'etcd/ca.crt': pki.etcdCa.cert, ...files })
}

function writeFiles(dir: string, files: PkiFiles): void {
  makeDirectory(dir)
  for (const [file, text] of Object.entries(files)) writeFileAtomically(join(dir, file), text)
}
