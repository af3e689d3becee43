import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Deployment, DeploymentSpec, ReplicaSet } from '../../api/types/apps-v1.js'
import type { Event, Pod } from '../../api/types/core-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { conflict, FaultyTransport } from '../../client/testdata/faulty-transport.js'
import { replicaController, replicaSetFlavor } from '../replicaset/replicaset.js'
import { defaultServiceAccount, play } from '../testdata/pods.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { deploymentController } from './deployment.js'

const labels = { app: 'web' }
const withImage = (image: string) => ({ metadata: { labels }, spec: { nodeName: 'n', containers: [{ name: 'c', image }] } })
const deployment = (spec: Partial<DeploymentSpec> = {}): Deployment => ({
  metadata: { name: 'web', namespace: 'default' },
  spec: { replicas: 3, selector: { matchLabels: labels }, template: withImage('one'), ...spec },
})

describe('deployment-controller with replicaset-controller', () => {
  let clock: VirtualClock
  let running: TestControllers
  let network: FaultyTransport
  beforeEach(async () => {
    clock = new VirtualClock()
    running = await runTestControllers({
      controllers: [deploymentController(), replicaController(replicaSetFlavor)],
      clock,
      prepare: defaultServiceAccount,
      through: (server) => (network = new FaultyTransport(server)),
    })
  })
  afterEach(() => running.stop())

  const deployments = () => running.client.resource<Deployment>(resources.deployments)
  const get = () => running.get<Deployment>(resources.deployments, 'default', 'web')
  const sets = async () => {
    const all = await running.list<ReplicaSet>(resources.replicaSets, 'default')
    return all.sort((a, b) => revisionOf(a) - revisionOf(b))
  }
  const revisionOf = (set: ReplicaSet) => Number(set.metadata.annotations?.['deployment.kubernetes.io/revision'])
  const pods = () => running.list<Pod>(resources.pods, 'default')
  const sizes = async () => (await sets()).map((set) => set.spec?.replicas)
  const create = async (spec?: Partial<DeploymentSpec>) => {
    await deployments().create(deployment(spec))
    await running.settled()
  }
  const change = async (spec: Partial<DeploymentSpec>) => {
    await deployments().patch('default', 'web', { type: 'merge', body: { spec } })
    await running.settled()
  }
  /** Simulates one kubelet step: it removes terminating pods and makes the others ready. The clock advances so that pod ages differ. */
  const move = async () => {
    await clock.advance(1_000)
    const all = await pods()
    const going = all.filter((pod) => pod.metadata.deletionTimestamp)
    const waiting = all.filter((pod) => !pod.metadata.deletionTimestamp && pod.status?.phase !== 'Running')
    await play(running.client, clock, going, 'gone')
    await play(running.client, clock, waiting, 'ready')
    await running.settled()
    return going.length + waiting.length
  }
  const untilStill = async () => {
    for (let moves = 0; moves < 40; moves++) if ((await move()) === 0) return
    throw new Error('the rollout does not end')
  }
  const condition = async (type: string) => (await get()).status?.conditions?.find((each) => each.type === type)

  it('exceeds the progress deadline if every attempt to scale is rejected', async () => {
    await create({ progressDeadlineSeconds: 10 })
    await untilStill()
    network.intercept = ({ method, path }) =>
      method === 'PUT' && /\/replicasets\/[^/]+$/.test(path) ? { status: 403, headers: {}, body: Buffer.from('denied') } : undefined
    await change({ template: withImage('two') })
    await untilStill()
    await clock.advance(60_000)
    await running.settled()
    expect(await condition('Progressing')).toMatchObject({ status: 'False', reason: 'ProgressDeadlineExceeded' })
  })

  it('does not copy the scheduling annotations to its ReplicaSets', async () => {
    const annotations = { 'scheduling.k8s.io/workload-name': 'w', 'scheduling.k8s.io/group-template-name': 't', team: 'a' }
    await deployments().create({ ...deployment(), metadata: { ...deployment().metadata, annotations } })
    await running.settled()
    const keys = Object.keys((await sets())[0]?.metadata.annotations ?? {})
    expect(keys.filter((key) => key in annotations)).toEqual(['team'])
  })

  it('creates a ReplicaSet for its template and reports status', async () => {
    await create()
    expect(await sizes()).toEqual([3])
    const [set] = await sets()
    expect(set?.metadata.name).toMatch(/^web-[a-z0-9]+$/)
    expect(set?.spec?.selector.matchLabels).toEqual({ ...labels, 'pod-template-hash': set?.metadata.labels?.['pod-template-hash'] })
    expect(await condition('Progressing')).toMatchObject({ status: 'True', reason: 'ReplicaSetUpdated' })
    expect(await condition('Available')).toMatchObject({ status: 'False', reason: 'MinimumReplicasUnavailable' })
    await untilStill()
    expect((await get()).status).toMatchObject({
      replicas: 3,
      updatedReplicas: 3,
      readyReplicas: 3,
      availableReplicas: 3,
      observedGeneration: 1,
    })
    expect(await condition('Progressing')).toMatchObject({ status: 'True', reason: 'NewReplicaSetAvailable' })
    expect(await condition('Available')).toMatchObject({ status: 'True', reason: 'MinimumReplicasAvailable' })
    expect((await get()).metadata.annotations?.['deployment.kubernetes.io/revision']).toBe('1')
  })

  it('keeps within maxSurge and maxUnavailable at every moment of a rolling update', async () => {
    await create({ replicas: 10, strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 2, maxUnavailable: 1 } } })
    await untilStill()
    await change({ template: withImage('two') })
    for (let moves = 0; moves < 40; moves++) {
      const all = (await pods()).filter((pod) => !pod.metadata.deletionTimestamp)
      const ready = all.filter((pod) => pod.status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True'))
      expect(all.length).toBeLessThanOrEqual(12)
      expect(ready.length).toBeGreaterThanOrEqual(9)
      if ((await move()) === 0) break
    }
    expect(await sizes()).toEqual([0, 10])
    expect((await pods()).map((pod) => pod.spec?.containers[0]?.image)).toEqual(new Array(10).fill('two'))
  })

  it('rolls back to the revision in the rollback annotation and restores its annotations', async () => {
    const ask = (revision: string, more: Record<string, string> = {}) =>
      deployments().patch('default', 'web', {
        type: 'merge',
        body: { metadata: { annotations: { ...more, 'deprecated.deployment.rollback.to': revision } } },
      })
    await deployments().create({ ...deployment(), metadata: { ...deployment().metadata, annotations: { cause: 'first' } } })
    await untilStill()
    await deployments().patch('default', 'web', {
      type: 'merge',
      body: { metadata: { annotations: { cause: 'second' } }, spec: { template: withImage('two') } },
    })
    await untilStill()
    await ask('0')
    await untilStill()
    expect((await get()).spec?.template.spec?.containers[0]?.image).toBe('one')
    expect((await get()).metadata.annotations).toEqual({ cause: 'first', 'deployment.kubernetes.io/revision': '3' })
    await ask('9')
    await running.settled()
    await ask('3')
    await running.settled()
    const reasons = (await running.list<Event>(resources.events, 'default')).map(({ reason }) => reason)
    const said = ['DeploymentRollback', 'DeploymentRollbackRevisionNotFound', 'DeploymentRollbackTemplateUnchanged']
    expect(reasons).toEqual(expect.arrayContaining(said))
  })

  it('stops a rolling update at pods that do not become ready, with the old ones still serving', async () => {
    await create({ replicas: 4, strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } } })
    await untilStill()
    await change({ template: withImage('broken') })
    await play(
      running.client,
      clock,
      (await pods()).filter((pod) => pod.metadata.deletionTimestamp),
      'gone',
    )
    await running.settled()
    expect(await sizes()).toEqual([3, 2])
    expect((await get()).status).toMatchObject({ availableReplicas: 3, updatedReplicas: 2, unavailableReplicas: 2 })
  })

  it('reuses the old ReplicaSet under a new revision when the template is reverted', async () => {
    await create()
    await untilStill()
    const [first] = await sets()
    await change({ template: withImage('two') })
    await untilStill()
    await change({ template: withImage('one') })
    await untilStill()
    const all = await sets()
    expect(all).toHaveLength(2)
    expect(all.at(-1)?.metadata.uid).toBe(first?.metadata.uid)
    expect(all.map(revisionOf)).toEqual([2, 3])
    expect(all.at(-1)?.metadata.annotations?.['deployment.kubernetes.io/revision-history']).toBe('1')
    expect((await get()).metadata.annotations?.['deployment.kubernetes.io/revision']).toBe('3')
    expect(await sizes()).toEqual([0, 3])
  })

  it('continues exactly from the 64-bit revision of an adopted ReplicaSet, and rolls back to it', async () => {
    const revision = 'deployment.kubernetes.io/revision'
    const adopted: ReplicaSet = {
      metadata: { name: 'older', namespace: 'default', labels, annotations: { [revision]: '3546343826724305832' } },
      spec: { replicas: 1, selector: { matchLabels: labels }, template: withImage('zero') },
    }
    await running.client.resource<ReplicaSet>(resources.replicaSets).create(adopted)
    await create()
    await untilStill()
    const numbers = async () => (await sets()).map(({ metadata }) => metadata.annotations?.[revision]).sort()
    expect(await numbers()).toEqual(['3546343826724305832', '3546343826724305833'])
    expect((await get()).metadata.annotations?.[revision]).toBe('3546343826724305833')
    const rollBack = { 'deprecated.deployment.rollback.to': '3546343826724305832' }
    await deployments().patch('default', 'web', { type: 'merge', body: { metadata: { annotations: rollBack } } })
    await running.settled()
    await untilStill()
    expect((await get()).spec?.template.spec?.containers[0]?.image).toBe('zero')
    expect(await numbers()).toEqual(['3546343826724305833', '3546343826724305834'])
  })

  it('scales without a rollout', async () => {
    await create()
    await untilStill()
    await change({ replicas: 5 })
    await untilStill()
    expect(await sizes()).toEqual([5])
    await change({ replicas: 1 })
    await untilStill()
    expect(await pods()).toHaveLength(1)
    expect((await get()).metadata.annotations?.['deployment.kubernetes.io/revision']).toBe('1')
  })

  it('scales ReplicaSets proportionally during a rollout', async () => {
    await create({ replicas: 10, strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 3, maxUnavailable: 2 } } })
    await untilStill()
    await change({ template: withImage('broken') })
    expect(await sizes()).toEqual([8, 5])
    await change({ replicas: 20 })
    const [old = 0, young = 0] = await sizes()
    expect(old + young).toBe(23)
    expect(old).toBeGreaterThan(8)
    expect(young).toBeGreaterThan(5)
  })

  it('creates no ReplicaSet if created paused, and reports 0 terminating replicas', async () => {
    await create({ paused: true })
    expect(await sizes()).toEqual([])
    expect((await get()).status?.terminatingReplicas).toBe(0)
  })

  it('rolls nothing out while it is paused, but still scales', async () => {
    await create()
    await untilStill()
    await change({ paused: true })
    expect(await condition('Progressing')).toMatchObject({ status: 'Unknown', reason: 'DeploymentPaused' })
    await change({ template: withImage('two') })
    expect(await sizes()).toEqual([3])
    await change({ replicas: 4 })
    expect(await sizes()).toEqual([4])
    await change({ paused: false })
    await untilStill()
    expect(await sizes()).toEqual([0, 4])
    expect(await condition('Progressing')).toMatchObject({ status: 'True', reason: 'NewReplicaSetAvailable' })
  })

  it('with Recreate, starts no new pod while old pods exist', async () => {
    await create({ strategy: { type: 'Recreate' } })
    await untilStill()
    await change({ template: withImage('two') })
    expect(await sizes()).toEqual([0])
    expect((await pods()).every((pod) => pod.metadata.deletionTimestamp)).toBe(true)
    await untilStill()
    expect((await pods()).map((pod) => pod.spec?.containers[0]?.image)).toEqual(['two', 'two', 'two'])
  })

  it('reports an exceeded progress deadline, and recovers when the rollout completes', async () => {
    await create({ replicas: 1, progressDeadlineSeconds: 30 })
    await clock.advance(29_000)
    expect((await condition('Progressing'))?.reason).toBe('ReplicaSetUpdated')
    await clock.advance(5_000)
    expect(await condition('Progressing')).toMatchObject({ status: 'False', reason: 'ProgressDeadlineExceeded' })
    await untilStill()
    expect(await condition('Progressing')).toMatchObject({ status: 'True', reason: 'NewReplicaSetAvailable' })
  })

  it('keeps no more old sets than revisionHistoryLimit', async () => {
    await create({ replicas: 1, revisionHistoryLimit: 2 })
    await untilStill()
    for (const image of ['two', 'three', 'four', 'five']) {
      await change({ template: withImage(image) })
      await untilStill()
    }
    expect((await sets()).map(revisionOf)).toEqual([3, 4, 5])
  })

  it('resets the Progressing condition for a new ReplicaSet despite a write conflict', async () => {
    await create({ replicas: 1, strategy: { type: 'Recreate' } })
    await untilStill()
    expect(await condition('Progressing')).toMatchObject({ reason: 'NewReplicaSetAvailable' })
    await change({ template: withImage('two') })
    let conflicts = 0
    network.intercept = ({ method, path }) => {
      const isNote = method === 'PUT' && path.endsWith('/deployments/web/status') && network.paths.at(-2)?.endsWith('/replicasets')
      return isNote && conflicts++ === 0 ? conflict : undefined
    }
    await play(running.client, clock, await pods(), 'gone')
    await running.settled()
    expect(conflicts).toBeGreaterThan(0)
    expect(await condition('Progressing')).toMatchObject({ reason: 'ReplicaSetUpdated' })
    expect((await running.list<Event>(resources.events, 'default')).map(({ reason }) => reason)).not.toContain('ReplicaSetCreateError')
  })

  it('sets the desired-replicas annotation only when it scales a ReplicaSet', async () => {
    const { selector, template } = deployment().spec ?? {}
    const own = {
      metadata: { name: 'own', namespace: 'default', labels },
      spec: { replicas: 3, selector: selector ?? {}, template: template ?? {} },
    }
    await running.client.resource<ReplicaSet>(resources.replicaSets).create(own)
    await create()
    expect((await sets()).map(({ metadata }) => metadata.annotations)).toEqual([{ 'deployment.kubernetes.io/revision': '1' }])
  })

  it('adopts a set that matches and releases one that no longer does', async () => {
    await create()
    await untilStill()
    const [set] = await sets()
    const name = set?.metadata.name ?? ''
    const of = running.client.resource<ReplicaSet>(resources.replicaSets)
    await of.patch('default', name, { type: 'merge', body: { metadata: { ownerReferences: null } } })
    await running.settled()
    expect((await of.get('default', name)).metadata.ownerReferences).toMatchObject([{ kind: 'Deployment', name: 'web', controller: true }])
    await of.patch('default', name, { type: 'merge', body: { metadata: { labels: { app: 'other' } } } })
    await running.settled()
    expect((await of.get('default', name)).metadata.ownerReferences ?? []).toEqual([])
  })

  it('picks another ReplicaSet name after a hash collision', async () => {
    await create()
    const [set] = await sets()
    await deployments().delete('default', 'web', { propagationPolicy: 'Background' })
    await running.settled()
    const of = running.client.resource<ReplicaSet>(resources.replicaSets)
    const foreign = { apiVersion: 'v1', kind: 'ConfigMap', name: 'x', uid: 'x', controller: true }
    await of.patch('default', set?.metadata.name ?? '', { type: 'merge', body: { metadata: { ownerReferences: [foreign] } } })
    await create()
    await clock.advance(1_000)
    await running.settled()
    expect((await get()).status?.collisionCount).toBe(1)
    const own = (await sets()).filter((each) => each.metadata.ownerReferences?.[0]?.kind === 'Deployment')
    expect(own).toHaveLength(1)
  })

  it('records an event when it scales a ReplicaSet', async () => {
    await create()
    await untilStill()
    const events = await running.list<Event>(resources.events, 'default')
    const [set] = await sets()
    expect(events.filter((event) => event.reason === 'ScalingReplicaSet').map((event) => event.message)).toEqual([
      `Scaled up replica set ${set?.metadata.name} from 0 to 3`,
    ])
  })

  it('counts a pod as available only after minReadySeconds', async () => {
    await create({ replicas: 1, minReadySeconds: 10 })
    await move()
    expect((await get()).status).toMatchObject({ readyReplicas: 1, unavailableReplicas: 1 })
    await clock.advance(9_000)
    expect((await get()).status?.availableReplicas ?? 0).toBe(0)
    await clock.advance(2_000)
    expect((await get()).status?.availableReplicas).toBe(1)
  })
})
