import { text } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { extract } from 'tar-stream'
import { expect, it } from 'vitest'
import { archiveOf } from './archive.js'

it('has relative paths, and keeps the type, the mode and the owner of each file', async () => {
  const owner = { uid: 7, gid: 8 }
  const files = [
    { path: '/etc/keys', mode: 0o700, ...owner },
    { path: '/etc/keys/a', mode: 0o600, ...owner, content: Buffer.from('key') },
    { path: '/etc/keys/empty', mode: 0o644, ...owner, content: Buffer.alloc(0) },
  ]
  const archive = extract()
  archive.end(gunzipSync(await archiveOf(files)))
  const entries = []
  for await (const entry of archive) entries.push({ ...entry.header, text: await text(entry) })

  expect(entries).toMatchObject([
    { name: 'etc/keys', type: 'directory', mode: 0o700, ...owner },
    { name: 'etc/keys/a', type: 'file', mode: 0o600, ...owner, text: 'key' },
    { name: 'etc/keys/empty', type: 'file', mode: 0o644, ...owner, text: '' },
  ])
})
