import { writeFileAtomically } from '../../base/node/files.js'
import type { LocalCluster } from '../../local/cluster.js'
import type { Drill } from '../drill.js'
import { until } from '../checks.js'
import { nodesWithout } from '../nodes.js'
import { saveManifest, manifestOf, restoreManifests } from './manifests.js'

const component = 'kube-apiserver'
const nodeOf = ({ controlPlanes }: LocalCluster) => controlPlanes.at(-1) ?? ''

export const audit: Drill = {
  id: 'audit',
  area: 'cluster',
  domain: 'troubleshooting',
  level: 3,
  title: 'An API server has been down since the audit',
  complaint:
    'The auditors asked us to keep audit logs for 30 days. A colleague started setting that up on one control plane node and then left for the weekend. kubectl still works, but the load balancer reports that one API server is down. We need all of them before the sale starts on Monday.',
  hints: [
    'Find out which API server is down: quorate status',
    'An API server that fails to start explains why in its log: quorate logs kube-apiserver/NODE',
    'The API server is a static pod. Its manifest is etc/kubernetes/manifests/kube-apiserver.yaml in the directory of its node.',
  ],
  solution: {
    fault:
      'One kube-apiserver manifest sets --audit-log-maxage=30d. The flag takes a number of days without a unit, so the API server fails to start.',
    find: ['quorate status', 'quorate logs kube-apiserver/NODE --tail 5'],
    mend: ['In etc/kubernetes/manifests/kube-apiserver.yaml on that node, set --audit-log-maxage=30'],
  },
  isClusterWide: true,
  unfit: ({ controlPlanes }) => (controlPlanes.length < 2 ? 'it needs at least two control plane nodes' : undefined),
  async inject(context) {
    const node = nodeOf(context.cluster)
    const text = saveManifest(context, node, component)
    writeFileAtomically(manifestOf(context, node, component), text.replace(/^( *- )--authorization-mode=/m, '$1--audit-log-maxage=30d\n$&'))
    await until(context, `stop kube-apiserver on ${node}`, async () => (await nodesWithout(context.cluster, component)).includes(node))
  },
  async faults({ cluster }) {
    const { length } = await nodesWithout(cluster, component)
    return length > 0 ? [`${cluster.controlPlanes.length - length} of ${cluster.controlPlanes.length} API servers are ready`] : []
  },
  undo: (context) => restoreManifests(context, component),
}
