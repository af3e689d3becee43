import { expect, test } from 'vitest'
import { viewCluster } from '../../reads/cluster-view.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { podOf, resources, startPatient } from '../../testdata/patient.js'
import { unseenFindings } from '../workload/unschedulable.js'
import { componentPermissions } from './component-permissions.js'
import { mirrorPod } from './testdata/mirror-pod.js'

test('a component that lost a default binding or rule is named, unless another binding grants the permission', async () => {
  const patient = await startPatient({ nodes: [{ name: 'cp-1' }] })
  const bindings = patient.client.resource(resources.clusterRoleBindings)
  const roles = patient.client.resource(resources.clusterRoles)
  const pods = patient.client.resource(resources.pods)
  const causes = async () =>
    (await componentPermissions.run(await takeSnapshot(viewCluster(patient.client, { nowMs: patient.clock.now() })))).map(
      ({ cause }) => cause,
    )
  await pods.create(mirrorPod('kube-apiserver', 'cp-1', { args: ['--authorization-mode=Node,RBAC'] }))
  await pods.create(mirrorPod('kube-scheduler', 'cp-1'))
  await pods.create(mirrorPod('kube-controller-manager', 'cp-1', { args: ['--use-service-account-credentials=true'] }))
  expect(await causes()).toEqual([])

  await bindings.delete('', 'system:kube-scheduler')
  const unseen = { ...componentPermissions, id: 'unseen', run: async () => unseenFindings([podOf('web')]) }
  expect((await patient.diagnosis([unseen, componentPermissions])).causes).toMatchObject([
    {
      cause: 'kube-scheduler cannot list pods: ClusterRoleBinding system:kube-scheduler does not exist',
      commands: [
        'kubectl create clusterrolebinding system:kube-scheduler --clusterrole=system:kube-scheduler --user=system:kube-scheduler',
      ],
      leadsTo: ['kube-scheduler is not scheduling new pods'],
    },
  ])

  const apiGroup = 'rbac.authorization.k8s.io'
  await bindings.create({
    metadata: { name: 'other' },
    roleRef: { apiGroup, kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup, kind: 'User', name: 'system:kube-scheduler' }],
  })
  expect(await causes()).toEqual([])

  await roles.delete('', 'system:controller:deployment-controller')
  expect(await causes()).toEqual([
    'kube-controller-manager cannot create replicasets: ClusterRole system:controller:deployment-controller does not exist',
  ])
  await patient.stop()
})
