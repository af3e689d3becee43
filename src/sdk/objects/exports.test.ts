import { expect, it } from 'vitest'
import { gitVersion, kubernetesMinor } from '../../api/version.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { copiedResources } from '../../copy/read/kinds.js'
import { readLiveCopy } from '../../copy/read/live.js'
import { helmRevision } from '../../copy/read/testdata/helm.js'
import { VersionFactFinder } from '../../copy/read/versions/finder.js'
import { exported } from '../../copy/read/testdata/files.js'
import { collectWarnings, configMap, deployment, testCluster } from '../testdata/objects.js'

const start = () => testCluster({ clock: new VirtualClock() })
const kinds = /^(Pod|Deployment|ReplicaSet|StatefulSet|DaemonSet|ControllerRevision|Job|PersistentVolume.*)$/
const exportOf = async ({ client }) =>
  (await readLiveCopy({ name: 'a', client, clock: new VirtualClock() })).objects.filter(({ kind }) => kinds.test(kind))

function outlineOf(objects) {
  const ownersOf = ({ ownerReferences = [] }) => ownerReferences.map(({ uid }) => objects.find(({ metadata }) => metadata.uid === uid).kind)
  return objects.map(({ kind, metadata, status }) => [kind, metadata.name, status?.phase, ownersOf(metadata)])
}

it('keeps the pods, owners and volumes of an export in any order, and when it is applied again', async () => {
  const source = await start()
  const claim = { metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } }
  const workload = (kind, name, spec) => ({ ...deployment(name), kind, spec: { ...deployment(name).spec, ...spec } })
  const template = {
    metadata: { annotations: { 'sim.quorate.dev/exit-after': '1h' } },
    spec: { ...deployment('job').spec.template.spec, restartPolicy: 'Never' },
  }
  await source.apply([
    deployment('web'),
    workload('StatefulSet', 'db', { volumeClaimTemplates: [claim] }),
    workload('DaemonSet', 'agent', { replicas: undefined }),
    { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'job' }, spec: { template } },
  ])
  await source.advance('30s')
  const objects = await exportOf(source)
  expect(objects.filter(({ status }) => status?.phase === 'Running')).toHaveLength(6)
  for (const ordered of [objects, objects.toReversed()]) {
    const cluster = await start()
    const applied = await cluster.apply(ordered)
    await cluster.advance('30s')
    expect(outlineOf(await exportOf(cluster))).toEqual(outlineOf(objects))
    await cluster.apply(ordered)
    await cluster.advance('5s')
    expect(new Set((await exportOf(cluster)).map(({ metadata }) => metadata.uid))).toEqual(
      new Set(applied.map(({ metadata }) => metadata.uid)),
    )
  }
})

it('rejects an export whose owner does not exist', async () => {
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'absent', uid: 'old' }]
  const orphan = exported('v1', 'ConfigMap', 'orphan', {}, { ownerReferences })
  await expect((await start()).apply(orphan)).rejects.toThrow(/owners do not exist.*ConfigMap absent/)
})

it('warns of the references that an export loses in a permissive cluster, and leaves those of other objects alone', async () => {
  const [cluster, warnings] = [await testCluster({ permissive: true }), collectWarnings()]
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'absent', uid: 'old' }]
  await cluster.apply([
    exported('v1', 'ConfigMap', 'kept', {}, { ownerReferences }),
    { ...configMap('a'), metadata: { name: 'garbage', ownerReferences } },
  ])
  await cluster.waitForDeletion('configmap/garbage')
  await cluster.client.resource(resources.configMaps).get('default', 'kept')
  expect(warnings).toEqual([expect.stringContaining('ConfigMap absent')])
})

it('copies a cluster with the documented role, which grants nothing else', async () => {
  const cluster = await start()
  const [{ apiVersion, kind, metadata, rules }] = await cluster.apply(new URL('../../../docs/guides/rehearse-role.yaml', import.meta.url))
  const { name } = metadata
  await cluster.apply({
    apiVersion,
    kind: 'ClusterRoleBinding',
    metadata: { name },
    roleRef: { kind, name },
    subjects: [{ kind: 'User', name }],
  })
  const copy = await readLiveCopy({
    name,
    client: cluster.clientAs({ name, groups: ['system:authenticated'] }),
    clock: new VirtualClock(),
    versions: new VersionFactFinder(kubernetesMinor),
  })
  expect(copy.gaps).toEqual([])
  const optional = ['get /metrics', 'list secrets', 'list configmaps', 'get nodes/proxy', 'get it']
  const unread = optional.map((permission) => expect.stringContaining(`permission to ${permission}.`))
  expect(copy.versionFacts).toMatchObject({ serverVersion: gitVersion, unread })
  const granted = rules.flatMap((rule) => rule.resources.map((resource) => `${rule.verbs} ${rule.apiGroups}/${resource}`))
  const ofUpgrades = ['flowschemas', 'prioritylevelconfigurations'].map((resource) => ({ group: 'flowcontrol.apiserver.k8s.io', resource }))
  const needed = [...copiedResources().flat(), ...ofUpgrades, resources.leases]
  expect(new Set(granted)).toEqual(new Set(needed.map(({ group, resource }) => `list ${group}/${resource}`)))
})

it('lacks no permission with the optional roles of --to', async () => {
  const cluster = await start()
  const user = { kind: 'User', name: 'rehearser' }
  for (const file of ['rehearse-role.yaml', 'rehearse-version-roles.yaml']) {
    for (const { apiVersion, kind, metadata } of await cluster.apply(new URL(`../../../docs/guides/${file}`, import.meta.url))) {
      const { name } = metadata
      await cluster.apply({ apiVersion, kind: 'ClusterRoleBinding', metadata: { name }, roleRef: { kind, name }, subjects: [user] })
    }
  }
  const { type, data, metadata } = helmRevision(1, 'deployed')
  await cluster.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: metadata.name, labels: metadata.labels }, type, data })
  const { versionFacts } = await readLiveCopy({
    name: user.name,
    client: cluster.clientAs({ name: user.name, groups: ['system:authenticated'] }),
    clock: new VirtualClock(),
    versions: new VersionFactFinder(kubernetesMinor),
  })
  expect(versionFacts).toMatchObject({ requestedApis: [], ranges: [{ subject: 'HelmRelease default/web' }] })
  // The kubelets of an in-process cluster do not serve /configz.
  expect(versionFacts.unread).toEqual([expect.stringMatching(/^The kubelet's configuration .* could not find/)])
})
