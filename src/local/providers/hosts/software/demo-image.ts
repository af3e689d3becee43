/** Builds the images that a host has without a pull: the demo image, from the host's BusyBox, and the pause image. */
import { demoImage } from '../../../../manifests/images.js'
import { makeImage } from '../../../linux/container-host/image-archive.js'
import type { ImageFile } from '../../../images/tar.js'
import { pauseImage, pauseName } from '../../../linux/container-host/pause-image.js'
import { pauseArchitectures } from '../../../linux/container-host/pause-program.js'
import { scriptFile } from './files.js'
import { nslookupScript, withoutNslookup } from './nslookup.js'

export { demoImage }

export interface Busybox {
  readonly binary: Uint8Array
  readonly applets: readonly string[]
  /** The shared libraries by absolute path. A static build has none. */
  readonly libraries: ReadonlyMap<string, Uint8Array>
}

/** The applets that the demo image promises. */
export const demoApplets: readonly string[] = ['sh', 'httpd', 'wget', 'nslookup', 'sleep']

/** The kernel delivers a signal to a container's first process only if that process handles it, and httpd does not. */
const exitOnSignal = "trap 'exit 0' TERM INT"

/** Returns the demo image's archive. Its server writes no file, so it also runs as any user and on a read-only root file system. */
export function demoArchive(busybox: Busybox, architecture: string): Uint8Array {
  return makeImage(demoImage, {
    architecture,
    command: ['sh', '-c', `${exitOnSignal}; httpd -f -vv -p "\${PORT:-80}" -h /www & wait $!`],
    files: [
      ...busyboxFiles(busybox, 'applets').filter(({ path }) => path !== 'bin/nslookup'),
      { path: 'bin/applets', content: withoutNslookup(busybox.binary), mode: 0o755 },
      scriptFile('bin/nslookup', nslookupScript),
      { path: 'etc/passwd', content: 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n' },
      { path: 'etc/group', content: 'root:x:0:\nnogroup:x:65534:\n' },
      { path: 'root/', mode: 0o700 },
      { path: 'tmp/', mode: 0o1777 },
      { path: 'www/index.html', target: '/etc/hostname' },
    ],
  })
}

/** Returns the pause image's archive. A shell replaces the built-in program on the architectures that lack it. */
export function pauseArchive(busybox: Busybox, architecture: string): Uint8Array {
  if (pauseArchitectures.includes(architecture)) return pauseImage(pauseName, architecture)
  return makeImage(pauseName, {
    architecture,
    entrypoint: ['sh', '-c', `${exitOnSignal}; while :; do sleep 86400 & wait $!; done`],
    user: '65535:65535',
    files: busyboxFiles(busybox),
  })
}

/** Returns BusyBox, its libraries, and a link from each applet's name to `target`. */
function busyboxFiles({ binary, applets, libraries }: Busybox, target = 'busybox'): ImageFile[] {
  return [
    { path: 'bin/busybox', content: binary, mode: 0o755 },
    ...applets.filter((applet) => applet !== 'busybox').map((applet) => ({ path: `bin/${applet}`, target })),
    ...[...libraries].map(([path, content]) => ({ path: path.slice(1), content, mode: 0o755 })),
  ]
}
