/** Builds the join command and its CA pin, which is a hash of the CA's public key (RFC 7469, section 2.4). */
import { createHash, X509Certificate } from 'node:crypto'
import { sh } from '../../base/shell-word.js'
import { pemBlocks } from '../../base/pem.js'

export function caCertHash(caPem: string): string {
  const spki = new X509Certificate(caPem).publicKey.export({ type: 'spki', format: 'der' })
  return `sha256:${createHash('sha256').update(spki).digest('hex')}`
}

/** Returns each certificate of a CA bundle as PEM. A bundle holds several while a CA is being rotated. */
export function certificatesOfBundle(caPem: string): string[] {
  return pemBlocks(caPem)
    .filter(({ type }) => type === 'CERTIFICATE')
    .map(({ der }) => new X509Certificate(der).toString())
}

export interface JoinCommandOptions {
  /** HOST:PORT */
  readonly endpoint: string
  readonly token: string
  readonly caPem: string
  /** If set, the command joins a control plane node. */
  readonly certificateKey?: string | undefined
}

export function joinCommand({ endpoint, token, caPem, certificateKey }: JoinCommandOptions): string {
  const pins = certificatesOfBundle(caPem).flatMap((ca) => ['--discovery-token-ca-cert-hash', caCertHash(ca)])
  const words = [sh`quorate join ${endpoint}`, '--token', secretWord(token), ...pins]
  return [...words, ...(certificateKey ? ['--control-plane', '--certificate-key', secretWord(certificateKey)] : [])].join(' ')
}

/** Placeholders for secrets that are not shown stay as kubeadm prints them. */
function secretWord(secret: string): string {
  return secret === '<token>' || secret === '<value withheld>' ? secret : sh`${secret}`
}
