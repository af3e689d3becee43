/** The requests of a kubelet and of Prometheus. */
import { namespace } from '../served-api.js'
import { asProtobuf, asStrategicPatch, json } from './client.js'
import { renewLease } from './controllers.js'
import type { RequestKinds } from './kind.js'
import { event, nodeOf, nodeStatusPatch, podStatusPatch, podsPerNode } from './objects.js'
import { assertObjects, pods, syncInformer, touch, watchChanges } from './reading.js'
import { serviceAccountToken } from './scene.js'

/** kube-apiserver waits up to 100 ms before it starts a watch. One at a time, its idle CPU use would be most of the cost. */
const starting = 16

/** Differs in every patch of every pass, so that no patch is a no-op. */
let version = 0

export const kubeletKinds: RequestKinds = {
  'own-pods': {
    name: 'kubelet: the initial events of its pods',
    objects: 2_500,
    objectsPerCall: () => podsPerNode,
    width: starting,
    prepare: (scene) => () => syncInformer(scene.kubelet, '/api/v1/pods?fieldSelector=spec.nodeName%3Dnode-0&', podsPerNode),
  },
  'node-watchers': {
    name: 'kubelet: a change of a pod, while every node watches',
    objects: 200,
    async prepare(scene) {
      const { controller, size } = scene
      const selectors = Array.from({ length: size / podsPerNode }, (_, node) => `spec.nodeName=${nodeOf(node * podsPerNode)}`)
      const watches = await watchChanges(scene, controller, selectors)
      return async (i) => {
        const node = i % watches.length
        await touch(controller, `${pods}/pod-${node * podsPerNode}`)
        await watches[node]?.received(Math.floor(i / watches.length) + 1)
      }
    },
  },
  'pod-status': {
    name: 'kubelet: get a pod and patch its status',
    objects: 120,
    prepare:
      ({ kubelet }) =>
      async (i) => {
        const path = `${pods}/pod-${i % podsPerNode}`
        await kubelet.get(path)
        await kubelet.write('PATCH', `${path}/status`, asStrategicPatch(podStatusPatch(i % podsPerNode, ++version)))
      },
  },
  'node-status': {
    name: "kubelet: patch its node's status",
    objects: 150,
    prepare: (scene) => () =>
      scene.kubelet.write('PATCH', '/api/v1/nodes/node-0/status?timeout=10s', asStrategicPatch(nodeStatusPatch(++version))),
  },
  'node-lease': {
    name: 'kubelet: renew its Lease',
    objects: 400,
    prepare: (scene) => renewLease(scene, scene.kubelet, '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases', 'node-0'),
  },
  'pod-event': {
    name: 'kubelet: create an event and count it again',
    objects: 200,
    prepare:
      ({ kubelet, scratch }) =>
      async (i) => {
        const events = `/api/v1/namespaces/${scratch}/events`
        await kubelet.write('POST', events, asProtobuf(event(`event-${i}`, scratch, `pod-${i}`)))
        await kubelet.write('PATCH', `${events}/event-${i}`, asStrategicPatch({ count: 2 }))
      },
  },
  'volume-watch': {
    name: 'kubelet: start to watch a ConfigMap',
    objects: 400,
    width: starting,
    prepare: (scene) => () => syncInformer(scene.kubelet, `${namespace}/configmaps?fieldSelector=metadata.name%3Dsettings&`, 1),
  },
  'token-request': {
    name: 'kubelet: request a token for a pod',
    objects: 400,
    async prepare({ admin, kubelet }) {
      const { name, uid } = (await admin.read<{ metadata: { name: string; uid: string } }>(`${pods}/pod-0`)).metadata
      const spec = { expirationSeconds: 3607, boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid } }
      const body = asProtobuf({ apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec })
      return () => kubelet.write('POST', `${namespace}/serviceaccounts/default/token`, body)
    },
  },
  'token-review': {
    name: 'kubelet: review a token',
    objects: 1_000,
    async prepare({ admin, kubelet }) {
      const spec = { token: await serviceAccountToken(admin) }
      const body = asProtobuf({ apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec })
      return () => kubelet.write('POST', '/apis/authentication.k8s.io/v1/tokenreviews', body)
    },
  },
  'access-review': {
    name: 'kubelet: review access',
    objects: 1_000,
    prepare({ kubelet }) {
      const resourceAttributes = { verb: 'get', version: 'v1', resource: 'nodes', subresource: 'metrics', name: 'node-0' }
      const spec = { user: 'system:serviceaccount:bench:default', groups: ['system:authenticated'], resourceAttributes }
      const body = asProtobuf({ apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec })
      return () => kubelet.write('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', body)
    },
  },
  readiness: {
    name: 'kubelet: probe /readyz',
    objects: 500,
    prepare: (scene) => () => scene.kubelet.get('/readyz', '*/*'),
  },
}

const scrapeFormats =
  'application/openmetrics-text;version=1.0.0,application/openmetrics-text;version=0.0.1;q=0.75,text/plain;version=0.0.4;q=0.5,*/*;q=0.1'

export const prometheusKinds: RequestKinds = {
  'service-discovery': {
    name: 'Prometheus: a list of pods as JSON, without compression',
    objects: 10_000,
    objectsPerCall: (size) => size,
    prepare:
      ({ controller, size }) =>
      async () => {
        await touch(controller, `${pods}/pod-0`)
        const path = `${pods}?limit=500&resourceVersion=0`
        assertObjects(path, (await controller.caller.send('GET', path, { accept: json })).body(), size)
      },
  },
  metrics: {
    name: 'Prometheus: scrape /metrics',
    objects: 20,
    prepare: (scene) => () => scene.controller.get('/metrics', scrapeFormats),
  },
}
