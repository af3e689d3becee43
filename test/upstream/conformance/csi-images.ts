/**
 * Builds the images of the hostpath and mock CSI drivers that Kubernetes' storage tests deploy. The sidecars are the real ones, but the
 * driver is a stand-in (test/support/kubernetes/csi/hostpathplugin).
 */
import { binaryPath, buildBinaries, type UpstreamBinary } from '../../support/kubernetes/binaries.js'
import { make, type TestImage } from './images.js'
import { programFiles } from './program-files.js'

const repository = 'registry.k8s.io/sig-storage'

/** Each binary has an image of the same name, with the tag that test/e2e/testing-manifests/storage-csi specifies. */
const tags: readonly (readonly [UpstreamBinary, string])[] = [
  ['csi-attacher', 'v4.13.0'],
  ['csi-node-driver-registrar', 'v2.18.0'],
  ['csi-provisioner', 'v6.4.0'],
  ['csi-resizer', 'v2.3.0'],
  ['hostpathplugin', 'v1.19.0'],
  ['livenessprobe', 'v2.20.0'],
]

export function buildCsiImages(): TestImage[] {
  buildBinaries(tags.map(([name]) => name))
  return [
    ...tags.map(([name, tag]) =>
      make([`${repository}/${name}:${tag}`], programFiles(binaryPath(name), name), { entrypoint: [`/${name}`] }),
    ),
    // The driver's pod includes the snapshotter, but no selected test takes a snapshot.
    make([`${repository}/csi-snapshotter:v8.7.0`], [], { entrypoint: ['sh', '-c', 'trap exit TERM; sleep 86400 & wait', 'idle'] }),
  ]
}
