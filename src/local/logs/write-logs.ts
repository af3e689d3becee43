/** Writes a node's logs to a directory of this machine. It creates no links, so no file of the node can lead out of that directory. */
import { createHash } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { rmSync } from '../../base/node/busy-files.js'
import { makeDirectory } from '../../base/node/files.js'
import { logLinkName } from '../../kubelet/runtimes/cri/names.js'
import { contentOf, type LogFile } from './log-files.js'

const podLog = /^pods\/(?<namespace>[^/_]+)_(?<pod>[^/_]+)_[^/]+\/(?<container>[^/]+)\/\d+\.log$/

/** As in kind's export, containers/ has a copy of each container's log. */
export async function writeNodeLogs(files: AsyncIterable<LogFile>, directory: string): Promise<void> {
  const written = new Set<string>()
  const links = new Map<string, string>()
  for await (const file of files) {
    if (!isInside(file.path)) continue
    if ('content' in file) {
      await writePrivately(join(directory, file.path), file.content)
      written.add(file.path)
    } else if (file.path.startsWith('containers/')) {
      links.set(file.linkTarget.replace(/^.*\/var\/log\//, ''), file.path)
    }
  }
  for (const path of written) {
    const { pod, namespace, container } = podLog.exec(path)?.groups ?? {}
    if (!pod || !namespace || !container) continue
    // A component in the kubelet's process has no container, and so neither a link nor an ID.
    const link = links.get(path) ?? `containers/${logLinkName(pod, namespace, container, createHash('sha256').update(path).digest('hex'))}`
    await writePrivately(join(directory, link), contentOf(join(directory, path)))
  }
}

/** Windows also separates at backslashes. */
function isInside(path: string): boolean {
  return path.split(/[/\\]/).every((part) => part !== '' && part !== '..')
}

/** Replaces an earlier file, whose mode would otherwise stay. */
export async function writePrivately(path: string, content: Iterable<string> | AsyncIterable<Buffer>): Promise<void> {
  makeDirectory(dirname(path))
  rmSync(path, { force: true })
  await pipeline(content, createWriteStream(path, { flags: 'wx', mode: 0o600 }))
}
