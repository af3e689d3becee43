/** Exercises volumes with real mounts and prints the results. It must run in its own mount namespace. */
import { execFileSync } from 'node:child_process'
import { chmod, mkdir, readdir, readFile, rename, rm, stat, statfs, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Container, Pod } from '../../../api/types/core-v1.js'
import { silentLogger } from '../../../base/logger.js'
import { seededRandom } from '../../../base/random.js'
import { realClock } from '../../../base/real-clock.js'
import type { Client } from '../../../client/client.js'
import { systemMounter } from '../mounter.js'
import { VolumeManager } from '../volume-manager.js'
import { ObjectWatch } from '../objects/object-watch.js'
import { TokenManager } from '../tokens/token-manager.js'
import { builtInTypes } from '../types.js'

const root = process.argv[2] as string
const rootDir = join(root, 'kubelet')
const mounter = systemMounter(rootDir)
const clock = realClock()
const random = seededRandom(1)
// This scenario makes no API requests.
const client = { resource: () => ({}) } as unknown as Client
const node = { allocatable: () => ({ memory: '1Gi' }), hostIps: () => [] }

function open(): VolumeManager {
  const objects = new ObjectWatch({ client, clock, random, logger: silentLogger, onChange: () => undefined })
  const tokens = new TokenManager({ client, clock, random })
  const types = builtInTypes({ client, clock, rootDir, mounter, objects, tokens, node, resolve: (path) => path })
  const services = { synced: true, trySync: async () => true, get: () => undefined, list: () => [] }
  return new VolumeManager({
    client, clock, logger: silentLogger, rootDir, clusterDomain: 'cluster.local', types, objects, tokens, node,
    services, mounter,
  })
}

const mount = (subPath: string) => ({ name: 'data', mountPath: '/x', subPath })
const pod: Pod = {
  metadata: { name: 'p', namespace: 'default', uid: 'u', labels: { a: 'b' } },
  spec: {
    securityContext: { fsGroup: 2000 },
    containers: [
      {
        name: 'c',
        image: 'i',
        env: [{ name: 'NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
        volumeMounts: [
          { name: 'memory', mountPath: '/memory' },
          { name: 'own', mountPath: '/own' },
          { name: 'data', mountPath: '/data', subPathExpr: 'logs/$(NAME)' },
        ],
      },
    ],
    volumes: [
      { name: 'memory', emptyDir: { medium: 'Memory', sizeLimit: '8Mi' } },
      { name: 'own', downwardAPI: { items: [{ path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } }] } },
      { name: 'data', hostPath: { path: join(root, 'data'), type: 'DirectoryOrCreate' } },
    ],
  },
}
const container = pod.spec?.containers?.[0] as Container
const failure = (promise: Promise<unknown>) => promise.then(() => 'no failure', (error: Error & { cause?: Error }) => error.cause?.message ?? error.message)

process.umask(0o077)
// Simulates a root directory that was moved to a larger disk.
await mkdir(join(root, 'disk'))
await symlink(join(root, 'disk'), rootDir)
await mkdir(join(root, 'data'))
await chmod(join(root, 'data'), 0o2775)
const volumes = open()
await volumes.setUp(pod)
const [memory, own, data] = await volumes.mounts(pod, container)
await writeFile(join(root, 'data/logs/p/seen'), 'through the subPath')
const { bsize, blocks } = await statfs(memory?.hostPath ?? '')
const mountsOf = async () => (await mounter.mounts()).filter(({ path }) => path.startsWith(rootDir)).map(({ path, type }) => ({ path: path.slice(root.length), type }))
const result: Record<string, unknown> = {
  memoryBytes: bsize * blocks,
  memoryMode: ((await stat(memory?.hostPath ?? '')).mode & 0o7777).toString(8),
  memoryGroup: (await stat(memory?.hostPath ?? '')).gid,
  labels: await readFile(join(own?.hostPath ?? '', 'labels'), 'utf8'),
  named: await readFile(join(rootDir, 'pods/u/volumes/kubernetes.io~downward-api/own/labels'), 'utf8'),
  subPath: await readFile(join(data?.hostPath ?? '', 'seen'), 'utf8'),
  subPathMode: ((await stat(join(root, 'data/logs/p'))).mode & 0o7777).toString(8),
  mounts: await mountsOf(),
}

// Tests links that leave the volume, both at the end and in the middle of a path, and dangling links.
await mkdir(join(root, 'secret'))
await writeFile(join(root, 'secret/key'), 'k')
await symlink(join(root, 'secret'), join(root, 'data/out'))
await symlink('/nowhere/at/all', join(root, 'data/dangling'))
await symlink('logs', join(root, 'data/inside'))
const of = (subPath: string): Container => ({ name: 'd', image: 'i', volumeMounts: [mount(subPath)] })
result.escapes = {
  link: await failure(volumes.mounts(pod, of('out'))),
  below: await failure(volumes.mounts(pod, of('out/key'))),
  made: await failure(volumes.mounts(pod, of('dangling/new'))),
  dots: await failure(volumes.mounts(pod, of('logs/../../secret'))),
}
const [inside] = await volumes.mounts(pod, of('inside/p'))
result.inside = await readFile(join(inside?.hostPath ?? '', 'seen'), 'utf8')
// Swapping the path after the mount must not affect the container.
await rename(join(root, 'data/logs'), join(root, 'data/old'))
await symlink(join(root, 'secret'), join(root, 'data/logs'))
result.swapped = await readFile(join(inside?.hostPath ?? '', 'seen'), 'utf8')
await rm(join(root, 'data/logs'))
await rename(join(root, 'data/old'), join(root, 'data/logs'))

// A restarted kubelet reuses its mounts.
await volumes.stop()
const again = open()
await writeFile(join(memory?.hostPath ?? '', 'kept'), 'x')
await again.setUp(pod)
await again.mounts(pod, container)
result.afterRestart = { mounts: (await mountsOf()).length, kept: await readFile(join(memory?.hostPath ?? '', 'kept'), 'utf8') }
await again.remove('u')
result.left = { mounts: await mountsOf(), files: await readdir(join(rootDir, 'memory')), pod: await stat(join(root, 'kubelet/pods/u')).then(() => true, () => false) }

// The kernel may lack NFS, so a fake mount.nfs bind-mounts a local directory instead.
const [helpers, share] = [join(root, 'helpers'), join(root, 'share')]
await Promise.all([mkdir(helpers), mkdir(share)])
const helper = '#!/bin/sh\nshare="/${1#*:/}"; target="$2"; shift 2\necho "$*" > "$share/asked"; exec mount --bind "$share" "$target"\n'
await writeFile(join(helpers, 'mount.nfs'), helper, { mode: 0o755 })
await chmod(join(helpers, 'mount.nfs'), 0o755)
await chmod(helpers, 0o755)
execFileSync('mount', ['-t', 'overlay', '-o', `lowerdir=${helpers}:/usr/sbin`, 'overlay', '/usr/sbin'])
const shared: Pod = {
  metadata: { name: 's', namespace: 'default', uid: 's' },
  spec: {
    containers: [{ name: 'c', image: 'i', volumeMounts: [{ name: 'share', mountPath: '/share' }] }],
    volumes: [{ name: 'share', nfs: { server: 'fd00::1', path: share, readOnly: true } }],
  },
}
await again.setUp(shared)
const [there] = await again.mounts(shared, shared.spec?.containers[0] as Container)
result.nfs = { readOnly: there?.readOnly, asked: await readFile(join(there?.hostPath ?? '', 'asked'), 'utf8') }
await again.remove('s')
result.nfsLeft = (await mountsOf()).filter(({ path }) => path.includes('nfs'))
result.data = await readFile(join(root, 'data/logs/p/seen'), 'utf8')
await again.stop()
console.log(JSON.stringify(result))
