/** Records the kernel's cgroup files, for use as fixtures of unit tests. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { Api } from '../api.js'
import { cgroupsOf } from '../cgroups.js'
import type { Guest } from '../guest.js'

export async function recordCgroups(controlPlane: Guest, worker: Guest): Promise<void> {
  const api = await Api.connect(controlPlane)
  await Promise.all([record(api, controlPlane, 'client'), record(api, worker, 'web')])
}

async function record(api: Api, guest: Guest, name: string): Promise<void> {
  const object = await api.pod(name)
  const { container, pod } = await cgroupsOf(guest, object)
  const groups = ['/sys/fs/cgroup', '/sys/fs/cgroup/system.slice', dirname(pod), pod, container]
  const lines = await guest.shell(`
    find ${groups.join(' ')} -maxdepth 1 -type f -perm -u+r ! -name '*numa_stat' ! -name cgroup.procs ! -name cgroup.threads |
      sort | xargs grep -H '' /proc/{meminfo,swaps,loadavg}`)
  const files: Record<string, string> = {}
  for (const [, path = '', line] of lines.matchAll(/^([^:]+):(.*\n)/gm)) files[path] = (files[path] ?? '') + line
  assert(files[`${container}/memory.stat`], `cannot read the files in ${container}`)
  const recording = { uid: object.metadata.uid, containerId: object.status?.containerStatuses?.[0]?.containerID, files }
  writeFileSync(guest.file('cgroups.json'), `${JSON.stringify(recording, undefined, 2)}\n`)
}
