import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readlinkSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { tar } from '../../../images/tar.js'
import { unpackFiles } from './files.js'

it.skipIf(process.platform !== 'linux')('has a link in place before the archive ends (needs Linux)', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-unpack-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const [link, later] = [join(directory, 'link'), join(directory, 'later')]
  const archive = tar([
    { path: link.slice(1), target: '/opt/program' },
    { path: later.slice(1), content: 'x'.repeat(100_000) },
  ])
  const child = spawn('sh', ['-ec', unpackFiles], { stdio: ['pipe', 'ignore', 'inherit'] })
  const exited = once(child, 'exit')

  child.stdin.write(archive.subarray(0, 50_000))
  try {
    await vi.waitUntil(() => existsSync(later), { timeout: 10_000 })
    expect(readlinkSync(link)).toBe('/opt/program')
  } finally {
    child.stdin.end(archive.subarray(50_000))
    await exited
  }
})

it('gets no path that leaves its directory', () => {
  expect(() => tar([{ path: 'etc/containerd/certs.d/../../../mnt/hosts.toml' }])).toThrow('contains ".."')
})
