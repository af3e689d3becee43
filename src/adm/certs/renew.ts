/**
 * Renews certificates regardless of their remaining validity (kubeadm certs renew). The common name and SANs come from the existing
 * certificates, because the cluster's configuration may be unavailable.
 */
import { currentCluster, parseKubeconfig } from '../../client/kubeconfig/config.js'
import { QuorateError } from '../../base/errors.js'
import { readCertificateNames } from '../../pki/certificate-names.js'
import { kubeletClientUser } from '../../pki/cluster-pki.js'
import { kubeconfigText } from '../../pki/kubeconfig.js'
import { kubeconfigPath, type KubeconfigName, type KubeconfigOwner, makeKubeconfig } from '../kubeconfigs/kubeconfigs.js'
import type { NodeFiles } from '../machine/node-files.js'
import { CertificateDirectory } from './directory.js'
import { renewedKubeconfigs } from './expiration.js'
import { type CertificateOwner, leaves } from './specs.js'

export function renewableNames(): string[] {
  return [...renewedKubeconfigs.map((name) => `${name}.conf`), ...leaves.map(({ name }) => name)].toSorted()
}

export interface RenewOptions {
  /** Set if the cluster is known to have the binding kubeadm:apiserver-kubelet-client. */
  readonly hasKubeletClientBinding?: boolean
}

/** Renews one of `renewableNames`. Returns false if the certificate does not exist. */
export async function renew(
  name: string,
  owner: CertificateOwner & KubeconfigOwner,
  files: NodeFiles,
  options: RenewOptions = {},
): Promise<boolean> {
  const directory = new CertificateDirectory(files, owner.cluster, owner.nowMs)
  const config = renewedKubeconfigs.find((each) => `${each}.conf` === name)
  if (config) return renewKubeconfig(config, owner, { directory, files })
  const spec = leaves.find((each) => each.name === name)
  if (!spec)
    throw new QuorateError('BadUsage', `unknown certificate "${name}"`, {
      remedy: `Specify "all" or one of: ${renewableNames().join(', ')}.`,
    })
  const before = directory.certificateOf(spec.file)
  if (before === undefined) return false
  const { commonName, organizations, dnsNames, ipAddresses } = readCertificateNames(before)
  // Without a binding for its user, the API server can call kubelets only through the groups that it has.
  const keepsGroups = name === 'apiserver-kubelet-client' && !(options.hasKubeletClientBinding && commonName === kubeletClientUser)
  await directory.makeLeaf(spec, owner, { commonName, dnsNames, ipAddresses, ...(keepsGroups && { organizations }) })
  return true
}

async function renewKubeconfig(
  name: KubeconfigName,
  owner: KubeconfigOwner,
  { directory, files }: { directory: CertificateDirectory; files: NodeFiles },
): Promise<boolean> {
  const path = kubeconfigPath(name)
  const before = files.read(path)
  if (before === undefined) return false
  files.write(path, kubeconfigText(await makeKubeconfig(name, owner, directory, serverIn(before, path))))
  return true
}

/** Returns the server of a kubeconfig's current context. */
export function serverIn(text: string, source: string): string | undefined {
  return currentCluster(parseKubeconfig(text, source))?.value.server
}
