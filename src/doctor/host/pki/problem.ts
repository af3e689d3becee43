/** A defect in one file, and the finding that combines the defects of a host. */
import type { Finding } from '../../findings/check.js'
import type { Evidence } from '../../logs/evidence.js'
import {
  adminCredentialsSubject,
  componentSubject,
  flagsSubject,
  machineSubject,
  processSubject,
  type Subject,
} from '../../objects/subject.js'
import { grouped } from '../../objects/workloads.js'
import { certificatesSubject } from '../components.js'
import type { HostPki } from './inventory.js'
import type { Pem } from './pem-files.js'
import { restartCommands } from './restart.js'
import type { Role } from './roles.js'
import { listText, type Survey } from './survey.js'

/** A component, or "admin" for the administrator's kubeconfig. */
export type User = NonNullable<Role['component']> | 'admin'

export interface Problem {
  readonly file: Pick<Pem, 'path' | 'field'>
  /** Completes the sentence that starts with the file and the node. */
  readonly defect: string
  /** Stands for a defect whose text redaction can change, such as the error of a parser. */
  readonly summary?: string
  readonly evidence?: readonly Evidence[]
  /** The users that fail as a result. Without any, the problem is only a risk. */
  readonly users: readonly User[]
  readonly remedy: string
  /** The commands that repair the file. Absent if the repair is not mechanical. */
  readonly fix?: readonly string[]
  /** True if the file is wrong only in relation to its component's flags. A wrong flag then explains the problem. */
  readonly dependsOnFlags?: boolean
  readonly confidence?: Finding['confidence']
}

export function usersOf({ name, component }: Role): readonly User[] {
  if (component) return [component]
  return name === 'admin.conf' ? ['admin'] : []
}

/** Returns the subjects whose failures the problem explains. */
export function subjectsOf({ host }: HostPki, users: readonly User[]): Subject[] {
  return [...new Set(users)].flatMap((user) => {
    if (user === 'admin') return [adminCredentialsSubject]
    if (user === 'kubelet') return [certificatesSubject(host), machineSubject(host.node)]
    return [certificatesSubject(host), componentSubject(user, host.node), ...(user === 'etcd' ? [processSubject('store')] : [])]
  })
}

/** Returns "PATH", or "FIELD in PATH" for data that a kubeconfig embeds. */
export function fileText({ host }: HostPki, { path, field }: Problem['file']): string {
  return `${field ? `${field} in ` : ''}${host.view.shown(path)}`
}

/** The problems of one host, in the order in which to repair them. */
export interface HostProblems {
  readonly node: HostPki
  readonly problems: readonly Problem[]
}

/** Returns one finding for several files of a host, or for the same file on several hosts, because one mistake often damages them. */
export function problemFindings(survey: Survey, hosts: readonly HostProblems[]): Finding[] {
  const led = hosts.flatMap(({ node, problems }) => {
    const lead = problems.find(({ users }) => users.length > 0) ?? problems[0]
    return lead ? [{ node, problems, lead }] : []
  })
  return grouped(led, ({ lead }) => lead.file.path).map((group) => {
    const [{ node, lead }] = group
    const others = group.flatMap((each) =>
      each.problems.filter((problem) => problem !== lead).map((problem) => ({ ...problem, node: each.node })),
    )
    const files = others.map(({ file }) => file.path).filter((path) => path !== lead.file.path)
    const also = [...new Set(files.map(shortName)), ...group.slice(1).map((each) => `the same file on ${each.node.host.node}`)]
    const about = group.flatMap((each) => subjectsOf(each.node, usersIn(each)))
    const needsRestart = group.some((each) => usersIn(each).some((user) => user !== 'admin'))
    const isMechanical = [lead, ...others].every(({ fix }) => fix)
    return {
      cause: `${fileText(node, lead.file)} on ${node.host.node} ${lead.defect}${also.length > 0 ? ` (also affected: ${listText(also)})` : ''}`,
      summary: `${fileText(node, lead.file)} on ${node.host.node} ${lead.summary ?? lead.defect}`,
      about,
      because: lead.dependsOnFlags ? lead.users.map((user) => flagsSubject(user, node.host.node)) : [],
      evidence: [
        ...(lead.evidence ?? []),
        ...others.map((each) => `${fileText(each.node, each.file)} on ${each.node.host.node} ${each.defect}`),
      ],
      remedy: `${lead.remedy}${needsRestart ? ' Then restart the components that use it.' : ''}`,
      commands: isMechanical ? group.flatMap((each) => repairOf(survey, each)) : [],
      confidence: lead.confidence,
      symptom: 'setting',
      ...(about.length > 0 ? { isClusterWide: true } : { isRisk: true }),
    }
  })
}

const usersIn = ({ problems }: HostProblems): readonly User[] => problems.flatMap(({ users }) => users)

function repairOf({ all }: Survey, host: HostProblems): string[] {
  return [...new Set(host.problems.flatMap(({ fix = [] }) => fix)), ...restartCommands(all, host.node, usersIn(host))]
}

/** Returns a path without kubeadm's directory, such as "etcd/server.crt". */
export const shortName = (path: string): string => path.replace(/^\/etc\/kubernetes\/(pki\/)?/, '')
