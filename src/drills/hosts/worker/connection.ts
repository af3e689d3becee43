/** Drills in which a worker's kubelet runs, but cannot reach the API server. */
import type { Drill } from '../../drill.js'
import { editFile } from '../host-files.js'
import { findNode, workerDrill } from './worker-drill.js'
import { kubeletKubeconfig, restart, workerFault } from './worker-fault.js'

export const courier: Drill = {
  ...workerDrill,
  id: 'courier',
  level: 2,
  title: 'Courier bookings run on one node fewer',
  complaint:
    'Monitoring says that every service on worker-1 is active, but the cluster gets no more reports from the node. Courier bookings are slow without it.',
  hints: [
    findNode,
    'The kubelet runs. See which address it connects to: journalctl -u kubelet -n 20',
    'Compare that address with the one in the ConfigMap kube-public/cluster-info.',
  ],
  solution: {
    fault: `The server in ${kubeletKubeconfig} has port 6433 instead of 6443.`,
    find: ['quorate ssh worker-1 -- journalctl -u kubelet -n 20', `quorate ssh worker-1 -- grep server: ${kubeletKubeconfig}`],
    mend: [`quorate ssh worker-1 -- sed -i s/:6433/:6443/ ${kubeletKubeconfig}`, 'quorate ssh worker-1 -- systemctl restart kubelet'],
  },
  ...workerFault({
    async damage(context, node) {
      await editFile(context, node, kubeletKubeconfig, (text) => text.replace(':6443', ':6433'))
      return restart('kubelet')
    },
  }),
}

export const customs: Drill = {
  ...workerDrill,
  id: 'customs',
  level: 3,
  title: 'Customs declarations pile up',
  complaint:
    'worker-1 went silent after a hardening script ran on it. It answers pings, its services are active, and its Kubernetes files are unchanged. Customs declarations are piling up.',
  hints: [
    findNode,
    `From the node, connect to the server in ${kubeletKubeconfig} with curl -k.`,
    'The connection times out, but only from this node. List its packet filter: nft list tables',
  ],
  solution: {
    fault: 'A rule in the nftables table "hardening" on worker-1 drops outgoing connections to port 6443.',
    find: ['quorate ssh worker-1 -- journalctl -u kubelet -n 20', 'quorate ssh worker-1 -- nft list table inet hardening'],
    mend: ['quorate ssh worker-1 -- nft delete table inet hardening'],
  },
  ...workerFault({
    damage: async () => `nft add table inet hardening
nft 'add chain inet hardening output { type filter hook output priority 0; }'
nft add rule inet hardening output tcp dport 6443 drop
${restart('kubelet')}`,
    cleanUp: 'nft delete table inet hardening',
  }),
}
