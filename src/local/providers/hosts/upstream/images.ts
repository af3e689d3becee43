/**
 * Builds the images of an upstream lab from binaries, so that no registry is needed. They have the names that kubeadm expects, but they
 * are not the official images: CoreDNS is not part of a Kubernetes release, so its image runs Quorate's DNS server.
 */
import { timeoutScaleEnvironment } from '../../../../base/timeout-scale.js'
import { smallAllocator } from '../../../../component-base/small-memory.js'
import { tuningEnvironment, v8Flags } from '../../../../component-base/v8-tuning.js'
import { nativeImage } from '../../../../manifests/images.js'
import { imagePath } from '../../../linux/container-host/image-archive.js'
import { tar } from '../../../images/tar.js'
import { pauseProgram } from '../../../linux/container-host/pause-program.js'
import { binaryPath, etcdBinaries } from '../../../upstream/binaries.js'
import type { UpstreamBinary, UpstreamRelease } from '../../../upstream/release.js'
import type { Host, StoredLab } from '../driver.js'
import { hostArchitecture } from '../software/architecture.js'
import { borrowed } from '../software/programs.js'
import type { BaseLayers } from './base-layers.js'
import { type Layer, type LayeredImage, layerOf, tarOf } from './layers.js'

/** Runs the add-ons that kubeadm leaves to the administrator. No registry can serve this name. */
export const addOnImage = 'localhost/quorate-addons:1'

/** The components in the pods of a cluster that `quorate init` created, which an upstream kubelet can run only from real images. */
const nodeComponents = ['kube-proxy', 'coredns', 'network', 'metrics-server', 'host-path-provisioner']
const components = [...nodeComponents, 'virtual-ip', 'kube-controller-manager']

const controlPlaneImages = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd']

/** Returns the names of a release's images. Its kubeadm runs on a host, because this machine may be unable to run it. */
export async function imageNames(host: Host, kubeadm: string, { version }: UpstreamRelease): Promise<string[]> {
  return (await host.must([kubeadm, 'config', 'images', 'list', `--kubernetes-version=${version}`])).trim().split('\n')
}

/** Returns the images that kubeadm uses for the release. */
export function releaseImages(
  { context, state }: StoredLab,
  release: UpstreamRelease,
  names: readonly string[],
  base: BaseLayers,
): Promise<LayeredImage[]> {
  const pathOf = (name: UpstreamBinary): string => binaryPath(context, release, name)
  const binaries = (wanted: readonly UpstreamBinary[]): Promise<Layer> =>
    layerOf(() => tarOf(wanted.map((name) => ({ source: pathOf(name), path: `usr/local/bin/${name}` }))))
  const imageOf = async (name: string): Promise<LayeredImage> => {
    const component = componentIn(name)
    if (component === 'coredns') return quorateImage(name, base, component)
    if (component === 'pause') return pauseImage(name, base, hostArchitecture(state))
    if (component === 'kube-proxy') return { name, layers: [base.tools, await kubeProxyLayer(pathOf(component))] }
    return { name, layers: [base.tools, await binaries(component === 'etcd' ? etcdBinaries : [component as UpstreamBinary])] }
  }
  return Promise.all(names.map(imageOf))
}

export function isControlPlaneImage({ name }: LayeredImage): boolean {
  return controlPlaneImages.includes(componentIn(name))
}

/** Returns the image of the add-ons, and the images with which the host can be an upstream node of a Quorate control plane. */
export function quorateImages(base: BaseLayers): Promise<LayeredImage[]> {
  const named = nodeComponents.map((component) => quorateImage(`docker.io/${nativeImage(component)}`, base, component))
  return Promise.all([quorateImage(addOnImage, base), ...named])
}

/** Returns "coredns" for registry.k8s.io/coredns/coredns:v1.12.1. */
function componentIn(image: string): string {
  return image.replace(/^.*\/|:[^/]*$/g, '')
}

async function quorateImage(name: string, { tools, quorate }: BaseLayers, entrypoint?: string): Promise<LayeredImage> {
  const command = [borrowed.node, ...v8Flags('container'), `${borrowed.package}/bin/quorate.js`].join(' ')
  const scripts = components.map((each) => ({
    path: `usr/local/bin/${each}`,
    content: `#!/bin/sh\nexec ${command} ${each} "$@"\n`,
    mode: 0o755,
  }))
  const variables = Object.entries({ ...smallAllocator, ...tuningEnvironment(), ...timeoutScaleEnvironment() }).map(
    ([key, value]) => `${key}=${value}`,
  )
  return {
    name,
    layers: [tools, quorate, await layerOf(() => [tar(scripts)])],
    env: [imagePath, ...variables],
    ...(entrypoint ? { entrypoint: [entrypoint] } : {}),
  }
}

/**
 * With kubeadm's default configuration, kube-proxy resizes the connection tracking table. The table belongs to the machine, so the kernel
 * refuses and kube-proxy exits. This script puts ordinary files in place of the two settings.
 */
const kubeProxyScript = `#!/bin/sh
for setting in /proc/sys/net/netfilter/nf_conntrack_max /sys/module/nf_conntrack/parameters/hashsize; do
  file=/\${setting##*/}
  [ -e $setting ] && echo 16777216 > $file && mount -n --bind $file $setting
done
exec /usr/libexec/kube-proxy "$@"
`

function kubeProxyLayer(source: string): Promise<Layer> {
  const script = { path: 'usr/local/bin/kube-proxy', content: kubeProxyScript, mode: 0o755 }
  return layerOf(() => tarOf([{ source, path: 'usr/libexec/kube-proxy' }], [script]))
}

/** The health check of `kubeadm upgrade` runs a Job with `pause -v`, which must exit. */
const pauseScript = `#!/bin/sh
if [ "$1" = -v ]; then echo 'pause (Quorate)'; exit; fi
exec /usr/libexec/pause
`

async function pauseImage(name: string, { tools }: BaseLayers, architecture: string): Promise<LayeredImage> {
  const files = [
    { path: 'pause', content: pauseScript, mode: 0o755 },
    { path: 'usr/libexec/pause', content: pauseProgram(architecture), mode: 0o755 },
  ]
  return { name, layers: [tools, await layerOf(() => [tar(files)])], entrypoint: ['/pause'], user: '65535:65535' }
}
