/**
 * Lists the certificates, keys and kubeconfigs that a host's components use. A flag that names the wrong file is a fault of the manifest,
 * so that file is left out.
 */
import type { KeyObject } from 'node:crypto'
import { isRenewalOf } from '../../../pki/key-pair-store.js'
import { type Instance, instancesOn, pathOnHost } from '../control-plane/instances.js'
import type { ComponentName } from '../control-plane/manifests.js'
import type { Hosts } from '../host.js'
import type { VisibleHost } from '../per-host.js'
import type { HostView } from '../view.js'
import { isUpstream, type KubeletSetup, kubeadmPaths, kubeletSetup } from '../worker/kubelet-setup.js'
import { type Kubeconfig, readKubeconfig } from './kubeconfigs.js'
import { type Pem, readPem } from './pem-files.js'
import {
  caFlags,
  type CaName,
  caNames,
  isKubeadmFile,
  type KubeconfigRole,
  kubeconfigRoles,
  type PairRole,
  pairRoles,
  pkiDirectory,
  type Role,
  rotatedPair,
} from './roles.js'

export interface HostPki {
  readonly host: VisibleHost
  /** The command that manages the host's certificates. */
  readonly tool: 'quorate' | 'kubeadm'
  readonly components: Partial<Record<ComponentName, Instance>>
  readonly credentials: readonly Credential[]
  readonly kubeconfigs: readonly Kubeconfig[]
  readonly cas: readonly CaFiles[]
  /** Absent unless the host has an API server that uses sa.key and sa.pub. */
  readonly tokenKeys?: TokenKeys
  /** False if a cloud provider may have chosen the node's name. */
  readonly isNameKnown: boolean
}

/** A certificate with its key. */
export interface Credential {
  readonly role: Role
  readonly certificate: Pem
  readonly key: Pem
  /** The kubeconfig that embeds or names the pair. */
  readonly kubeconfig?: Kubeconfig
  /** True if the files are not where kubeadm writes them, so that its commands do not apply. */
  readonly isCustom: boolean
}

export interface CaFiles {
  readonly name: CaName
  readonly certificate: Pem
  readonly key: Pem
  /** The components that read the certificate. */
  readonly readers: readonly (ComponentName | 'kubelet')[]
}

/** The keys for ServiceAccount tokens. */
export interface TokenKeys {
  readonly signing: Pem
  readonly verifying: Pem
  /** The keys in all files of --service-account-key-file, which can be repeated. */
  readonly accepted: readonly KeyObject[]
}

export async function inventoryOf(host: VisibleHost, { cluster }: Hosts): Promise<HostPki> {
  const { view } = host
  const [found, kubelet] = await Promise.all([instancesOn(host), kubeletSetup(view)])
  const components = Object.fromEntries(found.map((instance) => [instance.component, instance]))
  const programs = [...found.map(({ manifest }) => manifest?.container.image ?? ''), ...(kubelet?.commandLine.slice(0, 2) ?? [])]
  const isBareMember = found.length === 0 && kubelet === undefined
  const isQuorate =
    (cluster !== undefined && !(kubelet && isUpstream(kubelet))) || programs.some((word) => /(^|\/)quorate(\/|\.js$|$)/.test(word))
  const [tokenKeys, pairs, kubeconfigs] = await Promise.all([
    readTokenKeys(view, components['kube-apiserver']),
    presentOf(pairRoles.map((role) => readPair(view, role, components, isBareMember))),
    presentOf(kubeconfigRoles(host.node).map((role) => kubeconfigOf(view, role, components, kubelet))),
  ])
  const credentials = [...pairs, ...(await presentOf(kubeconfigs.map((each) => credentialIn(view, each, isQuorate))))]
  const cas = await presentOf(caNames.map((name) => readCa(view, name, readersOf(name, found, kubelet, pairs))))
  const isNameKnown = !kubelet?.flags.has('cloud-provider')
  return { host, tool: isQuorate ? 'quorate' : 'kubeadm', components, credentials, kubeconfigs, cas, tokenKeys, isNameKnown }
}

/** Returns the host's path of the file that a flag names, or undefined if the flag is not set or the component cannot see the file. */
export function fileOf(instance: Instance | undefined, flag: string): string | undefined {
  const path = instance?.flags.get(flag)
  return instance && path ? pathOnHost(instance, path) : undefined
}

/** The kubelet's own checks cover the syntax and the server of its kubeconfig, except on a node that is only a directory. */
export const isCheckedWithKubelet = (view: HostView, { component }: Role): boolean => component === 'kubelet' && view.canRun

async function presentOf<T>(reads: readonly Promise<T | undefined>[]): Promise<T[]> {
  return (await Promise.all(reads)).filter((each) => each !== undefined) as T[]
}

/** Reads a certificate and its key. For an external etcd member whose flags are unknown, it uses the files in the usual place. */
async function readPair(
  view: HostView,
  role: PairRole,
  components: HostPki['components'],
  isBareMember: boolean,
): Promise<Credential | undefined> {
  const usual = [`${pkiDirectory}/${role.file}.crt`, `${pkiDirectory}/${role.file}.key`] as const
  if (!role.flags || (isBareMember && role.component === 'etcd')) {
    if (!components.etcd && !isBareMember) return undefined
    const [certificate, key] = await Promise.all([readPem(view, usual[0]), readPem(view, usual[1])])
    return certificate.text === undefined && key.text === undefined ? undefined : { role, certificate, key, isCustom: false }
  }
  const instance = components[role.component as ComponentName]
  const [certificatePath, keyPath] = role.flags.map((flag) => fileOf(instance, flag))
  if (!certificatePath || !keyPath) return undefined
  const [certificate, key] = await Promise.all([readPem(view, certificatePath), readPem(view, keyPath)])
  const moved = [certificate, key].filter(({ path }, at) => path !== usual[at])
  if (moved.some(({ path, text }) => text === undefined || isKubeadmFile(path))) return undefined
  return { role, certificate, key, isCustom: moved.length > 0 }
}

async function kubeconfigOf(
  view: HostView,
  role: KubeconfigRole,
  components: HostPki['components'],
  kubelet: KubeletSetup | undefined,
): Promise<Kubeconfig | undefined> {
  const usual = `/etc/kubernetes/${role.name}`
  if (role.component === undefined) return (await view.file(usual)) === undefined ? undefined : readKubeconfig(view, role, usual)
  if (role.component !== 'kubelet') {
    const instance = components[role.component]
    return fileOf(instance, 'kubeconfig') === usual ? readKubeconfig(view, role, usual) : undefined
  }
  const found = kubelet?.kubeconfigPath ? await readKubeconfig(view, role, kubelet.kubeconfigPath) : undefined
  return found?.defect && isCheckedWithKubelet(view, role) ? undefined : found
}

async function credentialIn(view: HostView, kubeconfig: Kubeconfig, isQuorate: boolean): Promise<Credential | undefined> {
  const { role, path, pair } = kubeconfig
  if (!pair) return undefined
  const credential = { role, ...pair, kubeconfig, isCustom: path !== `/etc/kubernetes/${role.name}` }
  if (role.component !== 'kubelet' || !isQuorate) return credential
  // Quorate's kubelet prefers a certificate that it has rotated. The Kubernetes kubelet also needs the one in its kubeconfig to start.
  const rotated = await readPem(view, rotatedPair)
  const [own, next] = [pair.certificate.certificates[0], rotated.certificates[0]]
  const isRotated = own && next && isRenewalOf(next.toString(), own.toString(), kubeconfig.ca?.certificates.join('\n'))
  return isRotated ? { ...credential, certificate: rotated, key: rotated } : credential
}

function readersOf(
  name: CaName,
  components: readonly Instance[],
  kubelet: KubeletSetup | undefined,
  pairs: readonly Credential[],
): CaFiles['readers'] {
  const path = `${pkiDirectory}/${name}.crt`
  const isBareMember = components.length === 0 && name === 'etcd/ca' && pairs.length > 0
  return [
    ...components.filter((instance) => caFlags[name].some((flag) => fileOf(instance, flag) === path)).map(({ component }) => component),
    ...(isBareMember ? (['etcd'] as const) : []),
    ...(path === kubeadmPaths.ca && kubelet?.setting('authentication.x509.clientCAFile')?.value === path ? (['kubelet'] as const) : []),
  ]
}

async function readCa(view: HostView, name: CaName, readers: CaFiles['readers']): Promise<CaFiles | undefined> {
  if (readers.length === 0) return undefined
  const [certificate, key] = await Promise.all([readPem(view, `${pkiDirectory}/${name}.crt`), readPem(view, `${pkiDirectory}/${name}.key`)])
  return { name, certificate, key, readers }
}

async function readTokenKeys(view: HostView, instance: Instance | undefined): Promise<TokenKeys | undefined> {
  if (!instance) return undefined
  const [signingPath, verifyingPath] = [`${pkiDirectory}/sa.key`, `${pkiDirectory}/sa.pub`]
  const flag = '--service-account-key-file='
  const paths = (instance.manifest?.argv ?? [])
    .filter((word) => word.startsWith(flag))
    .flatMap((word) => pathOnHost(instance, word.slice(flag.length)) ?? [])
  if (!paths.includes(verifyingPath) || fileOf(instance, 'service-account-signing-key-file') !== signingPath) return undefined
  const read = (path: string) => readPem(view, path)
  const [signing, verifying, ...files] = await Promise.all([read(signingPath), read(verifyingPath), ...paths.map(read)])
  const accepted = files.flatMap(({ keys, certificates }) => [...keys, ...certificates.map(({ publicKey }) => publicKey)])
  return { signing, verifying, accepted }
}
