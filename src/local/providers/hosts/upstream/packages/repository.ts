/**
 * The apt repository on each node of an upstream lab. Like pkgs.k8s.io, it has a directory for each minor version. It is not signed,
 * because only the host's root can write to it.
 */
import { aptSourceFile } from '../../../../../manifests/host-paths.js'
import type { ImageFile } from '../../../../images/tar.js'
import { scriptFile } from '../../software/files.js'

export const repositoryRoot = '/opt/kubernetes/apt'

const indexCommand = `${repositoryRoot}/write-indexes`
const origin = 'Quorate'

/** Returns the directory with the packages of a release such as v1.34.3. */
export function repositoryOf(version: string): string {
  return `${repositoryRoot}/core:/stable:/${version.split('.', 2).join('.')}/deb`
}

/**
 * apt runs this script before each update. The index at the top lists the minor versions for which the user has added pkgs.k8s.io, so
 * that the source line from kubernetes.io also yields packages without a network.
 */
const indexScript = String.raw`set -e
umask 022
cd ${repositoryRoot}
write_index() {
  for file in $(for directory; do find "$directory" -name '*.deb' 2> /dev/null || true; done | sort); do
    dpkg-deb --field "$file"
    printf 'Filename: %s\nSize: %s\nSHA256: %.64s\n\n' "$file" "$(wc -c < "$file")" "$(sha256sum < "$file")"
  done > Packages
  printf 'Origin: ${origin}\nDate: %s\nSHA256:\n %.64s %s Packages\n' "$(date -Ru)" "$(sha256sum < Packages)" "$(wc -c < Packages)" > Release
}
sources_at() {
  grep -hs "^[^#]*$1/" /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources |
    grep -o 'core:/stable:/v[0-9.]*' | sort -u
}
for repository in core:/stable:/*/deb; do (cd "$repository"; write_index .); done
write_index $(sources_at pkgs.k8s.io)
for source in $(sources_at ${repositoryRoot}); do
  minor=$(basename "$source")
  [ -d "$source" ] || echo "This host has no packages of $minor. On the outer machine, run: quorate load --kubernetes-version $minor" >&2
done`

const preferences = `Explanation: Prefer the lab's versions, because the hosts have their images.
Package: kubeadm kubelet kubectl
Pin: release o=${origin}
Pin-Priority: 600
`

const fallbackSource = `# The lab's packages of the minor versions that other sources request from the official repository.
deb [trusted=yes] file:${repositoryRoot}/ /
`

/** Without these settings, an offline update spends a minute on the names of the distribution's mirrors. */
const failFast = `Acquire::Retries "0";
Acquire::EnableSrvRecords "false";
`

/** Returns the files that point apt to the minor version of a release, with paths relative to the host's root. */
export function aptFiles(version: string, isOffline: boolean): ImageFile[] {
  return [
    scriptFile(indexCommand, indexScript),
    { path: aptSourceFile, content: `deb [trusted=yes] file:${repositoryOf(version)}/ /\n` },
    { path: '/etc/apt/sources.list.d/quorate-lab.list', content: fallbackSource },
    { path: '/etc/apt/preferences.d/quorate-lab', content: preferences },
    { path: '/etc/apt/apt.conf.d/50quorate-lab', content: `APT::Update::Pre-Invoke { "${indexCommand}"; };\n${isOffline ? failFast : ''}` },
  ].map((file) => ({ ...file, path: file.path.slice(1) }))
}
