/**
 * Builds the conformance test images under their upstream names, from Kubernetes' sources and this machine's binaries. Nothing is pulled.
 * BusyBox's web server stands in for nginx.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ImageConfig } from '../../../src/local/linux/container-host/image-archive.js'
import type { ImageFile } from '../../../src/local/images/tar.js'
import { busyboxImage, group, passwd, pauseImage } from '../../support/hosts/images.js'
import { binaryPath, sourceDirectory } from '../../support/kubernetes/binaries.js'
import { readImageNames } from './image-names.js'
import { programFiles } from './program-files.js'

/** Programs of this machine that tests start in containers. */
export const programsOfImages = ['bash', 'curl', 'dig', 'getent', 'nc.openbsd', 'wget'] as const

export interface TestImage {
  readonly names: readonly [string, ...string[]]
  readonly archive: Uint8Array
}

/** Returns whether tests pull an image although the nodes have it. */
export function isPulled({ names }: TestImage): boolean {
  return /\/(?:kitten|agnhost):/.test(names[0])
}

/** The manifests of the storage tests name this image, and so does the doctor. */
const earlierBusybox = 'registry.k8s.io/e2e-test-images/busybox:1.36.1-1'
const ofAgnhost = { entrypoint: ['/agnhost'], command: ['pause'] }

/** Returns an image with BusyBox and the given files. */
export function make(names: TestImage['names'], files: readonly ImageFile[], config: ImageConfig = {}): TestImage {
  // Programs share libraries, which the archive needs only once.
  const distinct = new Map(files.map((file) => [file.path, file]))
  return { names, archive: busyboxImage(names[0], { files: [...distinct.values()], ...config }) }
}

/** `moreInAgnhost` adds files to the agnhost image. */
export async function testImages(moreInAgnhost: readonly ImageFile[] = []): Promise<TestImage[]> {
  const sources = join(await sourceDirectory('k8s.io/kubernetes'), 'test/images')
  const image = await readImageNames()
  const tools = toolFiles()
  const agnhost = [...tools, ...agnhostFiles(sources)]
  // The binary is setuid root, which no_new_privs must neutralize.
  const nnp = { path: 'usr/local/bin/nnp', content: readFileSync(binaryPath('nnp')), mode: 0o6755 }
  const page = { path: 'www/index.html', content: '<title>Welcome to nginx!</title>\n' }
  // The image volume test recognizes the image by this file.
  const base = { path: 'etc/os-release', content: 'NAME="Alpine Linux"\n' }
  const pause = image('Pause')
  return [
    make([image('Agnhost'), image('AgnhostPrev')], [...agnhost, ...moreInAgnhost], ofAgnhost),
    ...['Kitten', 'Nautilus'].map((id) => {
      const name = id.toLowerCase()
      const page = ['data.json', `${name}.jpg`].map((file) => sourceFile(sources, `${name}/html`, file))
      return make([image(id)], [...agnhost, ...page, base], { ...ofAgnhost, command: ['test-webserver'] })
    }),
    // The `sh` on the PATH is bash, because this BusyBox's shell drops environment variables with unusual names.
    make([image('BusyBox'), earlierBusybox], [...programFiles('bash', 'usr/bin/bash'), { path: 'usr/bin/sh', target: 'bash' }]),
    make([image('Nonewprivs')], [nnp], { command: ['nnp'] }),
    make([image('GlibcDnsTesting')], tools),
    make([image('Nginx'), image('NginxNew')], [page], { command: ['httpd', '-f', '-p', '80', '-h', '/www'] }),
    make([image('APIServer')], programFiles(binaryPath('sample-apiserver'), 'sample-apiserver'), {
      entrypoint: ['/sample-apiserver'],
    }),
    make([image('Etcd')], programFiles(binaryPath('etcd'), 'usr/local/bin/etcd')),
    { names: [pause], archive: pauseImage(pause) },
  ]
}

function sourceFile(sources: string, directory: string, name: string): ImageFile {
  return { path: name, content: readFileSync(join(sources, directory, name)) }
}

function toolFiles(): ImageFile[] {
  return [
    // BusyBox's shell would prefer its own applets to the image's binaries.
    { path: 'bin/sh', target: '/usr/bin/bash' },
    { path: 'bin/bash', target: '/usr/bin/bash' },
    ...['bash', 'curl', 'dig', 'getent', 'wget'].flatMap((name) => programFiles(name, `usr/bin/${name}`)),
    ...programFiles('nc.openbsd', 'usr/bin/nc'),
    { path: 'etc/nsswitch.conf', content: 'hosts: files dns\n' },
  ]
}

function agnhostFiles(sources: string): ImageFile[] {
  return [
    ...programFiles(binaryPath('agnhost'), 'agnhost'),
    { path: 'agnhost-2', target: 'agnhost' },
    { path: 'uploads/' },
    ...['localhost.crt', 'localhost.key'].map((name) => sourceFile(sources, 'agnhost/porter', name)),
    { path: 'etc/passwd', content: `${passwd}user-defined-in-image:x:1000:1000::/home:/bin/sh\n` },
    { path: 'etc/group', content: `${group}user-defined-in-image:x:1000:\ngroup-defined-in-image:x:50000:user-defined-in-image\n` },
  ]
}
