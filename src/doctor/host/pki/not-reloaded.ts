/** Finds components that still use a certificate after it was replaced on disk. */
import { timestamp } from '../../../base/clock.js'
import type { Finding } from '../../findings/check.js'
import { isMessage } from '../../errors/components/messages.js'
import { logQuote } from '../../logs/evidence.js'
import { servedCertificateSubject } from '../../objects/subject.js'
import { entryAt } from '../control-plane/instances.js'
import { lastLinesOn, startedMsOn } from '../pod-logs.js'
import { runPatiently } from '../sockets.js'
import type { Credential, HostPki } from './inventory.js'
import { apiServerUrl, requiredNames } from './names.js'
import { coversName, isCurrent, parsePem, summaryOf } from './pem-files.js'
import { fileText, subjectsOf } from './problem.js'
import { restartCommands } from './restart.js'
import type { Survey } from './survey.js'

/** A host lists modification times in whole seconds. */
const precisionMs = 1_000
const isRejection = (line: string): boolean => isMessage(line, 'unauthorized', 'certificateExpired', 'badCertificate')

interface Stale extends Pick<Finding, 'evidence' | 'isRisk' | 'isLatent'> {
  readonly credential: Credential
}

/** `credentials` are valid on disk. One restart loads all of them, so a host has one finding. */
export async function notReloaded(survey: Survey, node: HostPki, credentials: readonly Credential[]): Promise<Finding[]> {
  const all = await Promise.all(
    credentials.map((each) => (each.role.name === 'apiserver' ? staleServer(survey, node, each) : staleClient(node, each))),
  )
  const stale = all.flat().sort((a, b) => Number(a.isRisk ?? a.isLatent ?? false) - Number(b.isRisk ?? b.isLatent ?? false))
  if (!stale[0]) return []
  const { credential, isRisk, isLatent } = stale[0]
  const users = stale.flatMap((each) => each.credential.role.component ?? [])
  const isServed = stale.some((each) => each.credential.role.name === 'apiserver')
  return [
    {
      cause: `${credential.role.component} on ${node.host.node} still uses the old certificate, although ${fileText(node, { path: credential.certificate.path })} was renewed`,
      about: [...(isServed ? [servedCertificateSubject] : []), ...(isRisk || isLatent ? [] : subjectsOf(node, users))],
      evidence: stale.flatMap(({ evidence }) => evidence),
      remedy: 'Restart the component, so that it reads the new certificate.',
      commands: restartCommands(survey.all, node, users),
      isClusterWide: true,
      isRisk,
      isLatent,
    },
  ]
}

async function staleServer(survey: Survey, node: HostPki, credential: Credential): Promise<Stale[]> {
  const { view } = node.host
  const handshake = (seconds: string) => `timeout ${seconds} openssl s_client -connect "$1" </dev/null`
  const address = apiServerUrl(node)?.replace('https://', '') ?? ''
  const output = view.canRun ? (await runPatiently(view, (seconds) => ['sh', '-c', handshake(seconds), 'sh', address], '2')).stdout : ''
  const [served] = parsePem(address, output).certificates
  // Without a handshake, the times only explain a client that rejects the server.
  if (!served) return (await changeAfterStart(node, credential)).map((line) => ({ credential, evidence: [line], isLatent: true }))
  const [stored] = credential.certificate.certificates
  if (!stored || served.fingerprint256 === stored.fingerprint256 || node.components['kube-apiserver']?.flags.has('tls-sni-cert-key'))
    return []
  const names = [...requiredNames(survey, node, credential.role).keys()]
  const isUsable = isCurrent(served, survey.all.nowMs) && names.every((name) => coversName(served, name))
  const evidence = [`served at ${address}: ${summaryOf(served)}`, `on disk: ${summaryOf(stored)}`]
  return [{ credential, evidence, ...(isUsable ? { isRisk: true } : {}) }]
}

/** Finds a scheduler or controller manager with an old certificate. They read the one in their kubeconfig only when they start. */
async function staleClient(node: HostPki, credential: Credential): Promise<Stale[]> {
  const { component } = credential.role
  if (!component || component === 'kubelet' || !credential.certificate.field) return []
  const change = await changeAfterStart(node, credential)
  const error = change.length > 0 ? (await lastLinesOn(node.host.view, component)).slice(-3).find(isRejection) : undefined
  return error ? [{ credential, evidence: [...change, logQuote(error)] }] : []
}

/** Returns one line of evidence if the file is newer than its component's process. */
async function changeAfterStart(node: HostPki, { role, certificate: { path } }: Credential): Promise<string[]> {
  const { view } = node.host
  const [entry, startedMs] = await Promise.all([entryAt(view, path), startedMsOn(view, role.component ?? '')])
  const changedMs = entry?.modifiedMs ?? 0
  if (startedMs === undefined || changedMs < startedMs + precisionMs) return []
  return [`${fileText(node, { path })} changed at ${timestamp(changedMs)}, but ${role.component} started at ${timestamp(startedMs)}`]
}
