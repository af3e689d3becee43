/**
 * Builds the environment and arguments of a container that runs as a host process. It has no file system of its own, so mount paths in its
 * command, arguments and environment are replaced with host paths.
 */
import { expand } from '../../environment/expansion.js'
import type { EnvironmentVariable, Mount } from '../../volumes/pod-resources.js'

/** Replaces the mount paths in a string with their host paths. */
export type PathMap = (text: string) => string

/** Only whole paths match. /data matches in "--dir=/data/x" and "/data:/etc", but not in "/data2" or "/mnt/data". */
export function pathMap(mounts: readonly Pick<Mount, 'containerPath' | 'hostPath'>[]): PathMap {
  const places = new Map(
    mounts.filter(({ containerPath }) => containerPath !== '/').map((mount) => [mount.containerPath.replace(/\/+$/, ''), mount.hostPath]),
  )
  if (places.size === 0) return (text) => text
  const longestFirst = [...places.keys()].toSorted((a, b) => b.length - a.length).map((path) => path.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'))
  const pattern = new RegExp(`(?<![\\w./-])(?:${longestFirst.join('|')})(?![\\w.-])`, 'g')
  return (text) => text.replace(pattern, (path) => places.get(path) ?? path)
}

/** The variables that a pod inherits from the user. Others, especially KUBECONFIG, must not leak into it. */
const inherited = [
  'PATH',
  'HOME',
  'USER',
  'LOGNAME',
  'SHELL',
  'LANG',
  'LC_ALL',
  'TZ',
  'TMPDIR',
  'SystemRoot',
  'USERPROFILE',
  'APPDATA',
  'LOCALAPPDATA',
  'TEMP',
  'TMP',
  'ComSpec',
  'PATHEXT',
]

export interface EnvironmentOptions {
  /** The kubelet's own environment. */
  readonly own: Readonly<Record<string, string | undefined>>
  /** The container's resolved variables. */
  readonly declared: readonly EnvironmentVariable[]
  readonly map: PathMap
  /** The kubeconfig for the pod's ServiceAccount, if the pod has a token. */
  readonly kubeconfig: string | undefined
  /** The API server's real address, because the kubernetes Service is not routable from the host. */
  readonly server: URL
}

export function environmentOfProcess({ own, declared, map, kubeconfig, server }: EnvironmentOptions): Record<string, string> {
  const result: Record<string, string> = {}
  for (const name of inherited) if (own[name] !== undefined) result[name] = own[name]
  if (kubeconfig !== undefined) result.KUBECONFIG = kubeconfig
  for (const { name, value } of declared) result[name] = map(value)
  result.KUBERNETES_SERVICE_HOST = server.hostname
  result.KUBERNETES_SERVICE_PORT = server.port || '443'
  return result
}

/** Expands $(VAR) before mapping paths, because a variable may contain a path. */
export function argumentsOfProcess(texts: readonly string[], environment: Readonly<Record<string, string>>, map: PathMap): string[] {
  return texts.map((text) => map(expand(text, (name) => environment[name])))
}
