/** Gives new hosts in namespaces the images of a release. They share one import, which later labs reuse. */
import { createHash } from 'node:crypto'
import { allSettled } from '../all-settled.js'
import type { Host, StoredLab } from '../driver.js'
import { hostArchitecture } from '../software/architecture.js'
import { importImages } from '../software/images.js'
import { importBuiltInImages } from '../software/prepare.js'
import { stateDirectory } from '../software/files.js'
import { restoreImages, saveImages } from './image-cache.js'
import { archiveOf, type LayeredImage } from './layers.js'

export type SharingHost = Host & { readonly containerdDirectory: string }

export function canShareImages(host: Host): host is SharingHost {
  return host.containerdDirectory !== undefined
}

/** Replaces all of containerd's data, so the hosts must be new. It is safe to repeat after an interruption. */
export async function shareImages(lab: StoredLab, hosts: readonly SharingHost[], images: readonly LayeredImage[]): Promise<void> {
  // The first host fills the cache for the others.
  for (const group of [hosts.slice(0, 1), hosts.slice(1)]) await allSettled(group.map((host) => restoreOrImport(lab, host, images)))
}

async function restoreOrImport({ context, state }: StoredLab, host: SharingHost, images: readonly LayeredImage[]): Promise<void> {
  const software = await host.must(['sh', '-ec', `containerd --version; sha256sum ${stateDirectory}/*.tar`])
  const key = createHash('sha256').update(software).update(JSON.stringify(images)).digest('hex')
  if (await whileStopped(host, () => restoreImages(context, key, host.containerdDirectory))) return
  const architecture = hostArchitecture(state)
  await host.must(['sh', '-ec', importBuiltInImages])
  await importImages(host, () => archiveOf(images, architecture), architecture)
  await whileStopped(host, () => saveImages(context, key, host.containerdDirectory))
}

async function whileStopped<T>(host: Host, act: () => Promise<T>): Promise<T> {
  await host.must(['systemctl', 'stop', 'containerd'])
  const result = await act()
  await host.must(['systemctl', 'start', 'containerd'])
  return result
}
