/** The kinds of cluster on which sequences run. Every sequence starts and ends with the same nodes, so its seed alone decides its steps. */
export const clusterFlags = {
  stacked: ['--etcd=stacked'],
  external: ['--etcd=external'],
  lab: ['--driver=namespaces', '--offline'],
  compact: ['--driver=namespaces', '--offline', '--control-plane=compact'],
  'compact-external': ['--driver=namespaces', '--offline', '--control-plane=compact', '--etcd=external'],
  docker: ['--driver=docker'],
} as const

export type ClusterKind = keyof typeof clusterFlags

export interface Shape {
  readonly kind: ClusterKind
  readonly isLab: boolean
  readonly isCompact: boolean
  readonly isExternal: boolean
  readonly controlPlanes: readonly string[]
  /** The nodes or processes that run etcd. */
  readonly members: readonly string[]
  readonly workers: readonly string[]
}

export function shapeOf(kind: ClusterKind, controlPlaneCount = 3): Shape {
  const numbered = (prefix: string, length: number): string[] => Array.from({ length }, (_, at) => `${prefix}-${at + 1}`)
  const isLab = kind !== 'stacked' && kind !== 'external'
  const [isCompact, isExternal] = [kind.startsWith('compact'), kind.endsWith('external')]
  const controlPlanes = numbered('cp', controlPlaneCount)
  const members = isExternal ? numbered('etcd', 3) : controlPlanes
  return { kind, isLab, isCompact, isExternal, controlPlanes, members, workers: isLab ? [] : ['worker-1'] }
}
