/** Finds the host files that Quorate's components need in a container: Node.js, the package, and the host's programs and libraries. */
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { isWithin } from '../../../../base/is-within.js'
import { parseMountInfo } from '../../../../base/mount-info.js'
import { ownLibraries } from '../../../../base/node/shared-libraries.js'
import { etcdProgram } from '../../../../base/etcd-environment.js'

/** A host path that is mounted read-only in the container of a component. */
export interface Bind {
  readonly hostPath: string
  readonly containerPath: string
}

export interface Installation {
  /** The real path of the Node.js binary. */
  readonly node: string
  /** The real path of bin/quorate.js. */
  readonly entry: string
}

/** The package has the same path in every container, so the permissions of its parent directories on the host do not matter. */
const packagePath = '/quorate'
export const containerEntry = `${packagePath}/bin/quorate.js`

const systemDirectories = ['/usr', '/bin', '/sbin', '/lib', '/lib64']
/** The files that the dynamic loader, the resolver, nft, ip and TLS clients read, and the CNI plugins. */
const systemFiles = [
  '/etc/ld.so.cache',
  '/etc/nsswitch.conf',
  '/etc/protocols',
  '/etc/services',
  '/etc/iproute2',
  '/etc/ssl/certs',
  '/opt/cni/bin',
]

/** Returns the mounts for a container that runs `program`, which is Node.js or etcd. */
export function hostBinds(program: string, { node, entry }: Installation): Bind[] {
  const libraries = program === node ? ownLibraries(node).map(({ target }) => target) : []
  const elsewhere = [program, ...libraries].filter((path) => !systemDirectories.some((dir) => isWithin(path, dir)))
  const root = dirname(dirname(entry))
  const modules = dependenciesOf(root)
  const binds = [
    ...[...systemDirectories, ...systemFiles, ...elsewhere].map((path) => ({ hostPath: path, containerPath: path })),
    // Mount only these entries, because the directory may be a clone of the repository with other files in it.
    ...['bin', 'dist', 'package.json'].map((name) => ({ hostPath: join(root, name), containerPath: join(packagePath, name) })),
    ...(modules ? [{ hostPath: modules, containerPath: join(packagePath, 'node_modules') }] : []),
  ]
  const present = binds.filter(({ hostPath }) => existsSync(hostPath)).map((bind) => ({ ...bind, hostPath: realpathSync(bind.hostPath) }))
  const mountPoints = parseMountInfo(readFileSync('/proc/self/mountinfo', 'utf8')).map(({ path }) => path)
  // A mount that a later one hides is still listed, and the runtime would create its missing path.
  return withSubmounts(present, mountPoints).filter(({ hostPath }) => existsSync(hostPath))
}

/** A read-only bind mount leaves the mounts under it writable, so each of them gets a read-only mount of its own. */
export function withSubmounts(binds: readonly Bind[], mountPoints: readonly string[]): Bind[] {
  return binds.flatMap((bind) => {
    const inner = [...new Set(mountPoints)].filter((path) => path.startsWith(`${bind.hostPath}/`))
    return [bind, ...inner.map((path) => ({ hostPath: path, containerPath: bind.containerPath + path.slice(bind.hostPath.length) }))]
  })
}

/** Returns the real path of the host's etcd binary, or undefined if it is not installed. */
export function hostEtcdPath(env: Readonly<Record<string, string | undefined>>): string | undefined {
  const name = etcdProgram(env)
  const candidates = name.includes('/') ? [name] : (env.PATH ?? '').split(delimiter).map((dir) => join(dir, name))
  const found = candidates.find((path) => existsSync(path))
  return found && realpathSync(found)
}

/** Only lmdb is not bundled. npm installs it inside the package or in a node_modules directory above it. */
function dependenciesOf(directory: string): string | undefined {
  const modules = join(directory, 'node_modules')
  if (existsSync(join(modules, 'lmdb'))) return modules
  return directory === dirname(directory) ? undefined : dependenciesOf(dirname(directory))
}
