/** Debian's docker-registry on a loopback port, with one image: the machine's static busybox. */
import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import { freePort } from '../../../src/base/testdata/free-ports.js'
import { tar } from '../../../src/local/images/tar.js'

export interface TestRegistry {
  /** HOST:PORT */
  readonly address: string
  stop(): void
}

export async function startRegistry(repository: string, tag: string): Promise<TestRegistry> {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-registry-'))
  const port = await freePort()
  const settings = { version: 0.1, storage: { filesystem: { rootdirectory: directory } }, http: { addr: `127.0.0.1:${port}` } }
  writeFileSync(join(directory, 'config.yml'), JSON.stringify(settings))
  const server = spawn('docker-registry', ['serve', join(directory, 'config.yml')], { stdio: 'ignore' })
  const stop = () => {
    server.kill('SIGKILL')
    rmSync(directory, { recursive: true, force: true })
  }
  try {
    await vi.waitFor(() => fetch(`http://127.0.0.1:${port}/v2/`), { timeout: 30_000 })
    await pushBusybox(`http://127.0.0.1:${port}/v2/${repository}`, tag)
  } catch (error) {
    stop()
    throw error
  }
  return { address: `localhost:${port}`, stop }
}

/** Pushes the image to the repository at `url`. */
export async function pushBusybox(url: string, tag: string): Promise<void> {
  const upload = async (type: string, content: Uint8Array) => {
    const digest = `sha256:${createHash('sha256').update(content).digest('hex')}`
    const { headers } = await fetch(`${url}/blobs/uploads/`, { method: 'POST' })
    expect((await fetch(`${headers.get('location')}&digest=${digest}`, { method: 'PUT', body: content })).status).toBe(201)
    return { mediaType: `application/vnd.oci.image.${type}`, digest, size: content.length }
  }
  const layer = await upload('layer.v1.tar', tar([{ path: 'busybox', content: readFileSync('/bin/busybox'), mode: 0o755 }]))
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch
  const image = { architecture, os: 'linux', config: { Entrypoint: ['/busybox'] }, rootfs: { type: 'layers', diff_ids: [layer.digest] } }
  const config = await upload('config.v1+json', Buffer.from(JSON.stringify(image)))
  const mediaType = 'application/vnd.oci.image.manifest.v1+json'
  const body = JSON.stringify({ schemaVersion: 2, mediaType, config, layers: [layer] })
  expect((await fetch(`${url}/manifests/${tag}`, { method: 'PUT', headers: { 'content-type': mediaType }, body })).status).toBe(201)
}
