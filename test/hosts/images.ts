/** Container images for tests, made here: `busyboxImage(name)` is the machine's static busybox with all its applets, `sh` as its command. */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { type ImageOptions, makeImage } from '../../src/local/container-host/image-archive.js'

export { pauseImage, pauseName } from '../../src/local/container-host/pause-image.js'

/** The users and groups of an image. */
export const passwd = 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n'
export const group = 'root:x:0:\nnogroup:x:65534:\n'

export function busyboxImage(name: string, options: Partial<ImageOptions> = {}): Uint8Array {
  const binary = ['/usr/bin/busybox', '/bin/busybox'].find((path) => existsSync(path)) ?? ''
  const applets = spawnSync(binary, ['--list'], { encoding: 'utf8' }).stdout.trim().split('\n')
  const links = applets.filter((applet) => applet !== 'busybox').map((applet) => ({ path: `bin/${applet}`, target: 'busybox' }))
  const files = [
    { path: 'bin/busybox', content: readFileSync(binary), mode: 0o755 },
    ...links,
    { path: 'etc/passwd', content: passwd },
    { path: 'etc/group', content: group },
    { path: 'tmp/', mode: 0o1777 },
    { path: 'root/', mode: 0o700 },
  ]
  return makeImage(name, { command: ['sh'], ...options, files: [...files, ...(options.files ?? [])] })
}
