/** Drills in which a worker's kubelet has no container runtime. */
import { sh } from '../../../base/shell-word.js'
import type { Drill } from '../../drill.js'
import { editFile } from '../host-files.js'
import { findNode, workerDrill } from './worker-drill.js'
import { containerdConfig, restart, workerFault } from './worker-fault.js'

export const forklift: Drill = {
  ...workerDrill,
  id: 'forklift',
  level: 1,
  title: 'The forklift planner does not start on its node',
  complaint:
    'The pods that were already on worker-1 still respond, but no new pod starts there, and the forklift planner is due for a release. The repair must survive a reboot.',
  hints: [findNode, 'The kubelet does not start containers itself. Ask the runtime: crictl ps'],
  solution: {
    fault: 'containerd on worker-1 was stopped and disabled. Running containers outlive it.',
    find: ['kubectl describe node worker-1', 'quorate ssh worker-1 -- systemctl status containerd'],
    mend: ['quorate ssh worker-1 -- systemctl enable --now containerd'],
  },
  ...workerFault({ damage: async () => 'systemctl disable --now containerd' }),
}

export const pallets: Drill = {
  ...workerDrill,
  id: 'pallets',
  level: 3,
  title: 'Pallet planning lost a node to a package update',
  complaint:
    'Last night a package update on worker-1 replaced some configuration files. systemd reports that the container runtime is active, but the node runs no new pods for pallet planning.',
  hints: [
    findNode,
    'crictl ps fails although containerd runs. List its plugins: ctr plugins ls',
    `The kubelet talks to containerd through the CRI plugin. Read ${containerdConfig}.`,
  ],
  solution: {
    fault: `disabled_plugins in ${containerdConfig} lists the CRI plugin.`,
    find: ['quorate ssh worker-1 -- crictl ps', sh`quorate ssh worker-1 -- grep disabled_plugins ${containerdConfig}`],
    mend: [
      sh`quorate ssh worker-1 -- sed -i /^disabled_plugins/d ${containerdConfig}`,
      'quorate ssh worker-1 -- systemctl restart containerd kubelet',
    ],
  },
  ...workerFault({
    async damage(context, node) {
      await editFile(context, node, containerdConfig, (text) => text.replace('disabled_plugins = [', '$&"io.containerd.grpc.v1.cri", '))
      return restart('containerd')
    },
  }),
}
