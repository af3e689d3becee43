/** Checks that the kernel has inotify instances for a lab's new hosts. They share root's with each other and with every other container. */
import type { Clock } from '../../base/clock.js'
import { counted } from '../../base/counted.js'
import { QuorateError } from '../../base/errors.js'
import { warning, warningLine } from '../../base/warning.js'
import type { Progress } from '../config/options.js'
import { Engine, type EngineKind } from '../engine/engine.js'
import type { EngineInfo } from '../engine/info.js'
import { inotifySysctl, measureInotify, type ProbeRunner } from './inotify-probe.js'
import { run } from './namespaces/run.js'
import { labMachine } from './upstream-needs.js'

/**
 * The use of an idle host, and its system pods. Measured on cgroup v1: systemd has five, and D-Bus, containerd, the kubelet, the pod
 * network and the API server have one each. The figures for upstream are estimates, since its components open one for each watcher.
 */
const usage = {
  'control-plane': { quorate: 10, upstream: 26, pods: 7 },
  worker: { quorate: 9, upstream: 15, pods: 3 },
  etcd: { quorate: 7, upstream: 7, pods: 0 },
}
/** On cgroup v2, containerd's shim watches each sandbox and container for OOM kills. It only logs a failure to do so. */
const perPod = 2
const sparePods = 20
/** With fewer, systemd leaves none for containerd, which then serves no CRI. Only this bound rejects a lab. */
const perHostMin = 5

export interface NewHosts {
  readonly hosts: readonly { readonly role: keyof typeof usage }[]
  readonly settings?: { readonly upstream?: unknown } | undefined
  /** Absent if the hosts are namespaces of this machine. */
  readonly containers?: { readonly engine: EngineKind; readonly image: string } | undefined
}

export interface Kernel {
  /** The name of its machine in messages. */
  readonly name: string
  readonly cgroupV2: boolean
  readonly run: ProbeRunner
}

/** Throws QuorateError RuntimeMissing if the hosts cannot start, and warns if they may exhaust the instances. */
export async function checkInotify(
  clock: Clock,
  lab: NewHosts,
  { progress, engineInfo }: { readonly progress: Progress; readonly engineInfo?: EngineInfo | undefined },
): Promise<void> {
  const { containers } = lab
  const { name, cgroupV2 } = await labMachine(clock, containers?.engine, engineInfo)
  const runProbe: ProbeRunner = containers
    ? (argv) => new Engine(containers.engine, clock).run(['run', '--rm', '--network=none', '--user=0', containers.image, ...argv])
    : (argv) => run(argv, clock)
  const shortage = await reviewInotify(lab, { name, cgroupV2, run: runProbe })
  if (shortage) progress.done(warningLine(warning(shortage, { sameAs: 'kind' })))
}

/** Returns the warning of `checkInotify`, or throws its error. */
export async function reviewInotify(lab: NewHosts, kernel: Kernel): Promise<string | undefined> {
  const needed = idleUse(lab, kernel)
  const wanted = needed + (kernel.cgroupV2 ? sparePods * perPod : 0)
  const supply = await measureInotify(kernel.run, wanted)
  if (!supply) return `cannot read ${inotifySysctl} on ${kernel.name}. The new hosts need about ${needed} inotify instances.`
  const { limit, free = limit } = supply
  if (free >= wanted) return undefined
  const amount = `${supply.free === undefined ? 'at most ' : ''}${counted(free, 'free inotify instance')}`
  const perMorePod = kernel.cgroupV2 ? `, and ${perPod} more for each pod` : ''
  const problem = `${kernel.name} has ${amount} (${inotifySysctl} is ${limit}), and the new hosts need about ${needed}${perMorePod}`
  const where = lab.containers ? ' on that machine, which may be a VM,' : ''
  const remedy = `Raise the limit${where} with \`sudo ${raiseLimitCommand(limit, wanted)}\`. To keep it after a reboot, set it in /etc/sysctl.d.`
  if (free < lab.hosts.length * perHostMin) throw new QuorateError('RuntimeMissing', problem, { remedy })
  return `${problem}. Programs may fail with "too many open files". ${remedy}`
}

function idleUse({ hosts, settings }: NewHosts, { cgroupV2 }: Kernel): number {
  const distribution = settings?.upstream ? 'upstream' : 'quorate'
  // On cgroup v2, systemd also watches its cgroups.
  const uses = hosts.map(({ role }) => usage[role][distribution] + (cgroupV2 ? 1 + usage[role].pods * perPod : 0))
  return uses.reduce((sum, use) => sum + use, 0)
}

/** Returns the command that adds at least `more` instances until the next reboot. */
function raiseLimitCommand(limit: number, more: number): string {
  const step = 1024
  return `sysctl -w ${inotifySysctl}=${Math.ceil(Math.max(limit + more, limit * 2) / step) * step}`
}
