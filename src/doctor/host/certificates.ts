import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { currentUser } from '../../client/kubeconfig/config.js'
import { loadKubeconfig } from '../../client/kubeconfig/files.js'
import { notAfterMsOf } from '../../pki/signing-requests.js'
import type { Check, Finding } from '../check.js'
import { certificatesSubject } from './components.js'
import { type Host, type Hosts, namesIn } from './host.js'

const dayMs = 86_400_000
/** kubeadm renews a year's certificates with every upgrade: a month is time for one. */
const soonMs = 30 * dayMs

/** Certificates below /etc/kubernetes that have run out, or soon will. */
export const certificates: Check<Hosts> = {
  id: 'host-certificates',
  area: 'control-plane',
  title: 'local control plane certificates that have expired or expire within 30 days',
  run: async ({ hosts, nowMs }) => hosts.flatMap((host) => (host.root === undefined ? [] : findingsOf(host, host.root, nowMs))),
}

interface Dated {
  readonly file: string
  readonly untilMs: number
}

function findingsOf(host: Host, root: string, nowMs: number): readonly Finding[] {
  const all = certificatesOf(join(root, 'etc/kubernetes')).filter(({ untilMs }) => untilMs < nowMs + soonMs)
  const expired = all.filter(({ untilMs }) => untilMs <= nowMs)
  const ending = all.filter(({ untilMs }) => untilMs > nowMs)
  const remedy =
    'Renew the certificates on that node with `quorate certs renew all` or `kubeadm certs renew all`. Then restart the control plane components.'
  const evidence = (dated: readonly Dated[]) => dated.map(({ file, untilMs }) => `${file}: valid until ${new Date(untilMs).toISOString()}`)
  return [
    ...(expired.length > 0
      ? [
          {
            cause:
              expired.length === 1
                ? `a certificate on ${host.node} has expired`
                : `${expired.length} certificates on ${host.node} have expired`,
            about: [certificatesSubject(host)],
            evidence: evidence(expired),
            remedy,
          },
        ]
      : []),
    ...(ending.length > 0
      ? [
          {
            cause: `${ending.length === 1 ? 'a certificate' : `${ending.length} certificates`} on ${host.node} will expire within 30 days`,
            about: [],
            evidence: evidence(ending),
            remedy,
            isRisk: true as const,
          },
        ]
      : []),
  ]
}

function certificatesOf(directory: string): readonly Dated[] {
  const files = ['', 'pki', 'pki/etcd'].flatMap((folder) => namesIn(join(directory, folder)).map((name) => join(directory, folder, name)))
  return files.flatMap((file) => {
    const pem = file.endsWith('.crt') ? readIfReadable(file) : file.endsWith('.conf') ? clientCertificate(file) : undefined
    const untilMs = pem ? notAfterMsOf(pem) : undefined
    return untilMs === undefined ? [] : [{ file, untilMs }]
  })
}

function clientCertificate(file: string): string | undefined {
  try {
    return currentUser(loadKubeconfig(file))?.value['client-certificate-data']
  } catch {
    return undefined
  }
}

function readIfReadable(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return undefined
  }
}
