/** Drills in which a node cannot connect new pods. */
import { sh } from '../../../base/shell-word.js'
import { cniConfDirectory } from '../../../manifests/host-paths.js'
import type { DrillContext, Drill } from '../../drill.js'
import { editFile, writeFile } from '../host-files.js'
import { networkFault, onHosts } from './network-fault.js'

const strayFile = `${cniConfDirectory}/05-trial.conflist`
const leases = '/run/quorate-network/leases/quorate'

/** containerd ignores a file that is only moved into its directory, and reloads the directory after a write. */
export async function addCniFile(context: DrillContext, node: string, path: string, text: string): Promise<void> {
  await writeFile(context, node, path, text)
  await context.cluster.node(node).shell(sh`echo >> ${path}`)
}

export const couriers: Drill = {
  ...onHosts,
  id: 'couriers',
  level: 2,
  title: 'The courier app does not start on one node',
  complaint:
    'New pods of the courier app stay in ContainerCreating on worker-1. Last week the platform team evaluated a product on that node, and says that it removed everything afterward.',
  hints: [
    'Start a pod on worker-1, and read its events.',
    'The error names a network plugin that this cluster does not use. Find out where containerd gets that name.',
    'containerd loads only the file in /etc/cni/net.d that sorts first.',
  ],
  solution: {
    fault: `The leftover file ${strayFile} sorts before the cluster's CNI configuration, and names a plugin that is not installed.`,
    find: ['quorate ssh worker-1 -- journalctl -u containerd -n 20', 'quorate ssh worker-1 -- ls /etc/cni/net.d'],
    mend: [sh`quorate ssh worker-1 -- rm ${strayFile}`, 'kubectl rollout restart daemonset quorate-network -n kube-system'],
  },
  ...networkFault({
    apply: (context, node) =>
      addCniFile(context, node, strayFile, JSON.stringify({ cniVersion: '1.0.0', name: 'trial', plugins: [{ type: 'meshnet' }] })),
    restarts: 'quorate-network',
  }),
}

export const engraving: Drill = {
  ...onHosts,
  id: 'engraving',
  level: 2,
  title: 'The engraving stations cannot get more pods',
  complaint:
    'The engraving stations need more pods for the evening rush, but none starts on worker-1. The pods that already run there are fine. The configuration of that node was recently aligned with a template.',
  hints: [
    'Start a pod on worker-1, and read its events.',
    'The error names the directory in which containerd looks for plugins. Check what it contains.',
    'Compare bin_dir in /etc/containerd/config.toml with another node.',
  ],
  solution: {
    fault: 'bin_dir in /etc/containerd/config.toml names a directory that does not contain the CNI plugins.',
    find: [
      'quorate ssh worker-1 -- grep bin_dir /etc/containerd/config.toml',
      'quorate ssh cp-1 -- grep bin_dir /etc/containerd/config.toml',
    ],
    mend: [
      'On worker-1, set bin_dir in /etc/containerd/config.toml to the value on cp-1.',
      'quorate ssh worker-1 -- systemctl restart containerd',
    ],
  },
  ...networkFault({
    async apply(context, node) {
      await editFile(context, node, '/etc/containerd/config.toml', (text) =>
        text.replace(/(bin_dirs? = \[?)"[^"]*"/, '$1"/usr/local/cni/bin"'),
      )
      await context.cluster.node(node).shell('systemctl restart containerd')
    },
    undoScript: 'systemctl restart containerd',
  }),
}

export const lockers: Drill = {
  ...onHosts,
  id: 'lockers',
  level: 3,
  title: 'The parcel lockers have no room for pods',
  complaint:
    'The service for parcel lockers cannot start pods on worker-1, although the node is Ready and almost empty. Its container runtime crashed many times last night.',
  hints: [
    'Start a pod on worker-1, and read its events.',
    'Compare the number of pods on the node with the size of its pod CIDR.',
    'The host-local plugin keeps one file for each address. The CNI configuration names the directory as dataDir.',
  ],
  solution: {
    fault: `${leases} has a lease for every address of the node, and most of them belong to pods that no longer exist.`,
    find: ['quorate ssh worker-1 -- cat /etc/cni/net.d/10-quorate.conflist', sh`quorate ssh worker-1 -- ls ${leases}`],
    mend: [sh`quorate ssh worker-1 -- ${`cd ${leases} && grep -LF "$(crictl pods -q)" [0-9]* | xargs rm`}`],
  },
  ...networkFault({
    apply: ({ cluster }, node) =>
      cluster
        .node(node)
        .shell(
          sh`cd ${leases}; net=$(ls | grep -m 1 '^[0-9]' | cut -d . -f 1-3); for n in $(seq 2 254); do [ -e $net.$n ] || printf 'dead%060d\\r\\neth0' $n > $net.$n; done`,
        ),
    undoScript: sh`grep -rl ^dead0000 ${leases} | xargs -r rm`,
  }),
}
