/** Writes a cluster's certificates and kubeconfigs: the authorities once, and for every node what kubeadm would put there. */
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import { makeDirectory, writeFileWhole } from '../../../../base/node/files.js'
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
import { serviceIpOf } from '../../../config/node-addresses.js'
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

/** The authorities of a new cluster, on disk. */
export async function createAuthorities(paths: ClusterPaths, nowMs: number): Promise<ClusterPki> {
  const pki = await createClusterPki(nowMs)
  writeFiles(paths.pki, sharedFiles(pki))
  return pki
}

/** The authorities of a cluster that exists. */
export function readAuthorities({ pki: dir }: ClusterPaths): ClusterPki {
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
  /** As merged into the kubeconfig of the user: named after the cluster. */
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

/** Certificates and kubeconfigs of one control plane, below its etc/kubernetes. */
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
    ipAddresses: [address, '127.0.0.1', ...certSans.filter((san) => isIP(san))],
    dnsNames: certSans.filter((san) => !isIP(san)),
    serviceIp: serviceIpOf(state.settings),
  }
  const common = { ca: pki.ca, server: `https://${address}:${ports.apiServer}`, nowMs }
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
  for (const [file, config] of Object.entries(kubeconfigs)) writeFileWhole(join(dir, file), kubeconfigText(config))
}

/**
 * What the fleet needs: a kubeconfig by which it acts for every simulated node, and the certificate of its kubelet server. The file is
 * its owner's alone, like the super-admin's beside it.
 */
export async function writeFleetCredentials({ state, paths, pki, nowMs }: Credentials): Promise<void> {
  const files = fleetFiles(paths)
  const [config, serving] = await Promise.all([
    createKubeconfig({ ca: pki.ca, server: apiUrl(state), user: 'quorate:fleet', groups: ['system:masters'], nowMs }),
    createLeaf(pki.ca, { commonName: 'quorate:fleet', usages: ['server'], dnsNames: ['localhost'], ipAddresses: ['127.0.0.1'], nowMs }),
  ])
  writeFileWhole(files.kubeconfig, kubeconfigText(config))
  writeFileWhole(files.cert, serving.cert)
  writeFileWhole(files.key, serving.key)
}

/** What the kubelet of a node without a control plane needs. */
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

/** Certificates of a member of an external etcd. */
export async function writeEtcdMemberCredentials({ paths, pki, nowMs }: Credentials, { name }: EtcdMember): Promise<void> {
  const dir = join(paths.node(name), 'etc/kubernetes/pki')
  const files = await etcdMemberFiles(pki, { nodeName: name, ipAddresses: [] }, nowMs)
  writeFiles(dir, { 'etcd/ca.crt': pki.etcdCa.cert, ...files })
}

function writeFiles(dir: string, files: PkiFiles): void {
  makeDirectory(dir)
  for (const [file, text] of Object.entries(files)) writeFileWhole(join(dir, file), text)
}
