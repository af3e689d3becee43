/** Packs host files so that `tar -xzf FILE -C /` puts them back. */
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { pack } from 'tar-stream'
import type { HostFile } from './host-files.js'

export async function archiveOf(files: readonly HostFile[]): Promise<Buffer> {
  const archive = pack()
  for (const { path, content, ...owner } of files)
    archive.entry({ name: path.slice(1), type: content ? 'file' : 'directory', ...owner }, content ?? '')
  archive.finalize()
  return gzipSync(await buffer(archive))
}
