/** The users of a user namespace: root inside is who made it, everybody else comes from the range that /etc/subuid gives him. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

export interface IdRange {
  readonly first: number
  readonly count: number
}

export interface Owner {
  readonly name: string
  readonly id: number
}

/** As images expect it: user and group 65535 is what most pause containers run as. */
export const idsNeeded = 65_536

/** The first range of a file like /etc/subuid (subuid(5)) that is this user's and big enough; he is named by name or by number. */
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
    promisify(execFile)(program, [pid, 0, self, 1, 1, first, count].map(String))
  await write('newuidmap', users)
  await write('newgidmap', groups)
}
