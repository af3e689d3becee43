/** Expands the short form in which cases write their objects, and applies it to a cluster. */
import type { KubeObject } from '../../../src/api/object.js'
import { builtinResources } from '../../../src/api/registry.js'
import type { Client } from '../../../src/client/client.js'

type Fields = Readonly<Record<string, unknown>>

interface ShortObject extends Fields {
  readonly metadata?: Fields
  readonly spec?: Fields
  readonly status?: Fields
  readonly labels?: Fields
  readonly sim?: Fields
  readonly container?: Fields
  readonly pod?: Fields
}

/** Each key is "Kind/name" or "Kind/namespace/name". */
export type Objects = Readonly<Record<string, ShortObject | 'delete'>>

const gatewayApi = { group: 'gateway.networking.k8s.io', version: 'v1', namespaced: true }
const certManager = { group: 'cert-manager.io', version: 'v1', namespaced: true }
const customKinds = [
  { ...gatewayApi, kind: 'GatewayClass', resource: 'gatewayclasses', namespaced: false },
  { ...gatewayApi, kind: 'Gateway', resource: 'gateways' },
  { ...gatewayApi, kind: 'HTTPRoute', resource: 'httproutes' },
  { ...gatewayApi, kind: 'GRPCRoute', resource: 'grpcroutes' },
  { ...gatewayApi, kind: 'ReferenceGrant', resource: 'referencegrants', version: 'v1beta1' },
  { group: 'example.com', version: 'v1', namespaced: true, kind: 'Widget', resource: 'widgets' },
  { ...certManager, kind: 'Certificate', resource: 'certificates' },
  { ...certManager, kind: 'CertificateRequest', resource: 'certificaterequests' },
  { ...certManager, kind: 'Issuer', resource: 'issuers' },
  { ...certManager, kind: 'ClusterIssuer', resource: 'clusterissuers', namespaced: false },
  { group: 'source.toolkit.fluxcd.io', version: 'v1', namespaced: true, kind: 'GitRepository', resource: 'gitrepositories' },
  { group: 'kustomize.toolkit.fluxcd.io', version: 'v1', namespaced: true, kind: 'Kustomization', resource: 'kustomizations' },
  { group: 'source.toolkit.fluxcd.io', version: 'v1', namespaced: true, kind: 'HelmRepository', resource: 'helmrepositories' },
  { group: 'argoproj.io', version: 'v1alpha1', namespaced: true, kind: 'Application', resource: 'applications' },
  { group: 'keda.sh', version: 'v1alpha1', namespaced: true, kind: 'ScaledObject', resource: 'scaledobjects' },
]

/** CRDs without a schema for the custom kinds that cases can use. */
export const definitions: Objects = Object.fromEntries(
  customKinds.map(({ group, version, kind, resource, namespaced }) => {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
    const versions = [{ name: version, served: true, storage: true, subresources: { status: {} }, schema }]
    const spec = { group, scope: namespaced ? 'Namespaced' : 'Cluster', names: { plural: resource, kind }, versions }
    const metadata = { annotations: { 'api-approved.kubernetes.io': 'unapproved, for tests' } }
    return [`CustomResourceDefinition/${resource}.${group}`, { metadata, spec }]
  }),
)

/** Applies or deletes the objects in order. Namespaced objects go into `caseNamespace` unless their key has a namespace. */
export async function applyObjects(client: Client, caseNamespace: string, objects: Objects): Promise<void> {
  for (const [key, short] of Object.entries(objects)) {
    const [kind = '', ...path] = key.split('/')
    const of = [...customKinds, ...builtinResources()].find((each) => each.kind === kind && !isOldAutoscaler(each))
    if (!of) throw new Error(`${key} has an unknown kind`)
    const name = path.pop() ?? ''
    const namespace = of.namespaced ? (path[0] ?? caseNamespace) : ''
    const resource = client.resource<KubeObject>(of)
    if (short === 'delete') {
      await resource.delete(namespace, name)
      continue
    }
    const { status, ...fields } = expanded(kind, name, short)
    const apiVersion = of.group ? `${of.group}/${of.version}` : of.version
    const body = { apiVersion, kind, ...fields, metadata: { name, ...fields.metadata } }
    await resource.patch(namespace, name, { type: 'apply', body, force: true }, { fieldManager: 'case' })
    if (status) await resource.patch(namespace, name, { type: 'merge', body: { status } }, { subresource: 'status' })
  }
}

const isOldAutoscaler = ({ group, version }: { group: string; version: string }) => group === 'autoscaling' && version === 'v1'

function expanded(kind: string, name: string, { labels = { app: name }, sim = {}, container, pod, ...object }: ShortObject): ShortObject {
  const annotations = Object.fromEntries(Object.entries(sim).map(([key, value]) => [`sim.quorate.dev/${key}`, value]))
  const spec = { containers: [{ name: 'main', image: `registry.example.com/${name}:1`, ...container }], ...pod }
  const template = { metadata: { labels, annotations }, spec }
  const jobTemplate = { ...template, spec: { restartPolicy: 'Never', ...spec } }
  switch (kind) {
    case 'Pod':
      return { ...object, metadata: { ...template.metadata, ...object.metadata }, spec }
    case 'Deployment':
    case 'StatefulSet':
    case 'DaemonSet':
    case 'ReplicaSet':
      return { ...object, spec: { selector: { matchLabels: labels }, template, ...object.spec } }
    case 'Job':
      return { ...object, spec: { template: jobTemplate, ...object.spec } }
    case 'CronJob':
      return { ...object, spec: { jobTemplate: { spec: { template: jobTemplate } }, ...object.spec } }
    default:
      return object
  }
}
