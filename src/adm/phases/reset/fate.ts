/** Decides what `reset` does with this host's etcd data and private keys. It deletes only what it has seen on other hosts. */
import { posix } from 'node:path'
import type { Clock } from '../../../base/clock.js'
import { scaled } from '../../../base/timeout-scale.js'
import type { ResetConfiguration } from '../../config/types.js'
import { clusterDataIn } from '../../etcd/data-directory.js'
import { hostSurvey, ownHost } from '../../etcd/host-survey.js'
import { ownMember } from '../../etcd/own-member.js'
import type { SurveyOptions } from '../../etcd/survey.js'
import { apiServerFlags } from '../../machine/installed.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { blocked, type Departure } from './etcd-member.js'
import { otherApiServers } from './other-api-servers.js'

/** Where etcd keeps its data unless its manifest says otherwise. */
export const etcdDirectory = '/var/lib/etcd'
const responseTimeoutMs = 2_000

export interface ResetHost {
  readonly files: NodeFiles
  readonly clock: Clock
  readonly reset: Pick<ResetConfiguration, 'certificatesDir'>
}

/** Each field lists the other hosts that have a copy. It is empty if none was seen, and undefined if this host has nothing to lose. */
export interface Fate {
  readonly data?: readonly string[] | undefined
  readonly keys?: readonly string[] | undefined
}

export function isLastCopy(holders: readonly string[] | undefined): boolean {
  return holders?.length === 0
}

/** Returns the local etcd data directory, or undefined if the host has none. */
export function etcdDataDir(files: NodeFiles): string | undefined {
  return ownMember(files)?.flag('data-dir') ?? (files.exists(etcdDirectory) ? etcdDirectory : undefined)
}

/** Returns the path of the API server's encryption configuration, if it has one. */
export function encryptionFileOf(files: NodeFiles): string | undefined {
  return apiServerFlags(files, 'encryption-provider-config')[0]
}

/** Calls `planDeparture` or `leaveCluster` for this host's member. */
export async function departureOf(
  { files, clock, removesMember }: ResetHost & { readonly removesMember: boolean },
  depart: (peerUrl: string, survey: SurveyOptions) => Promise<Departure>,
): Promise<Departure> {
  const member = ownMember(files)
  if (!member) return { keptBy: [] }
  try {
    const survey = { ...hostSurvey({}, files, clock), timeoutMs: scaled(responseTimeoutMs) }
    const departure = await depart(member.flag('initial-advertise-peer-urls') ?? '', survey)
    // A member that stays in the list still counts toward the quorum of the others.
    return departure.removal && !removesMember ? { keptBy: [] } : departure
  } catch (error) {
    // The certificates are missing, so only the stored data shows whether there are other members.
    return (ownHost(member, files, clock)?.storedView().members.length ?? 0) > 1 ? blocked(error) : { keptBy: [] }
  }
}

export async function fateOf(
  { files, reset }: ResetHost,
  { keptBy }: Departure,
  findApiServers: (files: NodeFiles) => Promise<string[]> = otherApiServers,
): Promise<Fate> {
  const dataDir = etcdDataDir(files)
  const hasData = dataDir !== undefined && clusterDataIn(files, dataDir).some((path) => posix.basename(path) !== 'lost+found')
  const data = hasData ? keptBy : undefined
  const inPki = (name: string): string => posix.join(reset.certificatesDir, name)
  const hasKeys = [...files.list(inPki('.')), ...files.list(inPki('etcd'))].some((name) => name.endsWith('.key'))
  if (!hasKeys && encryptionFileOf(files) === undefined) return { data }
  // Only control plane nodes with stacked etcd share the key of etcd's CA. kubeadm also runs a static pod on a dedicated etcd host.
  const isStacked = files.exists(inPki('etcd/peer.crt')) && files.exists(inPki('sa.key')) && ownMember(files)?.runsAs !== 'service'
  if (!isStacked && files.exists(inPki('etcd/ca.key'))) return { data, keys: [] }
  return { data, keys: data ?? (keptBy.length > 0 ? keptBy : await findApiServers(files)) }
}

/** Returns the later fate, but never deletes anything that the prompt has promised to set aside. */
export function saferOf(promised: Fate | undefined, later: Fate): Fate {
  return { data: isLastCopy(promised?.data) ? [] : later.data, keys: isLastCopy(promised?.keys) ? [] : later.keys }
}

/** Returns the sentences that precede the prompt. */
export function fateLines({ data, keys }: Fate): string[] {
  const line = (subject: string, holders: readonly string[]): string =>
    isLastCopy(holders)
      ? `${subject} will be set aside, because no other host was seen to have a copy.`
      : `${subject} will be deleted. A copy remains on ${holders.join(', ')}.`
  return [...(data ? [line("This host's etcd data", data)] : []), ...(keys ? [line("This host's PKI", keys)] : [])]
}
