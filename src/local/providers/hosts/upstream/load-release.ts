/** `quorate load --kubernetes-version`: puts another release on a lab's hosts, from which the user upgrades with kubeadm. */
import type { LoadedRelease } from '../../../cluster.js'
import { type LocalContext, withClusterLock } from '../../../context.js'
import { checkLabRelease, labMachine } from '../../../linux/upstream-needs.js'
import { binariesFor, etcdBinaries } from '../../../upstream/binaries.js'
import { type ObtainOptions, obtainRelease, type ReleaseRequest, resolveRelease } from '../../../upstream/obtain.js'
import { allSettled } from '../all-settled.js'
import type { Host } from '../driver.js'
import { driverOf } from '../lab-state.js'
import { openLab } from '../lab.js'
import { hostArchitecture } from '../software/architecture.js'
import { baseLayers } from './base-layers.js'
import { binariesOnHost, copyBinaries, nodeBinaries } from './binaries.js'
import { imageNames, releaseImages } from './images.js'
import { importFor, isOnlyWorker } from './install.js'
import { packageVersion, publishPackages } from './packages/packages.js'
import { repositoryRoot } from './packages/repository.js'

/** It changes nothing that runs. Like a load of images, it fails before it copies anything if a node is off. */
export async function loadRelease(
  context: LocalContext,
  name: string,
  request: ReleaseRequest,
  options: ObtainOptions,
): Promise<LoadedRelease> {
  const machine = await labMachine(context.clock, driverOf(openLab(context, name).state))
  const release = await resolveRelease(context, { ...request, target: machine.target }, binariesFor.lab, options)
  checkLabRelease(release.version, machine)
  await obtainRelease(context, release, binariesFor.lab, options)
  return withClusterLock(context, name, async () => {
    const lab = openLab(context, name)
    const { version } = release
    const hosts = await Promise.all(lab.hosts('control-plane', 'worker').map((host) => lab.activeHost(host.name)))
    options.progress.working(`Loading Kubernetes ${version}`)
    const directory = binariesOnHost(version)
    await allSettled(
      hosts.map((host) => copyBinaries(lab, host, release, [...nodeBinaries, ...(isOnlyWorker(lab, host) ? [] : etcdBinaries)], directory)),
    )
    const builder = hosts[0] as Host
    const names = await imageNames(builder, `${directory}/kubeadm`, release)
    const images = await releaseImages(lab, release, names, await baseLayers(builder))
    await allSettled(hosts.map((host) => importFor(lab, host, images)))
    // A host has no repository if it lacks apt, or if an earlier release of Quorate created it.
    const hasRepository = await Promise.all(hosts.map((host) => host.has(repositoryRoot)))
    await allSettled(hosts.filter((_, at) => hasRepository[at]).map((host) => publishPackages(host, version, hostArchitecture(lab.state))))
    lab.save({ loadedReleases: [...(lab.state.loadedReleases ?? []).filter((each) => each.version !== version), release] })
    return { version, directory, images: names, ...(hasRepository.every(Boolean) ? { packageVersion: packageVersion(version) } : {}) }
  })
}
