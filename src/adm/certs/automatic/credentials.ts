/** Lists the certificates of a control plane node that expire. Each is replaced by one atomic write, and keeps its key. */
import { X509Certificate } from 'node:crypto'
import { dirname, join, resolve } from 'node:path'
import { messageOf } from '../../../base/errors.js'
import { pemCertificates } from '../../../base/pem.js'
import { currentUser, kubeconfigData, parseKubeconfig } from '../../../client/kubeconfig/config.js'
import { editKubeconfig } from '../../../client/kubeconfig/edit-text.js'
import { currentFile, isRenewalOf, storedPair, storePair } from '../../../pki/key-pair-store.js'
import { kubeconfigPath } from '../../kubeconfigs/kubeconfigs.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { kubeletCertificateDirectory, kubeletKubeconfigPath } from '../../service/kubelet-service.js'
import { renewedKubeconfigs } from '../expiration.js'
import { certificateMode } from '../pair-files.js'
import { type CaName, leaves } from '../specs.js'

export interface Credential {
  /** The file that holds the certificate. */
  readonly path: string
  /** Components reload a `file`, but read a `kubeconfig` only when they start. The `kubelet` normally rotates its own certificate. */
  readonly kind: 'file' | 'kubeconfig' | 'kubelet'
  readonly authority: CaName
  readonly certificate: X509Certificate
  replace(pem: string): void
}

export interface Credentials {
  readonly credentials: readonly Credential[]
  /** One message for each file that exists but cannot be read. */
  readonly unreadable: readonly string[]
}

/** Skips files that do not exist, such as super-admin.conf on a node that joined. */
export function readCredentials(files: NodeFiles, certificatesDir: string, nowMs: number): Credentials {
  const credentials: Credential[] = []
  const unreadable: string[] = []
  const add = (path: string, read: (text: string, path: string) => Credential | undefined): void => {
    try {
      const text = files.read(path)
      const credential = text === undefined ? undefined : read(text, path)
      if (credential) credentials.push(credential)
    } catch (error) {
      unreadable.push(`cannot read the certificate in ${path}: ${messageOf(error)}`)
    }
  }
  for (const { file, authority } of leaves) add(join(certificatesDir, `${file}.crt`), (text, path) => inFile(files, path, text, authority))
  for (const name of renewedKubeconfigs) add(kubeconfigPath(name), (text, path) => inKubeconfig(files, path, text))
  add(kubeletKubeconfigPath, (text) => ofKubelet(files, text, nowMs))
  return { credentials, unreadable }
}

/** Returns the text with a new first certificate. The rest of a chain stays. */
function withLeaf(text: string, pem: string): string {
  return text.replace(pemCertificates(text)[0]?.trim() ?? text, pem.trim())
}

function inFile(files: NodeFiles, path: string, text: string, authority: CaName): Credential {
  const mode = text.includes('PRIVATE KEY') ? undefined : certificateMode
  const replace = (pem: string): void => files.write(path, withLeaf(text, pem), mode)
  return { path, kind: 'file', authority, certificate: new X509Certificate(text), replace }
}

function inKubeconfig(files: NodeFiles, path: string, text: string): Credential | undefined {
  const config = parseKubeconfig(text, path)
  const entry = currentUser(config)
  if (!entry) return undefined
  const { 'client-certificate-data': embedded, 'client-certificate': file } = entry.value
  if (!embedded) {
    const named = file && resolve(dirname(path), file)
    return named ? inFile(files, named, files.read(named) ?? '', 'ca') : undefined
  }
  const replace = (pem: string): void => {
    const data = kubeconfigData(text, path)
    const users = data.users as { readonly user: object }[]
    const renewed = { 'client-certificate-data': Buffer.from(withLeaf(embedded, pem)).toString('base64') }
    const edited = users.map((each, index) => (config.users[index] === entry ? { ...each, user: { ...each.user, ...renewed } } : each))
    files.write(path, editKubeconfig(text, { ...data, users: edited }, { source: path }))
  }
  return { path, kind: 'kubeconfig', authority: 'ca', certificate: new X509Certificate(embedded), replace }
}

/** The kubelet prefers the pair in its certificate directory to an older one that kubelet.conf embeds. */
function ofKubelet(files: NodeFiles, kubeconfig: string, nowMs: number): Credential | undefined {
  const directory = files.locate(kubeletCertificateDirectory)
  const user = currentUser(parseKubeconfig(kubeconfig, kubeletKubeconfigPath))?.value
  const { 'client-certificate-data': cert, 'client-key-data': key } = user ?? {}
  const stored = storedPair(directory, 'kubelet-client')
  const usesEmbedded = cert && key && !(stored && isRenewalOf(stored.cert, cert, undefined))
  const pair = usesEmbedded ? { cert, key } : stored
  if (!pair) return undefined
  return {
    path: usesEmbedded ? kubeletKubeconfigPath : currentFile(kubeletCertificateDirectory, 'kubelet-client'),
    kind: 'kubelet',
    authority: 'ca',
    certificate: new X509Certificate(pair.cert),
    replace: (pem) => storePair(directory, 'kubelet-client', { cert: withLeaf(pair.cert, pem), key: pair.key }, nowMs),
  }
}
