/** Reports certificates by their dates. A cluster's certificates age together, so each state is one finding for all hosts. */
import type { X509Certificate } from 'node:crypto'
import { timestamp } from '../../../base/clock.js'
import { dayMs } from '../../../base/duration.js'
import { sh } from '../../../base/shell-word.js'
import type { Advice, Finding } from '../../findings/check.js'
import { certificatesSubject } from '../components.js'
import type { Credential, HostPki } from './inventory.js'
import { endMs, type Pem, startMs } from './pem-files.js'
import { fileText, shortName, subjectsOf, type User, usersOf } from './problem.js'
import { renew } from './repairs.js'
import { restartCommands } from './restart.js'
import { listText, nodesText, type Survey } from './survey.js'

const soonMs = 30 * dayMs
/** A kubelet rotates its certificate after 70 to 90 percent of its lifetime, however short that is. */
const rotationShare = 0.1
const evidenceMax = 12

const states = {
  expired: ['has expired', 'have expired'],
  early: ['is not valid yet', 'are not valid yet'],
  expiring: ['will expire within 30 days', 'will expire within 30 days'],
} as const
type State = keyof typeof states

interface Dated {
  readonly node: HostPki
  readonly file: Pem
  readonly certificate: X509Certificate
  readonly state: State
  readonly users: readonly User[]
  /** Absent for a CA. */
  readonly credential?: Credential
}

/** `intact` lists the credentials that have no other defect. */
export function dateFindings(survey: Survey, intact: readonly { readonly node: HostPki; readonly credential: Credential }[]): Finding[] {
  const cas = survey.nodes.flatMap((node) => datedCas(survey, node))
  // Renewing a certificate does not help while its CA has the same problem.
  const isBlocked = ({ credential, state }: Dated) =>
    cas.some((ca) => ca.state === state && shortName(ca.file.path) === `${credential?.role.ca}.crt`)
  const leaves = intact.flatMap(({ node, credential }) => datedLeaf(node, credential, survey.all.nowMs))
  return (Object.keys(states) as State[]).flatMap((state) => {
    const inState = (each: Dated) => each.state === state
    const [blocked, renewable] = [leaves.filter(isBlocked).filter(inState), leaves.filter((each) => !isBlocked(each)).filter(inState)]
    return [
      ...findingOf(cas.filter(inState), 'CA certificate', () => caAdvice(survey, state), blocked),
      ...findingOf(renewable, 'certificate', () => renewalAdvice(survey, renewable), []),
    ]
  })
}

function stateOf(certificate: X509Certificate, nowMs: number, warningMs: number): State | undefined {
  if (endMs(certificate) <= nowMs) return 'expired'
  if (nowMs < startMs(certificate)) return 'early'
  return endMs(certificate) - nowMs < warningMs ? 'expiring' : undefined
}

function datedLeaf(node: HostPki, credential: Credential, nowMs: number): Dated[] {
  const { role, certificate: file } = credential
  return file.certificates.slice(0, 1).flatMap((certificate) => {
    const lifetimeMs = endMs(certificate) - startMs(certificate)
    const state = stateOf(certificate, nowMs, role.component === 'kubelet' ? Math.min(soonMs, lifetimeMs * rotationShare) : soonMs)
    return state ? [{ node, file, certificate, state, users: usersOf(role), credential }] : []
  })
}

/** A bundle can have several certificates with the CA's key. The one that lasts longest counts. */
function datedCas({ all, cas }: Survey, node: HostPki): Dated[] {
  return node.cas.flatMap(({ name, certificate: file, readers }) => {
    const [certificate] = file.certificates
      .filter(({ publicKey }) => cas[name]?.publicKey.equals(publicKey))
      .sort((a, b) => endMs(b) - endMs(a))
    const state = certificate && stateOf(certificate, all.nowMs, soonMs)
    return certificate && state ? [{ node, file, certificate, state, users: name === 'ca' ? [...readers, 'admin' as const] : readers }] : []
  })
}

function findingOf(group: readonly Dated[], noun: string, advice: () => Advice, consequences: readonly Dated[]): Finding[] {
  const [first] = group
  if (!first) return []
  const nodes = nodesText([...new Set(group.map(({ node }) => node))])
  const names = listText([...new Set(group.map(nameOf))])
  const [singular, plural] = states[first.state]
  const source = first.credential?.kubeconfig
  const one = `${source ? `the client certificate in ${fileText(first.node, source)}` : `the ${noun} ${fileText(first.node, first.file)}`} on ${nodes} ${singular}`
  const isRisk = first.state === 'expiring' || group.every(({ users }) => users.length === 0)
  return [
    {
      cause: group.length === 1 ? one : `${group.length} ${noun}s on ${nodes} ${plural}: ${names}`,
      about: [...group, ...consequences].flatMap(({ node, users }) => (isRisk ? [] : subjectsOf(node, users))),
      evidence: [
        ...group.slice(0, evidenceMax).map(periodText),
        ...(group.length > evidenceMax ? [`and ${group.length - evidenceMax} more`] : []),
      ],
      // Let a clock that is behind explain a certificate that is not valid yet.
      because: first.state === 'early' ? group.map(({ node }) => certificatesSubject(node.host)) : [],
      ...advice(),
      ...(isRisk ? { isRisk: true } : { isClusterWide: true }),
    },
  ]
}

const nameOf = ({ credential, file }: Dated): string => shortName(credential?.kubeconfig?.path ?? file.path)

function periodText({ node, file, certificate, state }: Dated): string {
  const period = state === 'early' ? `valid from ${timestamp(startMs(certificate))}` : `valid until ${timestamp(endMs(certificate))}`
  return `${fileText(node, file)} on ${node.host.node}: ${period}`
}

const clockAdvice = (nowMs: number): string => `Check the clock, which shows ${timestamp(nowMs)}.`

function caAdvice({ all, nodes }: Survey, state: State): Advice {
  if (state === 'early') return { remedy: `${clockAdvice(all.nowMs)} If it is right, the CA was created while a clock was ahead.` }
  if (nodes.every(({ host }) => !host.view.canRun))
    return {
      remedy: 'Restore the CA if it was replaced. Quorate cannot renew a CA, so otherwise back up the data and recreate the cluster.',
    }
  return {
    remedy:
      'Issue the CA certificate again with the same key and subject, and install it on every node and in every kubeconfig. Then renew the certificates that it signed. See "Manual Rotation of CA Certificates" on kubernetes.io.',
  }
}

function renewalAdvice(survey: Survey, group: readonly Dated[]): Advice {
  const { all } = survey
  const clock = group[0]?.state === 'early' ? `${clockAdvice(all.nowMs)} If it is right, renew` : 'Renew'
  const action = `${clock} ${group.length === 1 ? 'the certificate' : 'the certificates'}`
  if (group.every(({ node }) => !node.host.view.canRun)) return { remedy: `${action}.`, commands: [sh`quorate up ${all.cluster}`] }
  const steps = [...new Set(group.map(({ node }) => node))].map((node) => {
    const own = group.filter((each) => each.node === node)
    const credentials = own.flatMap(({ credential }) => credential ?? [])
    const users = own.flatMap((each) => each.users)
    const renewal = renew(survey, node, credentials)
    return renewal && [...renewal, ...restartCommands(all, node, users)]
  })
  if (steps.includes(undefined))
    return { remedy: `${action} where the key of the CA is stored. Copy the result to each host, and restart the components that use it.` }
  const hasAdmin = group.some(({ users }) => users.includes('admin'))
  const merge = hasAdmin && all.cluster !== undefined ? [sh`quorate kubeconfig ${all.cluster} --merge`] : []
  return {
    remedy: `${action}, one node at a time, and restart the components.${hasAdmin ? ' Replace your copies of admin.conf too.' : ''}`,
    commands: [...steps.flatMap((step) => step ?? []), ...merge],
  }
}
