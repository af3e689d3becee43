/** Decides which releases of upstream Kubernetes can run on the hosts of a lab, which share one kernel. */
import { existsSync } from 'node:fs'
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import type { DriverKind } from '../config/options.js'
import { Engine, isEngine } from '../engine/engine.js'
import { type EngineInfo, engineInfo, engineNames } from '../engine/info.js'
import type { BinaryTarget } from '../upstream/target.js'
import { minorOf } from '../upstream/version.js'

/** From the next release on, the kubelet's `failCgroupV1` defaults to true. */
const lastMinorForCgroupV1 = 34

/** The machine whose kernel the hosts share. */
export interface LabMachine {
  /** Its name in messages. */
  readonly name: string
  readonly cgroupV2: boolean
  /** Undefined for this machine. */
  readonly target?: BinaryTarget
  readonly engineInfo?: EngineInfo
}

/** Returns the machine on which a driver runs hosts. Throws QuorateError if the driver's engine is unusable. */
export async function labMachine(clock: Clock, driver: DriverKind | undefined, known?: EngineInfo): Promise<LabMachine> {
  if (!isEngine(driver)) return { name: 'this machine', cgroupV2: existsSync('/sys/fs/cgroup/cgroup.controllers') }
  const info = known ?? (await engineInfo(new Engine(driver, clock)))
  const { cgroupV2, architecture } = info
  return { name: `the machine that runs ${engineNames[driver]}`, cgroupV2, target: { os: 'linux', architecture }, engineInfo: info }
}

/** Returns the newest minor version that a lab can run, such as "1.34", or undefined if the machine sets no limit. */
export function newestLabMinor({ cgroupV2 }: LabMachine): string | undefined {
  return cgroupV2 ? undefined : `1.${lastMinorForCgroupV1}`
}

/** Throws QuorateError if a lab cannot run a version, such as v1.34.3. */
export function checkLabRelease(version: string, { name, cgroupV2 }: LabMachine): void {
  if (minorOf(version) > lastMinorForCgroupV1 && !cgroupV2)
    throw new QuorateError('RuntimeMissing', `a lab cannot run Kubernetes ${version}: its kubelet needs cgroup v2, and ${name} has v1`, {
      remedy: `Specify --kubernetes-version 1.${lastMinorForCgroupV1}, or boot ${name} with systemd.unified_cgroup_hierarchy=1.`,
    })
}
