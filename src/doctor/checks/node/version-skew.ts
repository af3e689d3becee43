import { groupBy } from '../../../api/lists.js'
import { kubeletSkewMax, minorVersionOf } from '../../../api/version.js'
import type { Check, Finding } from '../../findings/check.js'
import { nodesText } from './nodes.js'

export const versionSkew: Check = {
  id: 'version-skew',
  area: 'node',
  title: 'kubelets that violate the version skew policy',
  explanation: {
    reads: 'Nodes and the version of the API server.',
    manually: 'Check that no kubelet is newer than the API server, or more than three minor versions older.',
    commands: ['kubectl version', 'kubectl get nodes'],
  },
  async run(cluster) {
    const { status, body } = await cluster.text('/version')
    const { gitVersion = '' } = status === 200 ? (JSON.parse(body) as { readonly gitVersion?: string }) : {}
    const server = minorVersionOf(gitVersion)
    if (server === undefined) return []
    return [...groupBy(cluster.nodes, (node) => node.status?.nodeInfo?.kubeletVersion ?? '')].flatMap(([version, group]): Finding | [] => {
      const minor = minorVersionOf(version) ?? server
      const isNewer = minor > server
      if (!isNewer && minor >= server - kubeletSkewMax) return []
      return {
        cause: `kubelet ${version} on ${nodesText(group)} is ${isNewer ? 'newer than' : `more than ${kubeletSkewMax} minor versions older than`} the API server (${gitVersion})`,
        // The finding has no subject, because version skew does not explain a node's other problems.
        about: [],
        evidence: [`API server ${gitVersion}, kubelet ${version}`],
        remedy: isNewer
          ? 'Upgrade the control plane first, then the nodes.'
          : 'Upgrade these nodes one minor version at a time before you upgrade the control plane again.',
        isRisk: true,
      }
    })
  },
}
