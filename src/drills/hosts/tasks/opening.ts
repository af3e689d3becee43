import { QuorateError } from '../../../base/errors.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { addOnDirectory } from '../../../manifests/host-paths.js'
import type { DrillContext, Drill } from '../../drill.js'
import { lookUpGlobal } from '../../lookup.js'
import { firstControlPlane, firstWorker } from '../../node-names.js'
import { onNode } from '../on-node.js'
import { needsWorker } from '../pki/restarts.js'
import { ignoredChecks, resetHost } from './installer.js'
import { hostTask, joinSymptoms, joinWorker } from './nodes.js'

const podPrefix = '10.244.'
const podNetwork = `${podPrefix}0.0/16`
const wereEmpty = 'wereEmpty'
/** The files that a reset has set aside are safe from the next one. */
const listClusterFiles = 'find /etc/kubernetes /var/lib/etcd -name "before-reset-*" -prune -o -type f -print 2>/dev/null || true'

const hostsOf = ({ cluster }: DrillContext): readonly string[] => [...cluster.workers, ...cluster.controlPlanes]

export const opening: Drill = {
  ...hostTask,
  id: 'opening',
  level: 2,
  title: 'Build a cluster on empty hosts',
  complaint: `The shop opens in a second country, and its hosts have arrived. Create a cluster with its control plane on cp-1, and join worker-1 to it. Both nodes must be Ready, and pods must get addresses from ${podNetwork}. The hosts have only the images of kubeadm's own version, and the manifest of a pod network is in ${addOnDirectory}. Keep the API server's port at 6443. Other hosts can stay empty.`,
  hints: [
    'Open a shell with `quorate ssh cp-1`, and read the help: kubeadm init --help',
    'The output of `kubeadm init` ends with a join command. Run it on worker-1.',
    'The nodes stay NotReady until a pod network runs on them.',
    'To start again on a host, run: kubeadm reset --force',
  ],
  solution: {
    fault:
      "`kubeadm init` creates the control plane and a bootstrap token. `kubeadm join` uses a token to get a certificate for the kubelet. Upstream's kubeadm installs no pod network, so apply one.",
    find: [],
    mend: [
      onNode(
        'cp-1',
        sh`kubeadm init --kubernetes-version $(kubeadm version -o short) --pod-network-cidr ${podNetwork} --ignore-preflight-errors ${ignoredChecks}`,
      ),
      sh`quorate ssh cp-1 -- kubectl apply -f ${addOnDirectory}/pod-network.yaml`,
      joinWorker,
    ],
  },
  isClusterWide: true,
  needsEmptyHosts: true,
  unfit: needsWorker,
  async inject(context) {
    // A cluster whose API is down looks like no cluster from the outside, and `undo` would destroy it.
    for (const host of hostsOf(context))
      if (/\.(conf|key|yaml|wal)$/m.test(await context.cluster.node(host).shell(listClusterFiles)))
        throw new QuorateError('DrillUnfit', `the drill needs empty hosts, but ${host} has the files of a cluster`, {
          remedy: 'If you no longer need that cluster, run `kubeadm reset` on each host. Otherwise, create another lab with --no-init.',
        })
    context.notes.set(wereEmpty, 'true')
  },
  faults: async (context) =>
    (await Promise.all([firstControlPlane(context), firstWorker(context)].map((node) => symptomsOf(context, node)))).flat(),
  async undo(context) {
    if (!context.notes.get(wereEmpty)) return
    for (const host of hostsOf(context)) {
      await context.cluster.start(host)
      await resetHost(context, host)
    }
  },
}

async function symptomsOf(context: DrillContext, node: string): Promise<readonly string[]> {
  const symptoms = await joinSymptoms(context, node)
  if (symptoms.length > 0) return symptoms
  const range = (await lookUpGlobal(context, resources.nodes, node))?.spec?.podCIDR
  return range?.startsWith(podPrefix) ? [] : [`the pods on ${node} do not get addresses from ${podNetwork}`]
}
