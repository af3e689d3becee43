/** Starts a control plane with the authentication and authorization of a real cluster, and fills it with objects. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createCa, createLeaf, type KeyPair, type Subject } from '../../src/pki/certificates.js'
import { adminToken, type CommandOf } from '../../test/support/kubernetes/control-plane.js'
import { definition } from '../definitions.js'
import { sendConcurrently } from '../load.js'
import { clock, secondsSince, until } from '../processes.js'
import { namespace, withServedApi } from '../served-api.js'
import { asJson, asStrategicPatch, Client, contentOf, json, protobufFirst } from './client.js'
import type { Clients } from './kind.js'
import { annotations, customResource, event, node, nodeOf, pod, podStatusPatch, podsPerNode, thingsIn } from './objects.js'
import { pods } from './reading.js'

const writers = 32
const definitions = 10

export interface Server {
  /** The processes of the API server and its store. */
  readonly pids: readonly number[]
  readonly clients: Clients
  /** The paths of the server's files. */
  readonly tls: { readonly cert: string; readonly key: string; readonly clientCa: string }
}

/** Gives every side the same kind of keys, so that a TLS handshake is the same work. */
export async function withServer<T>(commandOf: CommandOf, work: (server: Server) => Promise<T>): Promise<T> {
  const nowMs = clock.now()
  const ca = await createCa('bench', { nowMs })
  const serving = await createLeaf(ca, { commonName: 'kube-apiserver', usages: ['server'], ipAddresses: ['127.0.0.1'], nowMs })
  const directory = mkdtempSync(join(tmpdir(), 'quorate-bench-pki-'))
  const save = (name: string, content: string): string => {
    writeFileSync(join(directory, name), content, { mode: 0o600 })
    return join(directory, name)
  }
  const tls = { cert: save('server.crt', serving.cert), key: save('server.key', serving.key), clientCa: save('ca.crt', ca.cert) }
  const flags = [`--client-ca-file=${tls.clientCa}`, `--tls-cert-file=${tls.cert}`, `--tls-private-key-file=${tls.key}`]
  try {
    return await withServedApi(
      async ({ url, pid, storePid }) => {
        const clients = await connectClients(url, ca)
        try {
          return await work({ pids: [pid, storePid], clients, tls })
        } finally {
          for (const client of Object.values(clients) as Client[]) client.caller.close()
        }
      },
      (component) => [...commandOf(component), ...(component === 'kube-apiserver' ? flags : [])],
    )
  } finally {
    rmSync(directory, { recursive: true })
  }
}

export async function serviceAccountToken(admin: Client): Promise<string> {
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} }
  const response = await admin.write('POST', `${namespace}/serviceaccounts/default/token`, asJson(request))
  return (JSON.parse(contentOf(response).toString()) as { status: { token: string } }).status.token
}

async function connectClients(url: string, ca: KeyPair): Promise<Clients> {
  const admin = new Client(url, { userAgent: 'admin', credential: adminToken, accept: json })
  const binding = {
    metadata: { name: 'bench' },
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [
      { kind: 'Group', name: 'engineers' },
      { kind: 'ServiceAccount', namespace: 'bench', name: 'default' },
    ],
  }
  await admin.write('POST', '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', asJson(binding))
  const certificate = (subject: Subject): Promise<KeyPair> => createLeaf(ca, { ...subject, usages: ['client'], nowMs: clock.now() })
  const engineer = await certificate({ commonName: 'engineer', organizations: ['engineers'] })
  const kubelet = await certificate({ commonName: 'system:node:node-0', organizations: ['system:nodes'] })
  return {
    admin,
    kubectl: new Client(url, { userAgent: 'kubectl/v1.38.0', credential: engineer, accept: json }),
    helm: new Client(url, { userAgent: 'Helm/4', credential: engineer, accept: protobufFirst }),
    controller: new Client(url, { userAgent: 'manager/v1', credential: await serviceAccountToken(admin), accept: protobufFirst }, 4),
    kubelet: new Client(url, { userAgent: 'kubelet/v1.38.0', credential: kubelet, accept: protobufFirst }),
  }
}

/** Creates the CRDs, and the ConfigMap of the pods. */
export async function install({ admin }: Clients): Promise<void> {
  for (let i = 0; i < definitions; i++)
    await admin.write('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', { type: json, bytes: definition(i) })
  await admin.write('POST', `${namespace}/configmaps`, asJson({ metadata: { name: 'settings', annotations }, data: { level: 'info' } }))
  // kube-apiserver delays each create by two seconds while its CRD is new.
  await until('the CRD is served without a delay', 60_000, async () => {
    const startedAtMs = clock.monotonic()
    await admin.write('POST', `${thingsIn('bench')}?dryRun=All`, asJson(customResource(0)))
    return secondsSince(startedAtMs) < 1
  })
}

/** Enlarges the collections from one size to another. Each pod runs on a node and has an event. */
export async function grow({ admin }: Clients, from: number, to: number): Promise<void> {
  await sendConcurrently(to - from, writers, async (offset) => {
    const i = from + offset
    if (i % podsPerNode === 0) await admin.write('POST', '/api/v1/nodes', asJson(node(nodeOf(i))))
    await admin.write('POST', `${pods}?fieldManager=kube-controller-manager`, asJson(pod(i, nodeOf(i))))
    await admin.write('PATCH', `${pods}/pod-${i}/status?fieldManager=kubelet`, asStrategicPatch(podStatusPatch(i, 0)))
    await admin.write('POST', `${namespace}/events`, asJson(event(`pod-${i}.1`, 'bench', `pod-${i}`)))
    await admin.write('POST', thingsIn('bench'), asJson(customResource(i)))
  })
}

/** Creates a namespace in which pods can be created. */
export async function createNamespace({ admin }: Clients, name: string): Promise<void> {
  await admin.write('POST', '/api/v1/namespaces', asJson({ metadata: { name } }))
  await admin.write('POST', `/api/v1/namespaces/${name}/serviceaccounts`, asJson({ metadata: { name: 'default' } }))
}
