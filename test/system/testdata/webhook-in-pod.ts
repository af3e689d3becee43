/** A validating webhook that runs in a container, on the node's own Node.js. It denies ConfigMaps that have the label `checked`. */
import { existsSync } from 'node:fs'
import { ownLibraries } from '../../../src/base/node/shared-libraries.js'
import { createCa, createLeaf } from '../../../src/pki/certificates.js'

const server = `require('https').createServer({ cert: process.env.CERT, key: process.env.KEY }, async (request, response) => {
  const { request: { uid }, apiVersion, kind } = await require('stream/consumers').json(request)
  const status = { message: 'denied by the pod ' + require('os').hostname() }
  response.setHeader('content-type', 'application/json').end(JSON.stringify({ apiVersion, kind, response: { uid, allowed: false, status } }))
}).listen(8443)`

export async function webhookInPod(image: string, node: string): Promise<object> {
  const nowMs = Date.now()
  const ca = await createCa('hook-ca', { nowMs })
  const { cert, key } = await createLeaf(ca, { commonName: 'hook', usages: ['server'], dnsNames: ['hook.default.svc'], nowMs })
  const libraries = ownLibraries(node).map(({ target }) => target)
  const paths = [node, ...libraries, '/lib', '/lib64', '/usr/lib', '/usr/share'].filter((path) => existsSync(path))
  const metadata = { name: 'hook', labels: { app: 'hook' } }
  const container = {
    name: 'main',
    image,
    command: [node, '-e', server],
    env: [
      { name: 'CERT', value: cert },
      { name: 'KEY', value: key },
    ],
    readinessProbe: { tcpSocket: { port: 8443 }, periodSeconds: 1 },
    volumeMounts: paths.map((mountPath, index) => ({ name: `v${index}`, mountPath, readOnly: true })),
  }
  const volumes = paths.map((path, index) => ({ name: `v${index}`, hostPath: { path } }))
  const webhook = {
    name: 'hook.example.test',
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
    clientConfig: { service: { namespace: 'default', name: 'hook' }, caBundle: btoa(ca.cert) },
    objectSelector: { matchExpressions: [{ key: 'checked', operator: 'Exists' }] },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
  }
  const items = [
    { apiVersion: 'v1', kind: 'Pod', metadata, spec: { terminationGracePeriodSeconds: 1, containers: [container], volumes } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: metadata.labels, ports: [{ port: 443, targetPort: 8443 }] } },
    { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration', metadata, webhooks: [webhook] },
  ]
  return { apiVersion: 'v1', kind: 'List', items }
}
