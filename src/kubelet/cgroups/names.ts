import type { PodStatus } from '../../api/types/core-v1.js'

/**
 * Names pod cgroups as upstream does: /kubepods/burstable/podUID for the cgroupfs driver, and
 * kubepods.slice/kubepods-burstable.slice/kubepods-burstable-podUID.slice for the systemd driver.
 */
export type CgroupDriver = 'cgroupfs' | 'systemd'
export type QosClass = NonNullable<PodStatus['qosClass']>

export interface CgroupName {
  /** The path relative to the mount point of a hierarchy. */
  readonly path: string
  /** The value for a CRI sandbox's cgroup_parent. */
  readonly parent: string
}

export function cgroupName(driver: CgroupDriver, root: string, parts: readonly string[]): CgroupName {
  const base = root.replace(/^\/+|\/+$/g, '')
  if (driver === 'cgroupfs') {
    const path = `/${[base, ...parts].filter((part) => part !== '').join('/')}`
    return { path, parent: path }
  }
  // Dashes in a slice name separate its ancestors, so dashes within a part must be escaped.
  const escaped = [...(base === '' ? [] : base.split('/')), ...parts].map((part) => part.replace(/\.slice$/, '').replaceAll('-', '_'))
  const slices = escaped.map((_, index) => `${escaped.slice(0, index + 1).join('-')}.slice`)
  return { path: `/${slices.join('/')}`, parent: slices.at(-1) ?? '' }
}

export function qosParts(qos: QosClass): string[] {
  return qos === 'Guaranteed' ? ['kubepods'] : ['kubepods', qos.toLowerCase()]
}

export function podParts(uid: string, qos: QosClass): string[] {
  return [...qosParts(qos), `pod${uid}`]
}
