/** Checks the conditions that protectKernelDefaults and failCgroupV1 place on the host. Quorate's kubelet changes no kernel setting. */
import { changesResult, type IgnoredSetting } from '../../component-base/ignored/ignored-settings.js'
import { readKernelFile } from '../../kubelet/machine/kernel-file.js'

const expected: Readonly<Record<string, string>> = {
  'vm.overcommit_memory': '1',
  'vm.panic_on_oom': '0',
  'kernel.panic': '10',
  'kernel.panic_on_oops': '1',
  'kernel.keys.root_maxkeys': '1000000',
  'kernel.keys.root_maxbytes': '25000000',
}

export interface HostConditions {
  readonly protectKernelDefaults: boolean
  /** True only if the user has set it. By default, Quorate's kubelet also runs on cgroup v1. */
  readonly failCgroupV1: boolean
}

/** Returns the text of a file under /proc or /sys, or undefined if it cannot be read. */
export type ReadKernelFile = (path: string) => string | undefined

/** Returns the conditions that this host does not meet. */
export function unmetConditions(conditions: HostConditions, read: ReadKernelFile = readKernelFile): IgnoredSetting[] {
  const unmet: IgnoredSetting[] = []
  const missing = conditions.protectKernelDefaults ? missingKernelSettings(read) : []
  if (missing.length > 0)
    unmet.push({ setting: 'protectKernelDefaults', reason: `this host does not have ${missing.join(', ')}`, impact: changesResult })
  // Only the root of cgroup v2 has this file.
  if (conditions.failCgroupV1 && read('/sys/fs/cgroup/cgroup.controllers') === undefined)
    unmet.push({ setting: 'failCgroupV1', reason: 'this host does not use cgroup v2', impact: changesResult })
  return unmet
}

function missingKernelSettings(read: ReadKernelFile): string[] {
  return Object.entries(expected).flatMap(([name, value]) =>
    read(`/proc/sys/${name.replaceAll('.', '/')}`)?.trim() === value ? [] : `${name}=${value}`,
  )
}
