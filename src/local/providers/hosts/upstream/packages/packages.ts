/**
 * The Debian packages kubeadm, kubelet and kubectl of a lab. Each copies its binary from /opt/kubernetes/VERSION when it is installed,
 * so that a host does not have to pack, hash and unpack hundreds of megabytes. They therefore work only on the host that built them.
 */
import { type ImageFile, tar } from '../../../../images/tar.js'
import { scriptFile, unpackFiles } from '../../software/files.js'
import type { Target } from '../../software/target.js'
import { binariesOnHost, type NodeBinary, nodeBinaries } from '../binaries.js'
import { packagedFiles } from '../kubelet-service.js'
import { aptFiles, repositoryOf } from './repository.js'

const installTimeoutMs = 600_000

/** Returns 1.34.3-1.1 for v1.34.3. The revision is that of the official packages, and the tilde sorts a prerelease first. */
export function packageVersion(version: string): string {
  return `${version.slice(1).replace('-', '~')}-1.1`
}

/** Reads the packages' directories as a tar archive from its standard input. Its argument is the repository. */
const buildScript = `umask 022
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
tar -x -m -f - -C "$work"
mkdir -p "$1"
# With a fixed date, a rebuilt package keeps the checksum in apt's lists.
for package in "$work"/*; do SOURCE_DATE_EPOCH=0 dpkg-deb -Zgzip --build "$package" "$1"; done`

/** Adds a release to the host's repository. The host must already have its binaries. */
export async function publishPackages(host: Target, version: string, architecture: string): Promise<void> {
  const files = nodeBinaries.flatMap((name) =>
    packageFiles(name, version, architecture).map((file) => ({ ...file, path: `${name}/${file.path}` })),
  )
  await host.must(['sh', '-ec', buildScript, 'sh', repositoryOf(version)], { stdin: tar(files) })
}

/** The flags replace the machine's own packages of these programs. Earlier node images divert Debian's kubectl. */
const installScript = `${unpackFiles}
dpkg-divert --no-rename --remove /usr/bin/kubectl
dpkg --force-overwrite,confnew,confmiss,conflicts,unsafe-io --install "$1"/*_"$2"_*.deb`

/** Installs a published release on a new host, and adds the repository to apt's sources. */
export async function installPackages(host: Target, version: string, isOffline: boolean): Promise<void> {
  await host.must(['sh', '-ec', installScript, 'sh', repositoryOf(version), packageVersion(version)], {
    stdin: tar(aptFiles(version, isOffline)),
    timeoutMs: installTimeoutMs,
  })
}

function packageFiles(name: NodeBinary, version: string, architecture: string): ImageFile[] {
  const binary = `${binariesOnHost(version)}/${name}`
  const control = `Package: ${name}
Version: ${packageVersion(version)}
Architecture: ${architecture}
Maintainer: Quorate
Section: admin
Description: ${name} of Kubernetes ${version}, packaged for a Quorate lab
`
  const settings = packagedFiles[name].filter(({ path, content }) => path.startsWith('etc/') && content !== undefined)
  return [
    { path: 'DEBIAN/control', content: control },
    { path: 'DEBIAN/conffiles', content: settings.map(({ path }) => `/${path}\n`).join('') },
    // The link makes the package own the path. A copy replaces it, so that reinstalling repairs a damaged binary.
    { path: `usr/bin/${name}`, target: binary },
    scriptFile('DEBIAN/postinst', `rm -f /usr/bin/${name} && install ${binary} /usr/bin/`),
    ...packagedFiles[name],
  ]
}
