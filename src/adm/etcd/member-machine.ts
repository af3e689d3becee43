/** Stops and starts the local etcd member for maintenance. Its data is moved aside, and never deleted. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { type Clock, fileTimestamp } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { renameSync } from '../../base/node/busy-files.js'
import { pollUntil, retry } from '../../base/poll.js'
import { scaled, slowMachineHint } from '../../base/timeout-scale.js'
import { syncDirectory } from '../../base/node/files.js'
import type { NodeFiles } from '../machine/node-files.js'
import type { MachineService } from '../service/machine-service.js'
import { memberManifestPath, memberServicePath, type OwnMember, withMemberFlags } from './own-member.js'
import { responds, type SurveyOptions, withMember } from './survey.js'

export interface MemberMachine {
  readonly member: OwnMember
  readonly files: NodeFiles
  readonly service: MachineService
  readonly clock: Clock
  /** The options for connecting to etcd with this host's certificates. */
  readonly survey: SurveyOptions
  print(line: string): void
}

export interface MemberSettings {
  readonly name: string
  readonly peerUrl: string
  readonly clientUrl: string
  readonly dataDir: string
}

/** The start of the names of the directories that hold a member's previous data. */
export const asidePrefix = 'member-until-'

const pollMs = 200
const endTimeoutMs = 20_000
const startTimeoutMs = 120_000

/** Reads a member's name, URLs and data directory from the flags that kubeadm sets. Throws QuorateError EtcdUnknown if one is missing. */
export function memberSettings({ flag }: OwnMember): MemberSettings {
  const required = (name: string) => {
    const value = flag(name)
    if (value !== undefined) return value
    throw new QuorateError('EtcdUnknown', `the etcd member on this host is configured without --${name}`)
  }
  return {
    name: required('name'),
    peerUrl: required('initial-advertise-peer-urls'),
    clientUrl: required('advertise-client-urls').split(',')[0] ?? '',
    dataDir: required('data-dir'),
  }
}

/** Stops the member and any control plane components on its host, and waits until the member no longer responds. */
export async function stopMember({ member, service, clock, survey }: MemberMachine): Promise<void> {
  await service.stop()
  const { clientUrl } = memberSettings(member)
  if (await pollUntil({ clock, timeoutMs: endTimeoutMs, intervalMs: pollMs }, async () => !(await responds(clientUrl, survey)))) return
  await service.start()
  throw new QuorateError('EtcdRuns', `etcd is still running at ${clientUrl}: it is not managed by Quorate`, {
    remedy: 'Stop etcd with the tool that started it, such as "crictl stop" or "systemctl stop". Then run the command again.',
  })
}

/** Starts the member with its current data, and waits until it serves linearizable reads. */
export async function startMember({ member, service, clock, survey }: MemberMachine): Promise<void> {
  await service.start()
  const { clientUrl } = memberSettings(member)
  const prove = (): Promise<void> => withMember(clientUrl, survey, (client) => client.prove())
  await retry({ clock, timeoutMs: startTimeoutMs, intervalMs: pollMs }, prove).catch((cause: unknown) => {
    throw new QuorateError('EtcdDown', `etcd at ${clientUrl} did not become ready within ${scaled(startTimeoutMs) / 1000}s`, {
      remedy: `Check the output of "${service.logs}" and the static pod logs in /var/log/pods. ${slowMachineHint}`,
      cause,
    })
  })
}

/** Moves a stopped member's data aside. `undo` moves it back. */
export function setDataAside({ member, files, clock }: MemberMachine): { path: string | undefined; undo(): void } {
  const dir = files.locate(memberSettings(member).dataDir)
  const data = join(dir, 'member')
  mkdirSync(dir, { recursive: true, mode: 0o700 })
  if (!files.exists(join(memberSettings(member).dataDir, 'member'))) return { path: undefined, undo: () => undefined }
  // The data stays inside the data directory, which may be a separate file system.
  const path = join(dir, asidePrefix + fileTimestamp(clock.now()))
  renameSync(data, path)
  syncDirectory(dir)
  return { path, undo: () => renameSync(path, data) }
}

export function setMemberFlags({ member, files }: MemberMachine, flags: Readonly<Record<string, string>>): void {
  const path = member.runsAs === 'pod' ? memberManifestPath : memberServicePath
  const text = files.read(path)
  if (text !== undefined) files.write(path, withMemberFlags(text, flags))
}
