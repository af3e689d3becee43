import { create } from '../objects.js'
import { task } from '../task.js'
import type { Drill } from '../drill.js'
import { leastPrivilege, serviceAccountOf } from './permissions.js'

export const helpdesk: Drill = task({
  id: 'helpdesk',
  area: 'access',
  domain: 'architecture',
  level: 1,
  title: 'Let the help desk read logs',
  complaint:
    'The help desk tool runs as the ServiceAccount helpdesk. Allow it to get and list the pods of this namespace and to read their logs. It must not be able to do anything else, here or in another namespace.',
  hints: [
    'Permissions in one namespace need a Role and a RoleBinding: kubectl create role --help',
    'Logs are the subresource pods/log, and reading them takes the verb get.',
  ],
  solution: {
    fault: 'A Role lists the verbs and resources, including the subresource pods/log. A RoleBinding grants it in one namespace.',
    find: ['kubectl auth can-i --list --as=system:serviceaccount:drill-helpdesk:helpdesk -n drill-helpdesk'],
    mend: [
      'kubectl create role helpdesk --verb=get,list --resource=pods,pods/log -n drill-helpdesk',
      'kubectl create rolebinding helpdesk --role=helpdesk --serviceaccount=drill-helpdesk:helpdesk -n drill-helpdesk',
    ],
  },
  inject: (context) => create(context, { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'helpdesk' } }),
  evaluate(context) {
    const pods = { namespace: context.namespace, resource: 'pods' }
    return leastPrivilege(context, serviceAccountOf(context, 'helpdesk'), [
      { ...pods, verb: 'get' },
      { ...pods, verb: 'list' },
      { ...pods, verb: 'get', subresource: 'log' },
    ])
  },
})
