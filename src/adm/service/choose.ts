import { hostScaleFile, timeoutScaleText } from '../../base/node/timeout-scale-file.js'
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
  return withTimeoutScale(make(spec, files, launcher), files)
}

/** A service does not inherit the command's environment, so it reads the scale from a file. */
export function withTimeoutScale(service: MachineService, files: NodeFiles): MachineService {
  return {
    ...service,
    async start() {
      const text = timeoutScaleText()
      if (text) files.write(hostScaleFile.path, text, hostScaleFile.mode)
      await service.start()
    },
    async remove() {
      await service.remove()
      files.remove(hostScaleFile.path)
    },
  }
}

export function kubeletService(files: NodeFiles, launcher: Launcher): KubeletService {
  return machineService(kubeletSpec, files, launcher)
}
