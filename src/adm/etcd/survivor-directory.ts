/** Opens the data directory of a member on this machine, whether or not that member runs. */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { etcdProgram } from '../../base/etcd-environment.js'
import { readStoredView } from '../../storage/etcd/fence/history.js'
import type { EtcdMember } from '../../storage/etcd/members.js'
import type { NodeFiles } from '../machine/node-files.js'
import { hasMemberData } from './data-directory.js'
import { memberSettings } from './member-machine.js'
import type { OwnMember } from './own-member.js'
import { withReplay } from './programs/replay.js'
import type { Member } from './survey.js'

export interface SurvivorDirectory {
  readonly name: string
  /** Calls `use` with a running copy, which lies next to `file`. The copy lists only itself, so `members` is the original's list. */
  open(file: string, use: (copy: Member, members: readonly EtcdMember[]) => Promise<void>): Promise<void>
}

/** `program` is the etcd binary that the member runs. */
export function survivorDirectory({ name, dataDir }: { name: string; dataDir: string }, program: string, clock: Clock): SurvivorDirectory {
  return {
    name,
    async open(file, use) {
      if (!hasMemberData(dataDir)) throw new Error(`${dataDir} has no etcd data`)
      if (!existsSync(dirname(file)))
        throw new QuorateError('FileUnwritable', `cannot write ${file}: its directory does not exist`, {
          remedy: 'Specify a file in a writable directory.',
        })
      const { members } = readStoredView(join(dataDir, 'member/snap/db'))
      await withReplay({ dataDir, workDir: `${file}.${randomBytes(4).toString('hex')}.part`, program, clock }, (copy) => use(copy, members))
    },
  }
}

/** Returns the directory of this host's member. */
export function ownDirectory(member: OwnMember, files: NodeFiles, clock: Clock): SurvivorDirectory {
  const { name, dataDir } = memberSettings(member)
  return survivorDirectory({ name, dataDir: files.locate(dataDir) }, etcdProgram(), clock)
}
