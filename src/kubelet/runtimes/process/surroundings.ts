/**
 * What a container's program finds around it when it is a plain process of this machine. There is no file system of its own: paths of its
 * volumes, wherever its command, arguments and environment name them, become the places where the volumes lie. Pure.
 */
import { expand } from '../../environment/expansion.js'
import type { EnvironmentVariable, Mount } from '../../volumes/pod-resources.js'

/** A text of the manifest → the same with the real places of volumes. */
export type PathMap = (text: string) => string

/** A path counts where it is one as a whole: /data in "--dir=/data/x" and "/data:/etc", not in "/data2" or "/mnt/data". */
export function pathMap(mounts: readonly Pick<Mount, 'containerPath' | 'hostPath'>[]): PathMap {
  const places = new Map(
    mounts.filter(({ containerPath }) => containerPath !== '/').map((mount) => [mount.containerPath.replace(/\/+$/, ''), mount.hostPath]),
  )
  if (places.size === 0) return (text) => text
  const longestFirst = [...places.keys()].toSorted((a, b) => b.length - a.length).map((path) => path.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'))
  const pattern = new RegExp(`(?<![\\w./-])(?:${longestFirst.join('|')})(?![\\w.-])`, 'g')
  return (text) => text.replace(pattern, (path) => places.get(path) ?? path)
}

/** What a program of this user needs of his own environment; the rest (his kubeconfig above all) is not the pod's. */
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
  /** Of this process. */
  readonly own: Readonly<Record<string, string | undefined>>
  /** As the manifest and the cluster have it. */
  readonly declared: readonly EnvironmentVariable[]
  readonly map: PathMap
  /** How the pod's account reaches the API, when it has a token. */
  readonly kubeconfig: string | undefined
  /** Where the API server really is: the cluster's Service for it has no packets here. */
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

/** $(VAR) is expanded before paths are looked for: a variable may hold one. */
export function argumentsOfProcess(texts: readonly string[], environment: Readonly<Record<string, string>>, map: PathMap): string[] {
  return texts.map((text) => map(expand(text, (name) => environment[name])))
}
