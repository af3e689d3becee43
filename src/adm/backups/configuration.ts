/** Reconstructs the configuration with which `init` sets this node up again. The cluster's current settings count, not the original ones. */
import { X509Certificate } from 'node:crypto'
import { ignoreNotFound } from '../../api/status.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { QuorateError } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { readCertificateNames } from '../../pki/certificate-names.js'
import { type CertificateOwner, leaves } from '../certs/specs.js'
import { networkApiVersion, networkKind } from '../config/network.js'
import { settingsCheck } from '../config/review/findings.js'
import { parseStoredConfig } from '../config/stored.js'
import { type ApiEndpoint, type Arg, type ClusterConfiguration, kubeadmApiVersion } from '../config/types.js'
import { endpointApiVersion, endpointKind } from '../endpoint/configuration.js'
import { readEndpointConfiguration } from '../endpoint/objects.js'
import { flagIn } from '../etcd/own-member.js'
import { installedCriSocket, installedEndpoint } from '../machine/installed.js'
import type { NodeFiles } from '../machine/node-files.js'
import { readClusterConfiguration } from '../objects/kubeadm-config.js'
import { installedBackend } from '../objects/network-backend.js'
import { yamlDocuments } from '../output/yaml.js'
import { componentUnitPath } from '../service/component-units.js'
import { kubeletConfigPath, kubeletSpec } from '../service/kubelet-service.js'
import { serviceFlags } from '../service/machine-service.js'
import { namesOf } from '../upgrade/names.js'
import { patchesDirectory } from './patches.js'

/** The settings that the cluster stores. */
export interface StoredSettings {
  readonly cluster: ClusterConfiguration
  /** The EndpointConfiguration, NetworkConfiguration and KubeProxyConfiguration. */
  readonly documents: readonly object[]
  /** The UID of the kube-system namespace. */
  readonly uid: string
}

export async function readStoredSettings(client: Client): Promise<StoredSettings> {
  const [cluster, endpoint, backend, proxy, namespace] = await Promise.all([
    readClusterConfiguration(client),
    readEndpointConfiguration(client),
    installedBackend(client),
    ignoreNotFound(client.resource<ConfigMap>(resources.configMaps).get('kube-system', 'kube-proxy')),
    client.resource(resources.namespaces).get('', 'kube-system'),
  ])
  const proxyText = proxy?.data?.['config.conf']
  const documents = [
    { ...endpoint, apiVersion: endpointApiVersion, kind: endpointKind },
    { apiVersion: networkApiVersion, kind: networkKind, ...(backend ? { backend } : { disabled: true }) },
    ...(proxyText ? [parseStoredConfig(proxyText, 'ConfigMap kube-system/kube-proxy', 'KubeProxyConfiguration')] : []),
  ]
  return { cluster, documents, uid: namespace.metadata.uid ?? '' }
}

/** Returns the endpoint of this node's API server, which is a static pod or a systemd service. */
export function ownEndpoint(files: NodeFiles): ApiEndpoint {
  const unit = files.read(componentUnitPath('kube-apiserver')) ?? ''
  const advertiseAddress = flagIn(unit, 'advertise-address')
  const endpoint = advertiseAddress ? { advertiseAddress, bindPort: Number(flagIn(unit, 'secure-port')) } : installedEndpoint(files)
  if (endpoint) return endpoint
  throw new QuorateError('BackupFailed', 'cannot take a backup, because this host has no kube-apiserver manifest')
}

export function ownKubeletConfiguration(files: NodeFiles): Record<string, unknown> {
  return parseStoredConfig(files.read(kubeletConfigPath), kubeletConfigPath, 'KubeletConfiguration')
}

/** Returns a file for `quorate init --config`. */
export function initConfigurationText(files: NodeFiles, owner: CertificateOwner, { documents }: StoredSettings): string {
  const { cluster, nodeName, endpoint } = owner
  const init = {
    apiVersion: kubeadmApiVersion,
    kind: 'InitConfiguration',
    localAPIEndpoint: endpoint,
    nodeRegistration: {
      name: nodeName,
      criSocket: installedCriSocket(files),
      kubeletExtraArgs: kubeletArgs(files),
      // The cluster already runs with these settings, so their review must not stop a rebuild.
      ignorePreflightErrors: [settingsCheck],
    },
    patches: { directory: patchesDirectory },
  }
  const certSANs = [...(cluster.apiServer.certSANs ?? []), ...addedNames(files, owner)]
  const withNames = {
    ...cluster,
    apiServer: { ...cluster.apiServer, certSANs },
    apiVersion: kubeadmApiVersion,
    kind: 'ClusterConfiguration',
  }
  return yamlDocuments([init, withNames, ownKubeletConfiguration(files), ...documents])
}

/** Includes the flags in /etc/default/kubelet. That file is not unpacked, because it can have this node's address. */
function kubeletArgs(files: NodeFiles): Arg[] {
  const sources = [kubeletSpec.flags, kubeletSpec.extraFlags ?? []].flat()
  const words = sources.flatMap((flags) => serviceFlags({ ...kubeletSpec, flags }, files.read(flags.path)))
  return words.flatMap((word, index) => {
    const next = words[index + 1] ?? '-'
    const [, name, value = next.startsWith('-') ? 'true' : next] = /^--([^=]+)(?:=(.*))?$/.exec(word) ?? []
    return name === undefined || name === 'hostname-override' ? [] : { name, value }
  })
}

/** Returns the names that the API server's certificate has, and that the configuration would not give it. */
function addedNames(files: NodeFiles, owner: CertificateOwner): string[] {
  const certificate = new X509Certificate(files.read(`${owner.cluster.certificatesDir}/apiserver.crt`) ?? '')
  const configured = namesOf(leaves.find(({ name }) => name === 'apiserver')?.leaf(owner) ?? {})
  return namesOf(readCertificateNames(certificate)).filter((name) => !configured.includes(name))
}
