/** Drills in which a worker's kubelet does not run. */
import { sh } from '../../../base/shell-word.js'
import type { Drill } from '../../drill.js'
import { editFile, saveFile, writeFile } from '../host-files.js'
import { findNode, workerDrill } from './worker-drill.js'
import { kubeletConfig, kubeletDropIns, kubeletFlags, restart, workerFault } from './worker-fault.js'

const readJournal = 'quorate ssh worker-1 -- journalctl -u kubelet -n 20'
const restartKubelet = 'quorate ssh worker-1 -- systemctl restart kubelet'
const journalHint = 'The kubelet exits right after each start. Read its last error: journalctl -u kubelet -n 20'

export const dispatch: Drill = {
  ...workerDrill,
  id: 'dispatch',
  level: 1,
  title: 'Dispatch has lost a node since the maintenance',
  complaint:
    'The maintenance on worker-1 is over, but the node does not take any of our dispatch jobs. Bring it back, and make sure that it also comes back after the next reboot.',
  hints: [findNode, 'Check the service that reports the status of a node: systemctl status kubelet'],
  solution: {
    fault: 'The kubelet on worker-1 was stopped and disabled.',
    find: ['kubectl get nodes', 'quorate ssh worker-1 -- systemctl status kubelet'],
    mend: ['quorate ssh worker-1 -- systemctl enable --now kubelet'],
  },
  ...workerFault({ damage: async () => 'systemctl disable --now kubelet' }),
}

export const parcels: Drill = {
  ...workerDrill,
  id: 'parcels',
  level: 2,
  title: 'Parcel tracking is short of a node',
  complaint:
    'We tidied up the installed software on worker-1 this morning. Since then the node has gone silent, and parcel tracking runs on too few nodes. Restarting things has not helped.',
  hints: [findNode, 'systemctl status kubelet shows the exit status 203/EXEC. See what systemd tries to run: systemctl cat kubelet'],
  solution: {
    fault: 'A drop-in of kubelet.service overrides ExecStart with the path of a binary that does not exist.',
    find: ['quorate ssh worker-1 -- systemctl status kubelet', 'quorate ssh worker-1 -- systemctl cat kubelet'],
    mend: [
      sh`quorate ssh worker-1 -- rm ${kubeletDropIns}/20-paths.conf`,
      'quorate ssh worker-1 -- systemctl daemon-reload',
      restartKubelet,
    ],
  },
  ...workerFault({
    async damage(context, node) {
      const line = await context.cluster.node(node).shell('systemctl cat kubelet | grep ^ExecStart= | tail -n 1')
      await saveFile(context, node, kubeletDropIns)
      await context.cluster.node(node).shell(sh`mkdir -p ${kubeletDropIns}`)
      await writeFile(context, node, `${kubeletDropIns}/20-paths.conf`, `[Service]\nExecStart=\n${line.replace(/=\S*\//, '=/opt/bin/')}\n`)
      return restart('kubelet')
    },
  }),
}

export const barcodes: Drill = {
  ...workerDrill,
  id: 'barcodes',
  level: 2,
  title: 'The barcode service cannot scale out',
  complaint:
    'A colleague followed an old tuning guide on worker-1 and left for a vacation. The node no longer reports, and the barcode service has nowhere to scale to.',
  hints: [findNode, journalHint, 'The flags come from the unit and from its environment files: systemctl cat kubelet'],
  solution: {
    fault: `${kubeletFlags} passes --network-plugin, a flag that the kubelet no longer has.`,
    find: [readJournal, 'quorate ssh worker-1 -- systemctl cat kubelet'],
    mend: [sh`quorate ssh worker-1 -- sed -i s/--network-plugin=cni// ${kubeletFlags}`, restartKubelet],
  },
  ...workerFault({
    async damage(context, node) {
      await editFile(context, node, kubeletFlags, (text) => text.replace('="', '="--network-plugin=cni '))
      return restart('kubelet')
    },
  }),
}

export const packing: Drill = {
  ...workerDrill,
  id: 'packing',
  level: 2,
  title: 'The packing stations lost a node after a security review',
  complaint:
    'worker-1 dropped out while the findings of a security review were being applied. The packing stations need it back. kubectl logs must work for its pods, and anonymous clients must stay locked out.',
  hints: [findNode, journalHint, `Compare the paths in ${kubeletConfig} with the files in /etc/kubernetes/pki.`],
  solution: {
    fault: `authentication.x509.clientCAFile in ${kubeletConfig} names a file that does not exist.`,
    find: [readJournal, 'quorate ssh worker-1 -- ls /etc/kubernetes/pki'],
    mend: [sh`quorate ssh worker-1 -- sed -i s/cluster-ca.crt/ca.crt/ ${kubeletConfig}`, restartKubelet],
  },
  ...workerFault({
    async damage(context, node) {
      await editFile(context, node, kubeletConfig, (text) => text.replace('/pki/ca.crt', '/pki/cluster-ca.crt'))
      return restart('kubelet')
    },
  }),
}

export const scales: Drill = {
  ...workerDrill,
  id: 'scales',
  level: 1,
  title: 'The parcel scales wait for a node',
  complaint:
    'We wanted worker-1 to take more pods, so that the parcel scales could move there. It was a change of one line, and now the node takes no pods at all.',
  hints: [findNode, journalHint],
  solution: {
    fault: `The new line for maxPods in ${kubeletConfig} is indented, so the file is not valid YAML.`,
    find: [readJournal, sh`quorate ssh worker-1 -- cat -n ${kubeletConfig}`],
    mend: [sh`quorate ssh worker-1 -- sed -i s/^..maxPods/maxPods/ ${kubeletConfig}`, restartKubelet],
  },
  ...workerFault({
    async damage(context, node) {
      await editFile(context, node, kubeletConfig, (text) => text.replace(/^kind: .*$/m, '$&\n  maxPods: 150'))
      return restart('kubelet')
    },
  }),
}
