/**
 * Maps the IDs of a user namespace. Root maps to the namespace's creator, and all other users map to the creator's range in /etc/subuid.
 */
import { runProgram } from '../../../base/node/run-program.js'

export interface IdRange {
  readonly first: number
  readonly count: number
}

export interface Owner {
  readonly name: string
  readonly id: number
}

/** Most pause containers run as user and group 65535. */
export const idsNeeded = 65_536

/** Returns the user's first range that is large enough in a subuid(5) file. A line can identify the user by name or by UID. */
export function subordinateRange(text: string, { name, id }: Owner): IdRange | undefined {
  for (const line of text.split('\n')) {
    const [owner, first, count] = line.split(':')
    if (owner !== name && owner !== String(id)) continue
    if (Number(count) >= idsNeeded) return { first: Number(first), count: idsNeeded }
  }
  return undefined
}

/** Only newuidmap(1) and newgidmap(1) may give a namespace more than one id. */
export async function writeIdMaps(pid: number, users: IdRange & { self: number }, groups: IdRange & { self: number }): Promise<void> {
  const write = (program: string, { first, count, self }: IdRange & { self: number }) =>
    runProgram(program, [pid, 0, self, 1, 1, first, count].map(String))
  await write('newuidmap', users)
  await write('newgidmap', groups)
}
