/** Reads and replaces the certificates on a lab's hosts. */
import { X509Certificate } from 'node:crypto'
import { posix } from 'node:path'
import { QuorateError } from '../../../base/errors.js'
import { pemCertificates } from '../../../base/pem.js'
import { sh } from '../../../base/shell-word.js'
import { currentUser, parseKubeconfig } from '../../../client/kubeconfig/config.js'
import { type CertificateNames, readCertificateNames } from '../../../pki/certificate-names.js'
import { createLeaf, type KeyPair, type LeafOptions, oids } from '../../../pki/certificates.js'
import type { DrillContext } from '../../drill.js'
import { firstControlPlane } from '../../node-names.js'
import { saveFile, writeFile } from '../host-files.js'
import { pauseRenewal } from '../renewal-timer.js'

export const pki = '/etc/kubernetes/pki'

export const lastControlPlane = ({ cluster }: DrillContext): string => cluster.controlPlanes.at(-1) ?? ''

/** Returns "" for a file that does not exist, because the user may have removed it. */
export function readFile({ cluster }: DrillContext, node: string, path: string): Promise<string> {
  return cluster.node(node).shell(sh`cat ${path} 2>/dev/null || true`)
}

export async function readCa(context: DrillContext, name = 'ca'): Promise<KeyPair> {
  const read = (extension: string) => readFile(context, firstControlPlane(context), `${pki}/${name}.${extension}`)
  const [cert, key] = await Promise.all([read('crt'), read('key')])
  if (cert && key) return { cert, key }
  throw new QuorateError('DrillUnfit', `the drill needs ${pki}/${name}.key on ${firstControlPlane(context)}`, {
    remedy: 'Use a lab with stacked etcd and its original CAs, or choose another drill.',
  })
}

export function firstCertificate(text: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pemCertificates(text)[0] ?? '')
  } catch {
    return undefined
  }
}

export type Changes = Partial<LeafOptions & { readonly nowMs: number }>

/** Returns a new pair that differs from a certificate only in the given changes. */
export function reissueWith({ clock }: DrillContext, original: string, ca: KeyPair, changes: Changes): Promise<KeyPair> {
  const certificate = new X509Certificate(original)
  const usages = (['server', 'client'] as const).filter((usage) => certificate.keyUsage.includes(oids[usage]))
  return createLeaf(ca, { ...readCertificateNames(certificate), usages, nowMs: clock.now(), ...changes })
}

/** Replaces a certificate and its key. `name` is their path in the PKI directory without the extension. */
export async function replacePair(context: DrillContext, node: string, name: string, ca: KeyPair, changes: Changes = {}): Promise<void> {
  await pauseRenewal(context, node)
  const { cert, key } = await reissueWith(context, await readFile(context, node, `${pki}/${name}.crt`), ca, changes)
  await writeFile(context, node, `${pki}/${name}.key`, key)
  await writeFile(context, node, `${pki}/${name}.crt`, cert)
}

/** Replaces the client certificate of a worker's kubelet, and saves the files that a repair changes. */
export async function replaceKubeletPair(context: DrillContext, node: string, ca: KeyPair, changes: Changes): Promise<void> {
  const current = '/var/lib/kubelet/pki/kubelet-client-current.pem'
  await saveFile(context, node, '/etc/kubernetes/kubelet.conf')
  await saveFile(context, node, posix.dirname(current))
  const { cert, key } = await reissueWith(context, await clientCertificateIn(context, node, '/etc/kubernetes/kubelet.conf'), ca, changes)
  await context.cluster.node(node).shell(sh`umask 077; cat > ${current}`, cert + key)
}

async function clientCertificateIn(context: DrillContext, node: string, path: string): Promise<string> {
  const user = currentUser(parseKubeconfig(await readFile(context, node, path), path))?.value
  const file = user?.['client-certificate']
  return user?.['client-certificate-data'] ?? (file ? readFile(context, node, posix.resolve(posix.dirname(path), file)) : '')
}

/** Returns whether a kubeconfig's certificate has exactly this user and these groups, so that borrowed credentials do not pass. */
export async function hasIdentity(
  context: DrillContext,
  node: string,
  path: string,
  identity: Pick<CertificateNames, 'commonName' | 'organizations'>,
): Promise<boolean> {
  const text = await clientCertificateIn(context, node, path).catch((error: unknown) => {
    if (error instanceof QuorateError && error.code === 'BadKubeconfig') return ''
    throw error
  })
  const certificate = firstCertificate(text)
  const names = certificate && readCertificateNames(certificate)
  return names?.commonName === identity.commonName && names.organizations.join() === identity.organizations.join()
}

/** Returns the certificate that a server on a host presents, or undefined if it completes no handshake. */
export async function servedCertificate({ cluster }: DrillContext, node: string, port: number): Promise<X509Certificate | undefined> {
  return firstCertificate(
    await cluster.node(node).shell(sh`timeout 10 openssl s_client -connect 127.0.0.1:${port} </dev/null 2>/dev/null || true`),
  )
}
