/** Lays out images as static files at the paths of the registry API, for BusyBox's web server. Some tests always pull their image. */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { mustRun } from '../../support/hosts/shell.js'
import type { TestImage } from './images.js'

/** Writes the images under `directory`, and returns the command that serves them at `address`. */
export async function registryOf(images: readonly TestImage[], directory: string, address: string): Promise<string[]> {
  const lines: string[] = []
  for (const image of images) lines.push(await writeImage(image, directory))
  const types = join(directory, 'httpd.conf')
  writeFileSync(types, lines.join(''))
  return ['busybox', 'httpd', '-f', '-p', address, '-h', directory, '-c', types]
}

/** Returns the line for httpd.conf that sets the manifest's media type. The web server selects it by the end of the tag. */
async function writeImage({ names: [name], archive }: TestImage, directory: string): Promise<string> {
  const [, repository = '', tag = ''] = /^[^/]+\/(.+):(.+)$/.exec(name) ?? []
  const [layout, files] = [join(directory, 'layouts', repository), join(directory, 'v2', repository)]
  for (const each of [layout, join(files, 'blobs'), join(files, 'manifests')]) mkdirSync(each, { recursive: true })
  await mustRun(['busybox', 'tar', '-x', '-C', layout], { stdin: archive })
  const blob = (digest: string) => join(layout, 'blobs', digest.replace(':', '/'))
  const index = JSON.parse(readFileSync(join(layout, 'index.json'), 'utf8')) as { manifests: [Descriptor] }
  const { digest, mediaType } = index.manifests[0]
  const manifest = JSON.parse(readFileSync(blob(digest), 'utf8')) as { config: Descriptor; layers: Descriptor[] }
  for (const each of [manifest.config, ...manifest.layers]) copyFileSync(blob(each.digest), join(files, 'blobs', each.digest))
  for (const reference of [tag, digest]) copyFileSync(blob(digest), join(files, 'manifests', reference))
  return `${tag.slice(tag.lastIndexOf('.'))}:${mediaType}\n`
}

interface Descriptor {
  readonly digest: string
  readonly mediaType: string
}
