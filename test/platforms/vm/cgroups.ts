/** Reads the cgroups of pods from a guest's kernel, without relying on how the kubelet names them. */
import assert from 'node:assert/strict'
import { dirname } from 'node:path'
import type { Pod } from '../../../src/api/types/core-v1.js'
import { sh } from '../../../src/base/shell-word.js'
import type { Guest } from './guest.js'

export function mebibytes(count: number): string {
  return String(count * 2 ** 20)
}

/** Returns the directories of the pod's first container and of the pod. */
export async function cgroupsOf(guest: Guest, { metadata, status }: Pod): Promise<{ container: string; pod: string }> {
  const id = status?.containerStatuses?.[0]?.containerID?.replace('containerd://', '')
  const container = (await guest.shell(sh`find /sys/fs/cgroup -ignore_readdir_race -type d -name ${`*${id}*`} -print -quit`)).trim()
  const pod = dirname(container)
  assert.match(pod.replaceAll('_', '-'), new RegExp(`pod${metadata.uid}(\\.slice)?$`))
  return { container, pod }
}

/** Checks the contents of files that have one line. */
export async function assertFiles(guest: Guest, directory: string, expected: Readonly<Record<string, string>>): Promise<void> {
  const names = Object.keys(expected)
  const lines = (await guest.shell(sh`cd ${directory}; cat ${names}`)).split('\n')
  assert.deepEqual({ directory, ...Object.fromEntries(names.map((name, at) => [name, lines[at]])) }, { directory, ...expected })
}

/** Returns the /proc directory of a process in the cgroup. */
export async function processIn(guest: Guest, cgroup: string): Promise<string> {
  return `/proc/${(await guest.read(`${cgroup}/cgroup.procs`)).split('\n')[0]}`
}
