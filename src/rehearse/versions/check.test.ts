import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { knownMinors } from '../../api/removals/removals.js'
import { readChanges, readFileCopy } from '../../copy/read/files.js'
import { exported, fileWith } from '../../copy/read/testdata/files.js'
import { VersionFactFinder } from '../../copy/read/versions/finder.js'
import { evaluate, exitCodeOf } from '../gate/evaluate.js'
import { rehearse } from '../rehearse.js'
import { reportText } from '../report/text.js'
import { app, budget, node, servedWebhook } from '../testdata/clusters.js'
import { rehearsalOf, scenario, stoppedUpgrade } from '../testdata/results.js'
import { versionCheckOf } from './check.js'
import { parseTarget } from './target.js'

const listFile = (items) => fileWith({ apiVersion: 'v1', kind: 'List', items })

/** Checks the objects as the command does, with an upgrade of the node a1 in place of a simulation. */
async function checked(target, objects, { apply, namespaces = [] } = {}) {
  const to = parseTarget(target)
  const finder = new VersionFactFinder(to.minor, namespaces[0])
  const changes = apply ? await readChanges([listFile(apply)], namespaces[0], finder) : []
  const copy = await readFileCopy([listFile(objects)], namespaces[0], finder)
  const upgrade = scenario('upgrade all', [], { upgrade: { ...stoppedUpgrade, stoppedAt: undefined } })
  return { copy, ...versionCheckOf(copy, { to, changes, namespaces })(rehearsalOf([upgrade])) }
}

/** Returns the subjects of the incompatibilities, and those of the warnings with a question mark. */
async function found(target, objects, options?) {
  const { incompatibilities, warnings } = (await checked(target, objects, options)).versions
  return [...incompatibilities.map(({ subject }) => subject), ...warnings.map(({ subject }) => `${subject}?`)]
}

function kubelet(version, { name = 'a1', runtime = 'containerd://2.1.4', ...metadata } = {}) {
  const status = { ...node(name).status, conditions: [{ type: 'Ready', status: 'True' }] }
  return exported(
    'v1',
    'Node',
    name,
    { status: { ...status, nodeInfo: { kubeletVersion: version, containerRuntimeVersion: runtime } } },
    metadata,
  )
}

function staticPod(name, version, command = [], { nodeName = 'a1', namespace = 'kube-system' } = {}) {
  const containers = [{ name, image: `registry.example.test:5000/${name}-amd64:${version}@sha256:0`, command }]
  return exported('v1', 'Pod', `${name}-${nodeName}`, { spec: { nodeName, containers } }, { namespace })
}

const running = (image, options = {}) => app(image.split(':')[0], { containers: [{ name: 'main', image }], ...options })
const proxy = (version) => running(`kube-proxy:${version}`, { kind: 'DaemonSet', namespace: 'kube-system' })
const stored = (object, more = {}) => ({ ...object, metadata: { ...object.metadata, uid: object.metadata.name }, ...more })
const annotated = (object, annotations) => ({ ...object, metadata: { ...object.metadata, annotations } })

describe('the skew policy', () => {
  const v34 = kubelet('v1.34.1-eks-2d5f260')
  const apiServer = (version, nodeName) => staticPod('kube-apiserver', version, [], { nodeName })
  const proxyPod = staticPod('kube-proxy', 'v1.31.0', ['--logtostderr'])
  proxyPod.metadata.ownerReferences = [{ kind: 'DaemonSet', name: 'kube-proxy', uid: 'kube-proxy', controller: true }]
  const idle = { status: { observedGeneration: 1, desiredNumberScheduled: 0 } }

  test.each([
    ['the next version', '1.35', [v34, proxy('v1.32.0-eksbuild.2')], []],
    ['the same version', '1.34.1', [v34], []],
    ['an earlier patch', '1.34.0', [v34], ['the control plane (v1.34)?']],
    ['a downgrade', '1.33', [v34, proxy('v1.34.0')], ['the control plane (v1.34)']],
    ['a skipped version', '1.36', [kubelet('v1.34.1+k3s1')], ['the control plane (v1.34)']],
    ['nodes that catch up with their API server', '1.36', [v34, apiServer('v1.36.0')], []],
    ['an API server that was left behind', '1.36', [v34, apiServer('v1.35.0'), apiServer('v1.34.0', 'b1')], ['the control plane (v1.34)']],
    ['an API server that is ahead', '1.34', [v34, apiServer('v1.35.0'), apiServer('v1.34.0', 'b1')], ['the control plane (v1.34)']],
    ['a hosted control plane', '1.35', [v34, staticPod('kube-apiserver', 'v1.30.0', [], { namespace: 'tenant' })], []],
    ['an old scheduler', '1.35', [v34, staticPod('kube-scheduler', 'v1.33.0')], ['kube-scheduler (v1.33)']],
    ['a kubelet three versions behind', '1.35', [v34, kubelet('v1.32.0', { name: 'b1' })], []],
    ['a kubelet four versions behind', '1.35', [v34, kubelet('v1.31.0', { name: 'b1' })], ['kubelet (v1.31)']],
    ['a kubelet with the earlier limit', '1.27', [kubelet('v1.26.0'), kubelet('v1.24.0', { name: 'b1' })], ['kubelet (v1.24)']],
    ['an old kube-proxy', '1.35', [v34, proxy('v1.31.0')], ['kube-proxy (v1.31)']],
    ['an old static kube-proxy', '1.35', [v34, staticPod('kube-proxy', 'v1.31.0-gke.1')], ['kube-proxy (v1.31)']],
    ['a pod of a kube-proxy that was not exported', '1.35', [v34, proxyPod], ['kube-proxy (v1.31)']],
    ['an old pod of an updated kube-proxy', '1.35', [v34, proxyPod, stored(proxy('v1.34.0'))], []],
    ['a kube-proxy that is too new', '1.35', [v34, proxy('v1.36.0')], ['kube-proxy (v1.36)']],
    ['a kube-proxy that runs nowhere', '1.35', [v34, stored(proxy('v1.31.0'), idle)], []],
  ])('with %s', async (_, target, objects, expected) => {
    expect(await found(target, objects)).toEqual(expected)
  })

  test('follows the complete and partial manifests of --apply', async () => {
    expect(await found('1.35', [v34, proxyPod, stored(proxy('v1.31.0'))], { apply: [proxy('v1.34.0')] })).toEqual([])
    const { spec, ...fix } = proxy('v1.34.0')
    const apply = [{ ...fix, spec: { template: { spec: { containers: spec.template.spec.containers } } } }]
    expect(await found('1.35', [v34, stored(proxy('v1.31.0'))], { apply })).toEqual([])
    expect(await found('1.35', [v34, stored(proxy('v1.31.0'))], { apply: [{ ...fix, spec: { minReadySeconds: 1 } }] })).toEqual([
      'kube-proxy (v1.31)',
    ])
  })

  test('is unchecked for a chart', async () => {
    const { versions } = await checked('1.35', [app('web')])
    expect(versions).toMatchObject({ current: undefined, incompatibilities: [] })
    expect(versions.unchecked[0]).toContain('skew policy are unchecked')
  })
})

test.each([
  ['v1.23.0', '1.24', 'docker://20.10.7', ['the container runtime (docker 20.10)']],
  ['v1.22.0', '1.23', 'docker://20.10.7', []],
  ['v1.33.0', '1.34', 'docker://28.0.1', []],
  ['v1.25.0', '1.26', 'containerd://1.5.13', ['the container runtime (containerd 1.5)']],
  ['v1.25.0', '1.26', 'containerd://1.6.0', []],
  ['v1.33.0', '1.34', 'containerd://1.7.27', []],
  ['v1.37.0', '1.38', 'containerd://1.7.27', ['the container runtime (containerd 1.7)?']],
  ['v1.38.0', '1.39', 'containerd://1.7.27', ['the container runtime (containerd 1.7)']],
  ['v1.38.0', '1.39', 'containerd://1.7.27-k3s1', []],
  ['v1.33.0', '1.34', 'cri-o://1.34.0', []],
  ['v1.33.0', '1.34', 'cri-o://1.33.4-2.rhaos', ['the container runtime (cri-o 1.33)?']],
  ['v1.33.0', '1.34', 'cri-o://1.32.1', ['the container runtime (cri-o 1.32)']],
])('a node that goes from %s to %s with %s', async (version, target, runtime, expected) => {
  expect(await found(target, [kubelet(version, { runtime })])).toEqual(expected)
})

test('a runtime does not count behind cri-dockerd or on a node that is not upgraded, and an unknown one is named', async () => {
  const annotations = { 'kubeadm.alpha.kubernetes.io/cri-socket': 'unix:///run/cri-dockerd.sock' }
  const runtime = 'docker://20.10.7'
  expect(await found('1.24', [kubelet('v1.23.0', { runtime, annotations }), kubelet('v1.23.0', { runtime, name: 'b1' })])).toEqual([])
  const { versions } = await checked('1.34', [kubelet('v1.33.0', { runtime: 'other://1.0' })])
  expect(versions.unchecked).toContain('The container runtime other://1.0 of 1 node is unknown.')
})

describe('removed APIs', () => {
  const [beta, stable] = ['v1beta3', 'v1'].map((version) => `flowcontrol.apiserver.k8s.io/${version}`)
  const subject = `FlowSchema batch (${beta})`
  const flow = (metadata, apiVersion = stable) => exported(apiVersion, 'FlowSchema', 'batch', {}, metadata)
  const entry = (manager, apiVersion, year = 2024) => ({ manager, apiVersion, operation: 'Update', time: `${year}-01-01T00:00:00Z` })
  const managed = (...managedFields) => flow({ managedFields })
  const applied = (text) => flow({ annotations: { 'kubectl.kubernetes.io/last-applied-configuration': text } })
  const manifest = { apiVersion: beta, kind: 'FlowSchema', metadata: { name: 'batch', namespace: 'ignored' } }

  test.each([
    ['a manifest', 31, manifest, 'the manifest in'],
    ['a manifest that the cluster already rejects', 33, manifest, 'the manifest in'],
    ['a manifest before the removal', 30, manifest, undefined],
    ['a field manager', 31, managed(entry('deployer', beta), entry('other', stable, 2025)), 'the client "deployer"'],
    ['a field manager that has migrated', 31, managed(entry('deployer', beta), entry('deployer', stable, 2025)), undefined],
    ['a field manager of Kubernetes', 31, managed(entry('api-priority-and-fairness-config-producer-v1', beta)), undefined],
    ['a field manager from before an earlier upgrade', 32, managed(entry('deployer', beta)), undefined],
    ['a last-applied annotation', 31, applied(JSON.stringify({ apiVersion: beta })), '"kubectl apply"'],
    ['a damaged annotation', 31, applied(`{"apiVersion":"${beta}`), undefined],
    ['an object that was only exported in that version', 31, flow({}, beta), undefined],
  ])('in %s, from v1.%i', async (_, minor, object, client) => {
    const { versions } = await checked(`1.${minor + 1}`, [kubelet(`v1.${minor}.0`), object])
    expect(versions.incompatibilities).toMatchObject(client ? [{ subject, reason: expect.stringContaining(client) }] : [])
  })

  test('include stored objects whose kind disappears, and the versions that a copy converts', async () => {
    const policy = exported('policy/v1beta1', 'PodSecurityPolicy', 'strict')
    expect(await found('1.25', [kubelet('v1.24.0'), policy])).toEqual(['PodSecurityPolicy strict (policy/v1beta1)'])
    const apply = [{ apiVersion: 'resource.k8s.io/v1alpha3', kind: 'DeviceClass', metadata: { name: 'gpu' } }]
    expect(await found('1.34', [app('web')], { apply })).toEqual(['DeviceClass gpu (resource.k8s.io/v1alpha3)'])
  })

  test('count only in the selected namespaces, and in cluster-scoped objects', async () => {
    const old = (namespace) => ({ apiVersion: 'batch/v1beta1', kind: 'CronJob', metadata: { name: 'report', namespace } })
    const { versions, copy } = await checked('1.33', [app('web'), old(undefined), old('other'), manifest], { namespaces: ['shop'] })
    expect(versions.incompatibilities.map((each) => each.subject)).toEqual(['CronJob shop/report (batch/v1beta1)', subject])
    expect(copy.gaps.map(({ message }) => message).join()).toMatch(
      /v1\.25 removed the API version of these CronJob.*Migrate them to batch\/v1\./,
    )
  })

  test('are searched in deployed Helm releases, whose values stay out of the copy', async () => {
    const content = {
      manifest: `---\n${JSON.stringify(manifest)}\n---\nkind: Secret\ndata: {a: canary}\n`,
      chart: { metadata: { version: '2.0.0', kubeVersion: '<1.32.0-0' } },
      config: { password: 'canary' },
    }
    const release = (name, status, bytes = gzipSync(JSON.stringify(content))) => {
      const fields = { type: 'helm.sh/release.v1', data: { release: btoa(bytes.toString('base64')) } }
      return exported('v1', 'Secret', name, fields, { namespace: 'shop', labels: { name, status } })
    }
    const damaged = release('damaged', 'deployed', gzipSync('canary'))
    const result = await checked('1.32', [kubelet('v1.31.0'), release('web', 'deployed'), release('old', 'superseded'), damaged])
    expect(result.versions.incompatibilities).toMatchObject([
      { subject, reason: expect.stringContaining('by the Helm release shop/web.') },
      { subject: 'HelmRelease shop/web (2.0.0)' },
    ])
    expect(result.versions.unchecked).toContain('The Helm release in Secret shop/damaged cannot be decoded.')
    expect(JSON.stringify(result)).not.toContain('canary')
  })

  test('are unchecked where an export lacks the evidence', async () => {
    const notes = async (minor, ...objects) =>
      (await checked(`1.${minor + 1}`, [kubelet(`v1.${minor}.0`), ...objects])).versions.unchecked.join()
    expect(await notes(31)).toMatch(/no FlowSchema and PriorityLevelConfiguration objects.*--show-managed-fields/)
    expect(await notes(31, managed(entry('deployer', stable)))).not.toMatch(/FlowSchema|--show-managed-fields/)
    expect(await notes(34)).not.toContain('--show-managed-fields')
  })
})

describe('node labels', () => {
  const [master, controlPlane] = ['master', 'control-plane'].map((role) => `node-role.kubernetes.io/${role}`)
  const labeled = (version) => kubelet(version, { labels: { [master]: '' } })
  const selecting = app('web', { nodeSelector: { [master]: '' } })
  const requiring = (operator, ...keys) => {
    const nodeSelectorTerms = keys.map((key) => ({ matchExpressions: [{ key, operator }] }))
    return app('web', { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } })
  }
  const peer = (spec) => exported('example.test/v1', 'Peer', 'routes', { spec })
  const subject = `Deployment default/web (${master})`

  test.each([
    ['a selector', '1.24', [labeled('v1.23.0'), selecting], [subject]],
    ['a selector before the removal', '1.23', [labeled('v1.22.0'), selecting], [`${subject}?`]],
    ['a label that has outlived the removal', '1.34', [labeled('v1.33.0'), selecting], [`${subject}?`]],
    ['a label of k3s', '1.24', [labeled('v1.23.0+k3s1'), selecting], [`${subject}?`]],
    ['a running cluster without the label', '1.24', [kubelet('v1.23.0'), staticPod('agent', '1'), selecting], [`${subject}?`]],
    ['a chart', '1.34', [requiring('Exists', master)], [subject]],
    ['an alternative', '1.34', [requiring('Exists', master, controlPlane)], []],
    ['an exclusion', '1.34', [requiring('DoesNotExist', master)], []],
    ['a custom resource', '1.24', [labeled('v1.23.0'), peer({ peerSelector: `has(${master})` })], [`Peer routes (${master})`]],
    ["a custom resource's toleration", '1.24', [labeled('v1.23.0'), peer({ tolerations: [{ key: master }] })], []],
    ['a deprecated label', '1.34', [requiring('Exists', 'beta.kubernetes.io/os')], ['Deployment default/web (beta.kubernetes.io/os)?']],
  ])('in %s', async (_, target, objects, expected) => {
    expect(await found(target, objects)).toEqual(expected)
  })
})

describe('volume types', () => {
  const volume = (source, phase = 'Bound') =>
    exported('v1', 'PersistentVolume', 'pv-1', { spec: { ...source, claimRef: { namespace: 'shop', name: 'data' } }, status: { phase } })
  const [rbd, disk] = [{ rbd: { image: 'a', monitors: [] } }, { awsElasticBlockStore: { volumeID: 'a' } }]
  const driver = exported('storage.k8s.io/v1', 'CSIDriver', 'ebs.csi.aws.com')
  const storageClass = exported('storage.k8s.io/v1', 'StorageClass', 'slow', { provisioner: 'kubernetes.io/glusterfs' })

  test.each([
    ['a bound volume', 30, [volume(rbd)], ['PersistentVolumeClaim shop/data (rbd)']],
    ['a volume before the removal', 29, [volume(rbd)], []],
    ['a released volume', 30, [volume(rbd, 'Released')], []],
    ['a template', 32, [app('web', { volumes: [{ name: 'a', gitRepo: { repository: 'a' } }] })], ['Deployment default/web (gitRepo)']],
    ['a class', 25, [storageClass], ['StorageClass slow (glusterfs)']],
    ['a disk before its migration', 21, [volume(disk)], []],
    ['a disk without its driver', 22, [volume(disk)], ['PersistentVolumeClaim shop/data (awsElasticBlockStore)']],
    ['a disk with its driver', 22, [volume(disk), driver], []],
    ['a disk that has been migrated', 33, [volume(disk)], ['PersistentVolumeClaim shop/data (awsElasticBlockStore)?']],
  ])('in %s, from v1.%i', async (_, minor, objects, expected) => {
    expect(await found(`1.${minor + 1}`, [kubelet(`v1.${minor}.0`), ...objects])).toEqual(expected)
  })

  test.each([
    ['1.23', true],
    ['1.24', undefined],
  ])('without a current version, a missing driver for %s is an omission: %s', async (target, isOmission) => {
    const { warnings } = (await checked(target, [volume(disk)])).versions
    expect(warnings.map((each) => each.isOmission)).toEqual([isOmission])
  })

  test('are reported under names that outlive their pods', async () => {
    const spec = { nodeName: 'a1', volumes: [{ name: 'a', ...rbd }] }
    const ownerReferences = [{ kind: 'ReplicaSet', name: 'web-5f7', uid: 'gone', controller: true }]
    const replica = exported('v1', 'Pod', 'web-5f7-a', { spec }, { ownerReferences, labels: { 'pod-template-hash': '5f7' } })
    const objects = [replica, exported('v1', 'Pod', 'backup-a1', { spec })]
    expect(await found('1.31', objects)).toEqual(['Deployment default/web (rbd)', 'Pod default/backup-* (rbd)'])
  })

  test('are reported once for a workload, and not for its pods', async () => {
    const web = stored(app('web', { volumes: [{ name: 'a', ...rbd }] }))
    const pod = (name, owner) =>
      exported('v1', 'Pod', name, { spec: web.spec.template.spec }, { ownerReferences: [{ ...owner, controller: true }] })
    const [set, database] = [
      { kind: 'ReplicaSet', name: 'web-1', uid: 'web' },
      { kind: 'Database', name: 'db', uid: 'db' },
    ]
    const objects = [web, pod('web-1-a', set), pod('db-0', database), pod('db-1', database)]
    expect(await found('1.31', objects)).toEqual(['Deployment default/web (rbd)', 'Database default/db (rbd)'])
  })
})

test.each([
  ['kube-apiserver', 32, ['--cloud-provider', 'canary'], '--cloud-provider'],
  ['kube-apiserver', 31, ['--cloud-provider=canary'], undefined],
  ['kube-controller-manager', 32, ['--cloud-provider=canary'], undefined],
  ['kube-apiserver', 32, ['sh', '-c', 'exec kube-apiserver --token=canary --cloud-config=/a 2>&1'], '--cloud-config'],
  ['kube-scheduler', 32, ['--feature-gates=AppArmor=true', '--feature-gates=AllBeta=true'], 'feature gate AppArmor'],
  ['kube-proxy', 32, ['--feature-gates', 'AllBeta=true, SidecarContainers=false'], 'feature gate SidecarContainers=false'],
  ['kube-proxy', 32, ['--feature-gates=SidecarContainers=true'], undefined],
  ['kube-proxy', 31, ['--feature-gates=SidecarContainers=false'], undefined],
  ['kube-apiserver', 24, ['--enable-admission-plugins=NodeRestriction,PodSecurityPolicy'], 'admission plugin PodSecurityPolicy'],
])('%s of v1.%i with %j', async (component, minor, command, setting) => {
  const pods = ['a1', 'b1'].map((nodeName) => staticPod(component, `v1.${minor}.0`, command, { nodeName }))
  const result = await checked(`1.${minor + 1}`, pods)
  expect(result.versions.incompatibilities.map(({ subject }) => subject)).toEqual(setting ? [`${component} (${setting})`] : [])
  expect(JSON.stringify(result)).not.toContain('canary')
})

describe('add-ons', () => {
  const declaring = (range) => annotated(running('mesh:v2.1'), { 'quorate.dev/kubernetes-versions': range })
  const operator = (annotations, spec = {}, labels = {}) =>
    exported('operators.coreos.com/v1alpha1', 'ClusterServiceVersion', 'db', { spec }, { namespace: 'db', annotations, labels })
  const upTo = (version) => ({ 'operatorhub.io/ui-metadata-max-k8s-version': version })
  const upToOpenShift = (version) => operator({ 'olm.properties': `[{"type": "olm.maxOpenShiftVersion", "value": ${version}}]` })
  const openShift = kubelet('v1.33.0', { labels: { 'node.openshift.io/os_id': 'rhcos' } })

  test.each([
    ['an application', [running('web:1')], undefined],
    ['a DaemonSet', [running('agent:3', { kind: 'DaemonSet' })], 'unchecked'],
    ['a system namespace', [running('dns:3', { namespace: 'kube-system' })], 'unchecked'],
    ['the server of a webhook', [running('guard:3'), ...servedWebhook('guard')], 'unchecked'],
    ['a matching autoscaler', [running('cluster-autoscaler:v1.34.0')], 'compatible'],
    ['an autoscaler of the current version', [running('cluster-autoscaler:v1.33.0')], 'follows'],
    ['an old autoscaler', [running('cluster-autoscaler:v1.32.0')], 'incompatible'],
    ['a controller with its own numbers', [running('other-cloud-controller-manager:v1.20.0')], 'unchecked'],
    ['a range with the target', [declaring('1.32 - 1.34')], 'compatible'],
    ['a range without the target', [declaring('<1.34')], 'incompatible'],
    ['a range without an end', [declaring('>=1.20')], 'unchecked'],
    ['an invalid range', [declaring('recent')], 'unchecked'],
    ["an operator's limits", [operator(upTo('1.34'), { minKubeVersion: '1.30.0' })], 'compatible'],
    ["an operator's upper limit", [operator(upTo('1.33'))], 'incompatible'],
    ["an operator's lower limit", [operator({}, { minKubeVersion: '1.35.0' })], 'incompatible'],
    ['the copy of an operator', [operator(upTo('1.33'), {}, { 'olm.copiedFrom': 'a' })], undefined],
    ['a limit for OpenShift', [upToOpenShift('4.20'), openShift], 'incompatible'],
    ['a later limit for OpenShift', [upToOpenShift('"4.21"'), openShift], 'compatible'],
    ['a limit for OpenShift elsewhere', [upToOpenShift('4.20')], undefined],
  ])('with %s', async (_, objects, status) => {
    const { addOns, incompatibilities } = (await checked('1.34', [kubelet('v1.33.0', { name: 'b1' }), ...objects])).versions
    expect(addOns.map((each) => each.status)).toEqual(status ? [status] : [])
    expect(incompatibilities).toHaveLength(Number(status === 'incompatible'))
  })

  test('get a warning and an omission for an invalid range', async () => {
    expect((await checked('1.34', [declaring('recent')])).omissions).toMatchObject([{ subject: 'Deployment default/mesh (v2.1)' }])
    expect((await checked('1.34', [declaring('<1.35')])).omissions).toEqual([])
    expect(await found('1.34', [declaring('recent')])).toEqual(['Deployment default/mesh (v2.1)?'])
  })

  test('take their range from --apply', async () => {
    expect(await found('1.34', [declaring('<1.34')], { apply: [declaring('<1.35')] })).toEqual([])
  })
})

test('fields of any type in undecoded objects do no harm', async () => {
  const metadata = { name: 'odd', uid: 'odd', namespace: 7, managedFields: [null, { apiVersion: 1 }], annotations: 'a', ownerReferences: 1 }
  const spec = { template: { spec: { containers: 1 } }, minKubeVersion: 1 }
  const odd = ['apps/v1 Deploymnt', 'v1 Job', 'v1 ClusterServiceVersion'].map((type) => ({
    apiVersion: type.split(' ')[0],
    kind: type.split(' ')[1],
    metadata,
    spec,
  }))
  expect(await found('1.34', [app('web', { volumes: [null], affinity: null, nodeSelector: null }), ...odd])).toEqual([])
})

test.each([
  [knownMinors.first - 1, 2],
  [knownMinors.first, 0],
  [knownMinors.last, 0],
  [knownMinors.last + 1, 2],
])('the target v1.%i gives exit code %i', async (minor, code) => {
  expect(exitCodeOf(evaluate(await checked(`1.${minor}`, [app('web')])))).toBe(code)
})

test('a whole upgrade fails with --to, and without it says that versions were not checked', async () => {
  const file = listFile([
    kubelet('v1.34.1'),
    kubelet('v1.34.1', { name: 'b1' }),
    proxy('v1.31.0'),
    app('web', { replicas: 2 }),
    budget('web', { maxUnavailable: 1 }),
  ])
  const run = async (to?) => {
    const copy = await readFileCopy([file], undefined, to && new VersionFactFinder(to.minor))
    const evaluation = evaluate(await rehearse(copy, { upgrade: ['all'], runs: 1, to }))
    return [exitCodeOf(evaluation), reportText(evaluation, false)]
  }
  expect(await run()).toEqual([0, expect.stringMatching(/^Versions were not checked\..*add-ons\.$/m)])
  expect(await run(parseTarget('1.35'))).toEqual([1, expect.stringContaining('INCOMPATIBLE: kube-proxy (v1.31)')])
})
