/** The steps that change a member's host. `restore`, `recover` and `rejoin` only decide which of them to take. */
import { fileDigest } from '../../base/node/file-digest.js'
import { readStoredView, type StoredView } from '../../storage/etcd/fence/history.js'
import { readSnapshot, type SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'
import { ownHost } from './host-survey.js'
import { type MemberMachine, type MemberSettings, memberSettings, setDataAside, setMemberFlags, stopMember } from './member-machine.js'
import { commitData, stageData, startWithNewData, type StepsAfterStart, unfinishedNote, withStaging } from './replace-data.js'
import { ownDirectory, type SurvivorDirectory } from './survivor-directory.js'
import type { Member, SurveyOptions } from './survey.js'

export interface MemberHost extends MemberSettings {
  readonly survey: SurveyOptions
  readonly directory: SurvivorDirectory
  print(line: string): void
  /** Throws QuorateError SnapshotUnusable. */
  readSnapshot(file: string, options: { checkDigest: boolean }): Promise<{ info: SnapshotInfo; digest: string; view: StoredView }>
  /** Reads the member's database, or the latest one that was set aside if that is unreadable. */
  storedView(): StoredView
  /** Returns the note of an interrupted run that had already moved the old data aside. */
  unfinishedNote(): string | undefined
  /** Calls `use` with an empty directory on the member's disk, and removes it afterward. */
  withStaging<T>(use: (dir: string) => Promise<T>): Promise<T>
  /** Builds and tries the data of a new one-member cluster, and runs `prepare` on it if it can be tried. Call it inside `withStaging`. */
  stage(snapshot: string, lastRevision: number, prepare: (client: Member) => Promise<void>): Promise<void>
  /** Stops the member, sets its data aside, and puts the staged data and a note in its place. */
  commit(note: string): Promise<void>
  /** Starts the member with the committed data, runs the steps, and removes the note. */
  start(steps: StepsAfterStart): Promise<void>
  /** Stops the member, and sets its data aside. */
  discardData(): Promise<void>
  /** Starts the member without data, as a part of these members. Each is NAME=PEER_URL. */
  startAsLearner(members: readonly string[]): Promise<void>
}

/** Each printed line starts with `tag`, as kubeadm's start with their phase. */
export function memberHost(untagged: MemberMachine, tag: string): MemberHost {
  const machine = { ...untagged, print: (line: string) => untagged.print(`[${tag}] ${line}`) }
  const { member, files, survey, print } = machine
  return {
    ...memberSettings(member),
    survey,
    directory: ownDirectory(member, files, machine.clock),
    print,
    async readSnapshot(file, options) {
      return { info: readSnapshot(file, options), digest: await fileDigest(file, 'sha256'), view: readStoredView(file) }
    },
    storedView: () => ownHost(member, files, machine.clock)?.storedView() ?? { members: [] },
    unfinishedNote: () => unfinishedNote(machine),
    withStaging: (use) => withStaging(machine, use),
    stage: (snapshot, lastRevision, prepare) => stageData(machine, snapshot, lastRevision, prepare),
    commit: (note) => commitData(machine, note),
    start: (steps) => startWithNewData(machine, steps),
    async discardData() {
      print('Stopping the etcd member and any control plane components on this host')
      await stopMember(machine)
      const aside = setDataAside(machine)
      if (aside.path) print(`Moved the previous etcd data to ${aside.path}`)
    },
    async startAsLearner(members) {
      setMemberFlags(machine, { 'initial-cluster': members.join(','), 'initial-cluster-state': 'existing' })
      await machine.service.start()
    },
  }
}
