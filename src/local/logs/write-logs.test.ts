import { lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { type ImageFile, tarHeader, tarPadding } from '../images/tar.js'
import { filesIn, filesInTar } from './log-files.js'
import { writeNodeLogs } from './write-logs.js'

let root: string
let target: string
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'quorate-logs-'))
  target = join(root, 'export/node')
  writeFileSync(join(root, 'secret'), 'secret')
})
afterEach(() => rmSync(root, { recursive: true }))

/** Unlike `tar`, it accepts any path. */
function exportTar(files: readonly ImageFile[]): Promise<void> {
  const parts = files.flatMap((file) => {
    const content = Buffer.from(file.content ?? '')
    return [tarHeader(file, content.length), content, tarPadding(content.length)]
  })
  return writeNodeLogs(filesInTar(Readable.from([Buffer.concat([...parts, Buffer.alloc(1024)])])), target)
}

/** Returns the contents of all files that were written anywhere, by their path in the node's directory. */
function written(): Record<string, string> {
  const paths = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((path) => !/^(secret$|source)/.test(path))
  const files = paths.filter((path) => !lstatSync(join(root, path)).isDirectory())
  return Object.fromEntries(files.map((path) => [path.replace('export/node/', ''), readFileSync(join(root, path), 'utf8')]))
}

describe.skipIf(process.platform === 'win32')("a node's logs (skipped without modes and links)", () => {
  it('have a copy of each container in containers/, also if it has no link', async () => {
    await exportTar([
      { path: './containers/web_shop_main-abc.log', target: '/var/log/pods/shop_web_1/main/0.log' },
      { path: './pods/shop_web_1/main/0.log', content: 'web' },
      { path: './pods/kube-system_etcd-cp_2/etcd/0.log', content: 'etcd' },
      { path: './kubernetes/audit', content: 'audit' },
    ])
    expect(Object.entries(written()).toSorted()).toEqual([
      [expect.stringMatching(/^containers\/etcd-cp_kube-system_etcd-[\da-f]{64}\.log$/), 'etcd'],
      ['containers/web_shop_main-abc.log', 'web'],
      ['kubernetes/audit', 'audit'],
      ['pods/kube-system_etcd-cp_2/etcd/0.log', 'etcd'],
      ['pods/shop_web_1/main/0.log', 'web'],
    ])
  })

  it("have no copy of a file that is not a container's current log, and none for a link outside containers/", async () => {
    const others = ['pods/shop_web_1/main/0.log.20270101.gz', 'old/pods/shop_web_1/main/0.log']
    await exportTar([
      { path: 'latest.log', target: '/var/log/pods/shop_web_4f2a/main/12.log' },
      ...['pods/shop_web_4f2a/main/12.log', ...others].map((path) => ({ path, content: 'web' })),
    ])
    expect(Object.keys(written()).filter((path) => !path.includes('pods/'))).toEqual([expect.stringMatching(/^containers\/web_shop_main-/)])
  })

  it('are private, also if they replace a file', async () => {
    mkdirSync(target, { recursive: true })
    writeFileSync(join(target, 'old.log'), 'an earlier export', { mode: 0o644 })
    await exportTar([
      { path: 'old.log', content: 'new' },
      { path: 'pods/file', mode: 0o4777 },
    ])
    expect(['old.log', 'pods', 'pods/file'].map((path) => lstatSync(join(target, path)).mode & 0o7777)).toEqual([0o600, 0o700, 0o600])
    expect(written()['old.log']).toBe('new')
  })

  it('neither write nor read outside their directory', async () => {
    await exportTar([
      { path: '../outside', content: 'text' },
      { path: '..\\outside', content: 'text' },
      { path: '/absolute', content: 'text' },
      { path: 'link', target: root },
      { path: 'link/secret', content: 'replaced' },
      { path: 'containers/secret.log', target: join(root, 'secret') },
      { path: 'containers/up.log', target: '/var/log/../../secret' },
      { path: 'containers/../../outside', target: '/var/log/pods/a_b_1/c/0.log' },
      { path: 'pods/a_b_1/c/0.log', content: 'pod' },
    ])
    expect(Object.keys(written()).toSorted()).toEqual([expect.stringMatching(/^containers\/b_a_c-/), 'link/secret', 'pods/a_b_1/c/0.log'])
    expect(readFileSync(join(root, 'secret'), 'utf8')).toBe('secret')
  })

  it('come from a directory without following its links', async () => {
    const source = join(root, 'source')
    mkdirSync(join(source, 'pods/a_b_1/c'), { recursive: true })
    writeFileSync(join(source, 'audit.log'), 'audit')
    symlinkSync(join(root, 'secret'), join(source, 'pods/a_b_1/c/0.log'))
    await writeNodeLogs(filesIn(source), target)
    expect(written()).toEqual({ 'audit.log': 'audit' })
  })
})
