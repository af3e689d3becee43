/** A download server on loopback with the layout of the official releases. Its binaries are scripts that print their version. */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { serveHttp1 } from '../../../client/https/testdata/front-ends.js'
import { binariesFor, etcdBinaries } from '../binaries.js'

export const architecture = process.arch === 'x64' ? 'amd64' : 'arm64'
export const macArchive = `/envtest-v1.34.1/envtest-v1.34.1-darwin-${architecture}.tar.gz`

export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-upstream-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

export function fakeBinary(version: string): string {
  return `#!/bin/sh\necho "Kubernetes ${version}"\n`
}

export function writeFakeBinaries(directory: string, version: string, names: readonly string[]): string {
  mkdirSync(directory, { recursive: true })
  for (const name of names) writeFileSync(join(directory, name), fakeBinary(version), { mode: 0o755 })
  return directory
}

export interface ReleaseServer {
  readonly url: string
  readonly files: Map<string, Buffer>
  /** The path of each request, with its range if it has one. */
  readonly requests: string[]
  /** Replaces the handling of the requests for a path. */
  readonly handlers: Map<string, (response: ServerResponse, request: IncomingMessage) => void>
}

let builtFiles: ReadonlyMap<string, Buffer> | undefined

/** Serves Kubernetes v1.34.3 and its etcd until the test ends. */
export async function serveRelease(): Promise<ReleaseServer> {
  builtFiles ??= releaseFiles()
  const state = { files: new Map(builtFiles), requests: [] as string[], handlers: new Map() as ReleaseServer['handlers'] }
  const server = await serveHttp1(undefined, (request, response) => {
    const { url = '', headers } = request
    state.requests.push([url, ...(headers.range ? [headers.range] : [])].join(' '))
    const [handler, body] = [state.handlers.get(url), state.files.get(url)]
    if (handler) return handler(response, request)
    if (!body) return void response.writeHead(404).end('not found')
    const start = Number(/\d+/.exec(headers.range ?? '0')?.[0])
    response.writeHead(start >= body.length ? 416 : start > 0 ? 206 : 200).end(body.subarray(start))
  })
  onTestFinished(() => server.stop())
  return { ...state, url: `http://127.0.0.1:${server.port}` }
}

function releaseFiles(): Map<string, Buffer> {
  const digest = (bytes: string | Buffer): string => createHash('sha256').update(bytes).digest('hex')
  const files: Record<string, string | Buffer> = { '/stable-1.34.txt': 'v1.34.3' }
  for (const binary of binariesFor.lab.filter((each) => !etcdBinaries.includes(each))) {
    files[`/v1.34.3/bin/linux/${architecture}/${binary}`] = fakeBinary('v1.34.3')
    files[`/v1.34.3/bin/linux/${architecture}/${binary}.sha256`] = digest(fakeBinary('v1.34.3'))
  }
  const [directory, name] = [temporaryDirectory(), `etcd-v3.6.5-linux-${architecture}`]
  writeFakeBinaries(join(directory, name), '3.6.5', [...etcdBinaries, 'README.md'])
  const archive = execFileSync('tar', ['-czf', '-', '-C', directory, name])
  files[`/etcd/v3.6.5/${name}.tar.gz`] = archive
  files['/etcd/v3.6.5/SHA256SUMS'] = `${digest('other')}  etcd-v3.6.5-darwin-amd64.zip\n${digest(archive)}  ${name}.tar.gz\n`
  writeFakeBinaries(join(directory, 'controller-tools/envtest'), 'v1.34.1', ['etcd', 'kube-apiserver', 'kubectl'])
  const envtest = execFileSync('tar', ['-czf', '-', '-C', directory, 'controller-tools/envtest'])
  const hash = createHash('sha512').update(envtest).digest('hex')
  const entry = (version: string, os: string): string => `  ${version}:\n    envtest-${version}-${os}-${architecture}.tar.gz:\n      hash: ${hash}\n`
  const entries = ['v1.30.0', 'v1.34.0', 'v1.34.1', 'v1.34.2-rc.0'].map((version) => entry(version, 'darwin'))
  files[macArchive] = envtest
  files['/envtest-releases.yaml'] = `releases:\n${entries.join('')}${entry('v1.34.3', 'linux')}`
  return new Map(Object.entries(files).map(([path, body]) => [path, Buffer.from(body)]))
}
