/** What runs the etcd member of this machine: its kubelet, or a service of its own where only etcd runs. */
import { kubeletService, machineService } from '../service/choose.js'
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

export function memberService({ runsAs }: OwnMember, files: NodeFiles, launcher: Launcher): MachineService {
  return runsAs === 'pod' ? kubeletService(files, launcher) : machineService(etcdSpec, files, launcher)
}
