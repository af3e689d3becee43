/** Reads the names of the test images from the source of the Kubernetes release under test, because most tags change with each release. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { sourceDirectory } from '../../support/kubernetes/binaries.js'

/** Returns a name such as registry.k8s.io/pause:3.10 for an ID of test/utils/image/manifest.go, such as Pause. Throws for an unknown ID. */
export type ImageNames = (id: string) => string

export async function readImageNames(): Promise<ImageNames> {
  return imageNamesIn(readFileSync(join(await sourceDirectory('k8s.io/kubernetes'), 'test/utils/image/manifest.go'), 'utf8'))
}

export function imageNamesIn(manifest: string): ImageNames {
  return (id) => {
    const [, list, name, tag] = new RegExp(`configs\\[${id}\\] = Config\\{list\\.(\\w+), "(.+)", "(.+)"\\}`).exec(manifest) ?? []
    const [, registry] = new RegExp(`^\\s*${list}: +"(.+)",$`, 'm').exec(manifest) ?? []
    if (!registry) throw new Error(`Kubernetes' test/utils/image/manifest.go has no image ${id}`)
    return `${registry}/${name}:${tag}`
  }
}
