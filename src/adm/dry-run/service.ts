import type { KubeletService } from '../service/kubelet-service.js'

export function dryService(real: KubeletService, print: (line: string) => void): KubeletService {
  const would = (what: string) => async () => print(`[dryrun] Would ${what} the kubelet`)
  return {
    logs: real.logs,
    start: would('start'),
    stop: would('stop'),
    remove: would('stop and remove'),
    isActive: () => real.isActive(),
    launched: () => real.launched(),
  }
}
