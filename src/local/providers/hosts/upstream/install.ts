/** Installs upstream Kubernetes on the new hosts of a lab, in place of the official packages and images. */
import { QuorateError } from '../../../../base/errors.js'
import type { ConfigMap } from '../../../../api/types/core-v1.js'
import { parseStoredConfig } from '../../../../adm/config/stored.js'
import { scaled } from '../../../../base/timeout-scale.js'
import type { Client } from '../../../../client/client.js'
import { resources } from '../../../../client/resources.js'
import { retryUntilAborted } from '../../../api/objects.js'
import { mountTouching } from '../../../config/layout/mount-paths.js'
import { tar } from '../../../images/tar.js'
import { etcdBinaries } from '../../../upstream/binaries.js'
import type { UpstreamRelease } from '../../../upstream/release.js'
import { addOnFiles } from '../add-on-files.js'
import { allSettled } from '../all-settled.js'
import type { DistributionLab } from '../distribution.js'
import type { Host } from '../driver.js'
import { hostArchitecture } from '../software/architecture.js'
import { stateDirectory, unpackFiles } from '../software/files.js'
import { importImages } from '../software/images.js'
import { upstreamAddOns } from './add-ons.js'
import { baseLayers } from './base-layers.js'
import { binariesOnHost, copyBinaries, nodeBinaries } from './binaries.js'
import { imageNames, isControlPlaneImage, quorateImages, releaseImages } from './images.js'
import { enableKubelet, kubeletKernelFiles, packagedFiles } from './kubelet-service.js'
import { archiveOf, type LayeredImage } from './layers.js'
import { installPackages, publishPackages } from './packages/packages.js'
import { canShareImages, shareImages } from './shared-images.js'

const installedMarker = `${stateDirectory}/upstream-installed`
/** The control plane may be starting together with the new host. */
const apiTimeoutMs = 120_000

/** Does nothing on a host that is complete, so that the user's upgrades survive a reboot. An interrupted host starts over. */
export async function installUpstream(
  lab: DistributionLab,
  first: UpstreamRelease,
  hosts: readonly Host[],
  connect: () => Client,
): Promise<void> {
  const isInstalled = await Promise.all(hosts.map((host) => host.has(installedMarker)))
  const pending = hosts.filter((_, at) => !isInstalled[at])
  if (pending.length === 0) return
  const release = await currentRelease(lab, first, connect)
  const members = pending.filter((host) => !isOnlyWorker(lab, host))
  const nodes = pending.filter(({ name }) => lab.entry(name).role !== 'etcd')
  await allSettled(members.map((host) => copyBinaries(lab, host, release, etcdBinaries, '/usr/local/bin')))
  await installNodes(lab, nodes, release)
  await allSettled(pending.map((host) => host.write(installedMarker, `${release.version}\n`)))
}

/** Leaves out the control plane on a worker, unless the user decides the roles. */
export async function importFor(lab: DistributionLab, host: Host, images: readonly LayeredImage[]): Promise<string[]> {
  const needed = isOnlyWorker(lab, host) ? images.filter((image) => !isControlPlaneImage(image)) : images
  const architecture = hostArchitecture(lab.state)
  return importImages(host, () => archiveOf(needed, architecture), architecture)
}

export function isOnlyWorker(lab: DistributionLab, { name }: Host): boolean {
  return lab.state.init && lab.entry(name).role === 'worker'
}

async function installNodes(lab: DistributionLab, hosts: readonly Host[], release: UpstreamRelease): Promise<void> {
  const [builder] = hosts
  if (!builder) return
  await allSettled(hosts.map((host) => installPrograms(lab, host, release)))
  const base = await baseLayers(builder)
  const names = await imageNames(builder, '/usr/bin/kubeadm', release)
  const images = [...(await releaseImages(lab, release, names, base)), ...(await quorateImages(base))]
  const files = tar([...kubeletKernelFiles, ...(lab.state.init ? [] : addOnFiles(upstreamAddOns(lab.state)))])
  const hasMountedImages = hosts.some(({ name }) => mountTouching(['/var/lib/containerd'], lab.entry(name).settings?.mounts))
  if (!hasMountedImages && hosts.every(canShareImages)) await shareImages(lab, hosts, images)
  else await allSettled(hosts.map((host) => importFor(lab, host, images)))
  await allSettled(hosts.map((host) => host.must(['sh', '-ec', `${unpackFiles}; ${enableKubelet}`], { stdin: files })))
}

/** Installs kubeadm, the kubelet and kubectl. They are packages unless the host comes from a machine that dpkg does not manage. */
async function installPrograms(lab: DistributionLab, host: Host, release: UpstreamRelease): Promise<void> {
  if (await host.has('/var/lib/dpkg/info/apt.list')) {
    await copyBinaries(lab, host, release, nodeBinaries, binariesOnHost(release.version))
    await publishPackages(host, release.version, hostArchitecture(lab.state))
    await installPackages(host, release.version, lab.state.offline)
  } else {
    await copyBinaries(lab, host, release, nodeBinaries, '/usr/bin')
    await host.must(['sh', '-ec', unpackFiles], { stdin: tar(Object.values(packagedFiles).flat()) })
  }
}

/** Returns the release to which the user has upgraded the cluster, because kubeadm joins only a cluster of its own version. */
async function currentRelease(lab: DistributionLab, first: UpstreamRelease, connect: () => Client): Promise<UpstreamRelease> {
  const { init, loadedReleases } = lab.state
  if (!init || !loadedReleases) return first
  const version = await clusterVersion(lab, connect)
  const release = [...loadedReleases, first].find((each) => each.version === version)
  if (release) return release
  throw new QuorateError('NotSupported', `cannot install Kubernetes ${version} on a new host: the lab does not have that release`, {
    remedy: `Run \`${lab.command(`load --kubernetes-version ${version}`)}\`, and then \`quorate up ${lab.state.name}\`.`,
  })
}

async function clusterVersion(lab: DistributionLab, connect: () => Client): Promise<string | undefined> {
  const client = connect()
  try {
    const signal = AbortSignal.timeout(scaled(apiTimeoutMs))
    const read = () => client.resource<ConfigMap>(resources.configMaps).get('kube-system', 'kubeadm-config', { signal })
    const { data } = await retryUntilAborted(lab.context, signal, read)
    const stored = parseStoredConfig(data?.ClusterConfiguration ?? '{}', 'ConfigMap kube-system/kubeadm-config', 'ClusterConfiguration')
    return (stored as { kubernetesVersion?: string }).kubernetesVersion
  } finally {
    await client.close()
  }
}
