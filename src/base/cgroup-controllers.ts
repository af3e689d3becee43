/** Finds the cgroup controllers that pods need and that the kernel has not enabled. */

/** Raspberry Pi OS disables the memory controller by default. */
export const memoryControllerRemedy =
  'Add cgroup_enable=memory to the kernel command line, and reboot. On a Raspberry Pi, append it to the line in /boot/firmware/cmdline.txt.'

/** Returns the required controllers that the root cgroup lacks (cgroup v2) or that the kernel has not enabled (cgroup v1). */
export function missingControllers(files: { read(path: string): string | undefined }): string[] {
  const v2 = files.read('/sys/fs/cgroup/cgroup.controllers')
  const lines = (files.read('/proc/cgroups') ?? '').split('\n').map((line) => line.split('\t'))
  const there = v2?.trim() ? v2.trim().split(' ') : lines.filter(([, , , enabled]) => enabled === '1').map(([name = '']) => name)
  // If the kernel lists no controllers, the check is left to the kubelet.
  return there.length === 0 ? [] : ['cpu', 'cpuset', 'memory', 'pids'].filter((name) => !there.includes(name))
}
