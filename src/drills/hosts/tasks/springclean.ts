/** kubeadm cannot downgrade, so `undo` leaves every version as it is. Starting the task again continues an unfinished upgrade. */
import { QuorateError } from '../../../base/errors.js'
import { sh } from '../../../base/shell-word.js'
import { minorOf } from '../../../local/upstream/version.js'
import { aptSourceFile } from '../../../manifests/host-paths.js'
import type { DrillContext, Drill } from '../../drill.js'
import { until } from '../../checks.js'
import { firstControlPlane } from '../../node-names.js'
import { graded, type Requirement } from '../../task.js'
import { restartMs, succeeds, unhealthy } from '../control-plane/components.js'
import { restoreFiles, writeFile } from '../host-files.js'
import { onNode } from '../on-node.js'
import { hostTask, nodesOf } from './nodes.js'
import {
  createOrders,
  forEachNode,
  hasNewAddons,
  isUpgraded,
  kubeletVersionOf,
  rulesText,
  uncordon,
  upgradeOtherNodes,
  upgradeRules,
} from './upgrades.js'

const versionFile = '/root/next-version'
const target = 'target'
const loadCommand = '`quorate load --kubernetes-version VERSION`'

const onEachNode = (script: string): string => sh`quorate ssh "$node" -- ${script}`

function install(...packages: readonly string[]): string {
  const pinned = packages.map((name) => `${name}="$(cat ${versionFile})-*"`).join(' ')
  return [sh`apt-mark unhold ${packages}`, `apt-get install -y ${pinned}`, sh`apt-mark hold ${packages}`].join(' && ')
}

export const springclean: Drill = {
  ...hostTask,
  id: 'springclean',
  controlPlane: 'pods',
  level: 3,
  title: 'Upgrade the cluster with kubeadm and apt',
  complaint: `Support for our Kubernetes release ends soon. Upgrade the cluster to the version in ${versionFile}, which is on every node. That includes the control plane, kube-proxy, and each node's kubeadm, kubelet and kubectl. ${rulesText}`,
  hints: [
    `Each minor version has its own package repository. Change ${aptSourceFile}, then run \`apt-get update\` and \`apt-cache madison kubeadm\`.`,
    'Install the new kubeadm first. Run `kubeadm upgrade apply` with the version on cp-1, and `kubeadm upgrade node` on the other nodes.',
    'kubeadm does not upgrade the kubelet. Drain the node, install the package, restart the kubelet, and uncordon the node.',
  ],
  solution: {
    fault:
      'kubeadm upgrades the static pods, the add-ons and the configuration of the kubelets, and apt upgrades the binaries. A kubelet must not be newer than the API servers, so the kubelets go last.',
    find: ['kubectl get nodes', sh`quorate ssh cp-1 -- cat ${versionFile} ${aptSourceFile}`],
    mend: [
      forEachNode(onEachNode(sh`sed -i "s|/v[0-9.]*/deb|/v$(cut -d . -f 1,2 ${versionFile})/deb|" ${aptSourceFile} && apt-get update`)),
      forEachNode(onEachNode(install('kubeadm'))),
      onNode('cp-1', sh`kubeadm upgrade apply --yes v$(cat ${versionFile})`),
      ...upgradeOtherNodes,
      forEachNode(
        [
          'kubectl drain "$node" --ignore-daemonsets --delete-emptydir-data',
          onEachNode(`${install('kubelet', 'kubectl')} && systemctl daemon-reload && systemctl restart kubelet`),
          'kubectl uncordon "$node"',
        ].join(' && '),
      ),
    ],
  },
  upFlags: '--kubernetes-version 1.33',
  unfit: ({ loadedVersions }) => (loadedVersions ? undefined : `it needs an upstream lab with a newer release from ${loadCommand}`),
  async inject(context) {
    if (!(await succeeds(context, firstControlPlane(context), sh`test -f ${aptSourceFile}`)))
      throw new QuorateError('DrillUnfit', `the drill needs a package repository, but the hosts have no ${aptSourceFile}`, {
        remedy: 'Create a new lab. If your machine does not use apt, pass --driver docker or --driver podman.',
      })
    const running = await Promise.all(nodesOf(context).map((node) => kubeletVersionOf(context, node)))
    const version = nextVersion(
      running.flatMap((each) => each ?? []),
      context.cluster.loadedVersions ?? [],
    )
    if (!version)
      throw new QuorateError('DrillUnfit', 'the lab has no release to which kubeadm can upgrade its nodes', {
        remedy: `Load a newer patch release or the next minor version with ${loadCommand}.`,
      })
    context.notes.set(target, version)
    await createOrders(context)
    for (const node of nodesOf(context)) await writeFile(context, node, versionFile, `${version.slice(1)}\n`)
  },
  ...graded(async (context) => {
    const version = context.notes.get(target) ?? ''
    const release = { kubeletVersion: version, imageTag: version }
    const nodeGoals = nodesOf(context).flatMap((node) => [isUpgraded(context, node, release), hasNewCommands(context, node, version)])
    return { goals: await Promise.all([...nodeGoals, hasNewAddons(context, release)]), rules: await upgradeRules(context) }
  }),
  async undo(context) {
    if (!context.notes.get(target)) return
    await restoreFiles(context)
    for (const node of nodesOf(context)) await succeeds(context, node, 'systemctl daemon-reload; systemctl start kubelet')
    await until(context, 'start its API servers', async () => (await unhealthy(context, 'kube-apiserver')).length === 0, restartMs)
    for (const node of nodesOf(context)) await uncordon(context, node)
  },
}

/** Returns the newest loaded version that upgrades a node, downgrades none, and skips no minor version. */
export function nextVersion(running: readonly string[], loaded: readonly string[]): string | undefined {
  const { compare } = new Intl.Collator('en', { numeric: true })
  return loaded
    .filter((version) => running.some((each) => each !== version))
    .filter((version) => running.every((each) => compare(each, version) <= 0 && minorOf(version) <= minorOf(each) + 1))
    .sort(compare)
    .at(-1)
}

async function hasNewCommands(context: DrillContext, node: string, version: string): Promise<Requirement> {
  const script = sh`kubeadm version -o short | grep -xF ${version} && kubectl version --client | grep -wF ${version}`
  return [await succeeds(context, node, script), sh`kubeadm or kubectl on ${node} is not ${version}`]
}
