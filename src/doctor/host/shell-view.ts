/** A host that the doctor reaches by running programs on it. The host needs only a POSIX shell and coreutils, not Quorate. */
import { redact } from '../credentials/redact.js'
import { cachedView, failedRead, fileBytesMax, type HostEntry, type HostRunner, type HostView, unreadable } from './view.js'

/** Prints one line for each path: the file in Base64 after "=", or a word that says why it cannot be read. */
const readFiles = `for path; do
  if [ -f "$path" ] && [ -r "$path" ]; then printf '='; tail -c ${fileBytesMax} -- "$path" | base64 -w 0; echo
  elif [ -f "$path" ] || { [ -d "\${path%/*}" ] && [ ! -x "\${path%/*}" ]; }; then echo denied
  else echo absent; fi
done`

/** Prints the mode in hexadecimal, the modification time and the name of each entry, and a slash after each directory. */
const listDirectories = `for path; do
  if [ -d "$path" ]; then (
    if cd -- "$path" && [ -r . ]; then stat -L --printf '%f %Y %n\\0' -- * .[!.]*; else printf denied; fi
  ) 2>/dev/null; fi
  printf /
done`

const fileTypeBits = 0o170000
const directoryType = 0o040000

/** `command` turns a script into the command with which the user runs it on the host. */
export function shellView(node: string, runner: HostRunner, command: HostView['command']): HostView {
  const script = async (text: string, args: readonly string[]) => {
    const { code, stdout, stderr } = await runner(['sh', '-c', text, 'sh', ...args])
    if (code !== 0) throw failedRead(`cannot read ${args[0]} on ${node}: ${redact(stderr.trim()) || `exit code ${code}`}`)
    return stdout
  }
  const lineFor = batched(async (paths) => (await script(readFiles, paths)).split('\n'))
  const listingOf = batched(async (paths) => (await script(listDirectories, paths)).split('/'))
  return cachedView({
    canRun: true,
    async file(path) {
      const line = await lineFor(path)
      if (line === 'absent') return undefined
      if (!line?.startsWith('=')) throw unreadable(`no permission to read ${path} on ${node}`)
      return redact(Buffer.from(line.slice(1), 'base64').toString())
    },
    async list(directory) {
      const listing = await listingOf(directory)
      if (listing === undefined || listing === 'denied') throw unreadable(`no permission to read ${directory} on ${node}`)
      return listing.split('\0').flatMap(entryOf)
    },
    async run(argv) {
      const { code, stdout, stderr } = await runner(argv)
      return { code, stdout: redact(stdout), stderr: redact(stderr) }
    },
    shown: (path) => path,
    command,
  })
}

/** Combines the requests of one turn of the event loop, because starting a program on the host costs more than reading a file. */
function batched(readAll: (paths: readonly string[]) => Promise<readonly string[]>): (path: string) => Promise<string | undefined> {
  let batch: { readonly paths: string[]; readonly lines: Promise<readonly string[]> } | undefined
  return async (path) => {
    if (!batch) {
      const paths: string[] = []
      const lines = new Promise(setImmediate).then(() => {
        batch = undefined
        return readAll(paths)
      })
      batch = { paths, lines }
    }
    const { paths, lines } = batch
    const index = paths.push(path) - 1
    try {
      return (await lines)[index]
    } catch (error) {
      if (paths.length === 1) throw error
      // One path that hangs, such as on a dead NFS mount, must not lose the others.
      return (await readAll([path]))[0]
    }
  }
}

function entryOf(record: string): HostEntry[] {
  const [, hex, seconds, name] = /^([\da-f]+) (\d+) (.+)$/s.exec(record) ?? []
  if (hex === undefined || name === undefined) return []
  const mode = Number.parseInt(hex, 16)
  return [{ name, isDirectory: (mode & fileTypeBits) === directoryType, mode: mode & 0o7777, modifiedMs: Number(seconds) * 1000 }]
}
