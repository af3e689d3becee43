import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import { isReady } from '../../../api/conditions.js'
import { ignoreNotFound } from '../../../api/status.js'
import type { DaemonSet } from '../../../api/types/apps-v1.js'
import { QuorateError } from '../../../base/errors.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { cniConfDirectory } from '../../../manifests/host-paths.js'
import { conflistName } from '../../../network/cni/conflist.js'
import { networkName } from '../../../network/manifests.js'
import type { DrillContext, Drill } from '../../drill.js'
import { until } from '../../checks.js'
import { firstControlPlane } from '../../node-names.js'
import { succeeds } from '../control-plane/components.js'
import { restoreFiles, saveFile, writeFile } from '../host-files.js'
import { onNode } from '../on-node.js'
import { needsWorker } from '../pki/restarts.js'
import { nodesOf } from '../tasks/nodes.js'
import { containerdConfig } from '../worker/worker-fault.js'
import { onHosts } from './network-fault.js'
import { deleteObject, replacePods, restoreObjects, reviveAddon } from './system-objects.js'
import { startServers, trafficSymptoms } from './traffic.js'

const manifest = '/root/pod-network.yaml'
const otherDirectory = '/var/lib/cni-net.d'
const hadNetwork = 'hadNetwork'

export const cabling: Drill = {
  ...onHosts,
  id: 'cabling',
  isTask: true,
  level: 2,
  title: 'Install a pod network',
  complaint: `The cluster has no pod network, so its nodes are NotReady and CoreDNS is Pending. Install the CNI plugin whose manifest is ${manifest} on cp-1. That manifest comes from a cluster of another distribution, so you may have to adapt it. All nodes must be Ready, and new pods must reach each other across nodes.`,
  hints: [
    'The Ready condition of a node names what is missing: kubectl describe node worker-1',
    'The DaemonSet of a pod network writes a CNI configuration file on each node. The container runtime must find that file.',
    'Compare conf_dir in /etc/containerd/config.toml with the directories in the manifest.',
  ],
  solution: {
    fault: `A node is Ready only if its container runtime finds a CNI configuration. The manifest writes it to ${otherDirectory}, but containerd reads ${cniConfDirectory}.`,
    find: ['kubectl get nodes', onNode('cp-1', sh`grep -F net.d /etc/containerd/config.toml ${manifest}`)],
    mend: [
      onNode('cp-1', `sed -i "s|${otherDirectory}|${cniConfDirectory}|" ${manifest}`),
      sh`quorate ssh cp-1 -- kubectl apply -f ${manifest}`,
    ],
  },
  unfit: (cluster) => (cluster.state.settings?.noPodNetwork ? 'it needs the built-in pod network' : needsWorker(cluster)),
  async inject(context) {
    const { client, cluster, notes } = context
    const original = await ignoreNotFound(client.resource(resources.daemonSets).get('kube-system', networkName))
    if (!original)
      throw new QuorateError('DrillUnfit', 'the drill needs the built-in pod network, but the cluster does not run it', {
        remedy: 'Choose another drill, or create another lab.',
      })
    await startServers(context)
    await writeFile(context, firstControlPlane(context), manifest, foreignManifest(original))
    notes.set(hadNetwork, 'true')
    await deleteObject(context, 'daemonSets', networkName)
    await replacePods(context, networkName)
    for (const node of await nodesThatAre(context, 'Ready')) {
      // Pointing containerd to the other directory also works, so `undo` must revert that.
      for (const path of [otherDirectory, containerdConfig]) await saveFile(context, node, path)
      await cluster.node(node).shell(sh`rm -f ${cniConfDirectory}/${conflistName}`)
    }
    await until(context, 'report that it has no pod network', async () => (await nodesThatAre(context, 'Ready')).length === 0)
    await client.resource(resources.pods).deleteCollection({ namespace: 'kube-system', labelSelector: 'k8s-app=kube-dns' })
  },
  async faults(context) {
    const notReady = await nodesThatAre(context, 'NotReady')
    return notReady.length > 0 ? notReady.map((node) => `${node} is not Ready`) : trafficSymptoms(context)
  },
  async undo(context) {
    await restoreFiles(context)
    if (!context.notes.get(hadNetwork)) return
    for (const node of nodesOf(context)) await succeeds(context, node, 'systemctl restart containerd')
    await restoreObjects(context)
    await replacePods(context, networkName)
    for (const addon of [networkName, 'kube-dns'] as const) await reviveAddon(context, addon)
  },
}

/** Returns the manifest of the DaemonSet for a distribution that has its CNI configuration elsewhere. */
function foreignManifest({ apiVersion, kind, metadata: { name, namespace, labels }, spec }: DaemonSet): string {
  return writeYaml({ apiVersion, kind, metadata: { name, namespace, labels }, spec }).replaceAll(cniConfDirectory, otherDirectory)
}

async function nodesThatAre({ client }: DrillContext, state: 'Ready' | 'NotReady'): Promise<readonly string[]> {
  const { items } = await client.resource(resources.nodes).list()
  return items.filter((node) => isReady(node) === (state === 'Ready')).map(({ metadata }) => metadata.name ?? '')
}
