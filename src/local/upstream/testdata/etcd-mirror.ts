/** A machine without etcd, and a mirror on loopback with the layout of etcd's releases. Its binaries are scripts that print a version. */
import { createHash } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { kubernetesVersion } from '../../../api/version.js'
import { realClock } from '../../../base/real-clock.js'
import { tarOf, zipOf } from '../../../copy/read/testdata/archives.js'
import type { LocalContext } from '../../context.js'
import { thisPlatform } from '../../home/platform.js'
import { etcdVersionFor } from '../sources.js'
import { architecture, serveRelease, temporaryDirectory } from './release-server.js'

export const release = etcdVersionFor(kubernetesVersion)
export const fakeEtcd = (version: string): string => `#!/bin/sh\necho "etcd Version: ${version}"\n`

const layouts = {
  linux: { folder: `etcd-${release}-linux-${architecture}`, format: 'tar.gz', suffix: '' },
  darwin: { folder: `etcd-${release}-darwin-${architecture}`, format: 'zip', suffix: '' },
  win32: { folder: `etcd-${release}-windows-amd64`, format: 'zip', suffix: '.exe' },
}

export async function etcdMirror(os: keyof typeof layouts = 'linux', contentOf: (binary: string) => string = () => fakeEtcd(release.slice(1))) {
  const server = await serveRelease()
  const { folder, format, suffix } = layouts[os]
  const path = `/${release}/${folder}.${format}`
  const publish = (archive: Buffer): void => {
    server.files.set(path, archive)
    server.files.set(`/${release}/SHA256SUMS`, Buffer.from(`${createHash('sha256').update(archive).digest('hex')}  ${folder}.${format}\n`))
  }
  const binaries = ['etcd', 'etcdctl', 'etcdutl'].map((binary) => [`${folder}/${binary}${suffix}`, contentOf(binary)])
  const files: Record<string, string> = { ...Object.fromEntries(binaries), [`${folder}/README.md`]: 'etcd' }
  const archive = format === 'zip' ? zipOf(files) : gzipSync(await tarOf(files))
  publish(archive)

  const clock = realClock()
  const onPath: Record<string, string> = {}
  const context: LocalContext = {
    home: temporaryDirectory(),
    platform: { ...thisPlatform(), os, findProgram: (name) => onPath[name] },
    clock: Object.assign(Object.create(clock), { sleep: (_: number, signal?: AbortSignal) => clock.sleep(1, signal) }),
    launcher: { node: 'node', entry: 'quorate.js' },
    kubeconfigVariable: undefined,
  }
  const lines: string[] = []
  const progress = { working: () => undefined, done: (line: string) => void lines.push(line) }
  const options = { progress, signal: new AbortController().signal, env: { QUORATE_ETCD_MIRROR: server.url } }
  return { server, path, files, archive, publish, onPath, context, lines, options }
}
