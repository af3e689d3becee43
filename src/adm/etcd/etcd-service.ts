/** Finds the service that runs the local etcd member: the kubelet, or a separate service on a dedicated etcd host. */
import type { Clock } from '../../base/clock.js'
import { kubeletService, machineService } from '../service/choose.js'
import { withComponents } from '../service/components.js'
import type { Launcher, MachineService, ServiceSpec } from '../service/machine-service.js'
import type { NodeFiles } from '../machine/node-files.js'
import { memberServicePath, type OwnMember } from './own-member.js'

export const etcdSpec: ServiceSpec = {
  name: 'etcd',
  description: 'etcd: the key-value store for Kubernetes',
  component: 'etcd-host',
  args: [],
  flags: { path: memberServicePath, variable: 'ETCD_ARGS' },
}

export function memberService({ runsAs }: OwnMember, files: NodeFiles, launcher: Launcher, clock: Clock): MachineService {
  return runsAs === 'pod' ? withComponents(kubeletService(files, launcher), files, clock) : machineService(etcdSpec, files, launcher)
}
