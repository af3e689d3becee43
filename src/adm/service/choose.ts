import type { NodeFiles } from '../machine/node-files.js'
import { type KubeletService, kubeletSpec } from './kubelet-service.js'
import type { Launcher, MachineService, ServiceSpec } from './machine-service.js'
import { supervisedService } from './supervised.js'
import { systemdService } from './systemd.js'

/** Returns whether systemd manages this host, by systemd's own test (sd_booted). */
export function hasSystemd(files: NodeFiles): boolean {
  return files.kind('/run/systemd/system') === 'directory'
}

/** Returns a systemd service if the host has systemd, and otherwise a supervised process. */
export function machineService(spec: ServiceSpec, files: NodeFiles, launcher: Launcher): MachineService {
  const make = hasSystemd(files) ? systemdService : supervisedService
  return make(spec, files, launcher)
}

export function kubeletService(files: NodeFiles, launcher: Launcher): KubeletService {
  return machineService(kubeletSpec, files, launcher)
}
