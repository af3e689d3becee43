/** The URLs of the official release files of Kubernetes and etcd, and the formats of their checksum files. */
import { QuorateError } from '../../base/errors.js'
import type { BinaryTarget } from './target.js'
import { minorOf } from './version.js'

export interface Sources {
  /** Has stable-1.34.txt and VERSION/bin/linux/ARCH/BINARY, each binary with a .sha256 file. */
  readonly kubernetes: string
  /** Has a directory for each version, with its archives and SHA256SUMS. */
  readonly etcd: string
  /** Has envtest-VERSION/envtest-VERSION-OS-ARCH.tar.gz. */
  readonly envtest: string
  /** The list of those archives, with their checksums. */
  readonly envtestIndex: string
}

/** A file comes with the URL of its SHA-256 checksum, with its SHA-512 checksum, or with a pinned SHA-256 checksum. */
export type ReleaseFile = { readonly name: string; readonly url: string } & (
  | { readonly checksumUrl: string }
  | { readonly sha512: string }
  | { readonly sha256: string; readonly mismatchRemedy: string }
)

const controllerTools = 'kubernetes-sigs/controller-tools'

/** With a mirror of Kubernetes, nothing is downloaded from GitHub either, because such a machine usually cannot reach it. */
export function sourcesOf(env: NodeJS.ProcessEnv): Sources {
  const mirror = mirrorIn(env, 'QUORATE_KUBERNETES_MIRROR')
  return {
    kubernetes: mirror ?? 'https://dl.k8s.io/release',
    etcd: mirrorIn(env, 'QUORATE_ETCD_MIRROR') ?? (mirror ? `${mirror}/etcd` : 'https://github.com/etcd-io/etcd/releases/download'),
    envtest: mirror ?? `https://github.com/${controllerTools}/releases/download`,
    envtestIndex: `${mirror ?? `https://raw.githubusercontent.com/${controllerTools}/HEAD`}/envtest-releases.yaml`,
  }
}

/** Returns the URL in a variable, without a trailing slash, or undefined if the variable is not set. */
export function mirrorIn(env: NodeJS.ProcessEnv, variable: string): string | undefined {
  const text = env[variable]
  if (!text) return undefined
  if (isPlainUrl(text)) return new URL(text).href.replace(/\/+$/, '')
  // The value is not shown, because it may contain a password.
  throw new QuorateError('BadUsage', `${variable} is not an http or https URL without credentials and query`, {
    remedy: 'Set it to a URL such as https://mirror.example.com/path.',
  })
}

/** Returns whether the text is an http or https URL without credentials and query, which logs and images may show. */
export function isPlainUrl(text: string): boolean {
  if (!URL.canParse(text)) return false
  const { protocol, username, password, search, hash } = new URL(text)
  return /^https?:$/.test(protocol) && !(username || password || search || hash)
}

export function kubernetesFile({ kubernetes }: Sources, version: string, architecture: string, name: string): ReleaseFile {
  const url = `${kubernetes}/${version}/bin/linux/${architecture}/${name}`
  return { name, url, checksumUrl: `${url}.sha256` }
}

/** The etcd that kubeadm installs (its DefaultEtcdVersion), by the first minor version of Kubernetes to get it, newest first. */
const etcdVersions = [
  { minor: 38, etcd: 'v3.7.3' },
  { minor: 37, etcd: 'v3.7.0' },
  { minor: 36, etcd: 'v3.6.8' },
  { minor: 35, etcd: 'v3.6.6' },
  { minor: 34, etcd: 'v3.6.5' },
]
const oldestEtcd = 'v3.5.24'

/** Returns the version of etcd, such as v3.6.5, that kubeadm installs with a version of Kubernetes. */
export function etcdVersionFor(kubernetesVersion: string): string {
  return etcdVersions.find(({ minor }) => minor <= minorOf(kubernetesVersion))?.etcd ?? oldestEtcd
}

/** The names follow etcd's scripts/build-binary.sh. Its only build for Windows is for amd64, which Windows 11 on Arm emulates. */
export function etcdFile({ etcd }: Sources, version: string, { os, architecture }: BinaryTarget): ReleaseFile {
  const system = os === 'win32' ? 'windows-amd64' : `${os}-${architecture}`
  const name = `etcd-${version}-${system}.${os === 'linux' ? 'tar.gz' : 'zip'}`
  return { name, url: `${etcd}/${version}/${name}`, checksumUrl: `${etcd}/${version}/SHA256SUMS` }
}

/** Returns a file's SHA-256 digest. Kubernetes publishes the digest alone, and etcd the output of `shasum` for all its archives. */
export function digestIn(text: string, name: string): string | undefined {
  const lines = text.split('\n').map((line) => line.trim().split(/\s+\*?/))
  const [digest] = lines.find(([first = '', file = name]) => file === name && /^[0-9a-f]{64}$/i.test(first)) ?? []
  return digest?.toLowerCase()
}
