/** The requests of controller-runtime and of client-go's informers. They use protobuf for built-in kinds, and JSON for custom resources. */
import { decodeProtobuf, protobufType } from '../../src/api/codec/protobuf.js'
import { group } from '../definitions.js'
import { sendConcurrently } from '../load.js'
import { namespace } from '../served-api.js'
import { asApplyPatch, asJson, asMergePatch, asProtobuf, type Body, type Client, contentOf, json, type Manifest } from './client.js'
import type { Call, RequestKinds, Scene } from './kind.js'
import { controllerEvent, customResource, lease, pod, thingsIn } from './objects.js'
import { list, listInPages, pods, syncInformer, touch, watchChanges } from './reading.js'

const workers = 16
const watchers = 50
const metadataOnly = `${protobufType};as=PartialObjectMetadata;g=meta.k8s.io;v=v1,${json};as=PartialObjectMetadata;g=meta.k8s.io;v=v1,${json}`

const podsIn = ({ scratch }: Scene): string => `/api/v1/namespaces/${scratch}/pods`

/** Returns a call that sends its own body. The bodies are encoded before the measurement, in which the client shares the CPUs. */
function withBodies(calls: number, bodyOf: (i: number) => Body, send: (body: Body, i: number) => Promise<unknown>): Call {
  const bodies = Array.from({ length: calls }, (_, i) => bodyOf(i))
  return (i) => send(bodies[i] as Body, i)
}

const createPods = (scene: Scene, client: Client = scene.controller): Call =>
  withBodies(
    scene.calls,
    (i) => asProtobuf(pod(i)),
    (body) => client.write('POST', podsIn(scene), body),
  )

/** Creates one object for each call, and returns them as the server stored them. */
async function createEach({ admin, calls }: Scene, path: string, objectOf: (i: number) => Manifest): Promise<Manifest[]> {
  const created: Manifest[] = []
  await sendConcurrently(calls, workers, async (i) => {
    created[i] = JSON.parse(contentOf(await admin.write('POST', path, asJson(objectOf(i)))).toString()) as Manifest
  })
  return created
}

/** Returns a call that renews one Lease, as often as its holder would in many minutes. */
export async function renewLease({ admin, calls }: Scene, holder: Client, path: string, name: string): Promise<Call> {
  await admin.write('PATCH', `${path}/${name}?fieldManager=holder&force=true`, asApplyPatch(lease(name, calls)))
  let { resourceVersion } = (await admin.read<{ metadata: { resourceVersion: string } }>(`${path}/${name}`)).metadata
  return async (i) => {
    const response = await holder.write('PUT', `${path}/${name}?timeout=10s`, asProtobuf(lease(name, i, resourceVersion)))
    resourceVersion = (decodeProtobuf(response.body()) as { metadata: { resourceVersion: string } }).metadata.resourceVersion
  }
}

const informerKinds: RequestKinds = {
  'informer-sync': {
    name: 'informer: the initial events of pods',
    objects: 10_000,
    objectsPerCall: (size) => size,
    hasFirstCall: true,
    prepare: (scene) => () => syncInformer(scene.controller, `${pods}?`, scene.size),
  },
  'informer-metadata': {
    name: "informer: the initial events of pods' metadata",
    objects: 10_000,
    objectsPerCall: (size) => size,
    hasFirstCall: true,
    prepare: (scene) => () => syncInformer(scene.controller, `${pods}?`, scene.size, metadataOnly),
  },
  'informer-custom': {
    name: 'informer: the initial events of custom resources',
    objects: 10_000,
    objectsPerCall: (size) => size,
    prepare: (scene) => () => syncInformer(scene.controller, `${thingsIn('bench')}?`, scene.size, json),
  },
  'informer-list': {
    name: 'informer: a list of pods from the cache',
    objects: 15_000,
    objectsPerCall: (size) => size,
    prepare:
      ({ controller, size }) =>
      async () => {
        await touch(controller, `${pods}/pod-0`)
        await list(controller, `${pods}?limit=500&resourceVersion=0`, size)
      },
  },
  'protobuf-pages': {
    name: 'informer: a consistent list of pods, in pages',
    objects: 15_000,
    objectsPerCall: (size) => size,
    prepare:
      ({ controller, size }) =>
      async () => {
        await touch(controller, `${pods}/pod-0`)
        await listInPages(controller, `${pods}?`, size)
      },
  },
  'fan-out': {
    name: `informer: a change of a pod for ${watchers} watchers`,
    objects: 150,
    width: workers,
    async prepare(scene) {
      const { controller, size, calls } = scene
      const watches = await watchChanges(scene, controller, Array(watchers).fill(''))
      let sent = 0
      return async (i) => {
        await touch(controller, `${pods}/pod-${i % size}`)
        if (++sent === calls) await Promise.all(watches.map((watch) => watch.received(calls)))
      }
    },
  },
}

const builtInKinds: RequestKinds = {
  'pod-get': {
    name: 'controller: get a pod',
    objects: 1_500,
    width: workers,
    prepare:
      ({ controller, size }) =>
      (i) =>
        controller.get(`${pods}/pod-${i % size}`),
  },
  'pod-create-alone': { name: 'controller: create a pod, one at a time', objects: 200, prepare: (scene) => createPods(scene) },
  'pod-create': { name: 'controller: create a pod', objects: 300, width: workers, prepare: (scene) => createPods(scene) },
  'pod-update': {
    name: 'controller: update a pod',
    objects: 200,
    width: workers,
    async prepare(scene) {
      const created = await createEach(scene, podsIn(scene), (i) => pod(i))
      const relabeled = (object: Manifest): Manifest => ({ ...object, metadata: { ...(object['metadata'] as object), labels: { a: 'b' } } })
      return withBodies(
        scene.calls,
        (i) => asProtobuf(relabeled(created[i] as Manifest)),
        (body, i) => scene.controller.write('PUT', `${podsIn(scene)}/pod-${i}`, body),
      )
    },
  },
  'pod-delete': {
    name: 'controller: delete a pod',
    objects: 200,
    width: workers,
    async prepare(scene) {
      await sendConcurrently(scene.calls, workers, createPods(scene, scene.admin))
      const options = asProtobuf({ apiVersion: 'v1', kind: 'DeleteOptions' })
      return (i) => scene.controller.write('DELETE', `${podsIn(scene)}/pod-${i}`, options)
    },
  },
  'event-create': {
    name: 'controller: create an event of events.k8s.io',
    objects: 400,
    prepare: ({ controller, scratch, calls }) =>
      withBodies(
        calls,
        (i) => asProtobuf(controllerEvent(`event-${i}`, scratch)),
        (body) => controller.write('POST', `/apis/events.k8s.io/v1/namespaces/${scratch}/events`, body),
      ),
  },
  'leader-lease': {
    name: 'controller: renew the Lease of a leader',
    objects: 400,
    prepare: (scene) => renewLease(scene, scene.controller, `/apis/coordination.k8s.io/v1/namespaces/${scene.scratch}/leases`, 'leader'),
  },
  contention: {
    name: 'controller: concurrent patches of one object',
    objects: 200,
    width: workers,
    prepare: (scene) => () => touch(scene.controller, `${namespace}/configmaps/settings`),
  },
}

const customKinds: RequestKinds = {
  'custom-get': {
    name: 'controller: get a custom resource',
    objects: 1_200,
    width: workers,
    prepare:
      ({ controller, size }) =>
      (i) =>
        controller.get(`${thingsIn('bench')}/thing-${i % size}`, json),
  },
  'custom-create': {
    name: 'controller: create a custom resource',
    objects: 300,
    width: workers,
    prepare: (scene) => (i) => scene.controller.write('POST', thingsIn(scene.scratch), asJson(customResource(i))),
  },
  'custom-status': {
    name: 'controller: update the status of a custom resource',
    objects: 200,
    width: workers,
    async prepare(scene) {
      const path = thingsIn(scene.scratch)
      const created = await createEach(scene, path, customResource)
      const status = { conditions: [{ type: 'Ready', status: 'True', reason: 'Reconciled', message: 'All replicas are available.' }] }
      return (i) => scene.controller.write('PUT', `${path}/thing-${i}/status`, asJson({ ...created[i], status }))
    },
  },
  'custom-finalizer': {
    name: 'controller: patch a custom resource',
    objects: 200,
    width: workers,
    async prepare(scene) {
      const path = thingsIn(scene.scratch)
      await createEach(scene, path, customResource)
      return (i) => scene.controller.write('PATCH', `${path}/thing-${i}`, asMergePatch({ metadata: { finalizers: ['example.com/own'] } }))
    },
  },
  'custom-apply': {
    name: 'controller: server-side apply of a custom resource',
    objects: 200,
    width: workers,
    async prepare(scene) {
      const path = thingsIn(scene.scratch)
      await createEach(scene, path, customResource)
      return (i) => {
        // The apply adds a manager, and changes a field that a CEL rule reads.
        const object = { apiVersion: `${group}/v1`, kind: 'Thing0', metadata: { name: `thing-${i}` }, spec: { replicas: 3 } }
        return scene.controller.write('PATCH', `${path}/thing-${i}?fieldManager=operator&force=true`, asApplyPatch(object))
      }
    },
  },
}

export const controllerKinds: RequestKinds = { ...informerKinds, ...builtInKinds, ...customKinds }
