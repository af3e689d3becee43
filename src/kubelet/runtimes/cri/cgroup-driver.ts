/**
 * Chooses the cgroup driver (KEP-4033). The kubelet and the runtime must use the same one. Otherwise containers run outside their pod's
 * cgroup, and pod limits and eviction have no effect.
 */
import type { Logger } from '../../../base/logger.js'
import { isRecord } from '../../../base/record.js'
import { warning } from '../../../base/warning.js'
import type { CgroupDriver } from '../../cgroups/names.js'
import type { CriClient } from './api/client.js'

export interface ReportedDriver {
  readonly driver: CgroupDriver
  /** The CRI call that reported the driver. */
  readonly source: 'RuntimeConfig' | 'Status'
}

/** Returns undefined if the runtime does not report its driver. Throws if a call fails, because a guess could be wrong. */
export async function reportedDriver(cri: Pick<CriClient, 'cgroupDriver' | 'verboseConfig'>): Promise<ReportedDriver | undefined> {
  const driver = await cri.cgroupDriver()
  if (driver) return { driver, source: 'RuntimeConfig' }
  const configured = containerdDriver(await cri.verboseConfig())
  return configured && { driver: configured, source: 'Status' }
}

/** Returns the runtime's driver, or the configured one if the runtime reports none, and logs the choice. */
export function chooseDriver(reported: ReportedDriver | undefined, configured: CgroupDriver, logger: Logger): CgroupDriver {
  if (!reported) {
    logger.info('Using the cgroup driver of the kubelet configuration, because the container runtime does not report one', {
      cgroupDriver: configured,
    })
    return configured
  }
  const { driver, source } = reported
  const message = 'Using the cgroup driver of the container runtime'
  if (driver === configured) logger.info(message, { cgroupDriver: driver, source })
  else
    logger.warn(warning(`${message}, which differs from the kubelet configuration`, { sameAs: 'Kubernetes' }), {
      cgroupDriver: driver,
      source,
      configured,
    })
  return driver
}

/** Reads the driver of the default runtime from the configuration of containerd 1.6 or 1.7. Only the runc shims have this setting. */
function containerdDriver(config: unknown): CgroupDriver | undefined {
  const containerd = field(config, 'containerd')
  const runtime = field(field(containerd, 'runtimes'), String(field(containerd, 'defaultRuntimeName')))
  const type = field(runtime, 'runtimeType')
  if (type === 'io.containerd.runtime.v1.linux') return field(config, 'systemdCgroup') === true ? 'systemd' : 'cgroupfs'
  if (type !== 'io.containerd.runc.v1' && type !== 'io.containerd.runc.v2') return undefined
  // The options are reported as the user spelled them, and containerd's TOML decoder accepts each of these spellings.
  const spellings = ['SystemdCgroup', 'systemdCgroup', 'systemdcgroup', 'SYSTEMDCGROUP']
  return spellings.some((name) => field(field(runtime, 'options'), name) === true) ? 'systemd' : 'cgroupfs'
}

function field(value: unknown, name: string): unknown {
  return isRecord(value) ? value[name] : undefined
}
