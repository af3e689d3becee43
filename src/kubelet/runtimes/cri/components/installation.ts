/**
 * Finds the host files that stand in for the image of a component: its program with its libraries, a shell, and Quorate's package. Any
 * command in the container can read them, so a directory of the host is never mounted for the sake of one file in it.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { isWithin } from '../../../../base/is-within.js'
import { parseMountInfo } from '../../../../base/mount-info.js'
import { etcdProgram } from '../../../../base/etcd-environment.js'
import { builtinModuleDirectories, installedPackages, libraryFiles } from './dependencies.js'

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
export const commandDirectory = `${packagePath}/commands`
/** The shell has a path of its own, because /bin/sh can be a link to another program of the sandbox image. */
export const containerShell = `${commandDirectory}/sh`

/** The parts of the host that only some containers get. */
export interface Needs {
  /** The directories of the host's programs and libraries, for nft, ip, etcdctl and the like. */
  readonly hostTools?: boolean
  /** The packages that the embedded store loads. */
  readonly embeddedStore?: boolean
}

/** The host's programs and libraries, and the files that the resolver, nft and ip read. */
const toolPaths = [
  ...['/', '/usr/', '/usr/local/'].flatMap((prefix) => ['bin', 'sbin', 'lib', 'lib64'].map((name) => `${prefix}${name}`)),
  '/usr/libexec',
  '/usr/share/iproute2',
  '/opt/cni/bin',
  '/etc/iproute2',
  '/etc/nsswitch.conf',
  '/etc/protocols',
  '/etc/services',
]

const caBundle = '/etc/ssl/certs/ca-certificates.crt'

/** Returns the variable that points a distribution's Node.js, which has no CAs of its own, to the mounted ones. */
export function trustEnvironment(): Record<string, string> {
  return existsSync(caBundle) ? { SSL_CERT_FILE: caBundle } : {}
}

/** Returns the mounts for a container that runs `program`, which is Node.js or etcd. */
export function hostBinds(program: string, { node, entry }: Installation, { hostTools, embeddedStore }: Needs = {}): Bind[] {
  const tools = hostTools ? toolPaths : []
  const files = [program, ...libraryFiles(program), ...libraryFiles('/bin/sh'), ...(program === node ? builtinModuleDirectories() : [])]
  const root = dirname(dirname(entry))
  const paths = new Set([...tools, ...files.filter((path) => !tools.some((dir) => isWithin(path, dir))), '/etc/ld.so.cache', caBundle])
  const binds = [
    ...[...paths].map((path) => ({ hostPath: path, containerPath: path })),
    { hostPath: '/bin/sh', containerPath: containerShell },
    // Mount only these entries, because the directory may be a clone of the repository with other files in it.
    ...['bin', 'dist', 'package.json'].map((name) => ({ hostPath: join(root, name), containerPath: join(packagePath, name) })),
    // Only lmdb is not bundled.
    ...[...(embeddedStore ? installedPackages('lmdb', root) : [])].map(([name, hostPath]) => ({
      hostPath,
      containerPath: join(packagePath, 'node_modules', name),
    })),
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
