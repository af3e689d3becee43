/** The requests of kubectl and Helm, which send one at a time. */
import { once } from 'node:events'
import { connect } from 'node:http2'
import { createSecureContext, type SecureContext } from 'node:tls'
import type { KeyPair } from '../../src/pki/certificates.js'
import { sendConcurrently } from '../load.js'
import { namespace } from '../served-api.js'
import { asApplyPatch, asJson, asMergePatch, asProtobuf, asStrategicPatch, type Client, json, protobufFirst } from './client.js'
import type { RequestKinds, Scene } from './kind.js'
import { deployment, podsPerNode, releaseSecret, thingsIn } from './objects.js'
import { list, listInPages, pods, touch } from './reading.js'

const table = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json'
const aggregated = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json'
const applyQuery = '?fieldManager=kubectl&fieldValidation=Strict&force=false'
const clientSideQuery = '?fieldManager=kubectl-client-side-apply&fieldValidation=Strict'
const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration'
const releases = 20

const deploymentsIn = ({ scratch }: Scene): string => `/apis/apps/v1/namespaces/${scratch}/deployments`

interface OpenApiIndex {
  readonly paths: Readonly<Record<string, { readonly serverRelativeURL: string }>>
}

/** A server can do this only once for the first time, so it is not one of the kinds that a pass repeats. */
export async function readAllOpenApi(kubectl: Client): Promise<void> {
  const { paths } = await kubectl.read<OpenApiIndex>('/openapi/v3?timeout=32s')
  for (const { serverRelativeURL } of Object.values(paths)) await kubectl.get(`${serverRelativeURL}&timeout=32s`)
}

/** Applies one Deployment for each call, and returns their paths. */
async function appliedDeployments(scene: Scene): Promise<(i: number) => string> {
  const pathOf = (i: number): string => `${deploymentsIn(scene)}/app-${i}`
  await sendConcurrently(scene.calls, 16, (i) => scene.admin.write('PATCH', pathOf(i) + applyQuery, asApplyPatch(deployment(`app-${i}`))))
  return pathOf
}

/** Returns a call that lists all objects of a collection in pages, after one has changed. */
function pagedList({ kubectl, size }: Scene, collection: string, changed: string, accept: string): () => Promise<void> {
  return async () => {
    await touch(kubectl, `${collection}/${changed}`)
    await listInPages(kubectl, `${collection}?`, size, accept)
  }
}

async function versionOnNewConnection(url: string, secureContext: SecureContext): Promise<void> {
  const session = connect(url, { rejectUnauthorized: false, secureContext })
  const stream = session.request({ ':path': '/version?timeout=32s' })
  const [[headers]] = await Promise.all([once(stream, 'response'), once(stream.resume(), 'end'), once(session, 'connect')])
  session.destroy()
  if (headers[':status'] !== 200) throw new Error(`GET /version returned ${headers[':status']}`)
}

export const kubectlKinds: RequestKinds = {
  connection: {
    name: 'kubectl: a new TLS connection with one request',
    objects: 300,
    isReplayable: true,
    prepare({ kubectl }) {
      const secureContext = createSecureContext(kubectl.identity.credential as KeyPair)
      return () => versionOnNewConnection(kubectl.url, secureContext)
    },
  },
  discovery: {
    name: 'kubectl: aggregated discovery',
    objects: 800,
    isReplayable: true,
    prepare:
      ({ kubectl }) =>
      async () => {
        await kubectl.get('/api?timeout=32s', aggregated)
        await kubectl.get('/apis?timeout=32s', aggregated)
      },
  },
  'openapi-v3': {
    name: 'kubectl: the OpenAPI v3 index and one group',
    objects: 100,
    isReplayable: true,
    prepare:
      ({ kubectl }) =>
      async () => {
        const { paths } = await kubectl.read<OpenApiIndex>('/openapi/v3?timeout=32s')
        await kubectl.get(`${paths['apis/apps/v1']?.serverRelativeURL}&timeout=32s`)
      },
  },
  'group-discovery': {
    name: 'kubectl: discovery of one group',
    objects: 1_000,
    isReplayable: true,
    prepare: (scene) => () => scene.kubectl.get('/api/v1'),
  },
  'table-pages': {
    name: 'kubectl: a table of pods, in pages',
    objects: 10_000,
    objectsPerCall: (size) => size,
    hasFirstCall: true,
    prepare: (scene) => pagedList(scene, pods, 'pod-0', table),
  },
  'json-pages': {
    name: 'kubectl: pods as JSON, in pages',
    objects: 10_000,
    objectsPerCall: (size) => size,
    prepare: (scene) => pagedList(scene, pods, 'pod-0', json),
  },
  'custom-table': {
    name: 'kubectl: a table of custom resources, in pages',
    objects: 10_000,
    objectsPerCall: (size) => size,
    hasFirstCall: true,
    prepare: (scene) => pagedList(scene, thingsIn('bench'), 'thing-0', table),
  },
  'by-label': {
    name: 'kubectl: a table of one pod in 20, by label',
    objects: 5_000,
    objectsPerCall: (size) => size / 20,
    prepare:
      ({ kubectl, size }) =>
      (i) =>
        listInPages(kubectl, `${pods}?labelSelector=shard%3Ds${i % 20}&`, size / 20, table),
  },
  'table-row': {
    name: 'kubectl: a table of one pod',
    objects: 500,
    prepare:
      ({ kubectl, size }) =>
      (i) =>
        kubectl.get(`${pods}/pod-${i % size}`, table),
  },
  'pod-events': {
    name: 'kubectl: the events of a pod',
    objects: 100,
    hasFirstCall: true,
    prepare:
      ({ kubectl, size }) =>
      (i) => {
        const selector = encodeURIComponent(`involvedObject.name=pod-${i % size},involvedObject.namespace=bench`)
        return listInPages(kubectl, `${namespace}/events?fieldSelector=${selector}&`, 1, protobufFirst)
      },
  },
  'node-pods': {
    name: 'kubectl: the pods of a node',
    objects: 2_500,
    objectsPerCall: () => podsPerNode,
    prepare:
      ({ kubectl, size }) =>
      (i) => {
        const selector = `spec.nodeName=node-${i % (size / podsPerNode)},status.phase!=Failed,status.phase!=Succeeded`
        return listInPages(kubectl, `/api/v1/pods?fieldSelector=${encodeURIComponent(selector)}&`, podsPerNode, protobufFirst)
      },
  },
  'client-side-create': {
    name: 'kubectl: client-side apply of a new Deployment',
    objects: 150,
    prepare: (scene) => async (i) => {
      const object = deployment(`app-${i}`)
      const metadata = { name: `app-${i}`, annotations: { [lastApplied]: JSON.stringify(object) } }
      await scene.kubectl.get(`${deploymentsIn(scene)}/app-${i}`, json, 404)
      await scene.kubectl.write('POST', deploymentsIn(scene) + clientSideQuery, asJson({ ...object, metadata }))
    },
  },
  'client-side-change': {
    name: 'kubectl: client-side apply of a change',
    objects: 120,
    async prepare(scene) {
      const pathOf = await appliedDeployments(scene)
      const containers = [{ name: 'main', image: 'registry.example.com/team/app:v2' }]
      const spec = { template: { spec: { '$setElementOrder/containers': [{ name: 'main' }], containers } } }
      return async (i) => {
        const metadata = { annotations: { [lastApplied]: JSON.stringify(deployment(`app-${i}`)) } }
        await scene.kubectl.get(pathOf(i))
        await scene.kubectl.write('PATCH', pathOf(i) + clientSideQuery, asStrategicPatch({ metadata, spec }))
      }
    },
  },
  'apply-new': {
    name: 'kubectl: server-side apply of a new Deployment',
    objects: 150,
    prepare: (scene) => (i) =>
      scene.kubectl.write('PATCH', `${deploymentsIn(scene)}/app-${i}${applyQuery}`, asApplyPatch(deployment(`app-${i}`))),
  },
  'apply-change': {
    name: 'kubectl: server-side apply of a change',
    objects: 120,
    async prepare(scene) {
      const pathOf = await appliedDeployments(scene)
      return (i) => scene.kubectl.write('PATCH', pathOf(i) + applyQuery, asApplyPatch(deployment(`app-${i}`, 1)))
    },
  },
  'apply-same': {
    name: 'kubectl: server-side apply without a change',
    objects: 120,
    async prepare(scene) {
      const pathOf = await appliedDeployments(scene)
      return (i) => scene.kubectl.write('PATCH', pathOf(i) + applyQuery, asApplyPatch(deployment(`app-${i}`)))
    },
  },
  scale: {
    name: 'kubectl: scale a Deployment',
    objects: 120,
    async prepare(scene) {
      const pathOf = await appliedDeployments(scene)
      return (i) => scene.kubectl.write('PATCH', `${pathOf(i)}/scale`, asMergePatch({ spec: { replicas: 5 } }))
    },
  },
  'can-i': {
    name: 'kubectl: auth can-i',
    objects: 1_000,
    prepare({ kubectl }) {
      const spec = { resourceAttributes: { namespace: 'bench', verb: 'create', resource: 'pods' } }
      const body = asProtobuf({ apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec })
      return () => kubectl.write('POST', '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', body)
    },
  },
  delete: {
    name: 'kubectl: delete a Deployment',
    objects: 150,
    async prepare(scene) {
      const pathOf = await appliedDeployments(scene)
      return (i) => scene.kubectl.write('DELETE', pathOf(i), asJson({ propagationPolicy: 'Background' }))
    },
  },
}

export const helmKinds: RequestKinds = {
  version: {
    name: 'Helm: the version',
    objects: 1_500,
    isReplayable: true,
    prepare: (scene) => () => scene.helm.get('/version', json),
  },
  release: {
    name: 'Helm: create and update a release',
    objects: 100,
    prepare({ helm, scratch, calls }) {
      const secrets = `/api/v1/namespaces/${scratch}/secrets`
      const bodies = Array.from({ length: calls }, (_, i) => ({
        pending: asProtobuf(releaseSecret(`app-${i}`, 'pending-install')),
        deployed: asProtobuf(releaseSecret(`app-${i}`, 'deployed')),
      }))
      return async (i) => {
        const { pending, deployed } = bodies[i] as (typeof bodies)[number]
        await helm.write('POST', secrets, pending)
        await helm.write('PUT', `${secrets}/sh.helm.release.v1.app-${i}.v1`, deployed)
      }
    },
  },
  history: {
    name: 'Helm: the history of a release',
    objects: 500,
    async prepare({ admin, helm, scratch }) {
      const secrets = `/api/v1/namespaces/${scratch}/secrets`
      await sendConcurrently(releases, 4, (i) => admin.write('POST', secrets, asJson(releaseSecret(`app-${i}`, 'deployed'))))
      return (i) => list(helm, `${secrets}?labelSelector=name%3Dapp-${i % releases}%2Cowner%3Dhelm`, 1)
    },
  },
}
