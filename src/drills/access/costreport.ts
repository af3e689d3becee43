import { sh } from '../../base/shell-word.js'
import { resources } from '../../client/resources.js'
import { removeGlobal } from '../lookup.js'
import { create } from '../objects.js'
import { task } from '../task.js'
import type { Drill } from '../drill.js'
import { leastPrivilege, serviceAccountOf } from './permissions.js'

const name = 'shop-cost-report'

export const costreport: Drill = task({
  id: 'costreport',
  area: 'access',
  domain: 'architecture',
  level: 2,
  title: 'Let the cost report list nodes and volumes',
  complaint: `The monthly cost report runs as the ServiceAccount costreport. Allow it to list nodes and PersistentVolumes, and nothing else. Use the name ${name} for every object that you create.`,
  hints: [
    'Nodes and PersistentVolumes are in no namespace, so a RoleBinding cannot grant access to them.',
    'See: kubectl create clusterrolebinding --help',
  ],
  solution: {
    fault: 'Access to cluster-scoped resources takes a ClusterRole and a ClusterRoleBinding.',
    find: ['kubectl auth can-i list nodes --as=system:serviceaccount:drill-costreport:costreport'],
    mend: [
      sh`kubectl create clusterrole ${name} --verb=list --resource=nodes,persistentvolumes`,
      sh`kubectl create clusterrolebinding ${name} --clusterrole=${name} --serviceaccount=drill-costreport:costreport`,
    ],
  },
  inject: (context) => create(context, { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'costreport' } }),
  evaluate: (context) =>
    leastPrivilege(context, serviceAccountOf(context, 'costreport'), [
      { verb: 'list', resource: 'nodes' },
      { verb: 'list', resource: 'persistentvolumes' },
    ]),
  async undo(context) {
    await removeGlobal(context, resources.clusterRoleBindings, name)
    await removeGlobal(context, resources.clusterRoles, name)
  },
})
