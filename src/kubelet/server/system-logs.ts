/** Serves the host's /var/log at /logs, with HTML directory listings. */
import { createReadStream } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { join, posix } from 'node:path'
import { replyText, type ServerReply } from './request.js'

const htmlEntities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&#34;', "'": '&#39;' }

/** `path` is the request path, such as "/logs/pods/". */
export async function serveSystemLogs(directory: string, path: string, reply: ServerReply): Promise<void> {
  // Normalizing an absolute path removes every "..", which prevents path traversal.
  const inside = posix.normalize(`/${path.slice('/logs'.length)}`)
  const found = await stat(join(directory, inside)).catch(() => undefined)
  if (!found || !(found.isFile() || found.isDirectory())) return replyText(reply, 404, '404 page not found\n')
  if (found.isFile()) return sendFile(join(directory, inside), reply)
  // The listing's relative links need the trailing slash.
  if (!path.endsWith('/')) return reply.respond(301, { location: `${posix.basename(path)}/` }, [])
  const entries = await readdir(join(directory, inside), { withFileTypes: true })
  const names = entries.map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name)).sort()
  const links = names.map(
    (name) => `<a href="./${encodeURI(name)}">${name.replace(/[&<>"']/g, (char) => htmlEntities[char] ?? char)}</a>\n`,
  )
  reply.respond(200, { 'content-type': 'text/html; charset=utf-8' }, [Buffer.from(`<!doctype html>\n<pre>\n${links.join('')}</pre>\n`)])
}

async function sendFile(file: string, reply: ServerReply): Promise<void> {
  const stream = createReadStream(file)
  const sink = reply.stream(200, { 'content-type': 'text/plain; charset=utf-8' })
  sink.onClose(() => stream.destroy())
  try {
    for await (const chunk of stream as AsyncIterable<Buffer>) if (!sink.write(chunk)) await sink.drained()
  } catch {
    // The client disconnected or the read failed. The status has already been sent.
  }
  sink.end()
}
