import { describe, expect, it } from 'vitest'
import type { JsonValue, UnknownObject } from '../../api/object.js'
import { kindCodec } from '../../api/scheme.js'
import { StatusError } from '../../api/status.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { signingRequest } from '../../pki/testdata/request.js'
import { strategies } from './strategies.js'
import type { Strategy, StrategyContext } from './strategy.js'

const warned: string[] = []
const context: StrategyContext = {
  clock: new VirtualClock(),
  random: seededRandom(1),
  user: { name: 'alice', uid: 'u', groups: ['dev'] },
  dryRun: false,
  subresource: '',
  warn: (message) => void warned.push(message),
}

function strategyOf(key: string): Strategy {
  const strategy = strategies.get(key)
  if (!strategy) throw new Error(`no strategy ${key}`)
  return strategy
}
const object = (of: object) => structuredClone(of) as UnknownObject

function created(key: string, of: object): UnknownObject {
  const made = object(of)
  strategyOf(key).prepareForCreate?.(made, context)
  return made
}

function updated(key: string, of: object, old: object): UnknownObject {
  const made = object(of)
  strategyOf(key).prepareForUpdate?.(made, old as UnknownObject, context)
  return made
}

describe('service accounts', () => {
  it('keep only the name of a Secret reference', () => {
    const account = { metadata: { name: 'a' }, secrets: [{ name: 's', namespace: 'other', kind: 'Secret' }] }
    expect(created('/serviceaccounts', account)['secrets']).toEqual([{ name: 's' }])
    expect(updated('/serviceaccounts', account, account)['secrets']).toEqual([{ name: 's' }])
  })
})

describe('pods', () => {
  const pod = (spec: object = {}, more: object = {}) => ({
    metadata: { name: 'p' },
    spec: { containers: [{ name: 'c', image: 'i' }], ...spec },
    ...more,
  })
  const withResources = (...of: object[]) =>
    pod({ containers: of.map((resources, index) => ({ name: `c${index}`, image: 'i', resources })) })

  it('start as Pending, with a QoS class computed from their resources', () => {
    const classOf = (of: object) => (created('/pods', of)['status'] as { qosClass: string }).qosClass
    expect(created('/pods', pod({}, { status: { phase: 'Running', podIP: '1.2.3.4' } }))['status']).toEqual({
      phase: 'Pending',
      qosClass: 'BestEffort',
    })
    expect(classOf(withResources({ limits: { cpu: '1', memory: '1Gi' }, requests: { cpu: '1000m', memory: '1024Mi' } }))).toBe('Guaranteed')
    expect(classOf(withResources({ limits: { cpu: '1', memory: '1Gi' }, requests: { cpu: '1', memory: '1Gi' } }, {}))).toBe('Burstable')
    expect(classOf(withResources({ requests: { cpu: '10m' } }))).toBe('Burstable')
    expect(classOf(withResources({ requests: { cpu: '0' } }))).toBe('BestEffort')
    // Pod-level resources replace those of the containers only if any are set.
    expect(classOf(pod({ resources: {}, containers: [{ name: 'c', image: 'i', resources: { requests: { cpu: '1' } } }] }))).toBe(
      'Burstable',
    )
  })

  it('and pod templates drop disabled fields unless the stored object uses them', () => {
    const spec = {
      ...pod().spec,
      schedulingGroup: { podGroupName: 'g' },
      containers: [{ name: 'c', hostCgroupNamespace: true }],
    }
    expect(created('/pods', { metadata: {}, spec })['spec']).toEqual({ containers: [{ name: 'c' }] })
    expect(created('apps/replicasets', { metadata: {}, spec: { template: { spec } } })['spec']).toEqual({
      template: { spec: { containers: [{ name: 'c' }] } },
    })
    expect(updated('/pods', { metadata: {}, spec }, { metadata: {}, spec })['spec']).toEqual(spec)
  })

  it('drop only the default pod network, so that validation rejects an isolated pod', () => {
    expect(created('/pods', pod({ podNetwork: 'Default' }))['spec']).not.toHaveProperty('podNetwork')
    expect(created('/pods', pod({ podNetwork: 'Isolated' }))['spec']).toHaveProperty('podNetwork', 'Isolated')
  })

  it('that were stored without an HTTP protocol do not get the default in an update', () => {
    const probed = (httpGet: object) => pod({ containers: [{ name: 'c', livenessProbe: { httpGet } }] })
    const stored = probed({ port: 80 })
    expect(updated('/pods', probed({ port: 80, protocol: 'HTTP1' }), stored)['spec']).toEqual(stored.spec)
  })

  it('drop disabled fields from their status', () => {
    const status = {
      extraNodeAllocatableResources: [{ containerName: '' }],
      volumeStatuses: [{ name: 'v', healthStatus: {} }],
      containerStatuses: [{ name: 'c', volumeMounts: [{ name: 'v', volumeStatus: {} }] }],
    }
    const reported = (old: object) => {
      const made = object({ metadata: {}, status })
      strategyOf('/pods').prepareForStatusUpdate?.(made, object({ metadata: {}, ...old }), context)
      return made.status
    }
    expect(reported({})).toEqual({ containerStatuses: [{ name: 'c', volumeMounts: [{ name: 'v' }] }] })
    expect(reported({ status })).toEqual(status)
  })

  it('ignore a deletionTimestamp in a status update', () => {
    const now = object({ metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } })
    strategyOf('/pods').prepareForStatusUpdate?.(now, object({ metadata: {} }), context)
    expect(now.metadata).toEqual({})
  })

  it('take AppArmor profiles from legacy annotations', () => {
    const annotations = { 'container.apparmor.security.beta.kubernetes.io/c': 'localhost/x' }
    const appArmorProfile = { type: 'Localhost', localhostProfile: 'x' }
    expect(created('/pods', pod({}, { metadata: { annotations } }))['spec']).toMatchObject({
      containers: [{ securityContext: { appArmorProfile } }],
    })
    expect(warned.splice(0)).toEqual([expect.stringContaining('use the "appArmorProfile" field')])
    const same = pod({ securityContext: { appArmorProfile } }, { metadata: { annotations } })
    expect(created('/pods', same)['spec']).toMatchObject({ containers: [{ name: 'c', image: 'i' }] })
    expect(warned.splice(0)).toEqual([])
  })

  it('keep the SchedulingGated condition after their gates are removed', () => {
    const gated = created('/pods', pod({ schedulingGates: [{ name: 'g' }] }))
    expect(gated['status']).toMatchObject({ conditions: [{ type: 'PodScheduled', status: 'False', reason: 'SchedulingGated' }] })
    expect(updated('/pods', pod(), gated)['status']).toEqual(gated['status'])
  })

  it('take the values of matchLabelKeys into their selectors', () => {
    const constraint = {
      maxSkew: 1,
      topologyKey: 'zone',
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: {},
      matchLabelKeys: ['rev', 'none'],
    }
    const made = created('/pods', { ...pod({ topologySpreadConstraints: [constraint] }), metadata: { labels: { rev: 'r1' } } })
    expect(made['spec']).toMatchObject({
      topologySpreadConstraints: [{ labelSelector: { matchExpressions: [{ key: 'rev', operator: 'In', values: ['r1'] }] } }],
    })
  })

  it('get a grace period only if they are scheduled and not finished', () => {
    const grace = (of: object, asked?: number) => strategyOf('/pods').gracePeriod?.(of as UnknownObject, asked)
    const bound = pod({ nodeName: 'n', terminationGracePeriodSeconds: 5 })
    expect([grace(pod()), grace(bound), grace(bound, 12), grace(bound, 0), grace(bound, -1)]).toEqual([0, 5, 12, 0, 1])
    expect(grace({ ...bound, status: { phase: 'Succeeded' } })).toBe(0)
  })

  it('are bound only once, and only if nothing blocks the binding', () => {
    const bind = (of: object, body: object = {}) => {
      const made = object(of)
      strategyOf('/pods').actions?.['binding']?.(made, object({ metadata: { name: 'p' }, target: { name: 'n' }, ...body }), context)
      return made
    }
    const bound = bind(pod())
    expect(bound).toMatchObject({ spec: { nodeName: 'n' }, status: { conditions: [{ type: 'PodScheduled', status: 'True' }] } })
    const zoned = bind(
      { ...pod(), metadata: { name: 'p', labels: { zone: 'a', app: 'x' } } },
      { metadata: { name: 'p', labels: { zone: 'b' } } },
    )
    expect(zoned.metadata.labels).toEqual({ zone: 'b', app: 'x' })
    const code = (run: () => unknown) => {
      try {
        run()
      } catch (error) {
        return error instanceof StatusError ? error.code : error
      }
      return 201
    }
    expect(code(() => bind(bound))).toBe(409)
    expect(code(() => bind(pod({ schedulingGates: [{ name: 'g' }] })))).toBe(409)
    expect(code(() => bind({ ...pod(), metadata: { name: 'p', deletionTimestamp: 'now' } }))).toBe(409)
    expect(code(() => bind(pod(), { target: {} }))).toBe(422)
    const annotated = (annotations: object) => code(() => bind(pod(), { metadata: { name: 'p', annotations } }))
    expect(annotated({ 'example.com/rack': '7' })).toBe(201)
    expect(annotated({ 'kubernetes.io/config.mirror': 'x' })).toBe(422)
    expect(annotated({ 'container.apparmor.security.beta.kubernetes.io/c': 'unconfined' })).toBe(422)
    expect(annotated({ 'controller.kubernetes.io/pod-deletion-cost': 'high' })).toBe(422)
    expect(annotated({ 'not a key': 'x' })).toBe(422)
    const labeled = (labels: object) => code(() => bind(pod(), { metadata: { name: 'p', labels } }))
    expect([labeled({ rack: '7' }), labeled({ rack: 'not a value' }), labeled({ 'not a key': '7' })]).toEqual([201, 422, 422])
    const large = (key: string) => ({ name: 'p', annotations: { [key]: 'x'.repeat(200_000) } })
    const addLarge = (key: string) => code(() => bind({ ...pod(), metadata: large('a') }, { metadata: large(key) }))
    expect([addLarge('a'), addLarge('b')]).toEqual([201, 422])
    expect(() => bind(pod(), { target: { name: 'Not_A_Node' } })).toThrow('target.name: Invalid value: "Not_A_Node": a lowercase RFC 1123')
    const generation = strategyOf('/pods').generation
    expect(typeof generation === 'function' && generation(bound, object(pod()))).toBe(false)
  })

  it('change only resources through /resize', () => {
    const rule = strategyOf('/pods').subresources?.['resize']
    const of = (cpu: string, image = 'i') =>
      pod({ containers: [{ name: 'c', image, resources: { requests: { cpu, memory: '1Gi' }, limits: { cpu, memory: '1Gi' } } }] })
    const old = { ...of('1'), status: { qosClass: 'Guaranteed' } }
    const resized = object(of('2', 'other'))
    rule?.prepareForUpdate(resized, object(old), context)
    expect(resized['spec']).toEqual(of('2').spec)
  })
})

describe('services', () => {
  const service = (spec: object) => ({ metadata: { name: 's' }, spec })
  it('keep allocated IPs and ports that a PUT omits', () => {
    const old = service({
      type: 'NodePort',
      clusterIP: '10.0.0.1',
      clusterIPs: ['10.0.0.1'],
      ports: [{ name: 'web', port: 80, nodePort: 30001 }],
    })
    // Ports are matched by name.
    const ports = [
      { name: 'web', port: 8080 },
      { name: 'other', port: 80 },
    ]
    const now = updated('/services', service({ type: 'NodePort', ports }), old)
    expect(now['spec']).toEqual({
      type: 'NodePort',
      clusterIP: '10.0.0.1',
      clusterIPs: ['10.0.0.1'],
      ports: [
        { name: 'web', port: 8080, nodePort: 30001 },
        { name: 'other', port: 80 },
      ],
    })
  })

  it('drop the fields that only the old type needed', () => {
    const spec = {
      clusterIP: '10.0.0.1',
      clusterIPs: ['10.0.0.1'],
      ipFamilies: ['IPv4'],
      ipFamilyPolicy: 'SingleStack',
      internalTrafficPolicy: 'Cluster',
      externalTrafficPolicy: 'Local',
      allocateLoadBalancerNodePorts: true,
      loadBalancerClass: 'x/y',
      healthCheckNodePort: 30002,
      ports: [{ port: 80, nodePort: 30001 }],
    }
    const old = { ...service({ ...spec, type: 'LoadBalancer' }), status: { loadBalancer: { ingress: [{ ip: '1.2.3.4' }] } } }
    expect(updated('/services', service({ ...spec, type: 'ClusterIP' }), old)).toEqual({
      metadata: { name: 's' },
      spec: {
        type: 'ClusterIP',
        clusterIP: '10.0.0.1',
        clusterIPs: ['10.0.0.1'],
        ipFamilies: ['IPv4'],
        ipFamilyPolicy: 'SingleStack',
        internalTrafficPolicy: 'Cluster',
        ports: [{ port: 80 }],
      },
      status: { loadBalancer: {} },
    })
    // The IP families are also dropped if the client removes the cluster IP itself.
    const withoutAddress: Partial<typeof spec> = { ...spec }
    delete withoutAddress.clusterIP
    delete withoutAddress.clusterIPs
    for (const sent of [spec, withoutAddress])
      expect(updated('/services', service({ ...sent, type: 'ExternalName', externalName: 'e' }), old)['spec']).toEqual({
        type: 'ExternalName',
        externalName: 'e',
        ports: [{ port: 80 }],
      })
    const named = service({ type: 'ExternalName', externalName: 'e' })
    expect(updated('/services', service({ ...named.spec, internalTrafficPolicy: 'Local' }), named)['spec']).toEqual(named.spec)
  })
})

describe('namespaces', () => {
  const key = '/namespaces'
  it('get the name label and the kubernetes finalizer', () => {
    const made = created(key, { metadata: { name: 'n', labels: { 'kubernetes.io/metadata.name': 'lie' } } })
    expect(made).toEqual({
      metadata: { name: 'n', labels: { 'kubernetes.io/metadata.name': 'n' } },
      spec: { finalizers: ['kubernetes'] },
      status: { phase: 'Active' },
    })
    expect(strategyOf(key).holdsDeletion?.(made)).toBe(true)
    const changed = updated(key, { metadata: { name: 'n' }, spec: { finalizers: [] }, status: { phase: 'Terminating' } }, made)
    expect(changed).toEqual(made)
    strategyOf(key).prepareForDeletion?.(changed, context)
    expect(changed['status']).toEqual({ phase: 'Terminating' })
    const finalized = object({ metadata: { name: 'n' }, spec: { finalizers: [] } })
    strategyOf(key).subresources?.['finalize']?.prepareForUpdate(finalized, changed, context)
    expect(finalized).toEqual({ ...changed, spec: { finalizers: [] } })
    expect(strategyOf(key).holdsDeletion?.(finalized)).toBe(false)
  })
})

describe('other kinds', () => {
  it('Secrets merge stringData into data, including a __proto__ key', () => {
    const codec = kindCodec({ group: '', version: 'v1', kind: 'Secret' })
    const sent = '{"metadata":{},"data":{"pw":"b2xk"},"stringData":{"pw":"hünter","__proto__":"x"}}'
    const made = codec?.decode(JSON.parse(sent) as JsonValue) as UnknownObject
    codec?.applyDefaults(made)
    expect(made['stringData']).toBeUndefined()
    expect(Object.entries(made['data'] as object)).toEqual([
      ['pw', Buffer.from('hünter').toString('base64')],
      ['__proto__', 'eA=='],
    ])
  })

  it('Jobs get a generated selector unless manualSelector is set', () => {
    const job = { metadata: { name: 'j', uid: 'u1' }, spec: { template: { metadata: { labels: { app: 'x' } }, spec: {} } } }
    const made = created('batch/jobs', job)
    const labels = {
      app: 'x',
      'batch.kubernetes.io/controller-uid': 'u1',
      'batch.kubernetes.io/job-name': 'j',
      'controller-uid': 'u1',
      'job-name': 'j',
    }
    expect(made).toMatchObject({
      spec: { selector: { matchLabels: { 'batch.kubernetes.io/controller-uid': 'u1' } }, template: { metadata: { labels } } },
    })
    const manual = { ...job, spec: { ...job.spec, manualSelector: true, selector: { matchLabels: { app: 'x' } } } }
    expect(created('batch/jobs', manual)['spec']).toEqual(manual.spec)
  })

  it('CSRs record the requester, and separate the approval from the certificate', () => {
    const key = 'certificates.k8s.io/certificatesigningrequests'
    const made = created(key, {
      metadata: {},
      spec: { request: 'r', signerName: 's/n', username: 'root', extra: { a: ['b'] } },
      status: { certificate: 'c' },
    })
    expect(made).toMatchObject({ spec: { username: 'alice', uid: 'u', groups: ['dev'] }, status: {} })
    expect(made['spec']).not.toHaveProperty('extra')
    const approved = object({ ...made, spec: {}, status: { certificate: 'mine', conditions: [{ type: 'Approved', status: 'True' }] } })
    strategyOf(key).subresources?.['approval']?.prepareForUpdate(approved, made, context)
    const condition = {
      type: 'Approved',
      status: 'True',
      lastUpdateTime: '2026-01-01T00:00:00Z',
      lastTransitionTime: '2026-01-01T00:00:00Z',
    }
    expect(approved).toMatchObject({ spec: made['spec'], status: { conditions: [condition] } })
    expect(approved['status']).not.toHaveProperty('certificate')
    const signed = object({ ...approved, status: { certificate: 'c', conditions: [{ type: 'Approved', status: 'True', reason: 'x' }] } })
    strategyOf(key).prepareForStatusUpdate?.(signed, approved, context)
    expect(signed['status']).toEqual({ certificate: 'c', conditions: [condition] })
    const repeated = object({ ...approved, status: { conditions: [{ type: 'Approved' }, { type: 'Approved' }] } })
    strategyOf(key).prepareForStatusUpdate?.(repeated, approved, context)
    expect(repeated).not.toHaveProperty('status.conditions.0.status')
  })

  it('CSRs have their request parsed on create and their certificate on a status update', async () => {
    const { validate, validateStatus } = strategyOf('certificates.k8s.io/certificatesigningrequests')
    const asked = (pem: string) => validate?.(object({ spec: { request: btoa(pem) } }), undefined, context)
    const pem = await signingRequest({ commonName: 'x' })
    expect(asked(pem)).toEqual([])
    for (const wrong of ['', 'junk', pem.replaceAll('CERTIFICATE REQUEST', 'CERTIFICATE'), pem.replace('\nM', '\nN')])
      expect(asked(wrong)).toMatchObject([{ path: 'spec.request', reason: 'FieldValueInvalid' }])
    const issued = (certificate: string, before?: string) =>
      validateStatus?.(object({ status: { certificate } }), object({ status: { certificate: before } }))
    expect(issued(btoa(pem))).toMatchObject([{ path: 'status.certificate', reason: 'FieldValueInvalid' }])
    expect(issued('eA==', 'eA==')).toEqual([])
  })

  it('DaemonSets track their template generation', () => {
    const set = (image: string) => ({ metadata: { name: 'd' }, spec: { template: { spec: { image } } } })
    const made = created('apps/daemonsets', set('a'))
    expect(made.metadata.annotations).toEqual({ 'deprecated.daemonset.template.generation': '1' })
    expect(updated('apps/daemonsets', set('a'), made).metadata.annotations).toEqual(made.metadata.annotations)
    expect(updated('apps/daemonsets', set('b'), made).metadata.annotations).toEqual({ 'deprecated.daemonset.template.generation': '2' })
    // A recreated DaemonSet keeps its template generation, and a status update cannot change it.
    const copy = { ...set('a'), metadata: { annotations: { 'deprecated.daemonset.template.generation': '4' } } }
    expect(created('apps/daemonsets', copy).metadata.annotations).toEqual(copy.metadata.annotations)
    const now = object({ ...copy, metadata: { annotations: { 'deprecated.daemonset.template.generation': '0', a: 'b' } } })
    strategyOf('apps/daemonsets').prepareForStatusUpdate?.(now, made, context)
    expect(now.metadata.annotations).toEqual({ ...made.metadata.annotations, a: 'b' })
  })

  it('Nodes drop disabled fields from the status that they are created with', () => {
    const node = (features: object) => ({ metadata: {}, status: { runtimeHandlers: [{ features }] } })
    expect(created('/nodes', node({ cgroupNamespaces: true, userNamespaces: true }))).toEqual(node({ userNamespaces: true }))
  })

  it('ResourceSlices drop disabled fields from every counter', () => {
    const slice = (counter: object) => ({
      metadata: {},
      spec: { sharedCounters: [{ name: 's', counters: { a: { ...counter }, b: { ...counter } } }] },
    })
    expect(created('resource.k8s.io/resourceslices', slice({ value: '1', consumptionPolicy: {} }))['spec']).toEqual(
      slice({ value: '1' }).spec,
    )
  })

  it('Leases drop the disabled fields for coordinated leader election', () => {
    const lease = { metadata: {}, spec: { holderIdentity: 'a', strategy: 'OldestEmulationVersion', preferredHolder: 'b' } }
    expect(created('coordination.k8s.io/leases', lease)['spec']).toEqual({ holderIdentity: 'a' })
    expect(updated('coordination.k8s.io/leases', lease, lease)['spec']).toEqual(lease.spec)
  })

  it('ResourceClaims drop the status of a deallocated device', () => {
    const device = (name: string) => ({ driver: 'd', pool: 'p', device: name })
    const claim = (results: object[], devices: object[]) => ({ metadata: {}, status: { allocation: { devices: { results } }, devices } })
    const old = claim([device('a'), device('b')], [device('a'), device('b')])
    const now = object(claim([device('b')], [device('a'), device('b'), device('c')]))
    strategyOf('resource.k8s.io/resourceclaims').prepareForStatusUpdate?.(now, old as UnknownObject, context)
    expect(now['status']).toMatchObject({ devices: [device('b'), device('c')] })
  })

  it('volumes remember when their phase changed', () => {
    const old = { metadata: {}, status: { phase: 'Pending', lastPhaseTransitionTime: '2020-01-01T00:00:00Z' } }
    const now = object({ metadata: {}, status: { ...old.status, phase: 'Bound' } })
    strategyOf('/persistentvolumes').prepareForStatusUpdate?.(now, old as UnknownObject, context)
    expect(now['status']).toEqual({ phase: 'Bound', lastPhaseTransitionTime: '2026-01-01T00:00:00Z' })
    const same = object({ metadata: {}, status: { phase: 'Pending', message: 'm' } })
    strategyOf('/persistentvolumes').prepareForStatusUpdate?.(same, old as UnknownObject, context)
    expect(same['status']).toEqual({ ...old.status, message: 'm' })
  })

  it('ReplicationController updates warn about the new template', () => {
    const of = (image: string) => {
      const nodeSelector = image === 'old' ? { 'beta.kubernetes.io/os': 'linux' } : {}
      return object({ metadata: { name: 'a' }, spec: { template: { spec: { nodeSelector, containers: [{ name: 'c', image }] } } } })
    }
    const { warnings } = strategyOf('/replicationcontrollers')
    expect(warnings?.(of('new'), of('old'))).toEqual([])
    expect(warnings?.(of('old'), of('new'))).toHaveLength(1)
    expect(warnings?.(of('old'), undefined)).toHaveLength(1)
  })
})
