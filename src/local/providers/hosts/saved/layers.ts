/**
 * Leaves out the archives of the image layers that containerd has unpacked, which are about half of a lab's data. A restored host is then
 * like one with containerd's `discard_unpacked_layers`, as kind's nodes have.
 */
import type { Host } from '../driver.js'

const namespace = 'k8s.io'
/** Each path is an argument of the engine's command, whose length Windows limits. */
const layersMax = 200
const referencePrefix = 'containerd.io/gc.ref.'

const listScript = 'ctr namespaces ls -q | while read -r each; do ctr -n "$each" content ls | sed "s/^/$each /"; done'

/** Returns the digests of the layers that a running host does not need. There are none if its containerd does not respond. */
export async function unpackedLayers(host: Host): Promise<string[]> {
  const { code, stdout } = await host.exec(['bash', '-eo', 'pipefail', '-c', `[ -S /run/containerd/containerd.sock ]; ${listScript}`])
  return code === 0 ? parseUnpackedLayers(stdout) : []
}

/** Takes the lines of `ctr content ls`, each after its namespace. A layer stays if it is small, or if anything else may still read it. */
export function parseUnpackedLayers(listing: string): string[] {
  const blobs = [...listing.matchAll(/^(\S+) (sha256:[\da-f]{64})\s+(\S+)(.*)$/gm)].map(
    ([, space, digest = '', size = '', labels = '']) => {
      const references = (name: string): string[] =>
        labels.split(/[\s,]/).flatMap((label) => (label.startsWith(referencePrefix + name) ? label.slice(label.indexOf('=') + 1) : []))
      return { isOwn: space === namespace, digest, isLarge: /[MG]B$/.test(size), references }
    },
  )
  const own = blobs.filter(({ isOwn }) => isOwn)
  const unpackedConfigs = new Set(own.flatMap(({ digest, references }) => (references('snapshot.').length > 0 ? digest : [])))
  const [unpacked, needed] = [new Set<string>(), new Set(blobs.flatMap(({ isOwn, digest }) => (isOwn ? [] : digest)))]
  for (const { references } of own) {
    const isUnpacked = references('content.config').some((config) => unpackedConfigs.has(config))
    for (const layer of references('content.l.')) (isUnpacked ? unpacked : needed).add(layer)
  }
  return own.flatMap(({ digest, isLarge }) => (isLarge && unpacked.has(digest) && !needed.has(digest) ? digest : [])).slice(0, layersMax)
}

export function layerPath(digest: string): string {
  return `/var/lib/containerd/io.containerd.content.v1.content/blobs/${digest.replace(':', '/')}`
}

/** Lets containerd fetch the layers again when another image needs them. It fails only in a lab whose containerd is broken. */
export async function forgetLayers(host: Host, digests: readonly string[]): Promise<void> {
  if (digests.length > 0) await host.exec(['ctr', '--namespace', namespace, 'content', 'rm', ...digests])
}
